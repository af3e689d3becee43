import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { nodeFiles } from '../machine/node-files.js'
import { clusterDataIn, hasMemberData } from './data-directory.js'

it.each([
  ['/var/lib/etcd', ['default', 'member'], ['/var/lib/etcd/member']],
  ['/var/lib/etcd/', ['default'], []],
  ['/data', ['default', 'member'], ['/data/default', '/data/member']],
  ['/data', ['before-reset-1', 'not-before-reset-1'], ['/data/not-before-reset-1']],
])("omits only the data of the distribution's etcd and of earlier clusters from %s with %j", (directory, names, paths) => {
  expect(clusterDataIn({ list: () => names }, directory)).toEqual(paths)
})

it.each([
  [['member/wal/0.wal', 'member/wal/0.tmp'], true],
  [['member/wal/0.tmp'], false],
  [['member/snap/db', '0.wal'], false],
])('decides whether etcd continues from a directory with %j', (paths, expected) => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-data-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const path of paths) nodeFiles(directory).write(path, '')

  expect(hasMemberData(directory)).toBe(expected)
})
