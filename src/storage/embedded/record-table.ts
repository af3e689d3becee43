/** Reads and writes data.mdb (format/data-file.ts) through LMDB. The file must have been verified before it is opened. */
import { chmodSync, closeSync, createReadStream, fsyncSync, openSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Database, open as openLmdb, RootDatabase } from 'lmdb'
import { renameSync, rmSync } from '../../base/node/busy-files.js'
import { syncDirectory } from '../../base/node/files.js'
import { isDiskFull } from '../../base/node/full-disk.js'
import type { Snapshot } from '../engine/backend.js'
import type { Changes } from './changes.js'
import { lmdbLockSuffix, withFileErrors, restoreAdvice, stagedSuffix, withSource } from './data-files.js'
import {
  appliedKey,
  type DataContents,
  type DataState,
  encodeState,
  leaseChecksum,
  olderReleaseGuard,
  readDataFile,
  revisionKey,
  stateKey,
} from './format/data-file.js'
import { readCommits } from './format/lmdb-file.js'
import { checksumOf } from './format/record.js'

const mapBytesMax = 64 * 2 ** 30
/**
 * Removing a record reads it through the memory map, and its pages then count as resident memory until the file is unmapped. The file is
 * therefore reopened after this many bytes have been removed.
 */
const reopenAtBytes = 8 * 2 ** 20

interface Databases {
  readonly root: RootDatabase
  readonly records: Database<Buffer, Buffer>
  readonly leases: Database<number, string>
  readonly meta: Database<Buffer, string>
}

export class RecordTable {
  readonly file: string
  readonly #open: typeof openLmdb
  #databases: Databases
  #state: DataState
  #sizeBytes: number
  #snapshots = 0
  #removedBytes = 0

  private constructor(open: typeof openLmdb, file: string, { state, recordBytes }: Pick<DataContents, 'state' | 'recordBytes'>) {
    this.file = file
    this.#open = open
    this.#state = state
    this.#sizeBytes = recordBytes
    this.#databases = this.#openDatabases()
  }

  /** Opens a file whose verified contents are `contents`. */
  static async open(file: string, contents: Pick<DataContents, 'state' | 'recordBytes'>): Promise<RecordTable> {
    chmodSync(file, 0o600)
    return new RecordTable((await import('lmdb')).open, file, contents)
  }

  /** Creates a file. It is valid after the first `applySync`. */
  static create(file: string, storeId: string): Promise<RecordTable> {
    // LMDB would create it readable by everyone.
    closeSync(openSync(file, 'wx', 0o600))
    return RecordTable.open(file, { state: { storeId, applied: 0, compacted: 0, digest: 0 }, recordBytes: 0 })
  }

  /** The total size of the records. */
  get sizeBytes(): number {
    return this.#sizeBytes
  }

  /** Applies the changes atomically, and resolves when they are durable. */
  async apply(changes: Changes): Promise<void> {
    const { root } = this.#databases
    const write = (): void => this.#write(changes, changes.sequence)
    // lmdb prints a stack trace if a commit fails in the background. Pages can take twice the space of their records.
    if (isDiskFull(this.file, 2 * changes.sizeBytes)) root.transactionSync(write)
    else await root.batch(write).catch(throwCommitError)
    await root.flushed
    if (this.#removedBytes >= reopenAtBytes) await this.#reopen()
  }

  /** Fills a new file. Its log position stays 0. */
  applySync(changes: Changes): void {
    this.#databases.root.transactionSync(() => {
      this.#write(changes, 0)
      void this.#databases.meta.put(appliedKey, Buffer.from(olderReleaseGuard))
    })
  }

  /** Returns a buffer that LMDB owns. It is valid only until the next read. */
  read(revision: number): Buffer | undefined {
    return this.#databases.records.getBinaryFast(revisionKey(revision))
  }

  *range(from: number, to: number): Iterable<[revision: number, bytes: Buffer]> {
    if (from > to) return
    for (const { key, value } of this.#databases.records.getRange({ start: revisionKey(Math.max(from, 0)), end: revisionKey(to + 1) }))
      yield [key.readDoubleBE(), value]
  }

  /** Copies the database to a temporary file in the same directory. The file is removed after it has been read. */
  async snapshot(): Promise<Snapshot> {
    const file = `${this.file}.snapshot-${process.pid}-${++this.#snapshots}`
    await this.#copyTo(file)
    const { size } = statSync(file)
    async function* chunks() {
      try {
        yield* createReadStream(file, { highWaterMark: 64 * 1024 })
      } finally {
        rmSync(file, { force: true })
      }
    }
    return { sizeBytes: size, chunks: chunks() }
  }

  /** Replaces the file by a copy without free pages. Reads continue meanwhile; `apply` must not run. */
  async defragment(): Promise<void> {
    const copy = this.file + stagedSuffix
    await this.#copyTo(copy)
    try {
      withFileErrors(copy, restoreAdvice(dirname(copy)), () =>
        withSource(copy, (source) => readCommits(source).map((commit) => readDataFile(source, commit))),
      )
      await this.#prime(copy)
      const descriptor = openSync(copy, 'r+')
      try {
        fsyncSync(descriptor)
      } finally {
        closeSync(descriptor)
      }
      // Windows cannot replace an open file.
      await this.#reopen(() => renameSync(copy, this.file))
      syncDirectory(dirname(this.file))
    } finally {
      for (const file of [copy, copy + lmdbLockSuffix]) rmSync(file, { force: true })
    }
  }

  async close(): Promise<void> {
    await this.#databases.root.close()
  }

  /** An idle database closes within one turn of the event loop, so no read sees it closed. */
  async #reopen(whileClosed?: () => void): Promise<void> {
    await nextTurn()
    await this.close()
    try {
      whileClosed?.()
    } finally {
      this.#databases = this.#openDatabases()
      this.#removedBytes = 0
    }
  }

  /**
   * Gives a compacted copy a list of free pages, by one small transaction. lmdb 3.5 crashes when a file has no such list and its next
   * transaction frees hundreds of pages.
   */
  async #prime(copy: string): Promise<void> {
    const { root, meta } = this.#openDatabases(copy)
    try {
      meta.putSync(stateKey, encodeState(this.#state))
    } finally {
      await root.close()
    }
  }

  #openDatabases(path = this.file): Databases {
    // Without `overlappingSync` the newest commit is always complete, even after a power cut.
    // With `eventTurnBatching`, a failed commit rejects a promise inside lmdb that nothing can handle.
    const root = this.#open({ path, noSubdir: true, mapSize: mapBytesMax, maxDbs: 4, overlappingSync: false, eventTurnBatching: false })
    return root.transactionSync(() => ({
      root,
      records: root.openDB<Buffer, Buffer>({ name: 'records', encoding: 'binary', keyEncoding: 'binary' }),
      leases: root.openDB<number, string>({ name: 'leases', encoding: 'json' }),
      meta: root.openDB<Buffer, string>({ name: 'meta', encoding: 'binary' }),
    }))
  }

  #write(changes: Changes, applied: number): void {
    const { records, leases, meta } = this.#databases
    let { digest } = this.#state
    for (const revision of changes.removed) {
      const bytes = this.read(revision)
      if (!bytes) continue
      this.#sizeBytes -= bytes.length
      this.#removedBytes += bytes.length
      digest ^= checksumOf(bytes)
      void records.remove(revisionKey(revision))
    }
    for (const [revision, bytes] of changes.records) {
      this.#sizeBytes += bytes.length
      digest ^= checksumOf(bytes)
      void records.put(revisionKey(revision), bytes)
    }
    for (const [id, ttlSeconds] of changes.leases) {
      for (const each of [leases.get(id), ttlSeconds]) if (each !== undefined) digest ^= leaseChecksum(id, each)
      void (ttlSeconds === undefined ? leases.remove(id) : leases.put(id, ttlSeconds))
    }
    this.#state = { storeId: this.#state.storeId, applied, compacted: changes.compacted ?? this.#state.compacted, digest }
    void meta.put(stateKey, encodeState(this.#state))
  }

  async #copyTo(file: string): Promise<void> {
    try {
      await (this.#databases.root as unknown as { backup(path: string, compact: boolean): Promise<void> }).backup(file, true)
      chmodSync(file, 0o600)
    } catch (error) {
      rmSync(file, { force: true })
      throw error
    }
  }
}

/** lmdb reports the cause of a failed commit through a second promise, which would end the process if nothing handled it. */
async function throwCommitError(error: Error & { readonly commitError?: Promise<never> }): Promise<never> {
  await Promise.race([error.commitError, nextTurn()])
  throw error
}
