/** Updates metadata.managedFields from the object that the client sent, before admission. */
import { memoized } from '../../base/memoized.js'
import { apiVersionOf, type GroupVersionKind, type UnknownObject } from '../../api/object.js'
import { ConversionError } from '../../api/structured-merge/apply.js'
import { sameJson } from '../../api/same-json.js'
import { compareObjects, NamelessItemError } from '../../api/structured-merge/compare.js'
import { inOrder } from '../../api/structured-merge/field-order.js'
import { reconciled } from '../../api/structured-merge/field-tree.js'
import { afterUpdate, areEntries, type Comparisons, distinct, fieldsOf } from '../../api/structured-merge/managed-fields.js'
import { schemaViolations } from '../../api/structured-merge/schema-violations.js'
import type { ManagedFieldsEntry } from '../../api/types/meta-v1.js'
import { timestamp } from '../../base/clock.js'
import { allAtOnce, step, type Steps } from '../../base/steps.js'
import { copyObject } from './copy-object.js'
import { kindTracking, scaleTracking, scaleVersion, type Tracking, trackingOf } from './field-ownership.js'
import { acrossVersions, type PacedWrite } from './manager-versions.js'
import type { ServedResource } from './resource.js'

export interface FieldWriter {
  readonly manager: string
  readonly subresource: string
  readonly nowMs: number
}

interface Update {
  readonly object: UnknownObject
  readonly old: UnknownObject | undefined
  readonly writer: FieldWriter
}

/**
 * Sets the managedFields of `object` and returns it. Both `object` and `old`, which it replaces, are in the served version. The result
 * is a promise only if the write pauses or calls a conversion webhook.
 */
export function trackFields(
  write: PacedWrite,
  object: UnknownObject,
  old: UnknownObject | undefined,
  writer: FieldWriter,
): UnknownObject | Promise<UnknownObject> {
  const { served } = write
  const withEntries = (entries: readonly ManagedFieldsEntry[] | undefined) => {
    setEntries(object, entries, old)
    return object
  }
  const before = entriesBefore(object, old, writer.subresource)
  const ignored = ignoredPartOf(served, object, writer.subresource)
  if (!before || (ignored && schemaViolations(trackingOf(served).type, ignored, true).length > 0)) return withEntries(before)
  const update = { object: asStored(served, object), old, writer }
  const after = acrossVersions(write, (tracking) => servedEntriesAfter(tracking, served, before, update))
  return after instanceof Promise ? after.then(withEntries) : withEntries(after)
}

function* servedEntriesAfter(
  tracking: Tracking,
  served: ServedResource,
  before: readonly ManagedFieldsEntry[],
  update: Update,
): Steps<readonly ManagedFieldsEntry[]> {
  // As in Kubernetes, the write succeeds, but its fields are not tracked.
  if (unknownVersionOf(served, before) !== undefined) return update.old?.metadata.managedFields ?? []
  const entries = yield* step(schemaEntries(served, before))
  return yield* entriesAfter(tracking, apiVersionOf(served.info), entries, update)
}

/**
 * Returns the part of a custom resource that this write ignores and therefore does not validate. If that part violates the schema, upstream
 * leaves managedFields unchanged.
 */
function ignoredPartOf({ info }: ServedResource, object: UnknownObject, subresource: string): Record<string, unknown> | undefined {
  if (info.typeId !== 'custom' || !info.subresources.has('status')) return undefined
  const { status, ...others } = object
  if (subresource === 'status') return others
  return status === undefined ? undefined : { status }
}

/** Round-trips through the storage version, because the client also owns the defaults that conversion adds, as for an HPA. */
function asStored({ conversion, info }: ServedResource, object: UnknownObject): UnknownObject {
  return conversion && info.typeId !== 'custom' ? conversion.fromStored(conversion.toStored(copyObject(object))) : object
}

/** Sets the managedFields of a Scale. The entries of `old` must already use the Scale's field paths. */
export function trackScale(object: UnknownObject, old: UnknownObject, writer: FieldWriter): void {
  const entries = entriesBefore(object, old, writer.subresource)
  setEntries(object, entries && allAtOnce(entriesAfter(scaleTracking(), scaleVersion, entries, { object, old, writer })))
}

function withOrderedFields(entry: ManagedFieldsEntry): ManagedFieldsEntry {
  const fields = fieldsOf(entry)
  const ordered = inOrder(fields)
  return ordered === fields ? entry : { ...entry, fieldsV1: ordered }
}

/** Sets the managedFields of a created object that is never stored, such as a review or a TokenRequest. */
export function trackCreated(kind: GroupVersionKind, object: UnknownObject, writer: FieldWriter): void {
  const tracking = kindTracking(kind)
  if (tracking) setEntries(object, allAtOnce(entriesAfter(tracking, apiVersionOf(kind), [], { object, old: undefined, writer })))
}

function* entriesAfter(
  tracking: Tracking,
  apiVersion: string,
  entries: readonly ManagedFieldsEntry[],
  update: Update,
): Steps<readonly ManagedFieldsEntry[]> {
  const { manager, subresource, nowMs } = update.writer
  try {
    const comparisons = comparisonsOf(tracking, apiVersion, update)
    yield* step(comparisons(apiVersion))
    return yield* step(afterUpdate(entries, comparisons, { manager, apiVersion, subresource, time: timestamp(nowMs) }))
  } catch (error) {
    // As in Kubernetes, a failed conversion or a list item without its key does not fail an update, and the stored entries stay.
    if (error instanceof NamelessItemError || error instanceof ConversionError) return update.old?.metadata.managedFields ?? []
    throw error
  }
}

/** Sorts the field set of each entry, unless it is the one that `old` was stored with. */
export function setEntries({ metadata }: UnknownObject, entries: readonly ManagedFieldsEntry[] | undefined, old?: UnknownObject): void {
  const stored = new Set(old?.metadata.managedFields?.map(fieldsOf))
  if (entries && entries.length > 0)
    metadata.managedFields = entries.map((entry) => (stored.has(fieldsOf(entry)) ? entry : withOrderedFields(entry)))
  else delete metadata.managedFields
}

function comparisonsOf({ type, blank, versions, ownership }: Tracking, own: string, { object, old, writer }: Update): Comparisons {
  const ofWriter = ownership(writer.subresource)
  return memoized((apiVersion) => {
    const ofVersion = apiVersion === own ? type : versions.typeOf(apiVersion)
    if (!ofVersion) return undefined
    const { unowned, owned } = apiVersion === own ? ofWriter : (ofWriter.inOtherVersions ?? ofWriter)
    const inVersion = (each: UnknownObject) => (apiVersion === own ? each : versions.convert(each, own, apiVersion))
    const { changed, removed } = compareObjects(ofVersion, inVersion(old ?? (blank as UnknownObject)), inVersion(object), unowned)
    return { changed: owned(changed), removed: owned(removed) }
  })
}

/** Returns the entries that the write starts from. Returns undefined if the object is untracked or the client resets its tracking. */
function entriesBefore(
  object: UnknownObject,
  old: UnknownObject | undefined,
  subresource: string,
): readonly ManagedFieldsEntry[] | undefined {
  const sent = object.metadata.managedFields
  const stored = old?.metadata.managedFields ?? []
  if (subresource === '' && sent && !sameJson(sent, stored)) {
    if (isReset(sent)) return old ? undefined : []
    if (areEntries(sent)) return distinct(sent)
  }
  return old && stored.length === 0 ? undefined : distinct(stored)
}

/** A client resets managedFields by sending an empty list or a single empty entry. */
function isReset(entries: readonly ManagedFieldsEntry[]): boolean {
  return entries.length === 0 || (entries.length === 1 && Object.keys(entries[0] as object).length === 0)
}

/** Returns the first API version in a custom resource's entries that its CRD does not define, such as a removed version. */
export function unknownVersionOf({ stored: { defined } }: ServedResource, entries: readonly ManagedFieldsEntry[]): string | undefined {
  return defined && entries.find(({ apiVersion = '' }) => !defined.has(apiVersion))?.apiVersion
}

/** Reconciles a custom resource's entries with its current schema, which may have changed since they were written. */
export function schemaEntries({ info, stored }: ServedResource, entries: readonly ManagedFieldsEntry[]): readonly ManagedFieldsEntry[] {
  if (info.typeId !== 'custom') return entries
  return entries.map((entry) => {
    const version = stored.defined?.get(entry.apiVersion ?? '')
    const fields = fieldsOf(entry)
    const now = version ? reconciled(fields, trackingOf(version).type) : fields
    return now === fields ? entry : { ...entry, fieldsV1: now }
  })
}
