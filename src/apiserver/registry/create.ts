/** Admits, validates and stores a new object. */
import { append } from '../../api/lists.js'
import type { UnknownObject } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import { alreadyExists, generatedNameTaken } from '../../api/status.js'
import type { AdmissionRequest } from '../admission/admission.js'
import { dropDuplicateOwners, dropNewVersion, dropSystemMetadata, generatedName, prepareNewMetadata } from './metadata.js'
import { droppingManagersIfTooLarge, encodeForEtcd, encodeWithinLimit } from './object-size.js'
import { assertNotAbandoned, hasUnknownOutcome, readBack, readObject, written } from './persistence.js'
import { objectKey, type ServedResource } from './resource.js'
import { asStored, defaultAgain } from './storage-form.js'
import type { Allocation, StrategyContext } from './strategy.js'
import { assertValid } from './validation.js'
import { admissionRequest, type ObjectStoreDeps, type Stored, strategyContext, type WriteRequest } from './write-context.js'

/** Limits the attempts to generate an unused name. */
const nameTriesMax = 8

/** A create request with the results that its steps leave for later steps. */
interface Creation {
  readonly deps: ObjectStoreDeps
  readonly request: WriteRequest
  readonly object: UnknownObject
  /** Undefined if the client named the object. */
  readonly generateName: string | undefined
  readonly context: StrategyContext
  readonly admission: AdmissionRequest
  allocation?: Allocation | undefined
  stored?: Stored
}

/** As upstream, allocation precedes validation, so an allocation error hides any validation errors. */
const steps = [mutate, prepare, allocate, validate, addWarnings, admit, applyDefaults, store]

/** Returns the stored object, or the object that a dry run would have stored. */
export async function create(deps: ObjectStoreDeps, request: WriteRequest, object: UnknownObject): Promise<Stored> {
  const { metadata } = object
  const generateName = metadata.name ? undefined : metadata.generateName
  if (request.name && !metadata.name) metadata.name = request.name
  const admission = admissionRequest(request, 'CREATE', object, undefined)
  const creation: Creation = { deps, request, object, generateName, context: strategyContext(deps, request), admission }
  try {
    await request.pacer.runInOrder(steps, creation)
  } catch (error) {
    if (!hasUnknownOutcome(error)) await creation.allocation?.undo()
    throw error
  }
  return creation.stored as Stored
}

/** Runs mutating admission. It precedes the strategy, because computed fields such as a pod's QoS class depend on its changes. */
function mutate({ deps, request: { served, warnings }, object, admission }: Creation): void | Promise<void> {
  dropSystemMetadata(object.metadata)
  if (served.info.typeId !== 'custom' && resetsStatus(served)) object.status = blankStatus(served)
  dropDuplicateOwners(object.metadata, warnings)
  return deps.admission.mutate(admission)
}

function prepare({ deps: { random, clock }, request: { served, warnings }, object, generateName, context }: Creation): void {
  const { metadata } = object
  const { strategy } = served.stored
  if (served.info.typeId === 'custom' && resetsStatus(served)) dropCustomStatus(served, object)
  prepareNewMetadata(object, random, clock.now())
  dropDuplicateOwners(metadata, warnings)
  if (generateName && !metadata.name) metadata.name = generatedName(generateName, random)
  strategy.prepareForCreate?.(object, context)
  if (strategy.generation !== 'none' && strategy.generation !== 'changes') metadata.generation = 1
}

/** Returns a promise only for the few kinds that allocate, so that the others do not pay for one. */
function allocate(creation: Creation): void | Promise<void> {
  const { request, object, context } = creation
  return request.served.stored.strategy.beforeWrite?.(object, undefined, context).then((allocation) => {
    creation.allocation = allocation
  })
}

function validate({ deps, request, object }: Creation): void | Promise<void> {
  return assertValid(deps, request, object, undefined)
}

function addWarnings({ request: { served, warnings }, object }: Creation): void {
  append(warnings, served.stored.strategy.warnings?.(object, undefined))
}

/** Runs validating admission. */
function admit({ deps, admission }: Creation): void | Promise<void> {
  return deps.admission.validate(admission)
}

function applyDefaults({ request, object }: Creation): void {
  defaultAgain(request.served, object)
}

async function store(creation: Creation): Promise<void> {
  const { request, object } = creation
  const kept = asStored(request.served, object)
  creation.stored = await (request.dryRun
    ? dryRunNew(creation, kept)
    : droppingManagersIfTooLarge(request, kept, () => commitNew(creation, kept)))
}

async function dryRunNew({ deps, request, object: { metadata } }: Creation, kept: UnknownObject): Promise<Stored> {
  // As upstream, a dry run also checks that the name is unused.
  if (await readObject({ ...request, name: metadata.name ?? '' })) throw nameTaken(request.served, metadata)
  const trip = await request.served.stored.webhook?.roundTrip(kept)
  encodeWithinLimit(deps, request, trip?.stored ?? kept)
  return { object: trip?.read ?? kept, revision: 0, written: false, created: true }
}

async function commitNew({ deps, request, generateName }: Creation, object: UnknownObject): Promise<Stored> {
  dropNewVersion(object.metadata)
  const { info, stored } = request.served
  const ttlSeconds = stored.strategy.ttlSeconds?.(object)
  const lease = ttlSeconds === undefined ? undefined : await deps.leaseFor(ttlSeconds)
  for (let tries = 1; ; tries++) {
    const name = object.metadata.name ?? ''
    const key = stored.prefix + objectKey(info, object.metadata.namespace ?? '', name)
    const trip = stored.webhook && (await stored.webhook.roundTrip(object))
    const kept = trip?.stored ?? object
    const value = deps.storeLimitsSize ? await encodeForEtcd(deps, request, kept) : encodeWithinLimit(deps, request, kept)
    assertNotAbandoned(request)
    const result = await stored.store.commit({ key, expect: 'absent', value, lease })
    if (result.ok) return written(request, { object, value, created: true, ...readBack(trip) }, result.revision)
    if (!generateName || tries >= nameTriesMax) throw nameTaken(request.served, object.metadata)
    object.metadata.name = generatedName(generateName, deps.random)
  }
}

function nameTaken({ info, stored }: ServedResource, { name = '', generateName }: UnknownObject['metadata']): Error {
  // For events.k8s.io, only the first error names the core Event.
  return generateName ? generatedNameTaken(stored.info, name) : alreadyExists(info, name)
}

function resetsStatus({ info, stored }: ServedResource): boolean {
  return info.subresources.has('status') && !stored.strategy.keepsStatusOnCreate
}

function dropCustomStatus({ stored, codec }: ServedResource, object: UnknownObject): void {
  delete object.status
  // The schema can have a default for the whole status. With several versions, the storage version's default is applied later.
  if (stored.defined?.size === 1) codec.applyDefaults(object)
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
