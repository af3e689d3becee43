/**
 * The log in front of the database, as etcd has one: a write is durable after one synced write to a file whose blocks are there
 * already, where a transaction of the database costs two, each with the file system's own journal.
 *
 * Two files (format/log-file.ts) are written in turn; one is used again once everything in it is in the database. After each entry
 * its sequence number is written as the mark of the other file, so that recovery notices when acknowledged entries are missing. That
 * write is not synced: it survives the death of the process, and after a power cut the mark is at worst too low.
 */
import { closeSync, fdatasync, fdatasyncSync, fstatSync, fsyncSync, ftruncateSync, openSync, write, writeSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Clock } from '../../base/clock.js'
import { logNames } from './data-files.js'
import { entriesAt, fillMark, markAt, markBytes, sealEntry, tagOf } from './format/log-file.js'

/**
 * A lone write is made on the spot while the disk usually answers within `quickSyncMs`: handing it to another thread and back
 * costs as much again as such a write. A slower disk would keep everybody else waiting. What is usual is learned from every
 * write, the last one counting for `latestShare`: a single slow one on a quick disk is soon forgotten.
 */
const quickSyncMs = 1
const latestShare = 0.2

const writeByThread = promisify(write)
const syncByThread = promisify(fdatasync)

export interface LogOptions {
  readonly storeId: string
  /** The last sequence number in use. `checkpoint` and `release` must cover it before the first `append`. */
  readonly sequence: number
  /** The size that a file is preallocated to; entries go on beyond it while the other file is not free. */
  readonly fileBytes?: number
  /** False: what the system has not written yet is lost when the machine fails; nothing is when this process does. */
  readonly syncs?: boolean
}

export class WriteAheadLog {
  readonly #clock: Clock
  readonly #fileBytes: number
  readonly #syncs: boolean
  readonly #tag: number
  readonly #mark = Buffer.alloc(markBytes)
  #current: LogFile
  #other: LogFile
  #usualSyncMs = 0
  #sequence: number
  #durable: number
  #released = 0

  /** Opens existing, verified files. */
  constructor(dir: string, clock: Clock, { storeId, sequence, fileBytes = 4 * 2 ** 20, syncs = true }: LogOptions) {
    this.#clock = clock
    this.#fileBytes = fileBytes
    this.#syncs = syncs
    this.#tag = tagOf(storeId)
    this.#sequence = sequence
    this.#durable = sequence
    const open = (name: string) => ({ descriptor: openSync(join(dir, name), 'r+'), at: entriesAt, last: 0, isAllocated: !syncs })
    this.#current = open(logNames[0])
    this.#other = open(logNames[1])
  }

  /** Number of the last entry that was written. */
  get sequence(): number {
    return this.#sequence
  }

  /** Makes the mark durable. Call it before entries go into the database, so that a log that is behind the database is known to be stale. */
  async checkpoint(): Promise<void> {
    const [current, other] = [this.#current, this.#other]
    const sequence = this.#durable
    if (!this.#syncs) await Promise.all([syncByThread(current.descriptor), syncByThread(other.descriptor)])
    this.#writeMark(sequence)
    await syncByThread(other.descriptor)
  }

  /** Everything up to `sequence` is in the database and may be written over. */
  release(sequence: number): void {
    const [current, other] = [this.#current, this.#other]
    this.#released = sequence
    if (current.last <= sequence) current.at = entriesAt
    else if (current.at >= this.#fileBytes && other.last <= sequence) {
      this.#current = other
      this.#other = current
      other.at = entriesAt
    }
  }

  /** Returns the disk space of files that have outgrown their size and hold only released entries. */
  shrink(): void {
    for (const { descriptor, last } of [this.#current, this.#other])
      if (last <= this.#released && fstatSync(descriptor).size > this.#fileBytes) ftruncateSync(descriptor, this.#fileBytes)
  }

  /**
   * Writes an entry that has room for a head and a tail around its body. Durable when it returns undefined, else when the promise
   * resolves. One at a time. `lone`: nobody else waits for the disk or the processor. Rejects or throws when the disk takes no more.
   */
  append(entry: Buffer, lone: boolean): Promise<void> | undefined {
    const file = this.#current
    if (!file.isAllocated) allocate(file, this.#fileBytes)
    sealEntry(entry, this.#tag, ++this.#sequence)
    const { at, descriptor } = file
    file.at += entry.length
    file.last = this.#sequence
    if (!this.#syncs) {
      writeWhole(descriptor, entry, at)
      this.#durable = this.#sequence
      return undefined
    }
    const startedAtMs = this.#clock.monotonic()
    if (!lone || this.#usualSyncMs > quickSyncMs) return appendByThread(descriptor, entry, at).then(() => this.#synced(startedAtMs))
    writeWhole(descriptor, entry, at)
    fdatasyncSync(descriptor)
    this.#synced(startedAtMs)
    return undefined
  }

  close(): void {
    closeSync(this.#current.descriptor)
    closeSync(this.#other.descriptor)
  }

  #synced(startedAtMs: number): void {
    this.#usualSyncMs += latestShare * (this.#clock.monotonic() - startedAtMs - this.#usualSyncMs)
    this.#durable = this.#sequence
    this.#writeMark(this.#durable)
  }

  #writeMark(sequence: number): void {
    fillMark(this.#mark, sequence)
    writeWhole(this.#other.descriptor, this.#mark, markAt)
  }
}

interface LogFile {
  readonly descriptor: number
  /** Where the next entry goes. */
  at: number
  /** Number of the last entry in it. */
  last: number
  isAllocated: boolean
}

async function appendByThread(descriptor: number, entry: Buffer, at: number): Promise<void> {
  for (let written = 0; written < entry.length; )
    written += (await writeByThread(descriptor, entry, written, entry.length - written, at + written)).bytesWritten
  await syncByThread(descriptor)
}

function writeWhole(descriptor: number, bytes: Buffer, at: number): void {
  for (let written = 0; written < bytes.length; ) written += writeSync(descriptor, bytes, written, bytes.length - written, at + written)
}

/** Linux caches a file in pieces as large as they were written, and looks through a whole piece for every entry that goes into it. */
const fillBytes = 32 * 1024

/** Filled with zeros first: a write into blocks that are there changes nothing else on the disk. */
function allocate(file: LogFile, bytes: number): void {
  const { size } = fstatSync(file.descriptor)
  if (size < bytes) {
    const zeros = Buffer.alloc(fillBytes)
    for (let at = size; at < bytes; at += fillBytes - (at % fillBytes))
      writeWhole(file.descriptor, zeros.subarray(0, Math.min(fillBytes - (at % fillBytes), bytes - at)), at)
    fsyncSync(file.descriptor)
  }
  file.isAllocated = true
}
