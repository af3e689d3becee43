import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { isWindows } from '../../../base/testdata/windows.js'
import { copyMember } from './copy-member.js'

afterEach(() => vi.restoreAllMocks())

/** etcd 3.4 starts its first log file with these bytes. */
const firstLog = '0400000000000084080410000000000020'

function member(log = firstLog) {
  const files = { 'snap/db': 'data', 'snap/1.snap': 'raft', 'snap/db.tmp': '', 'wal/0.wal': Buffer.from(log, 'hex'), 'wal/0.tmp': '' }
  const source = scratchDirectory(files)
  const target = join(scratchDirectory(), 'data/member')
  return { source, target, copy: () => copyMember(source, target), copied: (path: string) => readFileSync(join(target, path)) }
}

async function fileHandlePrototype(): Promise<FileHandle> {
  const file = await open(process.execPath)
  await file.close()
  return Object.getPrototypeOf(file)
}

/** Calls `hook` before each read of a log's first byte, which is after the database was copied. */
async function beforeFirstByte(hook: () => void): Promise<void> {
  const prototype = await fileHandlePrototype()
  const { read } = prototype
  vi.spyOn(prototype, 'read').mockImplementation(function (this: FileHandle, ...args: unknown[]) {
    if (args[2] === 1 && args[3] === 0) hook()
    return read.apply(this, args)
  })
}

const failing = (code: string) => () => {
  throw Object.assign(new Error(code), { code })
}

it('copies the database and the log, without temporary files', async () => {
  const { copy, copied, target } = member()
  await copy()
  expect([...readdirSync(join(target, 'snap')), ...readdirSync(join(target, 'wal'))]).toEqual(['1.snap', 'db', '0.wal'])
  expect([copied('snap/db').toString(), copied('wal/0.wal').toString('hex')]).toEqual(['data', firstLog])
})

it('copies a log with long runs of zeros exactly', async () => {
  const { copy, copied, source } = member()
  const zeros = Buffer.alloc(3 * 2 ** 20)
  const log = Buffer.concat([Buffer.from(firstLog, 'hex'), zeros, Buffer.from('entry'), zeros])
  writeFileSync(join(source, 'wal/0.wal'), log)
  await copy()
  expect(copied('wal/0.wal').equals(log)).toBe(true)
})

it('continues after a partial write', async () => {
  const prototype = await fileHandlePrototype()
  const { write } = prototype
  vi.spyOn(prototype, 'write').mockImplementation(function (this: FileHandle, buffer, offset, length, position) {
    return write.call(this, buffer, offset, Math.min(length, 5), position)
  })
  const { copy, copied } = member()
  await copy()
  expect(copied('wal/0.wal').toString('hex')).toBe(firstLog)
})

it.skipIf(isWindows)('copies the file behind a link, so that the private etcd cannot write to it', async () => {
  const { copy, copied, source } = member()
  const database = join(scratchDirectory({ db: 'linked' }), 'db')
  rmSync(join(source, 'snap/db'))
  symlinkSync(database, join(source, 'snap/db'))
  await copy()
  writeFileSync(database, 'changed')
  expect(copied('snap/db').toString()).toBe('linked')
})

describe('a log whose first byte is locked, as on Windows', () => {
  it.each([firstLog, '05000000000000830804108101000000', '07000000000000810804108181810100', '08000000000000000804108181818101'])(
    'is copied whole if it starts with %s',
    async (log) => {
      const { copy, copied } = member(log)
      await beforeFirstByte(failing('EBUSY'))
      await copy()
      expect(copied('wal/0.wal').toString('hex')).toBe(log)
    },
  )

  it.each(['0401000000000084080410000000', '0400000000000085080410000000', '0400000000000084080110000000', '04'])(
    'is an error if it starts with %s',
    async (log) => {
      await beforeFirstByte(failing('EBUSY'))
      await expect(member(log).copy()).rejects.toMatchObject({ code: 'EtcdRuns', cause: { code: 'EBUSY' } })
    },
  )
})

it.each([
  ['EACCES', 'EtcdRuns'],
  ['EIO', 'EtcdRuns'],
  ['ENOSPC', 'ENOSPC'],
])('reports %s as %s', async (cause, code) => {
  await beforeFirstByte(failing(cause))
  await expect(member().copy()).rejects.toMatchObject({ code })
})

it('reports a target that cannot be created', async () => {
  const { source } = member()
  await expect(copyMember(source, join(source, 'snap/db/copy'))).rejects.toMatchObject({ code: 'FileUnwritable' })
})

it.each(['snap/db', 'wal'])('lets the caller skip a member that has lost %s', async (path) => {
  const { copy, source } = member()
  rmSync(join(source, path), { recursive: true })
  await expect(copy()).rejects.toMatchObject({ code: 'ENOENT' })
})

it('starts again if etcd deletes an old log file meanwhile', async () => {
  const { copy, source, target } = member()
  writeFileSync(join(source, 'wal/1.wal'), 'next')
  await beforeFirstByte(() => rmSync(join(source, 'wal/0.wal'), { force: true }))
  await copy()
  expect(readdirSync(join(target, 'wal'))).toEqual(['1.wal'])
})

it.each([
  [2, 'commit 2'],
  [3, 'EtcdRuns'],
])('after %i commits during the copy, gives %s', async (commits, outcome) => {
  const { copy, copied, source } = member()
  const firstPage = ' '.repeat(65_536)
  let count = 0
  await beforeFirstByte(() => {
    if (count < commits) writeFileSync(join(source, 'snap/db'), `${firstPage}commit ${++count}`)
  })
  const result = await copy().then(
    () => copied('snap/db').toString().trim(),
    ({ code }) => code,
  )
  expect(result).toBe(outcome)
})
