/** metadata.managedFields of a write: which fields the caller has set, by the object as it was sent (before admission). */
import { cloneJson } from '../../api/clone-json.js'
import { apiVersionOf, type GroupVersionKind, type UnknownObject } from '../../api/object.js'
import { ConversionError, memoized } from '../../api/structured-merge/apply.js'
import { sameJson } from '../../api/same-json.js'
import { compareObjects, NamelessItemError } from '../../api/structured-merge/compare.js'
import { inOrder } from '../../api/structured-merge/field-order.js'
import { reconciled } from '../../api/structured-merge/field-tree.js'
import { afterUpdate, areEntries, type Comparisons, distinct, fieldsOf } from '../../api/structured-merge/managed-fields.js'
import { misfitsOf } from '../../api/structured-merge/misfits.js'
import type { ManagedFieldsEntry } from '../../api/types/meta-v1.js'
import { timestamp } from '../../base/clock.js'
import { kindTracking, scaleTracking, scaleVersion, type Tracking, trackingOf } from './field-ownership.js'
import { acrossVersions } from './manager-versions.js'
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
 * is a promise only if a conversion webhook is called.
 */
export function trackFields(
  served: ServedResource,
  object: UnknownObject,
  old: UnknownObject | undefined,
  writer: FieldWriter,
): UnknownObject | Promise<UnknownObject> {
  const withEntries = (entries: readonly ManagedFieldsEntry[] | undefined) => {
    setEntries(object, entries)
    return object
  }
  const before = entriesBefore(object, old, writer.subresource)
  const unjudged = unjudgedOf(served, object, writer.subresource)
  if (!before || (unjudged && misfitsOf(trackingOf(served).type, unjudged, true).length > 0)) return withEntries(before)
  const entries = schemaEntries(served, before)
  const update = { object: asStored(served, object), old, writer }
  const after = acrossVersions(served, (tracking) => entriesAfter(tracking, apiVersionOf(served.info), entries, update))
  return after instanceof Promise ? after.then(withEntries) : withEntries(after)
}

/**
 * What a write of a custom resource sends along but does not write, so that nobody has judged it. Where it does not even fit the schema,
 * upstream leaves the tracking as it was.
 */
function unjudgedOf({ info }: ServedResource, object: UnknownObject, subresource: string): Record<string, unknown> | undefined {
  if (info.typeId !== 'custom' || !info.subresources.has('status')) return undefined
  const { status, ...others } = object
  if (subresource === 'status') return others
  return status === undefined ? undefined : { status }
}

/** What the stored version makes of it is the caller's too: the conversion of an autoscaler has defaults of its own. */
function asStored({ conversion, info }: ServedResource, object: UnknownObject): UnknownObject {
  return conversion && info.typeId !== 'custom' ? conversion.fromStored(conversion.toStored(cloneJson(object))) : object
}

/** The same of a Scale, whose entries are in `old` as they are about a Scale. */
export function trackScale(object: UnknownObject, old: UnknownObject, writer: FieldWriter): void {
  const entries = entriesBefore(object, old, writer.subresource)
  setEntries(object, entries && entriesAfter(scaleTracking(), scaleVersion, entries, { object, old, writer }))
}

function withOrderedFields(entry: ManagedFieldsEntry): ManagedFieldsEntry {
  const fields = fieldsOf(entry)
  const ordered = inOrder(fields)
  return ordered === fields ? entry : { ...entry, fieldsV1: ordered }
}

/** The managedFields of an object that is created and not stored under its own name (reviews, tokens). */
export function trackCreated(kind: GroupVersionKind, object: UnknownObject, writer: FieldWriter): void {
  const tracking = kindTracking(kind)
  if (tracking) setEntries(object, entriesAfter(tracking, apiVersionOf(kind), [], { object, old: undefined, writer }))
}

function entriesAfter(
  tracking: Tracking,
  apiVersion: string,
  entries: readonly ManagedFieldsEntry[],
  update: Update,
): readonly ManagedFieldsEntry[] {
  const { manager, subresource, nowMs } = update.writer
  try {
    return afterUpdate(entries, comparisonsOf(tracking, apiVersion, update), { manager, apiVersion, subresource, time: timestamp(nowMs) })
  } catch (error) {
    // The write is good nevertheless (a ServiceAccount may list a secret without a name), but nobody owns anything from now on.
    if (error instanceof NamelessItemError) return []
    // As in Kubernetes, a failed conversion does not fail an update, and the stored entries stay.
    if (error instanceof ConversionError) return update.old?.metadata.managedFields ?? []
    throw error
  }
}

export function setEntries({ metadata }: UnknownObject, entries: readonly ManagedFieldsEntry[] | undefined): void {
  if (entries && entries.length > 0) metadata.managedFields = entries.map(withOrderedFields)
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

/** undefined: the object has never been tracked, or the client wants it no more; it is not from now on either. */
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

/** An empty list, or one empty entry, is how a client drops them all. */
function isReset(entries: readonly ManagedFieldsEntry[]): boolean {
  return entries.length === 0 || (entries.length === 1 && Object.keys(entries[0] as object).length === 0)
}

/** The entries as the schema has their fields now: that of a custom resource may have changed since they were written. */
export function schemaEntries({ info, stored }: ServedResource, entries: readonly ManagedFieldsEntry[]): readonly ManagedFieldsEntry[] {
  if (info.typeId !== 'custom') return entries
  return entries.map((entry) => {
    const version = stored.defined?.get(entry.apiVersion ?? '')
    const fields = fieldsOf(entry)
    const now = version ? reconciled(fields, trackingOf(version).type) : fields
    return now === fields ? entry : { ...entry, fieldsV1: now }
  })
}
