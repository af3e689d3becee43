/** Repeats an update after a conflict, or after it was decided on a stale object. */
import type { UnknownObject } from '../../api/object.js'
import { notFound } from '../../api/status.js'
import { type Progress, readObject } from './persistence.js'
import { readAfterConflict, readForFirstAttempt } from './retries.js'
import { tryUpdate } from './update-attempt.js'
import type { ObjectStoreDeps, Stored, WriteRequest } from './write-context.js'

export async function guaranteedUpdate(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  change: (old: UnknownObject) => UnknownObject | Promise<UnknownObject>,
): Promise<Stored> {
  let old = await readForFirstAttempt(deps, request)
  const { warnings } = request
  const warnedBefore = warnings.length
  const progress: Progress = { mayHaveWritten: false }
  for (let tries = 1; old; tries++) {
    const isLive = tries > 1
    // Discard the warnings of the previous attempt.
    warnings.length = warnedBefore
    let outcome: Stored | 'conflict'
    if (request.pacer.isDue()) await request.pacer.pause()
    try {
      outcome = await tryUpdate({ deps, request, object: await change(old), old, progress })
    } catch (error) {
      if (progress.mayHaveWritten || isLive) throw error
      // The cache may be stale, so the error stands only if `old` is still the stored version.
      const fresh = await readObject(request, true)
      if (fresh?.metadata.resourceVersion === old.metadata.resourceVersion) throw error
      old = fresh
      continue
    }
    if (outcome === 'conflict') {
      old = await readAfterConflict(deps, request, tries)
      continue
    }
    if (outcome.written || isLive) return outcome
    const fresh = await readObject(request, true)
    // Likewise, a no-op stands only if `old` is still the stored version.
    if (fresh?.metadata.resourceVersion === old.metadata.resourceVersion) return outcome
    old = fresh
  }
  throw notFound(request.served.info, request.name)
}
