import { createHash } from 'node:crypto'
import fs, { readFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { afterEach, expect, it, vi } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { WalBackend } from './wal-backend.js'

afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

function open() {
  const dataDir = scratchDirectory()
  const [onGrowth, onFailure] = [vi.fn(), vi.fn()]
  const backend = new WalBackend({
    name: 'one',
    peerUrl: 'https://192.0.2.1:2380',
    token: 'quorate',
    dataDir,
    onGrowth,
    onFailure,
  })
  return { backend, onGrowth, onFailure, read: () => readFileSync(join(dataDir, 'member/wal/0000000000000000-0000000000000000.wal')) }
}

const put = (revision, key, lease) => ({
  type: 'put',
  key,
  value: Buffer.alloc(revision, 0xf0),
  revision,
  createRevision: 2,
  version: 1,
  lease,
})
const batchOf = (events, leases = []) => ({
  records: events.map((each) => ({ revision: each.revision, events: [each] })),
  leases: new Map(leases),
})

// components/etcd/deferred-on-etcd.test.ts shows that etcd replays this encoding.
it('writes the same bytes as ever, followed by zeros', async () => {
  const { backend, onGrowth, read } = open()
  await backend.write(batchOf([], [['7', 60]]))
  await backend.write(batchOf([2, 3, 4, 5, 6, 7, 8, 9].map((revision) => put(revision, '/k\xff', '7'))))
  await backend.write(
    batchOf(
      [{ type: 'delete', key: '/k\xff', revision: 10 }],
      [
        ['7', undefined],
        ['8', 5],
      ],
    ),
  )
  const end = backend.sizeBytes()
  expect(onGrowth).toHaveBeenLastCalledWith(end)
  await backend.close()
  const log = read()
  expect(log.length).toBe(64_000_000)
  expect(log.subarray(end, end + 4096).some(Boolean)).toBe(false)
  expect(createHash('sha256').update(log.subarray(0, end)).digest('hex')).toBe(
    '7a62160ab41e20095f3edde7e1e2f0911c7a266fce853c90e58833a288e26419',
  )
})

it('compacts only its memory', async () => {
  const { backend } = open()
  await backend.write(batchOf([put(2, '/k')]))
  const end = backend.sizeBytes()
  expect(backend.read(2, '/k')).toBeDefined()
  expect(backend.write({ ...batchOf([]), compacted: 3, remove: [2] })).toBeUndefined()
  expect([backend.read(2, '/k'), backend.sizeBytes()]).toEqual([undefined, end])
  await backend.close()
})

it('finishes a write before it closes, and then leaves the file to etcd', async () => {
  const { backend, onGrowth } = open()
  const written = backend.write(batchOf([put(2, '/k')]))
  await backend.close()
  expect(onGrowth).toHaveBeenCalledOnce()
  await written
  expect(() => backend.write(batchOf([put(3, '/k')]))).toThrow('closed')
  expect(backend.read(2, '/k')).toBeUndefined()
})

it('syncs the start of the log, and writes a record that comes with a lease', async () => {
  const sync = vi.spyOn(fs, 'fsyncSync')
  syncBuiltinESMExports()
  const { backend, onGrowth } = open()
  expect(sync).toHaveBeenCalled()
  await backend.write(batchOf([put(2, '/k')], [['7', 60]]))
  expect(onGrowth).toHaveBeenCalledOnce()
  await backend.close()
})

it('rejects and reports a write that the disk does not take', async () => {
  const { backend, onGrowth, onFailure } = open()
  vi.spyOn(fs, 'writeSync').mockImplementationOnce(() => {
    throw Object.assign(new Error('no space'), { code: 'ENOSPC' })
  })
  syncBuiltinESMExports()
  await expect(backend.write(batchOf([put(2, '/k')]))).rejects.toThrow('is full')
  expect(onFailure).toHaveBeenCalledOnce()
  expect(onGrowth).not.toHaveBeenCalled()
  await backend.close()
})
