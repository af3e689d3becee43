/** Reads the object that a write replaces, commits the write, and hands the result to the watch cache. */
import type { UnknownObject } from '../../api/object.js'
import { internalError, timeout } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import { type Change, type CommitResult, type Entry, StoreUnavailableError } from '../../storage/store.js'
import { decodeStored, encodeForStore, peekObject, withRevision } from '../cacher/cell.js'
import type { Pacer } from './pacer.js'
import { objectKey, type RoundTrip } from './resource.js'
import type { Snapshot } from './snapshot.js'
import type { Stored, WriteRequest } from './write-context.js'

/** Tracks what one update or delete request has done to the store. */
export interface Progress {
  /** True from the moment a commit is sent, unless the store rejects its comparison. */
  mayHaveWritten: boolean
  /** The object as this request marked it for deletion, before removing it. */
  marked?: UnknownObject
  /** The store's response to the last commit, if it rejected the comparison. */
  conflict?: { readonly current: Entry | undefined }
}

interface Write {
  readonly object: UnknownObject
  readonly old?: UnknownObject
  /** The stored bytes, or undefined if the object was deleted. */
  readonly value?: Uint8Array | undefined
  readonly created?: true
}

type Target = Pick<WriteRequest, 'served' | 'namespace' | 'name'> & { readonly pacer?: Pacer }

/** Reads an object from the watch cache, or from the store if it is not cached or `live` is set. */
export async function readObject(target: Target, live = false): Promise<UnknownObject | undefined> {
  const cached = live ? undefined : readCached(target)
  return (cached ?? (await readLive(target)))?.object
}

/** Returns the watch cache's version of an object. A stale one surfaces as a conflict on commit. */
export function readCached({ served, namespace, name, pacer }: Target): Snapshot | undefined {
  const cell = served.stored.cacher.get(objectKey(served.info, namespace, name))
  if (!cell) return undefined
  pacer?.measure(cell.bytes)
  return { object: peekObject(cell), bytes: cell.bytes, isLive: false }
}

/** Reads an object from the store. Returns `known` itself if that is still the stored version. */
export async function readLive(target: Target, known?: Snapshot): Promise<Snapshot | undefined> {
  const { served, namespace, name } = target
  const entry = await served.stored.store.get(served.stored.prefix + objectKey(served.info, namespace, name))
  if (known && entry?.revision === Number(known.object.metadata.resourceVersion)) return known
  return entry && snapshotOf(target, entry)
}

/** Decodes an entry that the store has just returned. */
export function snapshotOf({ served: { stored }, pacer }: Target, { value, revision }: Entry): Snapshot {
  pacer?.measure(value)
  const object = decodeStored(value, revision)
  const normalized = stored.normalize?.(object, value)
  const bytes = withRevision(stored.cacher.layout, normalized ? encodeForStore(normalized) : value, revision)
  return { object: normalized ?? object, bytes, isLive: true }
}

/** Stops a write whose result the client will not receive. */
export function assertNotAbandoned({ isAbandoned }: WriteRequest): void {
  if (isAbandoned()) throw timeout('the request was canceled or timed out before its write was stored')
}

/** Returns the store's own promise. Any delay would let the event reach the watch cache before `written` does, which costs a parse. */
export function commit(request: WriteRequest, change: Change, progress: Progress): Promise<CommitResult> {
  // A deletion that has marked its object also removes it.
  if (!progress.marked) assertNotAbandoned(request)
  progress.mayHaveWritten = true
  const committed = request.served.stored.store.commit(change)
  committed.then(
    (result) => {
      progress.mayHaveWritten = result.ok || progress.marked !== undefined
      if (!result.ok) progress.conflict = result
    },
    // The caller handles the error.
    () => undefined,
  )
  return committed
}

/** An object that may have been written keeps its allocations (cluster IPs, node ports). The repair loop frees unused ones. */
export function hasUnknownOutcome(error: unknown): boolean {
  return error instanceof StoreUnavailableError && error.unknownOutcome
}

/** A step that fails after the commit must not look like a rejection of the write. */
export function failCleanup(error: unknown): never {
  throw internalError(`the change was stored, but releasing the object's allocations failed: ${messageOf(error)}`)
}

/** The response and the watch cache get the object that any other API server reads from the store. */
export function readBack(trip: RoundTrip | undefined): Pick<Write, 'object' | 'value'> | undefined {
  return trip && { object: trip.read, value: encodeForStore(trip.read) }
}

/** Returns the result of a commit and hands its objects to the watch cache. They must not be modified afterward. */
export function written({ served }: WriteRequest, { object, old, value, created }: Write, revision: number): Stored {
  // As upstream, the response to an update that completes a deletion has the last stored resourceVersion.
  if (!value) return { object, revision, written: true }
  object.metadata.resourceVersion = String(revision)
  const { namespace = '', name = '' } = object.metadata
  const { cacher } = served.stored
  const bytes = cacher.bytesOf(value, revision)
  cacher.adopt(objectKey(served.info, namespace, name), revision, { object, old, bytes })
  return { object, revision, written: true, created, bytes }
}
