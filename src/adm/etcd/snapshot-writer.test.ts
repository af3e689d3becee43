import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { isWindows } from '../../base/testdata/windows.js'
import { storedDatabase } from '../../storage/etcd/fence/testdata/databases.js'
import { downloadSnapshot } from './snapshot-writer.js'

const bytes = storedDatabase('pair')
const sending = (data) => ({ snapshot: async (write) => [data.subarray(0, 99), data.subarray(99)].map((piece) => write(piece)) })

it('replaces a file with a private, verified snapshot, even from two saves at a time', async () => {
  const dir = scratchDirectory({ 'backup.db': 'earlier' })
  const file = join(dir, 'backup.db')
  expect(await Promise.all([1, 2].map(() => downloadSnapshot(file, sending(bytes))))).toMatchObject(
    Array(2).fill({ sizeBytes: bytes.length }),
  )
  expect([readFileSync(file).equals(bytes), readdirSync(dir)]).toEqual([true, ['backup.db']])
  if (!isWindows) expect(statSync(file).mode & 0o777).toBe(0o600)
})

it.each([
  ['is cut off', sending(bytes.subarray(0, -1))],
  ['fails', { snapshot: () => Promise.reject(new Error('reset')) }],
])('keeps the earlier file if the transfer %s', async (_, member) => {
  const dir = scratchDirectory({ 'backup.db': 'earlier' })
  await expect(downloadSnapshot(join(dir, 'backup.db'), member)).rejects.toThrow()
  expect([readFileSync(join(dir, 'backup.db'), 'utf8'), readdirSync(dir)]).toEqual(['earlier', ['backup.db']])
})

it('names a directory that does not exist', async () => {
  await expect(downloadSnapshot(join(scratchDirectory(), 'missing/backup.db'), sending(bytes))).rejects.toMatchObject({
    code: 'FileUnwritable',
  })
})
