/** Sets and protects the metadata fields that the server manages. */
import { repeatedIndexes } from '../../api/lists.js'
import type { ObjectMeta } from '../../api/types/meta-v1.js'
import type { UnknownObject } from '../../api/object.js'
import { badRequest, conflict, unexplained } from '../../api/status.js'
import { timestamp } from '../../base/clock.js'
import type { Random } from '../../base/random.js'
import { jsonKey, sameJson } from '../../api/same-json.js'
import { parseResourceVersion } from './revision.js'
import type { Strategy } from './strategy.js'

/** The longest base that leaves room for five random characters (63 in all). */
const generatedBaseMax = 58

export function generatedName(generateName: string, random: Random): string {
  return generateName.slice(0, generatedBaseMax) + random.suffix(5)
}

/** Sets the object's namespace from the request. Throws BadRequest if they conflict. */
export function bindNamespace(metadata: ObjectMeta, namespaced: boolean, namespace: string): void {
  if (!namespaced) {
    delete metadata.namespace
    return
  }
  if (metadata.namespace && metadata.namespace !== namespace) {
    throw badRequest(`the namespace of the provided object does not match the namespace sent on the request`)
  }
  metadata.namespace = namespace
}

/** Removes the server-managed fields, before field tracking sees them. */
export function dropSystemMetadata(metadata: ObjectMeta): void {
  const { selfLink, uid, creationTimestamp, deletionTimestamp, deletionGracePeriodSeconds } = metadata
  // `delete` is slow even for a missing property.
  if (selfLink !== undefined) delete metadata.selfLink
  if (uid !== undefined) delete metadata.uid
  if (creationTimestamp !== undefined) delete metadata.creationTimestamp
  if (deletionTimestamp !== undefined) delete metadata.deletionTimestamp
  if (deletionGracePeriodSeconds !== undefined) delete metadata.deletionGracePeriodSeconds
}

/** Removes duplicate ownerReferences, which the garbage collector would count twice. */
export function dropDuplicateOwners(metadata: ObjectMeta, warnings: string[]): void {
  const { ownerReferences: owners = [] } = metadata
  if (owners.length < 2) return
  const repeated = repeatedIndexes(owners.map(jsonKey))
  if (repeated.size === 0) return
  metadata.ownerReferences = owners.filter((_, index) => !repeated.has(index))
  const twice = [...repeated].map((index) => owners[index]?.uid)
  warnings.push(`.metadata.ownerReferences contains duplicate entries, which are dropped; duplicate UID(s) observed: ${twice.join(', ')}`)
}

/** Resets the server-managed fields of a new object, and assigns its UID and creationTimestamp. */
export function prepareNewMetadata(object: UnknownObject, random: Random, nowMs: number): void {
  const { metadata } = object
  dropSystemMetadata(metadata)
  metadata.uid = random.uuid()
  metadata.creationTimestamp = timestamp(nowMs)
}

/**
 * Rejects a positive resourceVersion on create and drops any other value. Upstream does this in its storage layer, so a dry run skips it.
 */
export function dropNewVersion(metadata: ObjectMeta): void {
  if (metadata.resourceVersion === undefined) return
  const version = parseResourceVersion(metadata.resourceVersion)
  if (typeof version === 'number' && version > 0) throw unexplained(500, 'resourceVersion should not be set on objects to be created')
  delete metadata.resourceVersion
}

/** Returns true if uid, creationTimestamp and resourceVersion match the stored object, as after a read-modify-write. */
export function isAsRead({ metadata }: UnknownObject, old: UnknownObject): boolean {
  const { uid, creationTimestamp, resourceVersion } = old.metadata
  return metadata.uid === uid && metadata.creationTimestamp === creationTimestamp && metadata.resourceVersion === resourceVersion
}

/** Restores the metadata fields that an update cannot change. */
export function keepSystemMetadata(object: UnknownObject, old: UnknownObject): void {
  const { metadata } = object
  const { uid, creationTimestamp, deletionTimestamp, deletionGracePeriodSeconds, generation, name, namespace } = old.metadata
  Object.assign(metadata, { name, uid, creationTimestamp })
  setOrDelete(metadata, 'namespace', namespace)
  // Only a delete sets these two fields. Validation rejects them on an object that is not terminating.
  if (deletionTimestamp) metadata.deletionTimestamp = deletionTimestamp
  if (deletionGracePeriodSeconds !== undefined) metadata.deletionGracePeriodSeconds ??= deletionGracePeriodSeconds
  setOrDelete(metadata, 'generation', generation)
}

function setOrDelete<K extends keyof ObjectMeta>(metadata: ObjectMeta, key: K, value: ObjectMeta[K]): void {
  if (value !== undefined) metadata[key] = value
  else if (key in metadata) delete metadata[key]
}

/** Returns the generation after an update. The strategy decides which changes increase it. */
export function nextGeneration(object: UnknownObject, old: UnknownObject, strategy: Strategy): number | undefined {
  const rule = strategy.generation ?? 'content'
  if (rule === 'none') return old.metadata.generation
  const changed = typeof rule === 'function' ? rule(object, old) : !sameJson(contentOf(object), contentOf(old))
  return changed ? (old.metadata.generation ?? 0) + 1 : old.metadata.generation
}

/** Returns the spec, or the fields that a kind has in its place. */
export function contentOf(object: UnknownObject): unknown {
  return { ...object, metadata: undefined, status: undefined, kind: undefined, apiVersion: undefined }
}

/** Throws Conflict if the object's UID is set and differs from the stored one. */
export function assertUid(of: { group: string; resource: string }, object: UnknownObject, old: UnknownObject): void {
  const { uid, name = '' } = object.metadata
  if (uid && uid !== old.metadata.uid)
    throw conflict(of, name, `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${old.metadata.uid}`)
}

/** Returns the resourceVersion of an update or an apply, if it has one. As in Kubernetes, an invalid one is an internal error. */
function sentVersion({ resourceVersion }: ObjectMeta): number | undefined {
  const version = resourceVersion ? parseResourceVersion(resourceVersion) : undefined
  if (typeof version === 'string') throw unexplained(500, version)
  return version
}

/** Checks and drops the resourceVersion of an object that an update or an apply creates. As in Kubernetes, a dry run keeps it. */
export function dropSentVersion(metadata: ObjectMeta, dryRun: boolean): void {
  if (sentVersion(metadata) !== undefined && !dryRun) delete metadata.resourceVersion
}

/** Throws Conflict if the object's UID or resourceVersion is set and differs from the stored one. */
export function assertVersion(of: { group: string; resource: string }, object: UnknownObject, old: UnknownObject): void {
  assertUid(of, object, old)
  const { name = '' } = object.metadata
  const version = sentVersion(object.metadata)
  if (version !== undefined && version !== Number(old.metadata.resourceVersion)) {
    throw conflict(of, name, 'the object has been modified; please apply your changes to the latest version and try again')
  }
}
