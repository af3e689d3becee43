import { closeSync, copyFileSync, openSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { beforeAll, describe, expect, it } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import {
  contentsOf,
  copyStore,
  edit,
  fingerprint,
  flip,
  open,
  put,
  readStore,
  snapshotBytes,
  temporaryDirectories,
} from './testdata/stores.js'

const newDir = temporaryDirectories()
/** A killed store with keys in the data file and in the log, and two earlier states of it. */
let crashed: string
let earlier: string
let beforeLastWrite: string
let expected: Record<string, string>

beforeAll(async () => {
  const dir = newDir()
  const store = await open(dir)
  const keep = () => {
    const copy = copyStore(dir, newDir())
    // The unused part of the log only slows the copies down.
    edit(join(copy, 'wal-0'), (bytes) => bytes.subarray(0, 64 * 1024))
    return copy
  }
  await store.grantLease(600)
  await put(store, '/first', 'first')
  await snapshotBytes(store)
  earlier = keep()
  for (let i = 0; i < 60; i++) await put(store, `/data/${i}`, `data-value-${i}-`.padEnd(i === 7 ? 9_000 : 100, 'x'))
  await snapshotBytes(store)
  for (let i = 0; i < 9; i++) await put(store, `/log/${i}`, `log-value-${i}-`.padEnd(100, 'x'))
  beforeLastWrite = keep()
  await put(store, '/log/9', 'log-value-9-'.padEnd(100, 'x'))
  crashed = keep()
  expected = await contentsOf(store)
  await store.close()
})

const damaged = (file: string, change: (bytes: Buffer) => unknown) => {
  const dir = copyStore(crashed, newDir())
  edit(join(dir, file), change)
  return dir
}

async function expectRejected(dir: string, message: string | RegExp) {
  const before = fingerprint(dir)
  const opening = readStore(dir)
  await expect(opening).rejects.toThrow(message)
  await expect(opening).rejects.toMatchObject({ code: 'StoreUnusable', remedy: expect.stringContaining('quorate etcd snapshot restore') })
  expect(fingerprint(dir)).toEqual(before)
}

describe('a damaged write-ahead log', () => {
  it.each([1, 9])('is named when a bit of entry %i is flipped', (entry) =>
    expectRejected(
      damaged('wal-0', (bytes) => flip(bytes, bytes.indexOf(`log-value-${entry}-`))),
      /wal-0 is damaged: the entry at byte \d+/,
    ),
  )

  it('is named when acknowledged entries are zeroed or cut off', async () => {
    await expectRejected(
      damaged('wal-0', (bytes) => bytes.fill(0, bytes.indexOf('log-value-4-'))),
      /wal-0.* 6 acknowledged entries/,
    )
    await expectRejected(
      damaged('wal-0', (bytes) => bytes.subarray(0, bytes.indexOf('log-value-8-'))),
      /wal-0.* 2 acknowledged entries/,
    )
  })

  it('is named when it is an older copy', async () => {
    for (const names of [['wal-0'], ['wal-0', 'wal-1']]) {
      const dir = copyStore(crashed, newDir())
      for (const name of names) copyFileSync(join(earlier, name), join(dir, name))
      await expectRejected(dir, 'wal-0')
    }
  })

  it("is named when it is another store's", async () => {
    const [dir, other] = [copyStore(crashed, newDir()), newDir()]
    await readStore(other)
    copyFileSync(join(other, 'wal-0'), join(dir, 'wal-0'))
    await expectRejected(dir, 'wal-0 does not belong to')
  })
})

describe('a write that a crash interrupted', () => {
  it('is dropped wherever it was cut, and the store continues', async () => {
    const [old, whole] = [readFileSync(join(beforeLastWrite, 'wal-0')), readFileSync(join(crashed, 'wal-0'))]
    const start = whole.findIndex((byte, at) => byte !== old[at])
    const { '/log/9': _, ...rest } = expected
    for (const written of [1, 8, 14, 22, 30, 120]) {
      const dir = copyStore(beforeLastWrite, newDir())
      edit(join(dir, 'wal-0'), (bytes) => whole.copy(bytes, start, start, start + written))
      const store = await open(dir, { syncs: false })
      await put(store, '/next', 'next')
      const again = copyStore(dir, newDir())
      await store.close()
      expect(await readStore(again)).toEqual({ ...rest, '/next': 'next' })
    }
  })

  it('is dropped with a warning when the disk had reported it as written', async () => {
    const dir = damaged('wal-0', (bytes) => bytes.fill(0, bytes.indexOf('log-value-9-')))
    const warnings: unknown[] = []
    const logger = { ...silentLogger, warn: (...line: unknown[]) => void warnings.push(line) }
    const { '/log/9': _, ...rest } = expected
    for (let start = 0; start < 2; start++) expect(await readStore(dir, { logger })).toEqual(rest)
    expect(warnings).toEqual([[expect.stringContaining('not written completely'), { entry: expect.stringContaining('wal-0') }]])
  })
})

describe('a damaged data file', () => {
  it.each([3, 7])('names the key when a bit of value %i is flipped', (i) =>
    expectRejected(
      damaged('data.mdb', (bytes) => flip(bytes, bytes.lastIndexOf(`data-value-${i}-`))),
      `data.mdb is damaged: the record of key /data/${i} at revision ${i + 3} does not match its checksum`,
    ),
  )

  it('is named when it is an older copy', async () => {
    const dir = copyStore(crashed, newDir())
    copyFileSync(join(earlier, 'data.mdb'), join(dir, 'data.mdb'))
    await expectRejected(dir, 'data.mdb is damaged or an older copy')
  })

  it('is reported when it is damaged while the store is open', async () => {
    const dir = copyStore(crashed, newDir())
    const reported: string[] = []
    const store = await open(dir, { onFailure: ({ message }) => reported.push(message) })
    const file = openSync(join(dir, 'data.mdb'), 'r+')
    writeSync(file, '?', readFileSync(file).indexOf('data-value-7-'))
    closeSync(file)
    await expect(store.range('/data/')).rejects.toThrow('the record of key /data/7')
    expect(reported).toEqual([expect.stringContaining('data.mdb is damaged')])
    await store.close()
  })
})

describe.each(['data.mdb', 'wal-0', 'wal-1'])('%s', (name) => {
  it.each<[string, (file: string) => void]>([
    ['missing', (file) => rmSync(file)],
    ['empty', (file) => truncateSync(file, 0)],
    ['zeroed', (file) => writeFileSync(file, Buffer.alloc(statSync(file).size))],
    ['cut in its header', (file) => truncateSync(file, 20)],
    ['truncated', (file) => truncateSync(file, name === 'data.mdb' ? 3 * 4096 : name === 'wal-0' ? 4200 : 600)],
  ])('is named when it is %s', (_, damage) => {
    const dir = copyStore(crashed, newDir())
    damage(join(dir, name))
    return expectRejected(dir, name)
  })

  it('is named, or loses nothing, when any bit is flipped', async () => {
    const bytes = readFileSync(join(crashed, name))
    // Most bytes are padding or values, so half of the flips go to the structure at the start of a page.
    const used = [...bytes.keys()].filter((at) => bytes[at] !== 0 && bytes[at] !== 0x78)
    const inHeader = fc.tuple(fc.nat(bytes.length / 4096 - 1), fc.nat(170)).map(([page, at]) => page * 4096 + at)
    const offset = fc.oneof(
      inHeader,
      fc.nat(used.length - 1).map((index) => used[index] as number),
    )
    const property = fc.asyncProperty(offset, fc.nat(7), async (at, bit) => {
      const dir = damaged(name, (each) => flip(each, at, bit))
      const store = await open(dir, { syncs: false }).catch(() => undefined)
      if (!store) return expectRejected(dir, name)
      await put(store, '/next', 'next')
      await store.defragment()
      expect(await contentsOf(store)).toEqual({ ...expected, '/next': 'next' })
      await store.close()
    })
    await fc.assert(property, { seed: 7, numRuns: name === 'wal-1' ? 20 : 80, endOnFailure: true })
  }, 240_000)
})

describe('a store that must exist', () => {
  it('does not start empty, except once with a creation permit', async () => {
    const dir = newDir()
    await expect(open(dir, { mustExist: true })).rejects.toThrow('data.mdb is missing')
    writeFileSync(join(dir, 'create'), '')
    expect(await readStore(dir, { mustExist: true })).toEqual({})
    for (const name of ['data.mdb', 'data.mdb-lock', 'wal-0', 'wal-1']) rmSync(join(dir, name))
    await expect(open(dir, { mustExist: true })).rejects.toThrow('data.mdb is missing')
  })
})
