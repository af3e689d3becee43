/**
 * The write-ahead log makes a write durable with one sync of a preallocated file. A database transaction needs two syncs, and each also
 * goes through the file system's journal.
 *
 * Two files (format/log-file.ts) are written in turn. A file is reused once all of its entries are in the database. After each entry, its
 * sequence number is written as the mark of the other file, so that recovery notices when acknowledged entries are missing. That write is
 * not synced: it survives a process crash, and after a power failure the mark is at worst too low.
 */
import { join } from 'node:path'
import type { Clock } from '../../base/clock.js'
import { logNames } from './data-files.js'
import { type DiskFile, openDiskFile, writeWhole } from './disk-file.js'
import { entriesAt, fillMark, markAt, markBytes, frameEntry, tagOf } from './format/log-file.js'

/**
 * A lone write is synchronous while the average sync takes at most `quickSyncMs`, because the thread pool would double its cost. On a
 * slower disk, it would block the event loop. The average is exponential, with the weight `latestShare` for the latest write, so a single
 * slow sync has little effect.
 */
const quickSyncMs = 1
const latestShare = 0.2

export interface LogOptions {
  readonly storeId: string
  /** The last sequence number in use. `checkpoint` and `release` must cover it before the first `append`. */
  readonly sequence: number
  /** The preallocated size of a file. A file grows past it while the other file is still in use. */
  readonly fileBytes?: number
  /** If false, a host failure loses the writes that the kernel has not flushed. A process crash loses nothing. */
  readonly syncs?: boolean
  readonly open?: (path: string) => DiskFile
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
  constructor(dir: string, clock: Clock, { storeId, sequence, fileBytes = 4 * 2 ** 20, syncs = true, open = openDiskFile }: LogOptions) {
    this.#clock = clock
    this.#fileBytes = fileBytes
    this.#syncs = syncs
    this.#tag = tagOf(storeId)
    this.#sequence = sequence
    this.#durable = sequence
    const fileOf = (name: string): LogFile => ({ disk: open(join(dir, name)), at: entriesAt, last: 0, isAllocated: !syncs })
    this.#current = fileOf(logNames[0])
    this.#other = fileOf(logNames[1])
  }

  /** Number of the last entry that was written. */
  get sequence(): number {
    return this.#sequence
  }

  /** Makes the mark durable. Call it before entries go into the database, so that a log that is behind the database is known to be stale. */
  async checkpoint(): Promise<void> {
    const [current, other] = [this.#current, this.#other]
    const sequence = this.#durable
    if (!this.#syncs) await Promise.all([current.disk.syncByThread(), other.disk.syncByThread()])
    this.#writeMark(sequence)
    await other.disk.syncByThread()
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
    for (const { disk, last } of [this.#current, this.#other])
      if (last <= this.#released && disk.size() > this.#fileBytes) disk.truncate(this.#fileBytes)
  }

  /**
   * Writes an entry, which must have room for a head and a tail around its body. The entry is durable when the promise resolves, or
   * immediately if the result is undefined. Only one append may run at a time. `lone` means that no other write is waiting. Rejects or
   * throws if the disk write fails.
   */
  append(entry: Buffer, lone: boolean): Promise<void> | undefined {
    const file = this.#current
    if (!file.isAllocated) allocate(file, this.#fileBytes)
    frameEntry(entry, this.#tag, ++this.#sequence)
    const { at, disk } = file
    file.at += entry.length
    file.last = this.#sequence
    // The write only copies into the page cache, which costs less than a trip through the thread pool.
    writeWhole(disk, entry, at)
    if (!this.#syncs) {
      this.#durable = this.#sequence
      return undefined
    }
    const startedAtMs = this.#clock.monotonic()
    if (!lone || this.#usualSyncMs > quickSyncMs) return disk.syncByThread().then(() => this.#synced(startedAtMs))
    disk.sync()
    this.#synced(startedAtMs)
    return undefined
  }

  close(): void {
    this.#current.disk.close()
    this.#other.disk.close()
  }

  #synced(startedAtMs: number): void {
    this.#usualSyncMs += latestShare * (this.#clock.monotonic() - startedAtMs - this.#usualSyncMs)
    this.#durable = this.#sequence
    this.#writeMark(this.#durable)
  }

  #writeMark(sequence: number): void {
    fillMark(this.#mark, sequence)
    writeWhole(this.#other.disk, this.#mark, markAt)
  }
}

interface LogFile {
  readonly disk: DiskFile
  /** The offset of the next entry. */
  at: number
  /** The sequence number of the file's last entry. */
  last: number
  isAllocated: boolean
}

/** Linux caches a file in chunks as large as the writes that filled it, and scans a whole chunk for each entry written to it. */
const fillBytes = 32 * 1024

/** Fills the file with zeros, so that later writes allocate no blocks. */
function allocate(file: LogFile, bytes: number): void {
  const size = file.disk.size()
  if (size < bytes) {
    const zeros = Buffer.alloc(fillBytes)
    for (let at = size; at < bytes; at += fillBytes - (at % fillBytes))
      writeWhole(file.disk, zeros.subarray(0, Math.min(fillBytes - (at % fillBytes), bytes - at)), at)
    file.disk.sync()
  }
  file.isAllocated = true
}
