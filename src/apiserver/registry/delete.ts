/** Admits a deletion, and then removes the object or marks it as terminating. */
import type { UnknownObject } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import { forbidden, notFound } from '../../api/status.js'
import { encodeForStore, withRevision } from '../cacher/cell.js'
import { assertPreconditions, copyForDeletion, type DeletionOptions, markDeletion, withDeletionRevision } from './deletion.js'
import { commit, failCleanup, type Progress, readBack, written } from './persistence.js'
import { objectKey } from './resource.js'
import type { Snapshot } from './snapshot.js'
import { asSeenByWrite, asStored } from './storage-form.js'
import { admissionRequest, type ObjectStoreDeps, type Stored, strategyContext, type WriteRequest } from './write-context.js'
import { confirm, readAfterConflict, readForFirstAttempt } from './retries.js'

/** The result of a deletion, with the object in its storage version. */
export interface Deleted extends Pick<Stored, 'object' | 'bytes'> {
  /** False if the object is only terminating. */
  readonly gone: boolean
}

export async function deleteOrMark(deps: ObjectStoreDeps, request: WriteRequest, options: DeletionOptions): Promise<Deleted> {
  let base = await readForFirstAttempt(deps, request)
  const progress: Progress = { mayHaveWritten: false }
  for (let tries = 1; base; tries++) {
    let outcome: Deleted | 'conflict'
    try {
      outcome = await tryDelete(deps, request, base.object, progress.marked ? { ...options, preconditions: undefined } : options, progress)
    } catch (error) {
      const fresh: Snapshot | undefined = await confirm(request, base, progress)
      if (fresh === base) throw error
      base = fresh
      continue
    }
    if (outcome === 'conflict') base = await readAfterConflict(deps, request, progress, tries)
    else {
      const fresh: Snapshot | undefined = await confirm(request, base, progress)
      if (fresh === base) return outcome
      base = fresh
    }
    // This request began the deletion, and another one completed it.
    if (progress.marked && base?.object.metadata.uid !== progress.marked.metadata.uid) return { object: progress.marked, gone: true }
  }
  throw notFound(request.served.info, request.name)
}

async function tryDelete(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  old: UnknownObject,
  options: DeletionOptions,
  progress: Progress,
): Promise<Deleted | 'conflict'> {
  const { served, dryRun } = request
  const { strategy } = served.stored
  const { name = '' } = old.metadata
  if (!request.ofCollection && strategy.undeletable?.names.has(name)) throw forbidden(served.info, name, strategy.undeletable.why)
  // Use the storage version's group, so that errors for events.k8s.io name the core Event.
  assertPreconditions(served.stored.info, old, options)
  const admission = admissionRequest(request, 'DELETE', undefined, old)
  if (!request.isAdmitted) {
    await deps.admission.mutate(admission)
    await deps.admission.validate(admission)
  }
  const object = copyForDeletion(old)
  markDeletion(object, strategy, options, strategyContext(deps, request))
  const key = served.stored.prefix + objectKey(served.info, old.metadata.namespace ?? '', old.metadata.name ?? '')
  const expect = Number(old.metadata.resourceVersion)
  const isOnlyMarked = strategy.isMarkedFirst && !old.metadata.deletionTimestamp
  if (!isOnlyMarked && isReadyForRemoval(request, object)) {
    // Unless the deletion is graceful, the object is removed and returned as it is stored.
    const isGraceful = strategy.gracePeriod && old.metadata.deletionGracePeriodSeconds !== 0
    const last = isGraceful ? object : old
    if (dryRun) return { object: last, gone: true }
    // Write the deletionTimestamp first, so that watchers see the same events as for a graceful deletion.
    const value = isGraceful && !sameJson(object, old) ? encodeForStore(object) : undefined
    const mark = value && (await commit(request, { key, expect, value }, progress))
    if (mark?.ok === false) return 'conflict'
    if (mark) progress.marked = written(request, { object: withDeletionRevision(object, mark.revision), old, value }, mark.revision).object
    const result = await commit(request, { key, expect: mark?.revision ?? expect }, progress)
    if (!result.ok) return 'conflict'
    await strategy.afterDelete?.(object, strategyContext(deps, request)).catch(failCleanup)
    const bytes = value && withRevision(served.stored.cacher.layout, value, result.revision)
    return { object: withDeletionRevision(last, result.revision), bytes, gone: true }
  }
  if (sameJson(object, old)) return { object, gone: false }
  const trip = served.stored.webhook && (await served.stored.webhook.roundTrip(object))
  const kept = served.conversion && served.info.typeId === 'custom' ? asStored(served, asSeenByWrite(served, object)) : object
  if (dryRun) return { object: trip?.read ?? kept, gone: false }
  const value = encodeForStore(trip?.stored ?? kept)
  const result = await commit(request, { key, expect, value }, progress)
  if (!result.ok) return 'conflict'
  return { ...written(request, { object: kept, old, value, ...readBack(trip) }, result.revision), gone: false }
}

/** Returns true if a terminating object has no finalizers and no grace period left. */
export function isReadyForRemoval(request: WriteRequest, object: UnknownObject): boolean {
  const { metadata } = object
  const { strategy } = request.served.stored
  if (!metadata.deletionTimestamp || metadata.finalizers?.length || strategy.holdsDeletion?.(object)) return false
  return (metadata.deletionGracePeriodSeconds ?? 0) === 0
}
