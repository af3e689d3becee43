/** Admits, validates and stores a new object. */
import { append } from '../../api/lists.js'
import type { UnknownObject } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import { alreadyExists, generatedNameTaken } from '../../api/status.js'
import { dropDuplicateOwners, dropNewVersion, dropSystemMetadata, generatedName, prepareNewMetadata } from './metadata.js'
import { encodeWithinLimit } from './object-size.js'
import { hasUnknownOutcome, readBack, readObject, written } from './persistence.js'
import { objectKey, type ServedResource } from './resource.js'
import { asStored, defaultAgain } from './storage-form.js'
import { assertValid } from './validation.js'
import { admissionRequest, type ObjectStoreDeps, type Stored, strategyContext, type WriteRequest } from './write-context.js'

/** Limits the attempts to generate an unused name. */
const nameTriesMax = 8

export async function create(deps: ObjectStoreDeps, request: WriteRequest, object: UnknownObject): Promise<Stored> {
  const { random, clock } = deps
  const { metadata } = object
  const { pacer } = request
  const { strategy } = request.served.stored
  if (pacer.isDue()) await pacer.pause()
  const generateName = metadata.name ? undefined : metadata.generateName
  if (request.name && !metadata.name) metadata.name = request.name
  dropSystemMetadata(metadata)
  const context = strategyContext(deps, request)
  const resetsStatus = request.served.info.subresources.has('status') && !strategy.keepsStatusOnCreate
  const isCustom = request.served.info.typeId === 'custom'
  if (resetsStatus && !isCustom) object.status = blankStatus(request.served)
  // Mutating admission runs before the strategy, because computed fields such as a pod's QoS class depend on its changes.
  const admission = admissionRequest(request, 'CREATE', object, undefined)
  dropDuplicateOwners(metadata, request.warnings)
  await deps.admission.mutate(admission)
  if (resetsStatus && isCustom) dropCustomStatus(request.served, object)
  prepareNewMetadata(object, random, clock.now())
  dropDuplicateOwners(metadata, request.warnings)
  if (generateName && !metadata.name) metadata.name = generatedName(generateName, random)
  strategy.prepareForCreate?.(object, context)
  if (strategy.generation !== 'none' && strategy.generation !== 'changes') metadata.generation = 1
  // As upstream, allocation precedes validation, so an allocation error hides any validation errors.
  const allocation = strategy.beforeWrite && (await strategy.beforeWrite(object, undefined, context))
  try {
    if (pacer.isDue()) await pacer.pause()
    const paused = assertValid(deps, request, object, undefined)
    if (paused) await paused
    if (pacer.isDue()) await pacer.pause()
    append(request.warnings, strategy.warnings?.(object, undefined))
    await deps.admission.validate(admission)
    defaultAgain(request.served, object)
    if (pacer.isDue()) await pacer.pause()
    const kept = asStored(request.served, object)
    if (!request.dryRun) {
      dropNewVersion(kept.metadata)
      return await commitNew(deps, request, kept, generateName)
    }
    // As upstream, a dry run also checks that the name is unused.
    if (await readObject({ ...request, name: metadata.name ?? '' })) throw nameTaken(request.served, metadata)
    const trip = await request.served.stored.webhook?.roundTrip(kept)
    encodeWithinLimit(trip?.stored ?? kept)
    if (pacer.isDue()) await pacer.pause()
    return { object: trip?.read ?? kept, revision: 0, written: false, created: true }
  } catch (error) {
    if (!hasUnknownOutcome(error)) await allocation?.undo()
    throw error
  }
}

async function commitNew(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  object: UnknownObject,
  generateName: string | undefined,
): Promise<Stored> {
  const { info, stored } = request.served
  const ttlSeconds = stored.strategy.ttlSeconds?.(object)
  const lease = ttlSeconds === undefined ? undefined : await deps.leaseFor(ttlSeconds)
  for (let tries = 1; ; tries++) {
    const name = object.metadata.name ?? ''
    const key = stored.prefix + objectKey(info, object.metadata.namespace ?? '', name)
    const trip = stored.webhook && (await stored.webhook.roundTrip(object))
    const value = encodeWithinLimit(trip?.stored ?? object)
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
