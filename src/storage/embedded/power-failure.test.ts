/** The write-ahead log on a simulated disk, which shows when each byte becomes durable. */
import { basename } from 'node:path'
import { describe, expect, it } from 'vitest'
import { logNames } from './data-files.js'
import { decodeLogHeader, encodeLogHeader, entriesAt, entryHeadBytes, entryTailBytes, scanLog } from './format/log-file.js'
import { SimulatedFile } from './testdata/simulated-disk.js'
import { WriteAheadLog } from './write-ahead-log.js'

const storeId = '00112233445566778899aabbccddeeff'
const entryBytes = 100
/** A file is full after three entries. */
const fileBytes = entriesAt + 3 * entryBytes

function start(options = {}) {
  const files = logNames.map((_, index) => new SimulatedFile(encodeLogHeader({ storeId, index, mark: 0 })))
  const time = { now: 1_000, perSync: 0 }
  for (const file of files) file.onSync = () => void (time.now += time.perSync)
  const open = (path) => files[logNames.indexOf(basename(path))]
  const log = new WriteAheadLog('data', { monotonic: () => time.now }, { storeId, sequence: 0, fileBytes, open, ...options })
  const append = (lone = true) => log.append(Buffer.alloc(entryBytes, 1), lone)
  /** Appends an entry for each "+", and releases the entries up to each number. */
  const play = (steps) => {
    for (const step of steps.match(/\+|\d+/g)) void (step === '+' ? append() : log.release(Number(step)))
  }
  const entries = (state) => files.map((file) => scanLog(file[state], storeId, 0).entries.map(({ sequence }) => sequence))
  const mark = (state) => Math.max(...files.map((file) => decodeLogHeader(file[state]).mark))
  return { files, time, log, append, play, entries, mark }
}

describe.each([Number.POSITIVE_INFINITY, 7])('with writes of at most %d bytes', (writeBytesMax) => {
  it.each([
    { lone: true, syncs: true, durable: [1, 2], marked: 2 },
    { lone: false, syncs: true, durable: [1, 2], marked: 2 },
    { lone: true, syncs: false, durable: [], marked: 0 },
  ])('acknowledged entries survive a power failure if the log syncs: %j', async ({ lone, syncs, durable, marked }) => {
    const { files, log, append, entries, mark } = start({ syncs })
    for (const file of files) file.writeBytesMax = writeBytesMax
    await append(lone)
    await append(lone)
    expect([entries('cached')[0], entries('durable')[0], mark('cached'), log.sequence]).toEqual([[1, 2], durable, marked, 2])
    expect(scanLog(files[0].cached, storeId, 0).entries[1].body).toEqual(Buffer.alloc(entryBytes - entryHeadBytes - entryTailBytes, 1))
  })
})

it.each([
  [true, [2, 1]],
  [false, [1, 2]],
])('a checkpoint makes the entries and their mark durable (syncs: %s)', async (syncs, syncCounts) => {
  const { files, log, play, entries, mark } = start({ syncs })
  play('+')
  await log.checkpoint()
  expect([entries('durable')[0], mark('durable')]).toEqual([[1], 1])
  expect(files.map((file) => file.syncs)).toEqual(syncCounts)
})

it('a checkpoint does not mark an entry that is still being written', async () => {
  const { log, append, mark } = start({ sequence: 7 })
  await Promise.all([log.checkpoint(), append(false).then(() => expect(mark('durable')).toBe(7))])
})

it.each([
  ['++2+', [[3, 2], []]],
  ['++1+', [[1, 2, 3], []]],
  ['+++2+', [[1, 2, 3], [4]]],
  [
    '+++2+++2+',
    [
      [1, 2, 3],
      [4, 5, 6, 7],
    ],
  ],
  [
    '+++2+++3+',
    [
      [7, 2, 3],
      [4, 5, 6],
    ],
  ],
])('only released entries are overwritten: %s', (steps, expected) => {
  const { play, entries } = start()
  play(steps)
  expect(entries('durable')).toEqual(expected)
})

it.each([
  ['++++3', true, [fileBytes + entryBytes, entriesAt]],
  ['++++4', true, [fileBytes, entriesAt]],
  ['++++3+4', true, [fileBytes, fileBytes]],
  ['+1', false, [entriesAt + entryBytes, entriesAt]],
])('only a file of released entries shrinks: %s', (steps, syncs, sizes) => {
  const { files, log, play } = start({ syncs })
  play(steps)
  log.shrink()
  expect(files.map((file) => file.size())).toEqual(sizes)
})

it('fills a new file once, in aligned chunks', () => {
  const { files, play } = start({ fileBytes: 70_000 })
  play('++')
  expect(files[0].writes.slice(0, -2)).toEqual([
    { at: entriesAt, length: 32_768 - entriesAt },
    { at: 32_768, length: 32_768 },
    { at: 65_536, length: 70_000 - 65_536 },
  ])
  expect(files[0].syncs).toBe(3)
})

it('neither fills nor syncs a file that already has its size', () => {
  const { files, play } = start({ fileBytes: entriesAt })
  play('+')
  expect([files[0].writes.length, files[0].syncs]).toEqual([1, 1])
})

it.each([
  [[5], true],
  [[6], false],
  [[2, 2, 2], true],
  [[2, 2, 2, 2], false],
  [[6, 0], true],
])('after syncs of %j ms, a lone write blocks the event loop: %s', async (durations, isBlocking) => {
  const { time, append } = start()
  for (const ms of durations) {
    time.perSync = ms
    await append()
  }
  expect(append() === undefined).toBe(isBlocking)
})

it('closes both files', () => {
  const { files, log } = start()
  log.close()
  expect(files.map(({ isOpen }) => isOpen)).toEqual([false, false])
})
