/** The steps of one attempt to update an object: admission, validation and the write. */
import { cloneJson } from '../../api/clone-json.js'
import { holdsEmptied } from '../../api/codec/emptied.js'
import { append } from '../../api/lists.js'
import type { UnknownObject } from '../../api/object.js'
import { keepNullGrpcServices } from '../../api/pods/grpc-probes.js'
import { sameJson } from '../../api/same-json.js'
import { invalid } from '../../api/status.js'
import type { AdmissionRequest } from '../admission/admission.js'
import { isReadyForRemoval } from './delete.js'
import { assertVersion, contentOf, dropDuplicateOwners, isAsRead, keepSystemMetadata, nextGeneration } from './metadata.js'
import { droppingManagersIfTooLarge, encodeForEtcd, encodeWithinLimit } from './object-size.js'
import { commit, failCleanup, hasUnknownOutcome, type Progress, readBack, written } from './persistence.js'
import { objectKey } from './resource.js'
import { ignoresMetadata, keepMetadata } from './status-writes.js'
import { asCompared, asSeenByWrite, asStored, clearEmptyLists, defaultAgain } from './storage-form.js'
import type { Allocation, Strategy, StrategyContext } from './strategy.js'
import { assertValid } from './validation.js'
import { admissionRequest, type ObjectStoreDeps, type Stored, strategyContext, type WriteRequest } from './write-context.js'

interface Update {
  readonly deps: ObjectStoreDeps
  readonly request: WriteRequest
  readonly object: UnknownObject
  readonly old: UnknownObject
  readonly progress: Progress
}

/** An update with the results that its steps leave for later steps. */
interface Attempt extends Update {
  /** The UID that a patch tried to set. */
  otherUid?: string
  /** Undefined if the request has already passed admission. */
  admission?: AdmissionRequest
  /** The old object with the new one's forms of equal quantities, if any differ. */
  compared?: UnknownObject
  allocation?: Allocation | undefined
  /** Undefined after a conflict. */
  stored?: Stored
}

const steps = [checkPreconditions, mutate, prepare, allocate, validate, addWarnings, admit, applyDefaults, store]

/** Returns the stored object, or "conflict" if `old` is no longer the stored version. */
export async function tryUpdate(update: Update): Promise<Stored | 'conflict'> {
  const attempt: Attempt = update
  try {
    await update.request.pacer.runInOrder(steps, attempt)
  } catch (error) {
    if (!hasUnknownOutcome(error)) await attempt.allocation?.undo()
    throw error
  }
  const { stored, allocation } = attempt
  if (!stored) await allocation?.undo()
  else if (stored.written) await allocation?.done?.().catch(failCleanup)
  return stored ?? 'conflict'
}

function checkPreconditions(attempt: Attempt): void {
  const { request, object, old } = attempt
  const { info, stored } = request.served
  // resourceVersion "0" requests an unconditional update.
  if (object.metadata.resourceVersion === '0') delete object.metadata.resourceVersion
  const { uid } = object.metadata
  if (request.isPatch && uid && uid !== old.metadata.uid) {
    attempt.otherUid = uid
    object.metadata.uid = old.metadata.uid as string
  }
  assertVersion(info, object, old)
  if (!object.metadata.resourceVersion && stored.strategy.allowUnconditionalUpdate === false) {
    // This upstream error names the resource instead of the kind.
    throw invalid({ group: info.group, kind: info.resource }, object.metadata.name ?? '', [
      { path: 'metadata.resourceVersion', reason: 'FieldValueInvalid', value: 0, detail: 'must be specified for an update' },
    ])
  }
}

/** Runs mutating admission on the object as it was sent. `prepare` then reverts any changes that the client could not make either. */
function mutate(attempt: Attempt): void | Promise<void> {
  const { deps, request, object, old } = attempt
  const { served, subresource, form } = request
  const systemFieldsFlag = isAsRead(object, old) ? undefined : { hasDifferentSystemFields: true as const }
  keepSystemMetadata(object, old)
  // An empty list must compare equal to an omitted one in the stored object.
  clearEmptyLists(served, object)
  // An action's own body has already passed admission in `admitAction`.
  const isAdmitted = request.isAdmitted || served.stored.strategy.actions?.[subresource] !== undefined
  if (!isAdmitted) attempt.admission = Object.assign(admissionRequest(request, 'UPDATE', object, old), form?.sent(), systemFieldsFlag)
  dropDuplicateOwners(object.metadata, request.warnings)
  return attempt.admission && deps.admission.mutate(attempt.admission)
}

function prepare(attempt: Attempt): void {
  const { deps, request, object, old: stored, admission } = attempt
  const { served, subresource, form } = request
  const old = asSeenByWrite(served, stored)
  if (admission?.object) form?.into(object, admission.object)
  dropDuplicateOwners(object.metadata, request.warnings)
  if (served.info.typeId !== 'custom') keepNullGrpcServices(served.info.kind, object, old)
  prepareForUpdate(request, object, old, strategyContext(deps, request))
  const compared = asCompared(served, old, object)
  if (compared !== old) attempt.compared = compared
  // A status update never increases the generation, so that a controller does not trigger itself.
  const generation = subresource === 'status' ? old.metadata.generation : nextGeneration(object, compared, served.stored.strategy)
  if (generation !== undefined) object.metadata.generation = generation
}

/** Returns a promise only for the few kinds that allocate, so that the others do not pay for one. */
function allocate(attempt: Attempt): void | Promise<void> {
  const { deps, request, object, old } = attempt
  if (request.subresource !== '') return
  return request.served.stored.strategy.beforeWrite?.(object, old, strategyContext(deps, request)).then((allocation) => {
    attempt.allocation = allocation
  })
}

function validate({ deps, request, object, old, compared, otherUid }: Attempt): void | Promise<void> {
  const reportedUid = request.subresource === 'status' && ignoresMetadata(request.served.info) ? undefined : otherUid
  return assertValid(deps, request, object, compared ?? old, reportedUid)
}

function addWarnings({ request: { served, subresource, warnings }, object, old }: Attempt): void {
  const { strategy } = served.stored
  if (subresource === '' || subresource === 'scale') append(warnings, strategy.warnings?.(object, old))
  else if (subresource === 'status') append(warnings, strategy.rules?.statusWarnings?.(object))
}

/** Runs validating admission. */
function admit({ deps, request: { form }, object, old, admission }: Attempt): void | Promise<void> {
  object.metadata.resourceVersion ||= old.metadata.resourceVersion
  return admission && deps.admission.validate(form ? { ...admission, object: form.of(object), oldObject: form.of(old) } : admission)
}

function applyDefaults({ request, object }: Attempt): void {
  defaultAgain(request.served, object)
}

async function store(attempt: Attempt): Promise<void> {
  const outcome = await droppingManagersIfTooLarge(attempt.request, attempt.object, () => commitUpdate(attempt))
  if (outcome !== 'conflict') attempt.stored = outcome
}

async function commitUpdate({ deps, request, object, old, progress }: Update): Promise<Stored | 'conflict'> {
  const { stored, info } = request.served
  object.metadata.resourceVersion = old.metadata.resourceVersion
  const kept = asStored(request.served, object)
  const gone = isReadyForRemoval(request, object)
  // Upstream clears selfLink when it stores an object, so a dry run and an update that completes a deletion keep it.
  if (kept.metadata.selfLink !== undefined && !request.dryRun && !gone) delete kept.metadata.selfLink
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
    encodeWithinLimit(deps, request, trip?.stored ?? kept, old)
    return { object: trip?.read ?? kept, revision: expect, written: false }
  }
  const next = trip?.stored ?? kept
  let value: Uint8Array | undefined
  if (!gone) value = deps.storeLimitsSize ? await encodeForEtcd(deps, request, next, old) : encodeWithinLimit(deps, request, next, old)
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
    keepAllButStatus(object, old, strategy)
    keepMetadata(info, object, old)
    strategy.prepareForStatusUpdate?.(object, old, context)
  } else if (request.subresource === 'scale') {
    strategy.prepareForUpdate?.(object, old, context)
  } else {
    strategy.subresources?.[request.subresource]?.prepareForUpdate(object, old, context)
  }
}

/** Shares the restored fields with `old`, which lets the later comparisons skip them. Only a second defaulting would modify them. */
function keepAllButStatus(object: UnknownObject, old: UnknownObject, { isDefaultedTwice }: Strategy): void {
  for (const member in object) if (member !== 'status' && !(member in old)) delete object[member]
  for (const member in old)
    if (member !== 'status' && member !== 'metadata') object[member] = isDefaultedTwice ? cloneJson(old[member]) : old[member]
}

function copyMember(object: UnknownObject, old: UnknownObject, member: string): void {
  if (member in old) object[member] = cloneJson(old[member])
  else delete object[member]
}

/** Compares two objects and ignores managedFields times, so that a no-op update is not written. */
function isSame(object: UnknownObject, old: UnknownObject): boolean {
  // The status and the metadata come first, because they are small and most writes change one of them.
  if (!sameJson(object.status, old.status) || !sameJson(withoutTimes(object.metadata), withoutTimes(old.metadata))) return false
  return sameJson(contentOf(object), contentOf(old)) && object.kind === old.kind && object.apiVersion === old.apiVersion
}

function withoutTimes(metadata: UnknownObject['metadata']): unknown {
  return { ...metadata, managedFields: metadata.managedFields?.map((entry) => ({ ...entry, time: undefined })) }
}
