/** The steps between the attempts of an update or a deletion. As upstream, a write is retried until its request ends. */
import type { UnknownObject } from '../../api/object.js'
import { assertNotAbandoned, readObject } from './persistence.js'
import type { ObjectStoreDeps, WriteRequest } from './write-context.js'

/** A write that has lost this often pauses between attempts. A webhook that changes the object can make it lose every time. */
const promptTriesMax = 50
const pauseMs = 20

/** Returns the object for the first attempt, after the writes that are already queued for it. */
export function readForFirstAttempt(deps: ObjectStoreDeps, request: WriteRequest): Promise<UnknownObject | undefined> {
  return deps.queues.isBusy(request) ? readAfterConflict(deps, request, 0) : readObject(request)
}

/** Waits for the request's turn, and returns the stored object. The caller must leave the queue when the request ends. */
export async function readAfterConflict(
  { queues, clock }: ObjectStoreDeps,
  request: WriteRequest,
  tries: number,
): Promise<UnknownObject | undefined> {
  if (tries > promptTriesMax) await clock.sleep(pauseMs)
  // A write with a resourceVersion has only one chance, which waiting would lower.
  if (!request.isConditional) await queues.awaitTurn(request)
  assertNotAbandoned(request)
  // Reading from the cache would let the server that wrote last win every race against the other API servers.
  return readObject(request, true)
}
