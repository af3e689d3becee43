import { expect, it } from 'vitest'
import { clusterDataIn } from './data-directory.js'

it.each([
  ['/var/lib/etcd', ['default', 'member'], ['/var/lib/etcd/member']],
  ['/var/lib/etcd/', ['default'], []],
  ['/data', ['default', 'member'], ['/data/default', '/data/member']],
])("omits only the data of the distribution's etcd from %s with %j", (directory, names, paths) => {
  expect(clusterDataIn({ list: () => names }, directory)).toEqual(paths)
})
