/** Reads the object that a write replaces, commits the write, and hands the result to the watch cache. */
import type { UnknownObject } from '../../api/object.js'
import { internalError, timeout } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import { type Change, type CommitResult, StoreUnavailableError } from '../../storage/store.js'
import { decodeStored, encodeForStore, peekObject } from '../cacher/cell.js'
import type { Pacer } from './pacer.js'
import { objectKey, type RoundTrip } from './resource.js'
import type { Stored, WriteRequest } from './write-context.js'

/** Tracks what one update or delete request has done to the store. */
export interface Progress {
  /** True from the moment a commit is sent, unless the store rejects its comparison. */
  mayHaveWritten: boolean
  /** The object as this request marked it for deletion, before removing it. */
  marked?: UnknownObject
}

interface Write {
  readonly object: UnknownObject
  readonly old?: UnknownObject
  /** The stored bytes, or undefined if the object was deleted. */
  readonly value?: Uint8Array | undefined
  readonly created?: true
}

/**
 * Reads an object from the watch cache, or from the store if it is not cached or `live` is set. A stale result surfaces as a conflict on
 * commit.
 */
export async function readObject(
  { served, namespace, name, pacer }: Pick<WriteRequest, 'served' | 'namespace' | 'name'> & { readonly pacer?: Pacer },
  live = false,
): Promise<UnknownObject | undefined> {
  const key = objectKey(served.info, namespace, name)
  if (!live) {
    const cell = served.stored.cacher.get(key)
    if (cell) {
      pacer?.measure(cell.bytes)
      return peekObject(cell)
    }
  }
  const entry = await served.stored.store.get(served.stored.prefix + key)
  if (!entry) return undefined
  pacer?.measure(entry.value)
  const object = decodeStored(entry.value, entry.revision)
  return served.stored.normalize?.(object, entry.value) ?? object
}

/** Stops a write whose result the client will not receive. */
export function assertNotAbandoned({ isAbandoned }: WriteRequest): void {
  if (isAbandoned()) throw timeout('the request was canceled or timed out before its write was stored')
}

export async function commit(request: WriteRequest, change: Change, progress: Progress): Promise<CommitResult> {
  // A deletion that has marked its object also removes it.
  if (!progress.marked) assertNotAbandoned(request)
  progress.mayHaveWritten = true
  const result = await request.served.stored.store.commit(change)
  progress.mayHaveWritten = result.ok || progress.marked !== undefined
  return result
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
