/**
 * Creates, updates and deletes API objects. The steps are the same for every kind, and the kind's `Strategy` adds its own rules. Objects
 * here are always in the storage version, so callers convert them before and after.
 *
 * A write is always validated against the state that it replaces. It commits only if that state is still current, and after a conflict
 * admission and validation run again. A request is never retried once it may have changed the store.
 */
import { keepNullGrpcServices } from '../../api/pods/grpc-probes.js'
import { append } from '../../api/lists.js'
import {
  invalid,
  conflict,
  alreadyExists,
  forbidden,
  generatedNameTaken,
  internalError,
  notFound,
  type FieldError,
} from '../../api/status.js'
import { cloneJson } from '../../api/clone-json.js'
import { holdsEmptied } from '../../api/codec/emptied.js'
import type { GroupVersionKind, UnknownObject } from '../../api/object.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Random } from '../../base/random.js'
import { type Change, type CommitResult, type LeaseId, StoreUnavailableError } from '../../storage/store.js'
import type { Annotate } from '../audit/event.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { AdmissionRequest } from '../admission/admission.js'
import { decodeStored, encodeForStore, glanceAt, withRevision } from '../cacher/cell.js'
import type { AdmissionChain } from './admission-chain.js'
import { assertPreconditions, copyForDeletion, type DeletionOptions, markDeletion, withDeletionRevision } from './deletion.js'
import {
  assertVersion,
  dropDuplicateOwners,
  dropNewVersion,
  dropSystemMetadata,
  generatedName,
  isAsRead,
  keepSystemMetadata,
  nextGeneration,
  prepareNewMetadata,
} from './metadata.js'
import { encodeWithinLimit } from './object-size.js'
import type { Pacer } from './pacer.js'
import { objectKey, type RoundTrip, type ServedResource } from './resource.js'
import { sameJson } from '../../api/same-json.js'
import { kindCodec } from '../../api/scheme.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { metadataFaults } from '../../api/validation/metadata.js'
import { keepMetadata } from './status-writes.js'
import type { StrategyContext } from './strategy.js'

/** The attempt limits for generating an unused name and for retrying after a conflict. */
const nameTriesMax = 8
const conflictTriesMax = 50

export interface ObjectStoreDeps {
  readonly clock: Clock
  readonly random: Random
  readonly admission: AdmissionChain
  readonly leaseFor: (ttlSeconds: number) => Promise<LeaseId>
}

export interface WriteRequest {
  readonly served: ServedResource
  readonly pacer: Pacer
  readonly namespace: string
  readonly name: string
  readonly subresource: string
  /** Is set if this object is one item of a deletecollection request. */
  readonly ofCollection?: true
  readonly user: UserInfo
  readonly dryRun: boolean
  readonly options: Readonly<Record<string, unknown>>
  /** Collects the response's warnings in order. */
  readonly warnings: string[]
  /** Is set for a patch. A different uid is then an invalid change instead of a failed precondition. */
  readonly isPatch?: true
  /** Is set if the write results from an action that has already passed admission. */
  readonly isJudged?: true
  /** Adds an audit annotation. It is undefined if the request is not audited. */
  readonly annotate?: Annotate
  readonly form?: AdmittedForm
}

/** The form of an object that admission sees if the subresource has its own kind, such as Scale. */
export interface AdmittedForm {
  readonly kind: GroupVersionKind
  /** Returns the objects for mutating plugins: the form as the client sent it, and the one that it replaces. */
  sent(): Pick<AdmissionRequest, 'object' | 'oldObject'> | undefined
  /** Returns the form of an object, for validating plugins. */
  of(object: UnknownObject): UnknownObject
  /** Copies a plugin's changes from the form back to the object. */
  into(object: UnknownObject, form: UnknownObject): void
}

/** The result of a write, with the object in its storage version. */
export interface Stored {
  readonly object: UnknownObject
  readonly revision: number
  /** False when nothing was written because nothing changed. */
  readonly written: boolean
  /** True when the write created the object. */
  readonly created?: boolean
  /** The written object as JSON, including its resourceVersion. */
  readonly bytes?: Uint8Array
}

/** Tracks what one update or delete request has done to the store. */
interface Progress {
  /** True from the moment a commit is sent, unless the store rejects its comparison. */
  mayHaveWritten: boolean
  /** The object as this request marked it for deletion, before removing it. */
  marked?: UnknownObject
}

export class ObjectStore {
  readonly #deps: ObjectStoreDeps

  constructor(deps: ObjectStoreDeps) {
    this.#deps = deps
  }

  /**
   * Reads an object from the watch cache, or from the store if it is not cached or `live` is set. A stale result surfaces as a conflict on
   * commit.
   */
  async read(
    { served, namespace, name, pacer }: Pick<WriteRequest, 'served' | 'namespace' | 'name'> & { readonly pacer?: Pacer },
    live = false,
  ): Promise<UnknownObject | undefined> {
    const key = objectKey(served.info, namespace, name)
    if (!live) {
      const cell = served.stored.cacher.get(key)
      if (cell) {
        pacer?.measure(cell.bytes)
        return glanceAt(cell)
      }
    }
    const entry = await served.stored.store.get(served.stored.prefix + key)
    if (!entry) return undefined
    pacer?.measure(entry.value)
    const object = decodeStored(entry.value, entry.revision)
    return served.stored.normalize?.(object, entry.value) ?? object
  }

  /** Creates an object, which must be decoded, defaulted and in the storage version. This method modifies it. */
  async create(request: WriteRequest, object: UnknownObject): Promise<Stored> {
    const { random, clock } = this.#deps
    const { metadata } = object
    const { pacer } = request
    const { strategy } = request.served.stored
    if (pacer.isDue()) await pacer.pause()
    const generateName = metadata.name ? undefined : metadata.generateName
    if (request.name && !metadata.name) metadata.name = request.name
    dropSystemMetadata(metadata)
    const context = this.#context(request)
    const resetsStatus = request.served.info.subresources.has('status') && !strategy.keepsStatusOnCreate
    const isCustom = request.served.info.typeId === 'custom'
    if (resetsStatus && !isCustom) object.status = blankStatus(request.served)
    // Mutating admission runs before the strategy, because computed fields such as a pod's QoS class depend on its changes.
    const admission = this.#admissionRequest(request, 'CREATE', object, undefined)
    dropDuplicateOwners(metadata, request.warnings)
    await this.#deps.admission.mutate(admission)
    if (resetsStatus && isCustom) dropCustomStatus(request.served, object)
    prepareNewMetadata(object, random, clock.now())
    dropDuplicateOwners(metadata, request.warnings)
    if (generateName && !metadata.name) metadata.name = generatedName(generateName, random)
    strategy.prepareForCreate?.(object, context)
    if (strategy.generation !== 'none' && strategy.generation !== 'changes') metadata.generation = 1
    // As upstream, allocation precedes validation, so an allocation error hides any validation errors.
    const around = strategy.beforeWrite && (await strategy.beforeWrite(object, undefined, context))
    try {
      if (pacer.isDue()) await pacer.pause()
      this.#refuse(request, object, this.#faultsOf(request, object, undefined))
      if (pacer.isDue()) await pacer.pause()
      append(request.warnings, strategy.warnings?.(object, undefined))
      await this.#deps.admission.validate(admission)
      defaultAgain(request.served, object)
      if (pacer.isDue()) await pacer.pause()
      const kept = asStored(request.served, object)
      if (!request.dryRun) {
        dropNewVersion(kept.metadata)
        return await this.#commitNew(request, kept, generateName)
      }
      // As upstream, a dry run also checks that the name is unused.
      if (await this.read({ ...request, name: metadata.name ?? '' })) throw nameTaken(request.served.info, metadata)
      const trip = await request.served.stored.webhook?.roundTrip(kept)
      encodeWithinLimit(trip?.stored ?? kept)
      if (pacer.isDue()) await pacer.pause()
      return { object: trip?.read ?? kept, revision: 0, written: false, created: true }
    } catch (error) {
      if (!hasUnknownOutcome(error)) await around?.undo()
      throw error
    }
  }

  /**
   * Runs mutating admission on the body of an action such as pods/binding. Returns a function that runs validating admission, to be called
   * after the body is validated and before the target object is read.
   */
  async admitAction(
    request: WriteRequest,
    body: UnknownObject,
    kind: GroupVersionKind,
    operation: 'CREATE' | 'CONNECT' = 'CREATE',
  ): Promise<() => Promise<void>> {
    const admission = { ...this.#admissionRequest(request, operation, body, undefined), kind }
    await this.#deps.admission.mutate(admission)
    return () => this.#deps.admission.validate(admission)
  }

  async #commitNew(request: WriteRequest, object: UnknownObject, generateName: string | undefined): Promise<Stored> {
    const { info, stored } = request.served
    const ttlSeconds = stored.strategy.ttlSeconds?.(object)
    const lease = ttlSeconds === undefined ? undefined : await this.#deps.leaseFor(ttlSeconds)
    for (let tries = 1; ; tries++) {
      const name = object.metadata.name ?? ''
      const key = stored.prefix + objectKey(info, object.metadata.namespace ?? '', name)
      const trip = stored.webhook && (await stored.webhook.roundTrip(object))
      const value = encodeWithinLimit(trip?.stored ?? object)
      const result = await stored.store.commit({ key, expect: 'absent', value, lease })
      if (result.ok) return written(request, { object, value, created: true, ...readBack(trip) }, result.revision)
      if (!generateName || tries >= nameTriesMax) throw nameTaken(info, object.metadata)
      object.metadata.name = generatedName(generateName, this.#deps.random)
    }
  }

  /**
   * Replaces an object with the result of `change`, and retries on conflicts. `change` can run several times. It must not modify its
   * argument, and must return a new object in the storage version.
   */
  async update(request: WriteRequest, change: (old: UnknownObject) => UnknownObject | Promise<UnknownObject>): Promise<Stored> {
    let old = await this.read(request)
    const { warnings } = request
    const warnedBefore = warnings.length
    const progress: Progress = { mayHaveWritten: false }
    for (let tries = 1; old && tries <= conflictTriesMax; tries++) {
      const isLive = tries > 1
      // Discard the warnings of the previous attempt.
      warnings.length = warnedBefore
      let outcome: Stored | 'overtaken'
      try {
        outcome = await this.#tryUpdate(request, await change(old), old, progress)
      } catch (error) {
        if (progress.mayHaveWritten) throw error
        // The cache may be stale, so the error stands only if `old` is still the stored version.
        const fresh = await this.read(request, true)
        if (fresh?.metadata.resourceVersion === old.metadata.resourceVersion) throw error
        old = fresh
        continue
      }
      if (outcome !== 'overtaken' && (outcome.written || isLive)) return outcome
      const fresh = await this.read(request, true)
      // Likewise, a no-op stands only if `old` is still the stored version.
      if (outcome !== 'overtaken' && fresh?.metadata.resourceVersion === old.metadata.resourceVersion) return outcome
      old = fresh
    }
    if (!old) throw notFound(request.served.info, request.name)
    throw conflict(request.served.info, request.name, 'too many concurrent updates to the object; try again')
  }

  async #tryUpdate(request: WriteRequest, object: UnknownObject, old: UnknownObject, progress: Progress): Promise<Stored | 'overtaken'> {
    const { served, subresource, form, pacer } = request
    if (pacer.isDue()) await pacer.pause()
    const { strategy } = served.stored
    const context = this.#context(request)
    // resourceVersion "0" requests an unconditional update.
    if (object.metadata.resourceVersion === '0') delete object.metadata.resourceVersion
    const { uid } = object.metadata
    const otherUid = request.isPatch && uid && uid !== old.metadata.uid ? uid : undefined
    if (otherUid !== undefined) object.metadata.uid = old.metadata.uid as string
    assertVersion(served.info, object, old)
    if (!object.metadata.resourceVersion && strategy.allowUnconditionalUpdate === false && subresource !== 'scale') {
      // This upstream error names the resource instead of the kind.
      throw invalid({ group: served.info.group, kind: served.info.resource }, object.metadata.name ?? '', [
        { path: 'metadata.resourceVersion', reason: 'FieldValueInvalid', value: 0, detail: 'must be specified for an update' },
      ])
    }
    const anew = isAsRead(object, old) ? {} : { isWrittenAnew: true as const }
    keepSystemMetadata(object, old)
    // An empty list must compare equal to an omitted one in the stored object.
    clearEmptyLists(served, object)
    // An action's own body has already passed admission in `admitAction`.
    const isJudged = request.isJudged || strategy.actions?.[subresource] !== undefined
    const admission = isJudged ? undefined : { ...this.#admissionRequest(request, 'UPDATE', object, old), ...form?.sent(), ...anew }
    // Plugins see the object as sent. `prepareForUpdate` then reverts any changes that the client could not make either.
    dropDuplicateOwners(object.metadata, request.warnings)
    if (admission) await this.#deps.admission.mutate(admission)
    if (admission?.object) form?.into(object, admission.object)
    dropDuplicateOwners(object.metadata, request.warnings)
    if (served.info.typeId !== 'custom') keepNullGrpcServices(served.info.kind, object, old)
    this.#prepareForUpdate(request, object, old, context)
    // A status update never increases the generation, so that a controller does not trigger itself.
    const generation = subresource === 'status' ? old.metadata.generation : nextGeneration(object, old, strategy)
    if (generation !== undefined) object.metadata.generation = generation
    const around = subresource === '' ? await strategy.beforeWrite?.(object, old, context) : undefined
    let outcome: Stored | 'overtaken'
    try {
      if (pacer.isDue()) await pacer.pause()
      this.#refuse(request, object, this.#faultsOf(request, object, old, otherUid))
      if (pacer.isDue()) await pacer.pause()
      if (subresource === '' || subresource === 'scale') append(request.warnings, strategy.warnings?.(object, old))
      else if (subresource === 'status') append(request.warnings, strategy.rules?.statusWarnings?.(object))
      object.metadata.resourceVersion ||= old.metadata.resourceVersion
      if (admission)
        await this.#deps.admission.validate(form ? { ...admission, object: form.of(object), oldObject: form.of(old) } : admission)
      defaultAgain(request.served, object)
      if (pacer.isDue()) await pacer.pause()
      outcome = await this.#commitUpdate(request, object, old, progress)
      if (pacer.isDue()) await pacer.pause()
    } catch (error) {
      if (!hasUnknownOutcome(error)) await around?.undo()
      throw error
    }
    if (outcome === 'overtaken') await around?.undo()
    else if (outcome.written) await around?.done?.().catch(failCleanup)
    return outcome
  }

  async #commitUpdate(request: WriteRequest, object: UnknownObject, old: UnknownObject, progress: Progress): Promise<Stored | 'overtaken'> {
    const { stored, info } = request.served
    object.metadata.resourceVersion = old.metadata.resourceVersion
    const kept = asStored(request.served, object)
    // Upstream clears selfLink in its storage layer, so a dry run keeps it.
    if (!request.dryRun) delete kept.metadata.selfLink
    const key = stored.prefix + objectKey(info, old.metadata.namespace ?? '', old.metadata.name ?? '')
    const expect = Number(old.metadata.resourceVersion)
    // As upstream, applying empty labels to a custom resource counts as a change, even if only a managedFields time differs.
    const isAnew = info.typeId === 'custom' && holdsEmptied(object.metadata)
    const equals = isAnew ? sameJson : isSame
    const gone = this.#isGone(request, object)
    const trip = stored.webhook && !gone ? await stored.webhook.roundTrip(kept) : undefined
    if (equals(trip?.read ?? kept, old) && !(await stored.store.isStale?.(key))) {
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
    if (!result.ok) return 'overtaken'
    if (gone) await stored.strategy.afterDelete?.(object, this.#context(request)).catch(failCleanup)
    return written(request, { object: kept, old, value, ...readBack(trip) }, result.revision)
  }

  #prepareForUpdate(request: WriteRequest, object: UnknownObject, old: UnknownObject, context: StrategyContext): void {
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

  #faultsOf(request: WriteRequest, object: UnknownObject, old: UnknownObject | undefined, otherUid?: string): readonly FieldError[] {
    const { served, subresource } = request
    const { strategy } = served.stored
    return FieldErrors.collect((faults) => {
      metadataFaults(faults, served.info, object, old && { old, subresource, otherUid })
      this.#kindFaults(faults, request, object, old)
      if (!strategy.rules) faults.addAll(served.codec.validateShape?.(object, old, { ...request, known: faults.list }))
      if (subresource === 'status') {
        if (old) faults.addAll(strategy.validateStatus?.(object, old, this.#context(request)))
      } else if (!strategy.actions?.[subresource] && subresource !== 'scale') {
        // Actions are skipped because they validate their own changes, which an update may not make. For example, binding sets
        // spec.nodeName.
        const special = old && strategy.subresources?.[subresource]?.validate
        const context = this.#context(request)
        faults.addAll(special ? special(object, old, context) : strategy.validate?.(object, old, context))
      }
    })
  }

  #kindFaults(faults: FieldErrors, request: WriteRequest, object: UnknownObject, old: UnknownObject | undefined): void {
    const { subresource } = request
    const { strategy } = request.served.stored
    const rules = request.served.rules ?? strategy.rules
    if (!rules || strategy.actions?.[subresource]) return
    if (!old) return rules.create(faults, object)
    if (subresource === '' || subresource === 'scale') return rules.update(faults, object, old)
    if (subresource === 'status') return rules.status?.(faults, object, old)
    return (rules.subresources?.[subresource] ?? rules.update)(faults, object, old)
  }

  #refuse(request: WriteRequest, object: UnknownObject, faults: readonly FieldError[]): void {
    // Use the storage version's group, so that errors for events.k8s.io name the core Event.
    const { info } = request.served.stored
    if (faults.length > 0) throw invalid({ group: info.group, kind: info.kind }, object.metadata.name ?? '', faults)
  }

  /** Returns true if a terminating object has no finalizers and no grace period left. */
  #isGone(request: WriteRequest, object: UnknownObject): boolean {
    const { metadata } = object
    const { strategy } = request.served.stored
    if (!metadata.deletionTimestamp || metadata.finalizers?.length || strategy.holdsDeletion?.(object)) return false
    return (metadata.deletionGracePeriodSeconds ?? 0) === 0
  }

  /** Deletes an object, or only marks it as terminating if it has a grace period or finalizers. */
  async delete(request: WriteRequest, options: DeletionOptions): Promise<{ object: UnknownObject; gone: boolean }> {
    let old = await this.read(request)
    const progress: Progress = { mayHaveWritten: false }
    for (let tries = 1; old && tries <= conflictTriesMax; tries++) {
      let outcome: { object: UnknownObject; gone: boolean } | 'overtaken'
      try {
        outcome = await this.#tryDelete(request, old, progress.marked ? { ...options, preconditions: undefined } : options, progress)
      } catch (error) {
        if (progress.mayHaveWritten) throw error
        const fresh = await this.read(request, true)
        if (fresh?.metadata.resourceVersion === old.metadata.resourceVersion) throw error
        old = fresh
        continue
      }
      if (outcome !== 'overtaken') return outcome
      old = await this.read(request, true)
      // This request began the deletion, and another one completed it.
      if (progress.marked && old?.metadata.uid !== progress.marked.metadata.uid) return { object: progress.marked, gone: true }
    }
    if (!old) throw notFound(request.served.info, request.name)
    throw conflict(request.served.info, request.name, 'too many concurrent updates to the object; try again')
  }

  async #tryDelete(
    request: WriteRequest,
    old: UnknownObject,
    options: DeletionOptions,
    progress: Progress,
  ): Promise<{ object: UnknownObject; gone: boolean } | 'overtaken'> {
    const { served, dryRun } = request
    const { strategy } = served.stored
    const { name = '' } = old.metadata
    if (!request.ofCollection && strategy.undeletable?.names.has(name)) throw forbidden(served.info, name, strategy.undeletable.why)
    // Use the storage version's group, so that errors for events.k8s.io name the core Event.
    assertPreconditions(served.stored.info, old, options)
    const admission = this.#admissionRequest(request, 'DELETE', undefined, old)
    if (!request.isJudged) {
      await this.#deps.admission.mutate(admission)
      await this.#deps.admission.validate(admission)
    }
    const object = copyForDeletion(old)
    markDeletion(object, strategy, options, this.#context(request))
    const key = served.stored.prefix + objectKey(served.info, old.metadata.namespace ?? '', old.metadata.name ?? '')
    const expect = Number(old.metadata.resourceVersion)
    const isOnlyMarked = strategy.isMarkedFirst && !old.metadata.deletionTimestamp
    if (!isOnlyMarked && this.#isGone(request, object)) {
      // A kind without graceful deletion is returned without a deletionTimestamp.
      const last = strategy.gracePeriod ? object : old
      if (dryRun) return { object: last, gone: true }
      // Write the deletionTimestamp first, so that watchers see the same events as for a graceful deletion.
      const value = strategy.gracePeriod && !sameJson(object, old) ? encodeForStore(object) : undefined
      const mark = value && (await commit(request, { key, expect, value }, progress))
      if (mark?.ok === false) return 'overtaken'
      if (mark)
        progress.marked = written(request, { object: withDeletionRevision(object, mark.revision), old, value }, mark.revision).object
      const result = await commit(request, { key, expect: mark?.revision ?? expect }, progress)
      if (!result.ok) return 'overtaken'
      await strategy.afterDelete?.(object, this.#context(request)).catch(failCleanup)
      return { object: withDeletionRevision(last, result.revision), gone: true }
    }
    if (sameJson(object, old)) return { object, gone: false }
    const trip = served.stored.webhook && (await served.stored.webhook.roundTrip(object))
    if (dryRun) return { object: trip?.read ?? object, gone: false }
    const value = encodeForStore(trip?.stored ?? object)
    const result = await commit(request, { key, expect, value }, progress)
    if (!result.ok) return 'overtaken'
    return { object: written(request, { object, old, value, ...readBack(trip) }, result.revision).object, gone: false }
  }

  #context({ user, dryRun, subresource, warnings }: WriteRequest): StrategyContext {
    const { clock, random } = this.#deps
    return { clock, random, user, dryRun, subresource, warn: (message) => void warnings.push(message) }
  }

  #admissionRequest(
    request: WriteRequest,
    operation: AdmissionRequest['operation'],
    object: UnknownObject | undefined,
    oldObject: UnknownObject | undefined,
  ): AdmissionRequest {
    const { served, namespace, name, user, dryRun, options, subresource, annotate } = request
    const { group, version, resource, kind } = served.info
    return {
      operation,
      resource: { group, version, resource },
      kind: request.form?.kind ?? { group, version, kind },
      subresource,
      // Admission sees a Namespace as being in its own namespace.
      namespace: group === '' && resource === 'namespaces' ? name || (object?.metadata.name ?? '') : namespace,
      name: name || (object?.metadata.name ?? ''),
      ofCollection: request.ofCollection,
      isPatch: request.isPatch,
      user,
      dryRun,
      object,
      oldObject,
      options,
      warn: (message) => void request.warnings.push(message),
      annotate,
    }
  }
}

async function commit({ served }: WriteRequest, change: Change, progress: Progress): Promise<CommitResult> {
  progress.mayHaveWritten = true
  const result = await served.stored.store.commit(change)
  progress.mayHaveWritten = result.ok || progress.marked !== undefined
  return result
}

/** An object that may have been written keeps its allocations (cluster IPs, node ports). The repair loop frees unused ones. */
function hasUnknownOutcome(error: unknown): boolean {
  return error instanceof StoreUnavailableError && error.unknownOutcome
}

/** A step that fails after the commit must not look like a rejection of the write. */
function failCleanup(error: unknown): never {
  throw internalError(`the change was stored, but releasing the object's allocations failed: ${messageOf(error)}`)
}

function nameTaken(of: { group: string; resource: string }, { name = '', generateName }: UnknownObject['metadata']): Error {
  return generateName ? generatedNameTaken(of, name) : alreadyExists(of, name)
}

/** The client or a mutator can have used another version, so a custom resource is pruned and defaulted for the storage version. */
function asStored({ stored }: ServedResource, object: UnknownObject): UnknownObject {
  clearEmptyLists({ stored }, object)
  if (!stored.defined || stored.defined.size === 1 || stored.webhook) return object
  return stored.normalize?.(object) ?? object
}

function dropCustomStatus({ stored, codec }: ServedResource, object: UnknownObject): void {
  delete object.status
  // The schema can have a default for the whole status. With several versions, the storage version's default is applied later.
  if (stored.defined?.size === 1) codec.applyDefaults(object)
}

/** The response and the watch cache get the object that any other API server reads from the store. */
function readBack(trip: RoundTrip | undefined): Pick<Write, 'object' | 'value'> | undefined {
  return trip && { object: trip.read, value: encodeForStore(trip.read) }
}

function defaultAgain({ stored }: ServedResource, object: UnknownObject): void {
  if (stored.strategy.isDefaultedTwice) kindCodec(stored.info)?.applyDefaults(object)
}

function clearEmptyLists({ stored }: Pick<ServedResource, 'stored'>, object: UnknownObject): void {
  if (stored.info.typeId !== 'custom') kindCodec(stored.info)?.toStored?.(object)
}

function copyMember(object: UnknownObject, old: UnknownObject, member: string): void {
  if (member in old) object[member] = cloneJson(old[member])
  else delete object[member]
}

interface Write {
  readonly object: UnknownObject
  readonly old?: UnknownObject
  /** The stored bytes, or undefined if the object was deleted. */
  readonly value?: Uint8Array | undefined
  readonly created?: true
}

/** Returns the result of a commit and hands its objects to the watch cache. They must not be modified afterward. */
function written({ served }: WriteRequest, { object, old, value, created }: Write, revision: number): Stored {
  object.metadata.resourceVersion = String(revision)
  if (!value) return { object, revision, written: true }
  const { namespace = '', name = '' } = object.metadata
  const { cacher } = served.stored
  const bytes = withRevision(cacher.layout, value, revision)
  cacher.adopt(objectKey(served.info, namespace, name), revision, { object, old, bytes })
  return { object, revision, written: true, created, bytes }
}

/** Returns a new object's status, with zero values for the fields that Go always serializes. */
function blankStatus({ stored }: ServedResource): unknown {
  let status = blankStatuses.get(stored)
  if (status === undefined) {
    const blank = kindCodec(stored.info)?.decode({ metadata: {} })
    blankStatuses.set(stored, (status = JSON.stringify(blank?.status ?? {})))
  }
  return JSON.parse(status)
}

const blankStatuses = new WeakMap<ServedResource['stored'], string>()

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
