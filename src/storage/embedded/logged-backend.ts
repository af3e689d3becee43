/**
 * Stores the engine's records on disk. Each write becomes durable in the write-ahead log, and is applied to the database later in a batch.
 * Until then, reads come from memory.
 */
import { statSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Cancel, Clock } from '../../base/clock.js'
import { assert, messageOf } from '../../base/errors.js'
import type { Backend, PutEvent, Recovered, RevisionRecord, Snapshot, WriteBatch } from '../engine/backend.js'
import type { StoreEvent } from '../store.js'
import { Changes } from './changes.js'
import { damageError, restoreAdvice, writeError } from './data-files.js'
import { encodeBatch, type LoggedBatch } from './format/batch.js'
import { decodeRecord } from './format/record.js'
import type { Inspection } from './inspect.js'
import type { RecordTable } from './record-table.js'
import type { WriteAheadLog } from './write-ahead-log.js'

/** These limits on the age and size of unapplied changes bound the replay after a crash. */
const applyAfterMs = 5_000
const applyAtBytes = 2 * 2 ** 20
/** Writes wait while the database is this far behind the log. */
const behindBytesMax = 64 * 2 ** 20

export class LoggedBackend implements Backend {
  readonly #table: RecordTable
  readonly #log: WriteAheadLog
  readonly #clock: Clock
  readonly #onFailure: (error: Error) => void
  #waiting = new Changes()
  /** The changes that are being applied to the database. */
  #applying: Changes | undefined
  /** Work on the database file, one task at a time. Never rejects. */
  #tasks: Promise<unknown> = Promise.resolve()
  #isApplyQueued = false
  #recovered: Recovered | undefined
  #cancelTimer: Cancel | undefined
  #failure: unknown

  /** `onFailure` is called when a write fails, or when a read finds that the database was damaged while it is open. */
  constructor(table: RecordTable, log: WriteAheadLog, clock: Clock, onFailure: (error: Error) => void) {
    this.#onFailure = onFailure
    this.#table = table
    this.#log = log
    this.#clock = clock
  }

  /** Applies the entries that a crash left in the log. Call it before any other method. */
  async replay({ data, changes }: Inspection): Promise<void> {
    if (changes.sequence > data.state.applied) {
      this.#waiting = changes
      await this.applyAll()
    }
    const removed = new Set(changes.removed)
    const records = data.records.filter(({ revision }) => !removed.has(revision))
    for (const [revision, bytes] of changes.records)
      records.push({ revision, events: decodeRecord(bytes, revision, { withValues: false }) })
    const leases = new Map(data.leases)
    for (const [id, ttlSeconds] of changes.leases) {
      if (ttlSeconds === undefined) leases.delete(id)
      else leases.set(id, ttlSeconds)
    }
    this.#recovered = { compacted: changes.compacted ?? data.state.compacted, leases, records }
  }

  defer(fn: () => void): void {
    setImmediate(fn)
  }

  write(batch: WriteBatch): Promise<void> | undefined {
    if (this.#failure !== undefined) throw this.#failure
    if (this.#waiting.sizeBytes > behindBytesMax) return this.applyAll().then(() => this.write(batch))
    const { entry, batch: logged } = encodeBatch(batch)
    try {
      const written = this.#log.append(entry, batch.records.length + batch.leases.size === 1)
      if (written)
        return written.then(
          () => this.#take(logged),
          (error: unknown) => Promise.reject(this.#fail(error)),
        )
    } catch (error) {
      throw this.#fail(error)
    }
    this.#take(logged)
    return undefined
  }

  async applyAll(): Promise<void> {
    this.#applySoon()
    await this.#tasks
    if (this.#failure !== undefined) throw this.#failure
  }

  read(revision: number, key: string): PutEvent | undefined {
    const bytes = this.#applying?.records.get(revision) ?? this.#waiting.records.get(revision) ?? this.#table.read(revision)
    const [event] = bytes ? this.#decode(bytes, revision, (each) => each === key) : []
    return event?.type === 'put' ? event : undefined
  }

  history(from: number, to: number, wants: (key: string) => boolean, visit: (record: RevisionRecord) => boolean): void {
    for (const [revision, bytes] of this.#records(from, to)) {
      const events = this.#decode(bytes, revision, wants)
      if (events.length > 0 && !visit({ revision, events })) return
    }
  }

  recover(): Recovered {
    const recovered = this.#recovered
    assert(recovered, 'the engine must recover only once, after the log is replayed')
    this.#recovered = undefined
    return recovered
  }

  sizeBytes(): number {
    return this.#table.sizeBytes + (this.#applying?.sizeBytes ?? 0) + this.#waiting.sizeBytes
  }

  async snapshot(): Promise<Snapshot> {
    await this.applyAll()
    return this.#enqueue(() => this.#table.snapshot())
  }

  fileBytes(): number {
    return statSync(this.#table.file).size
  }

  /** Writes continue during defragmentation, and stay in the log until it finishes. */
  async defragment(): Promise<void> {
    await this.applyAll()
    await this.#enqueue(() => this.#table.defragment())
    this.#log.shrink()
  }

  async close(): Promise<void> {
    await this.applyAll().catch(() => undefined)
    this.#cancelTimer?.()
    this.#log.close()
    await this.#table.close()
  }

  /** The database can return records that are not durable there yet, so records that are still in memory are read only from memory. */
  *#records(from: number, to: number): Iterable<[revision: number, bytes: Buffer]> {
    const recent = [this.#applying?.records, this.#waiting.records].filter((each) => each !== undefined && each.size > 0)
    const [oldest = Number.POSITIVE_INFINITY] = recent[0]?.keys() ?? []
    yield* this.#table.range(from, Math.min(to, oldest - 1))
    for (const records of recent) for (const record of records ?? []) if (record[0] >= from && record[0] <= to) yield record
  }

  #decode(bytes: Buffer, revision: number, wants: (key: string) => boolean): StoreEvent[] {
    try {
      return decodeRecord(bytes, revision, { wants })
    } catch (error) {
      const { file } = this.#table
      throw this.#fail(damageError(`${file} is damaged: ${messageOf(error)}`, restoreAdvice(dirname(file))))
    }
  }

  /** Returns the error for the user, after it has stopped all later writes and reported the failure. */
  #fail(cause: unknown): Error {
    const error = writeError(dirname(this.#table.file), cause)
    this.#failure ??= error
    this.#onFailure(error)
    return error
  }

  #take(batch: LoggedBatch): void {
    this.#waiting.add(this.#log.sequence, batch)
    // Compaction frees space for the quota only once it is applied.
    if (this.#waiting.sizeBytes >= applyAtBytes || batch.head.compacted !== undefined) this.#applySoon()
    else this.#cancelTimer ??= this.#clock.timer(applyAfterMs, () => this.#applySoon())
  }

  #applySoon(): void {
    if (this.#isApplyQueued) return
    this.#isApplyQueued = true
    void this.#enqueue(() => {
      this.#isApplyQueued = false
      return this.#applyWaiting().catch((error: unknown) => this.#fail(error))
    })
  }

  #enqueue<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#tasks.then(task)
    this.#tasks = result.catch(() => undefined)
    return result
  }

  async #applyWaiting(): Promise<void> {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
    if (this.#waiting.sequence === 0 || this.#failure !== undefined) return
    const applying = this.#waiting
    this.#applying = applying
    this.#waiting = new Changes()
    await this.#log.checkpoint()
    await this.#table.apply(applying)
    this.#applying = undefined
    this.#log.release(applying.sequence)
  }
}
