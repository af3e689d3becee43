import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { logNames } from './data-files.js'
import { decodeLogHeader, encodeLogHeader, entriesAt, entryHeadBytes, entryTailBytes, scanLog } from './format/log-file.js'
import { planReplay } from './format/replay.js'
import { temporaryDirectories } from './testdata/stores.js'
import { WriteAheadLog } from './write-ahead-log.js'

const newDir = temporaryDirectories()
const storeId = '00112233445566778899aabbccddeeff'
const room = 1_000

describe('write-ahead log', () => {
  let dir: string
  beforeEach(() => {
    dir = newDir()
    for (const [index, name] of logNames.entries()) writeFileSync(join(dir, name), encodeLogHeader({ storeId, index, mark: 0 }))
  })

  const open = (sequence: number, syncs = true) =>
    new WriteAheadLog(dir, new VirtualClock(), { storeId, sequence, fileBytes: entriesAt + room, syncs })
  const append = (log: WriteAheadLog, text: string) => {
    // With a virtual clock, every sync looks fast, so the append is synchronous.
    expect(log.append(Buffer.concat([Buffer.alloc(entryHeadBytes), Buffer.from(text), Buffer.alloc(entryTailBytes)]), true)).toBeUndefined()
  }
  const replay = (applied: number) => {
    const files = logNames.map((name) => readFileSync(join(dir, name)))
    const contents = files.map((bytes) => scanLog(bytes, storeId, applied))
    return planReplay(contents, applied, Math.max(...files.map((bytes) => decodeLogHeader(bytes).mark)))
  }
  const found = (applied: number) => {
    const { entries, lost } = replay(applied)
    expect(lost).toBeUndefined()
    return entries.map(({ sequence, body }) => `${sequence}:${body.toString()}`)
  }

  it('holds every entry that the database lacks', () => {
    const log = open(7)
    expect(found(7)).toEqual([])
    for (const text of ['a', 'b', 'c']) append(log, text)
    expect(found(7)).toEqual(['8:a', '9:b', '10:c'])
    expect(found(9)).toEqual(['10:c'])
    expect(found(10)).toEqual([])
    log.close()
  })

  it('holds the entries without preallocating when syncing is off', () => {
    const log = open(0, false)
    for (const text of ['a', 'b']) append(log, text)
    expect(found(0)).toEqual(['1:a', '2:b'])
    expect(readFileSync(join(dir, 'wal-0')).length).toBe(entriesAt + 2 * (entryHeadBytes + 1 + entryTailBytes))
    log.close()
  })

  it('reuses its files after any pattern of releases', () => {
    const log = open(0)
    let applied = 0
    for (let sequence = 1; sequence <= 500; sequence++) {
      append(log, `entry ${sequence} ${'x'.repeat((sequence * 37) % 200)}`)
      if (sequence % 13 === 0) log.release((applied = sequence - (sequence % 5)))
      expect(found(applied).map((each) => Number.parseInt(each, 10))).toEqual(
        Array.from({ length: sequence - applied }, (_, i) => applied + i + 1),
      )
    }
    for (const name of logNames) expect(readFileSync(join(dir, name)).length).toBeLessThan(entriesAt + 5 * room)
    log.close()
  })

  it('ends where a write was cut off', () => {
    const log = open(0)
    append(log, 'whole')
    const markFile = readFileSync(join(dir, 'wal-1'))
    append(log, 'cut off')
    log.close()
    writeFileSync(join(dir, 'wal-1'), markFile)
    const bytes = readFileSync(join(dir, 'wal-0'))
    const start = entriesAt + entryHeadBytes + 'whole'.length + entryTailBytes
    for (let cut = start; cut < start + entryHeadBytes + 'cut off'.length; cut++) {
      writeFileSync(join(dir, 'wal-0'), Buffer.from(bytes).fill(0, cut))
      expect(found(0)).toEqual(['1:whole'])
    }
  })

  it('reports a gap instead of replaying past it', () => {
    const log = open(5)
    append(log, 'sixth')
    log.close()
    expect(replay(3)).toMatchObject({ entries: [], lost: { first: 4, last: 6 } })
  })
})
