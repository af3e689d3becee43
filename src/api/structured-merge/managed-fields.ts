/** Maintains metadata.managedFields for writes other than apply (KEP-555). */
import type { ManagedFieldsEntry } from '../types/meta-v1.js'
import type { Comparison } from './compare.js'
import { difference, type FieldTree, isFieldTree, isLeaf, leaf, union, unionAll } from './field-tree.js'

export interface Writer {
  readonly manager: string
  readonly apiVersion: string
  /** '' for the main resource. */
  readonly subresource: string
  /** This is undefined for an entry without a timestamp, as for the scale subresource. */
  readonly time: string | undefined
}

/** Returns a write's changes in an API version, or undefined if that version is no longer served. */
export type Comparisons = (apiVersion: string) => Comparison | undefined

/** Upstream's cap on Update entries. Above it, the oldest entries are merged. */
const updateManagersMax = 10
const ancient = 'ancient-changes'

export function fieldsOf({ fieldsV1 }: ManagedFieldsEntry): FieldTree {
  return (fieldsV1 ?? leaf) as FieldTree
}

/** Returns whether all entries are valid. A client's entries are used only if they are. */
export function areEntries(entries: readonly ManagedFieldsEntry[]): boolean {
  return entries.every(
    ({ operation, apiVersion, fieldsType, fieldsV1 }) =>
      (operation === 'Update' || operation === 'Apply') &&
      apiVersion !== undefined &&
      apiVersion !== '' &&
      fieldsType === 'FieldsV1' &&
      (fieldsV1 === undefined || isFieldTree(fieldsV1)),
  )
}

/** Returns the identity of an entry's manager. For Apply, it does not include the API version. */
export function managerId({ manager, operation, apiVersion, subresource }: ManagedFieldsEntry): string {
  return JSON.stringify({
    manager: manager || undefined,
    operation,
    apiVersion: operation === 'Apply' ? undefined : apiVersion,
    subresource: subresource || undefined,
  })
}

/** Returns whether an entry is the one that the writer's next apply replaces. */
export function isApplier(entry: ManagedFieldsEntry, { manager, subresource }: Writer): boolean {
  return entry.operation === 'Apply' && (entry.manager ?? '') === manager && (entry.subresource ?? '') === subresource
}

/** Keeps the last entry of each manager. Duplicates come from scale updates and from clients. */
export function distinct(entries: readonly ManagedFieldsEntry[]): readonly ManagedFieldsEntry[] {
  if (entries.length < 2 || new Set(entries.map(({ manager }) => manager)).size === entries.length) return entries
  const ids = entries.map(managerId)
  const lastIndexes = new Map(ids.map((id, index) => [id, index]))
  return lastIndexes.size === entries.length ? entries : entries.filter((_, index) => lastIndexes.get(ids[index] as string) === index)
}

/** Returns the entries after an update, or the same array if they are unchanged. */
export function afterUpdate(
  entries: readonly ManagedFieldsEntry[],
  comparisons: Comparisons,
  writer: Writer,
): readonly ManagedFieldsEntry[] {
  const { changed, removed } = comparisons(writer.apiVersion) ?? {}
  const kept: ManagedFieldsEntry[] = []
  let own: FieldTree | undefined
  let isSame = changed === undefined
  for (const entry of entries) {
    if (changed && isWriter(entry, writer)) {
      // The writer keeps the changed fields, so a set that already has them stays the same value.
      own = isLeaf(fieldsOf(entry)) ? undefined : without(fieldsOf(entry), removed)
      continue
    }
    const fields = remaining(entry, comparisons)
    if (fields) kept.push(fields === entry.fieldsV1 ? entry : { ...entry, fieldsV1: fields })
    if (!fields || fields !== entry.fieldsV1) isSame = false
  }
  if (isSame) return entries
  if (changed) kept.push(entryOf(writer, 'Update', own ? union(own, changed) : changed))
  return sorted(capped(kept))
}

function isWriter(entry: ManagedFieldsEntry, { manager, apiVersion, subresource }: Writer): boolean {
  return (
    entry.operation === 'Update' &&
    entry.manager === manager &&
    entry.apiVersion === apiVersion &&
    (entry.subresource ?? '') === subresource
  )
}

/** Returns the fields that an entry still owns after another manager's write, or undefined if there are none. */
export function remaining(entry: ManagedFieldsEntry, comparisons: Comparisons): FieldTree | undefined {
  const comparison = comparisons(entry.apiVersion ?? '')
  const fields = fieldsOf(entry)
  if (!comparison || isLeaf(fields)) return undefined
  return without(without(fields, comparison.changed), comparison.removed)
}

export function without(fields: FieldTree | undefined, lost: FieldTree | undefined): FieldTree | undefined {
  return fields && lost ? difference(fields, lost) : fields
}

export function entryOf(
  { manager, apiVersion, subresource, time }: Writer,
  operation: 'Apply' | 'Update',
  fieldsV1: FieldTree,
): ManagedFieldsEntry {
  const entry: ManagedFieldsEntry =
    time === undefined
      ? { manager, operation, apiVersion, fieldsType: 'FieldsV1', fieldsV1 }
      : { manager, operation, apiVersion, time, fieldsType: 'FieldsV1', fieldsV1 }
  if (subresource !== '') entry.subresource = subresource
  return entry
}

/** Merges the oldest Update entries of each version until the cap is met. */
function capped(entries: readonly ManagedFieldsEntry[]): readonly ManagedFieldsEntry[] {
  const updates = entries.filter(({ operation }) => operation === 'Update')
  let surplus = updates.length - updateManagersMax
  if (surplus <= 0) return entries
  const byId = new Map(entries.map((entry) => [managerId(entry), entry]))
  const firsts = new Map<string, ManagedFieldsEntry>()
  const merged = new Map<string, FieldTree[]>()
  const identified = updates.map((entry) => ({ entry, id: managerId(entry) }))
  for (const { entry, id } of identified.sort((a, b) => byTime(a.entry, b.entry) || (a.id < b.id ? -1 : 1))) {
    if (surplus <= 0) break
    const version = entry.apiVersion ?? ''
    const first = firsts.get(version)
    if (!first) {
      firsts.set(version, entry)
      continue
    }
    const bucket = entryOf({ manager: ancient, apiVersion: version, subresource: '', time: entry.time }, 'Update', leaf)
    const bucketId = managerId(bucket)
    const sets = merged.get(bucketId) ?? [fieldsOf(byId.get(bucketId) ?? first)]
    sets.push(fieldsOf(entry))
    merged.set(bucketId, sets)
    byId.delete(managerId(first))
    byId.delete(id)
    byId.set(bucketId, bucket)
    surplus--
  }
  return [...byId].map(([id, entry]) => {
    const sets = merged.get(id)
    return sets ? { ...entry, fieldsV1: unionAll(sets) } : entry
  })
}

function byTime(a: ManagedFieldsEntry, b: ManagedFieldsEntry): number {
  return byText(a.time, b.time)
}

function byText(a = '', b = ''): number {
  return a < b ? -1 : a > b ? 1 : 0
}

/** Sorts entries deterministically, with Apply before Update, then by time, then by name. */
export function sorted(entries: readonly ManagedFieldsEntry[]): ManagedFieldsEntry[] {
  return entries.toSorted(
    (a, b) =>
      byText(a.operation, b.operation) ||
      byTime(a, b) ||
      byText(a.manager, b.manager) ||
      byText(a.apiVersion, b.apiVersion) ||
      byText(a.subresource, b.subresource),
  )
}
