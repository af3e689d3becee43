import { type Batch, CompactedError, type StoreEvent } from '../store.js'
import { inRange, isAscii, type KeyRange, keyTextOf } from './key-bytes.js'
import type { RevisionRecord } from './backend.js'

/** A subscription that buffers more events than this drops them and catches up from history. */
const bufferedEventsMax = 10_000
/** Records read from history at a time. */
const historyRecordsMax = 1_000
const foldersMax = 4_096

/** The part of the engine that the hub uses. */
export interface History {
  /** Every revision up to this one is durable and may be shown. */
  visibleRevision(): number
  compactedRevision(): number
  read(from: number, to: number, wants: (key: string) => boolean, visit: (record: RevisionRecord) => boolean): void
}

/** The key range of a subscription, and whether its events have byte strings as keys. */
export type Selection = KeyRange & { readonly byteKeys: boolean }

interface Group {
  readonly selection: Selection
  readonly subscriptions: Set<Subscription>
}

/**
 * Delivers each durable revision, in order, to the subscriptions that watch its keys. A slow subscription uses bounded memory: it drops its
 * buffer and later reads the missed revisions from history.
 */
export class WatchHub {
  readonly #history: History
  readonly #groups = new Map<string, Group>()
  /** Caches the candidate groups for each key prefix up to the last slash. Typically, one or two of hundreds of groups match. */
  readonly #groupsByFolder = new Map<string, readonly Group[]>()

  constructor(history: History) {
    this.#history = history
  }

  /** Publishes records that have become durable. Their keys are byte strings. */
  publish(records: readonly RevisionRecord[]): void {
    if (this.#groups.size === 0) return
    const concerned = new Set<Group>()
    for (const { events } of records) for (const { key } of events) for (const group of this.#candidateGroups(key)) concerned.add(group)
    for (const { selection, subscriptions } of concerned) {
      let batches: Batch[] | undefined
      for (const record of records) {
        const events = eventsOf(selection, record)
        if (events) (batches ??= []).push({ revision: record.revision, events })
      }
      if (batches) for (const subscription of subscriptions) subscription.offer(batches)
    }
  }

  #candidateGroups(key: string): readonly Group[] {
    const folder = key.slice(0, key.lastIndexOf('/') + 1)
    let groups = this.#groupsByFolder.get(folder)
    if (!groups) {
      if (this.#groupsByFolder.size >= foldersMax) this.#groupsByFolder.clear()
      groups = [...this.#groups.values()].filter(({ selection }) => inRange(selection, folder) || selection.start.startsWith(folder))
      this.#groupsByFolder.set(folder, groups)
    }
    return groups
  }

  /** Sends an empty batch at the visible revision to the subscriptions whose range begins at `start`, or to all. */
  progress(start?: string): void {
    const revision = this.#history.visibleRevision()
    for (const { selection, subscriptions } of this.#groups.values())
      if (start === undefined || selection.start === start) for (const each of subscriptions) each.offerProgress(revision)
  }

  /** Subscribes to the selected keys, starting at revision `from`. Throws CompactedError if that revision has been compacted. */
  subscribe(selection: Selection, from: number): Subscription {
    if (from <= this.#history.compactedRevision() && from > 0) throw new CompactedError(this.#history.compactedRevision())
    const name = JSON.stringify([selection.start, selection.end, selection.byteKeys])
    const group = this.#groups.get(name) ?? { selection, subscriptions: new Set() }
    this.#groups.set(name, group)
    this.#groupsByFolder.clear()
    const { subscriptions } = group
    const subscription = new Subscription(selection, from, this.#history, () => {
      subscriptions.delete(subscription)
      if (subscriptions.size === 0 && this.#groups.get(name) === group) this.#groups.delete(name)
    })
    subscriptions.add(subscription)
    return subscription
  }

  /** Ends every subscription with this error. */
  fail(error: Error): void {
    for (const { subscriptions } of [...this.#groups.values()]) for (const each of [...subscriptions]) each.fail(error)
  }
}

/** One watch. Its reader calls `take`, and waits for `onReadable` when there are no batches. */
export class Subscription {
  readonly #selection: Selection
  readonly #history: History
  readonly #onClose: () => void
  /** The next revision to deliver while reading history; undefined once the buffer has everything. */
  #behindFrom: number | undefined
  #from: number
  #buffer: Batch[] = []
  #bufferedEvents = 0
  #progress = 0
  /** The last revision that was buffered or read from history. */
  #reached = 0
  #error: Error | undefined
  #closed = false
  /** Called when `take` would return batches or throw. */
  onReadable: (() => void) | undefined

  constructor(selection: Selection, from: number, history: History, onClose: () => void) {
    this.#selection = selection
    this.#from = from
    this.#history = history
    this.#onClose = onClose
    if (from <= history.visibleRevision()) this.#behindFrom = Math.max(1, from)
  }

  /** Returns the batches since the last call, in order. Throws the error that ended the subscription. */
  take(): Batch[] {
    if (this.#error) throw this.#error
    if (this.#behindFrom !== undefined) return this.#catchUp(this.#behindFrom)
    const batches = this.#buffer
    this.#buffer = []
    this.#bufferedEvents = 0
    if (this.#progress > 0) {
      // Events can follow the request for progress, and the revisions of a watch must never go backward.
      batches.push({ revision: Math.max(this.#progress, this.#reached), events: [] })
      this.#progress = 0
    }
    return batches
  }

  /** True if `take` would return batches or throw. */
  get readable(): boolean {
    return this.#error !== undefined || this.#behindFrom !== undefined || this.#buffer.length > 0 || this.#progress > 0
  }

  offer(batches: readonly Batch[]): void {
    // A subscription that is catching up will find these batches in the history.
    if (this.#behindFrom !== undefined || this.#closed) return
    for (const batch of batches) {
      if (batch.revision < this.#from) continue
      this.#buffer.push(batch)
      this.#reached = batch.revision
      this.#bufferedEvents += batch.events.length
    }
    if (this.#bufferedEvents > bufferedEventsMax) {
      this.#behindFrom = (this.#buffer[0] as Batch).revision
      this.#buffer = []
      this.#bufferedEvents = 0
    }
    if (this.readable) this.onReadable?.()
  }

  offerProgress(revision: number): void {
    this.#progress = revision
    this.onReadable?.()
  }

  fail(error: Error): void {
    this.#error ??= error
    this.onReadable?.()
    this.close()
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#onClose()
  }

  #catchUp(from: number): Batch[] {
    if (from <= this.#history.compactedRevision()) throw new CompactedError(this.#history.compactedRevision())
    const to = this.#history.visibleRevision()
    const batches: Batch[] = []
    let next = to + 1
    const wants = (key: string) => inRange(this.#selection, key)
    this.#history.read(from, to, wants, (record) => {
      if (batches.length >= historyRecordsMax) {
        next = record.revision
        return false
      }
      const events = eventsOf(this.#selection, record)
      if (events) batches.push({ revision: record.revision, events })
      return true
    })
    this.#behindFrom = next <= to ? next : undefined
    this.#from = next
    this.#reached = next - 1
    return batches
  }
}

/** Returns a record's events for the selected keys, or undefined if it has none. */
function eventsOf(selection: Selection, record: RevisionRecord): StoreEvent[] | undefined {
  let events: StoreEvent[] | undefined
  for (const event of record.events) {
    if (!inRange(selection, event.key)) continue
    const shown = selection.byteKeys || isAscii(event.key) ? event : { ...event, key: keyTextOf(event.key) }
    if (events) events.push(shown)
    else events = [shown]
  }
  return events
}
