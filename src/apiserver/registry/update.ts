/** Repeats an update after a conflict, or after it was decided on a stale object. */
import type { UnknownObject } from '../../api/object.js'
import { notFound } from '../../api/status.js'
import type { Progress } from './persistence.js'
import { confirm, readAfterConflict, readForFirstAttempt } from './retries.js'
import type { Snapshot } from './snapshot.js'
import { tryUpdate } from './update-attempt.js'
import type { ObjectStoreDeps, Stored, WriteRequest } from './write-context.js'

export async function guaranteedUpdate(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  change: (old: UnknownObject) => UnknownObject | Promise<UnknownObject>,
): Promise<Stored> {
  let base = await readForFirstAttempt(deps, request)
  const { warnings } = request
  const warnedBefore = warnings.length
  const progress: Progress = { mayHaveWritten: false }
  for (let tries = 1; base; tries++) {
    const old = base.object
    // Discard the warnings of the previous attempt.
    warnings.length = warnedBefore
    let outcome: Stored | 'conflict'
    if (request.pacer.isDue()) await request.pacer.pause()
    try {
      outcome = await tryUpdate({ deps, request, object: await change(old), old, progress })
    } catch (error) {
      const fresh: Snapshot | undefined = await confirm(request, base, progress)
      if (fresh === base) throw error
      base = fresh
      continue
    }
    if (outcome === 'conflict') {
      base = await readAfterConflict(deps, request, progress, tries)
      continue
    }
    if (outcome.written) {
      // An update that completes a deletion has no bytes, and leaves no object to pass on.
      if (outcome.bytes) deps.queues.leave(request, { object: outcome.object, bytes: outcome.bytes, isLive: true })
      return outcome
    }
    const fresh: Snapshot | undefined = await confirm(request, base, progress)
    if (fresh === base) {
      if (base.isLive) deps.queues.leave(request, base)
      return outcome.object === old ? { ...outcome, bytes: base.bytes } : outcome
    }
    base = fresh
  }
  throw notFound(request.served.info, request.name)
}
