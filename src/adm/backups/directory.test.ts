import { readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { isWindows } from '../../base/testdata/windows.js'
import { type NodeFiles, nodeFiles } from '../machine/node-files.js'
import { addBackup, backupsDirectory, createStaging, deleteBackup, listBackups, removeAbandonedStaging } from './directory.js'

const fixture = readFileSync(join(import.meta.dirname, 'testdata/backup-v1.json'), 'utf8')

function add(files: NodeFiles, facts: object = {}): string {
  const { version: _, history: __, ...usual } = JSON.parse(fixture)
  return addBackup(files, createStaging(files), { ...usual, ...facts })
}

it('reads a backup of format 1, and nothing that only looks like a backup', () => {
  const files = nodeFiles(scratchDirectory())
  files.write(`${backupsDirectory}/000001-20270108T120000Z-cp-2/backup.json`, fixture)
  files.write(`${backupsDirectory}/000002-20270108T120000Z-cp-2/backup.json`, fixture.replace('"version": 1', '"version": 2'))
  files.write(`${backupsDirectory}/000003-20270108T120000Z-cp-2/etcd.db`, '')
  for (const name of ['copy', 'old-000001-20270108T120000Z-cp-2', '000001-20270108T120000Z-cp-2_copy'])
    files.write(`${backupsDirectory}/${name}/backup.json`, fixture)

  expect(listBackups(files)).toMatchObject([{ revision: 812, history: 1, isFinished: true }])
  expect(add(files)).toBe(`${backupsDirectory}/000004-20270108T120000Z-cp-2`)
})

it('keeps the order if the clock goes back', () => {
  const files = nodeFiles(scratchDirectory())
  const paths = [add(files, { takenAt: '2099-01-01T00:00:00Z' }), add(files, { takenAt: '1970-01-01T00:00:00Z' })]

  expect(listBackups(files).map(({ path }) => path)).toEqual(paths)
})

it.each([
  ['continues the history of the same cluster', {}, 1],
  ['starts a history for another cluster', { cluster: 'other', revision: 900 }, 2],
  ['starts a history after a rollback', { revision: 811 }, 2],
])('%s', (_, facts, history) => {
  const files = nodeFiles(scratchDirectory())
  add(files)
  add(files, facts)

  expect(listBackups(files).at(-1)?.history).toBe(history)
})

it('deletes only its own files', () => {
  const files = nodeFiles(scratchDirectory())
  const [first, second] = [add(files), add(files)]
  files.write(`${first}/notes`, '')
  for (const path of [first, second]) deleteBackup(files, path)

  expect(files.list(backupsDirectory)).toHaveLength(1)
  expect(files.list(first)).toEqual(['notes'])
})

it('removes the staging directory of a killed process, but not of a running one', () => {
  const files = nodeFiles(scratchDirectory())
  files.write(`${backupsDirectory}/.new-${process.pid}-0/etcd.db`, '')
  const own = createStaging(files)
  files.write(`${own}/etcd.db`, '')
  createStaging(files)

  expect(files.list(backupsDirectory)).toHaveLength(1)
  expect(files.list(own)).toEqual(['etcd.db'])
})

it.each([
  ['.new-999999999-12345', false],
  ['mine.new-999999999-12345', true],
  ['.new-notes', true],
  ['notes', true],
])('decides whether %s belongs to the administrator', (name, isKept) => {
  const files = nodeFiles(scratchDirectory({ [`${backupsDirectory}/${name}/etcd.db`]: '' }))
  removeAbandonedStaging(files)

  expect(files.list(backupsDirectory)).toEqual(isKept ? [name] : [])
})

it.skipIf(isWindows)("does not take a link for a backup, because deleting it would delete the administrator's copy", () => {
  const files = nodeFiles(scratchDirectory({ 'copy/backup.json': fixture, [`${backupsDirectory}/notes`]: '' }))
  symlinkSync(files.locate('/copy'), files.locate(`${backupsDirectory}/000001-20270108T120000Z-cp-2`))

  expect(listBackups(files)).toEqual([])
})

it("adds up the sizes of a backup's own files", () => {
  const path = `${backupsDirectory}/000001-20270108T120000Z-cp-2`
  const files = nodeFiles(scratchDirectory({ [`${path}/backup.json`]: fixture, [`${path}/etcd.db`]: '12345', [`${path}/notes`]: '12' }))

  expect(listBackups(files)).toMatchObject([{ sizeBytes: fixture.length + 5 }])
})

it('orders backups by their number, also beyond six digits', () => {
  const paths = ['999998', '999999', '1000000'].map((number) => `${backupsDirectory}/${number}-20270108T120000Z-cp-2`)
  const files = nodeFiles(scratchDirectory(Object.fromEntries(paths.map((path) => [`${path}/backup.json`, fixture]))))

  expect(listBackups(files).map(({ path }) => path)).toEqual(paths)
})
