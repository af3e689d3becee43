/**
 * The log in front of the database, as etcd has one: a write is durable after one synced write to a file whose blocks are there
 * already, where a transaction of the database costs two, each with the file system's own journal.
 *
 * Two files of fixed size are written in turn; one is used again once everything in it is in the database. An entry is
 * `body length, CRC-32 of all that follows, sequence number, body`. Sequence numbers go up by one, so that what is left of
 * earlier turns, or of a write that was cut off, ends the reading.
 */
import {
  closeSync,
  constants,
  existsSync,
  fdatasync,
  fdatasyncSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  write,
  writeSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { crc32 } from 'node:zlib'
import { QuorateError } from '../../base/errors.js'
import type { Clock } from '../../base/clock.js'
import { syncDirectory } from '../../base/node/files.js'

export interface LogEntry {
  readonly sequence: number
  readonly body: Buffer
}

/** An entry's first bytes are the log's own. */
export const logHeadBytes = 4 + 4 + 8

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
  /** What a file is made with; entries go on beyond it while the other file is not free. */
  readonly fileBytes?: number
  /** False: what the system has not written yet is lost when the machine fails; nothing is when this process does. */
  readonly syncs?: boolean
}

export class WriteAheadLog {
  readonly #clock: Clock
  readonly #fileBytes: number
  readonly #syncs: boolean
  readonly #files: readonly LogFile[]
  #current = 0
  #usualSyncMs = 0
  #sequence = 0

  constructor(dir: string, clock: Clock, { fileBytes = 4 * 2 ** 20, syncs = true }: LogOptions = {}) {
    this.#clock = clock
    this.#fileBytes = fileBytes
    this.#syncs = syncs
    this.#files = ['wal-0', 'wal-1'].map((name) => ({ path: join(dir, name), at: 0, last: 0 }))
  }

  /** Number of the last entry that was written. */
  get sequence(): number {
    return this.#sequence
  }

  /** The entries after `applied`, the last one that the database has. Throws QuorateError StoreUnusable when entries between are missing. Call it before the first `append`. */
  recover(applied: number): LogEntry[] {
    this.#sequence = applied
    const runs = this.#files.map(({ path }) => (existsSync(path) ? readRun(readFileSync(path)) : []))
    const entries = runs
      .flat()
      .filter(({ sequence }) => sequence > applied)
      .sort((a, b) => a.sequence - b.sequence)
    for (const { sequence } of entries) {
      if (sequence !== ++this.#sequence)
        throw new QuorateError('StoreUnusable', `the write-ahead log has entry ${sequence} where ${this.#sequence} should be`, {
          remedy:
            'Take the whole data directory from a back-up, or remove wal-0 and wal-1 to go on with data.mdb alone, some seconds older.',
        })
    }
    return entries
  }

  /** Everything up to `sequence` is in the database and may be written over. */
  release(sequence: number): void {
    const other = this.#files[1 - this.#current] as LogFile
    const current = this.#files[this.#current] as LogFile
    if (current.last <= sequence) current.at = 0
    else if (current.at >= this.#fileBytes && other.last <= sequence) {
      this.#current = 1 - this.#current
      other.at = 0
    }
  }

  /**
   * Writes the body that follows the first `logHeadBytes` of `entry`. Durable when it returns undefined, else when the promise
   * resolves. One at a time. `lone`: nobody else waits for the disk or the processor. Rejects or throws when the disk takes no more.
   */
  append(entry: Buffer, lone: boolean): Promise<void> | undefined {
    const file = this.#files[this.#current] as LogFile
    file.descriptor ??= this.#syncs ? openFile(file.path, this.#fileBytes) : openAsItIs(file.path)
    fillHead(entry, ++this.#sequence)
    const { at, descriptor } = file
    file.at += entry.length
    file.last = this.#sequence
    if (!this.#syncs) {
      writeWhole(descriptor, entry, at)
      return undefined
    }
    const startedAtMs = this.#clock.monotonic()
    if (!lone || this.#usualSyncMs > quickSyncMs) return appendByThread(descriptor, entry, at).then(() => this.#learn(startedAtMs))
    writeWhole(descriptor, entry, at)
    fdatasyncSync(descriptor)
    this.#learn(startedAtMs)
    return undefined
  }

  #learn(startedAtMs: number): void {
    this.#usualSyncMs += latestShare * (this.#clock.monotonic() - startedAtMs - this.#usualSyncMs)
  }

  close(): void {
    for (const file of this.#files) {
      if (file.descriptor !== undefined) closeSync(file.descriptor)
      file.descriptor = undefined
    }
  }
}

interface LogFile {
  readonly path: string
  descriptor?: number | undefined
  /** Where the next entry goes. */
  at: number
  /** Number of the last entry in it. */
  last: number
}

async function appendByThread(descriptor: number, entry: Buffer, at: number): Promise<void> {
  for (let written = 0; written < entry.length; )
    written += (await writeByThread(descriptor, entry, written, entry.length - written, at + written)).bytesWritten
  await syncByThread(descriptor)
}

function writeWhole(descriptor: number, bytes: Buffer, at: number): void {
  for (let written = 0; written < bytes.length; ) written += writeSync(descriptor, bytes, written, bytes.length - written, at + written)
}

function fillHead(entry: Buffer, sequence: number): void {
  entry.writeUInt32BE(entry.length - logHeadBytes, 0)
  entry.writeDoubleBE(sequence, 8)
  entry.writeUInt32BE(crc32(entry.subarray(8)), 4)
}

/** The whole entries from the start of a file on, while each follows the one before. */
function readRun(bytes: Buffer): LogEntry[] {
  const run: LogEntry[] = []
  let at = 0
  while (at + logHeadBytes <= bytes.length) {
    const end = at + logHeadBytes + bytes.readUInt32BE(at)
    if (end > bytes.length || crc32(bytes.subarray(at + 8, end)) !== bytes.readUInt32BE(at + 4)) break
    const sequence = bytes.readDoubleBE(at + 8)
    const before = run[run.length - 1]
    if (before && sequence !== before.sequence + 1) break
    run.push({ sequence, body: bytes.subarray(at + logHeadBytes, end) })
    at = end
  }
  return run
}

/** Linux caches a file in pieces as large as they were written, and looks through a whole piece for every entry that goes into it. */
const fillBytes = 32 * 1024

/** Filled with zeros first: a write into blocks that are there changes nothing else on the disk. */
function openFile(path: string, bytes: number): number {
  if (!existsSync(path)) {
    const part = `${path}.part`
    const descriptor = openSync(part, 'w', 0o600)
    const zeros = Buffer.alloc(Math.min(bytes, fillBytes))
    for (let at = 0; at < bytes; at += zeros.length) writeWhole(descriptor, zeros, at)
    fsyncSync(descriptor)
    closeSync(descriptor)
    renameSync(part, path)
    syncDirectory(dirname(path))
  }
  return openSync(path, 'r+')
}

function openAsItIs(path: string): number {
  return openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600)
}
