import { expect, it } from 'vitest'
import { cluster, urlOf } from '../../../storage/etcd/fence/testdata/views.js'
import { endpointToRejoin } from './fenced.js'

const recovered = { at: 1, former: 'abc' }

it.each([
  ['responds as an old member', [...cluster('1', 'ab', { lists: 'abc' }), ...cluster('2', 'c', { recovered: { at: 9 } })], urlOf('c')],
  ['is fenced while the successor is down', cluster('1', 'ab', { fencedBy: { id: '2', host: 'c' } }), urlOf('c')],
  ['is a silent former member', [...cluster('1', 'b', { lists: 'abc' }), ...cluster('2', 'c', { recovered })], urlOf('c')],
  ['has rejoined and is still starting', cluster('2', 'c', { lists: 'ac', recovered }), undefined],
  ['is the recovered member', [...cluster('1', 'bc', { lists: 'abc' }), ...cluster('2', 'a', { recovered })], undefined],
  ['is no member of a cluster that was never recovered', cluster('1', 'bc'), undefined],
])('finds the cluster to rejoin for a host that %s', (_, views, endpoint) => {
  expect(endpointToRejoin(urlOf('a'), views)).toBe(endpoint)
})
