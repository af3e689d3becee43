/** Admits, validates and stores an update, and repeats these steps after a conflict. */
import { cloneJson } from '../../api/clone-json.js'
import { holdsEmptied } from '../../api/codec/emptied.js'
import { append } from '../../api/lists.js'
import type { UnknownObject } from '../../api/object.js'
import { keepNullGrpcServices } from '../../api/pods/grpc-probes.js'
import { sameJson } from '../../api/same-json.js'
import { conflict, invalid, notFound } from '../../api/status.js'
import { isReadyForRemoval } from './delete.js'
import { assertVersion, dropDuplicateOwners, isAsRead, keepSystemMetadata, nextGeneration } from './metadata.js'
import { encodeWithinLimit } from './object-size.js'
import { commit, conflictTriesMax, failCleanup, hasUnknownOutcome, type Progress, readBack, readObject, written } from './persistence.js'
import { objectKey } from './resource.js'
import { ignoresMetadata, keepMetadata } from './status-writes.js'
import { asStored, clearEmptyLists, defaultAgain } from './storage-form.js'
import type { StrategyContext } from './strategy.js'
import { assertValid } from './validation.js'
import { admissionRequest, type ObjectStoreDeps, type Stored, strategyContext, type WriteRequest } from './write-context.js'

export async function guaranteedUpdate(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  change: (old: UnknownObject) => UnknownObject | Promise<UnknownObject>,
): Promise<Stored> {
  let old = await readObject(request)
  const { warnings } = request
  const warnedBefore = warnings.length
  const progress: Progress = { mayHaveWritten: false }
  for (let tries = 1; old && tries <= conflictTriesMax; tries++) {
    const isLive = tries > 1
    // Discard the warnings of the previous attempt.
    warnings.length = warnedBefore
    let outcome: Stored | 'conflict'
    if (request.pacer.isDue()) await request.pacer.pause()
    try {
      outcome = await tryUpdate(deps, request, await change(old), old, progress)
    } catch (error) {
      if (progress.mayHaveWritten) throw error
      // The cache may be stale, so the error stands only if `old` is still the stored version.
      const fresh = await readObject(request, true)
      if (fresh?.metadata.resourceVersion === old.metadata.resourceVersion) throw error
      old = fresh
      continue
    }
    if (outcome !== 'conflict' && (outcome.written || isLive)) return outcome
    const fresh = await readObject(request, true)
    // Likewise, a no-op stands only if `old` is still the stored version.
    if (outcome !== 'conflict' && fresh?.metadata.resourceVersion === old.metadata.resourceVersion) return outcome
    old = fresh
  }
  if (!old) throw notFound(request.served.info, request.name)
  throw conflict(request.served.info, request.name, 'too many concurrent updates to the object; try again')
}

async function tryUpdate(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  object: UnknownObject,
  old: UnknownObject,
  progress: Progress,
): Promise<Stored | 'conflict'> {
  const { served, subresource, form, pacer } = request
  if (pacer.isDue()) await pacer.pause()
  const { strategy } = served.stored
  const context = strategyContext(deps, request)
  // resourceVersion "0" requests an unconditional update.
  if (object.metadata.resourceVersion === '0') delete object.metadata.resourceVersion
  const { uid } = object.metadata
  const otherUid = request.isPatch && uid && uid !== old.metadata.uid ? uid : undefined
  if (otherUid !== undefined) object.metadata.uid = old.metadata.uid as string
  assertVersion(served.info, object, old)
  if (!object.metadata.resourceVersion && strategy.allowUnconditionalUpdate === false) {
    // This upstream error names the resource instead of the kind.
    throw invalid({ group: served.info.group, kind: served.info.resource }, object.metadata.name ?? '', [
      { path: 'metadata.resourceVersion', reason: 'FieldValueInvalid', value: 0, detail: 'must be specified for an update' },
    ])
  }
  const systemFieldsFlag = isAsRead(object, old) ? {} : { hasDifferentSystemFields: true as const }
  keepSystemMetadata(object, old)
  // An empty list must compare equal to an omitted one in the stored object.
  clearEmptyLists(served, object)
  // An action's own body has already passed admission in `admitAction`.
  const isAdmitted = request.isAdmitted || strategy.actions?.[subresource] !== undefined
  const admission = isAdmitted ? undefined : { ...admissionRequest(request, 'UPDATE', object, old), ...form?.sent(), ...systemFieldsFlag }
  // Plugins see the object as sent. `prepareForUpdate` then reverts any changes that the client could not make either.
  dropDuplicateOwners(object.metadata, request.warnings)
  if (admission) await deps.admission.mutate(admission)
  if (admission?.object) form?.into(object, admission.object)
  dropDuplicateOwners(object.metadata, request.warnings)
  if (served.info.typeId !== 'custom') keepNullGrpcServices(served.info.kind, object, old)
  prepareForUpdate(request, object, old, context)
  // A status update never increases the generation, so that a controller does not trigger itself.
  const generation = subresource === 'status' ? old.metadata.generation : nextGeneration(object, old, strategy)
  if (generation !== undefined) object.metadata.generation = generation
  const allocation = subresource === '' ? await strategy.beforeWrite?.(object, old, context) : undefined
  let outcome: Stored | 'conflict'
  try {
    if (pacer.isDue()) await pacer.pause()
    const reportedUid = subresource === 'status' && ignoresMetadata(served.info) ? undefined : otherUid
    const paused = pacer.run(assertValid(deps, request, object, old, reportedUid))
    if (paused) await paused
    if (pacer.isDue()) await pacer.pause()
    if (subresource === '' || subresource === 'scale') append(request.warnings, strategy.warnings?.(object, old))
    else if (subresource === 'status') append(request.warnings, strategy.rules?.statusWarnings?.(object))
    object.metadata.resourceVersion ||= old.metadata.resourceVersion
    if (admission) await deps.admission.validate(form ? { ...admission, object: form.of(object), oldObject: form.of(old) } : admission)
    defaultAgain(request.served, object)
    if (pacer.isDue()) await pacer.pause()
    outcome = await commitUpdate(deps, request, object, old, progress)
    if (pacer.isDue()) await pacer.pause()
  } catch (error) {
    if (!hasUnknownOutcome(error)) await allocation?.undo()
    throw error
  }
  if (outcome === 'conflict') await allocation?.undo()
  else if (outcome.written) await allocation?.done?.().catch(failCleanup)
  return outcome
}

async function commitUpdate(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  object: UnknownObject,
  old: UnknownObject,
  progress: Progress,
): Promise<Stored | 'conflict'> {
  const { stored, info } = request.served
  object.metadata.resourceVersion = old.metadata.resourceVersion
  const kept = asStored(request.served, object)
  const gone = isReadyForRemoval(request, object)
  // Upstream clears selfLink when it stores an object, so a dry run and an update that completes a deletion keep it.
  if (!request.dryRun && !gone) delete kept.metadata.selfLink
  const key = stored.prefix + objectKey(info, old.metadata.namespace ?? '', old.metadata.name ?? '')
  const expect = Number(old.metadata.resourceVersion)
  // As upstream, applying empty labels to a custom resource counts as a change, even if only a managedFields time differs.
  const hasEmptiedMetadata = info.typeId === 'custom' && holdsEmptied(object.metadata)
  const equals = hasEmptiedMetadata ? sameJson : isSame
  const trip = stored.webhook && !gone ? await stored.webhook.roundTrip(kept) : undefined
  if (!gone && equals(trip?.read ?? kept, old) && !(await stored.store.isStale?.(key))) {
    // The write can still change fields that only the storage version has.
    const present = trip && (await stored.webhook?.readStored(key))
    if (!trip || (present && equals(trip.stored, present))) return { object: old, revision: expect, written: false }
  }
  if (request.dryRun) {
    encodeWithinLimit(trip?.stored ?? kept, old)
    return { object: trip?.read ?? kept, revision: expect, written: false }
  }
  const value = gone ? undefined : encodeWithinLimit(trip?.stored ?? kept, old)
  const result = await commit(request, value ? { key, expect, value } : { key, expect }, progress)
  if (!result.ok) return 'conflict'
  if (gone) await stored.strategy.afterDelete?.(object, strategyContext(deps, request)).catch(failCleanup)
  return written(request, { object: kept, old, value, ...readBack(trip) }, result.revision)
}

function prepareForUpdate(request: WriteRequest, object: UnknownObject, old: UnknownObject, context: StrategyContext): void {
  const { info, stored } = request.served
  const { strategy } = stored
  if (request.subresource === '') {
    if (info.subresources.has('status')) copyMember(object, old, 'status')
    strategy.prepareForUpdate?.(object, old, context)
  } else if (request.subresource === 'status') {
    for (const member of new Set([...Object.keys(object), ...Object.keys(old)]))
      if (member !== 'status' && member !== 'metadata') copyMember(object, old, member)
    keepMetadata(info, object, old)
    strategy.prepareForStatusUpdate?.(object, old, context)
  } else if (request.subresource === 'scale') {
    strategy.prepareForUpdate?.(object, old, context)
  } else {
    strategy.subresources?.[request.subresource]?.prepareForUpdate(object, old, context)
  }
}

function copyMember(object: UnknownObject, old: UnknownObject, member: string): void {
  if (member in old) object[member] = cloneJson(old[member])
  else delete object[member]
}

/** Compares two objects and ignores managedFields times, so that a no-op update is not written. */
function isSame(object: UnknownObject, old: UnknownObject): boolean {
  const { metadata, ...rest } = object
  const { metadata: oldMetadata, ...oldRest } = old
  // Metadata first: it is small, and most writes change it.
  return sameJson(withoutTimes(metadata), withoutTimes(oldMetadata)) && sameJson(rest, oldRest)
}

function withoutTimes(metadata: UnknownObject['metadata']): unknown {
  return { ...metadata, managedFields: metadata.managedFields?.map(({ time: _, ...entry }) => entry) }
}
