/** The steps between the attempts of an update or a deletion. As upstream, a write is retried until its request ends. */
import { noteCacheMiss } from './cache-demand.js'
import { assertNotAbandoned, type Progress, readCached, readLive, snapshotOf } from './persistence.js'
import type { Snapshot } from './snapshot.js'
import type { ObjectStoreDeps, WriteRequest } from './write-context.js'

/** A write that has lost this often pauses between attempts. A webhook that changes the object can make it lose every time. */
const promptTriesMax = 50
const pauseMs = 20

/** Returns the object for the first attempt, after the writes that are already queued for it. */
export function readForFirstAttempt(deps: ObjectStoreDeps, request: WriteRequest): Snapshot | Promise<Snapshot | undefined> {
  if (deps.queues.isBusy(request)) return readInTurn(deps, request, undefined)
  const cached = readCached(request)
  if (cached) return cached
  noteCacheMiss(request.served.stored)
  return readLive(request)
}

/** Returns the object for the next attempt. The caller must leave the queue when the request ends. */
export async function readAfterConflict(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  { conflict }: Progress,
  tries: number,
): Promise<Snapshot | undefined> {
  const isPausing = tries > promptTriesMax
  if (isPausing) await deps.clock.sleep(pauseMs)
  // The response to a commit does not pass through the conversion webhook.
  return readInTurn(deps, request, isPausing || request.served.stored.webhook ? undefined : conflict)
}

/** Waits for the request's turn. Reads from the store only if neither the previous write nor the conflict has provided the object. */
async function readInTurn(
  { queues }: ObjectStoreDeps,
  request: WriteRequest,
  conflict: Progress['conflict'],
): Promise<Snapshot | undefined> {
  // A write with a resourceVersion has only one chance, which waiting would lower.
  const waiting = request.isConditional ? undefined : queues.takeTurn(request)
  const passed = waiting && (await waiting)
  assertNotAbandoned(request)
  if (passed) {
    request.pacer.measure(passed.bytes)
    return passed
  }
  if (waiting || !conflict) return readLive(request)
  return conflict.current && snapshotOf(request, conflict.current)
}

/**
 * Checks the snapshot that an attempt was decided on, and returns it unless it was stale. Otherwise the attempt's error, dry run or no-op
 * does not stand, and the result is the object for the next attempt.
 */
export function confirm(request: WriteRequest, base: Snapshot, { mayHaveWritten }: Progress): Snapshot | Promise<Snapshot | undefined> {
  return base.isLive || mayHaveWritten ? base : readLive(request, base)
}
