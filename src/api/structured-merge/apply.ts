/**
 * Implements server-side apply (KEP-555). It merges an applied configuration into the live object. It then removes the fields that the same
 * manager applied earlier and has left out of this configuration, unless another manager owns them.
 *
 * The functions are pure and never modify their inputs. The result can share nested values with the inputs.
 */
import { memoized } from '../../base/memoized.js'
import { step, type Steps } from '../../base/steps.js'
import { groupBy } from '../lists.js'
import { sameJson } from '../same-json.js'
import type { ManagedFieldsEntry } from '../types/meta-v1.js'
import { compareObjects, type Comparison, type Unowned } from './compare.js'
import type { Members } from './elements.js'
import { difference, type FieldTree, intersection, isSubset, leaf, pathTexts, union, unionAll, withNamedFields } from './field-tree.js'
import { inOrder } from './field-order.js'
import { fieldsOfConfiguration, fieldsOfObject } from './field-set.js'
import { entryOf, fieldsOf, isApplier, remaining, sorted, type Writer } from './managed-fields.js'
import { mergeObjects } from './merge.js'
import type { MergeType } from './merge-type.js'
import { removeFields } from './remove.js'

/** The versions that a kind is served in. */
export interface Versions {
  /** Returns undefined if the version is not served. */
  typeOf(apiVersion: string): MergeType | undefined
  /** Throws ConversionError. */
  convert(object: Members, from: string, to: string): Members
}

/** An object cannot be converted to the version of one of its field managers. */
export class ConversionError extends Error {
  override readonly name = 'ConversionError'
}

/** Defines which fields can be owned through the resource or subresource being written. */
export interface Ownership {
  readonly unowned: Unowned
  /** Returns the subset that can be owned, or undefined if it is empty. */
  owned(fields: FieldTree | undefined): FieldTree | undefined
  /** Replaces this ownership when objects are compared in another version than the writer's. */
  readonly inOtherVersions?: Ownership
}

export interface Application {
  readonly live: Members
  readonly configuration: Members
  readonly entries: readonly ManagedFieldsEntry[]
  readonly writer: Writer
  readonly force: boolean
  readonly ownership: Ownership
  readonly versions: Versions
}

export interface Applied {
  /** This is the live object itself if nothing changed. */
  readonly object: Members
  readonly entries: readonly ManagedFieldsEntry[]
}

export interface Conflict {
  readonly entry: ManagedFieldsEntry
  readonly fields: FieldTree
}

/** Others own fields that the configuration would change. */
export class ApplyConflict extends Error {
  override readonly name = 'ApplyConflict'
  constructor(readonly conflicts: readonly Conflict[]) {
    super(`Apply failed with ${conflicts.length} conflicts`)
  }
}

/** Throws ApplyConflict, ConversionError, and TypedError when the configuration does not fit the schema. */
export function* apply(application: Application): Steps<Applied> {
  const { live, configuration, entries, writer, force, ownership, versions } = application
  const type = versions.typeOf(writer.apiVersion) as MergeType
  const fields = yield* step(fieldsOfConfiguration(type, configuration))
  const mentioned = fields ?? leaf
  const wanted = fields && ownership.owned(fields)
  const last = entries.find((entry) => isApplier(entry, writer))
  const others = entries.filter((entry) => entry !== last)
  const liveIn = memoized((apiVersion) => inVersion(versions, live, writer.apiVersion, apiVersion))
  // Kubernetes converts the live object first, which decides the message if a conversion fails.
  for (const { apiVersion = '' } of entries) if (apiVersion !== writer.apiVersion && versions.typeOf(apiVersion)) liveIn(apiVersion)
  const merged = yield* step(mergeObjects(type, live, configuration))
  const object = last ? yield* prune(application, merged, fieldsOf(last), last.apiVersion ?? '', mentioned, others) : merged
  const comparisons = comparisonsOf(application, liveIn, object)
  for (const { apiVersion = '' } of others) yield* step(comparisons(apiVersion))
  const conflicts = yield* step(conflictsOf(others, comparisons))
  if (conflicts.length > 0 && !force) throw new ApplyConflict(conflicts)
  const kept: ManagedFieldsEntry[] = []
  for (const entry of others) {
    const fields = yield* step(remaining(entry, comparisons))
    if (fields) kept.push(fields === entry.fieldsV1 ? entry : { ...entry, fieldsV1: fields })
  }
  const isSame = yield* step(sameJson(object, live))
  if (wanted) kept.push(applyEntry(writer, wanted, isSame ? last?.time : writer.time))
  return { object: isSame ? live : object, entries: sorted(kept) }
}

function applyEntry(writer: Writer, fields: FieldTree, time: string | undefined): ManagedFieldsEntry {
  const entry = entryOf({ ...writer, time: undefined }, 'Apply', fields)
  if (time !== undefined) entry.time = time
  return entry
}

function comparisonsOf(
  { writer, ownership, versions }: Application,
  liveIn: (apiVersion: string) => Members,
  object: Members,
): (apiVersion: string) => Comparison | undefined {
  return memoized((apiVersion) => {
    const type = versions.typeOf(apiVersion)
    if (!type) return undefined
    const after = inVersion(versions, object, writer.apiVersion, apiVersion, 'failed to convert new object')
    const { unowned, owned } = apiVersion === writer.apiVersion ? ownership : (ownership.inOtherVersions ?? ownership)
    const { changed, removed } = compareObjects(type, liveIn(apiVersion), after, unowned)
    return { changed: owned(changed), removed: owned(removed) }
  })
}

/** The message of a failed conversion starts with `context`, which repeats the message of Kubernetes for that step. */
function inVersion(versions: Versions, object: Members, from: string, to: string, ...context: string[]): Members {
  try {
    return from === to ? object : versions.convert(object, from, to)
  } catch (error) {
    throw error instanceof ConversionError ? new ConversionError([...context, error.message].join(': ')) : error
  }
}

const pruneFailed = 'failed to prune fields'
const ownedFailed = `${pruneFailed}: failed add back owned items`
const danglingFailed = `${pruneFailed}: failed add back dangling items`

function conflictsOf(others: readonly ManagedFieldsEntry[], comparisons: (apiVersion: string) => Comparison | undefined): Conflict[] {
  return others.flatMap((entry) => {
    const changed = comparisons(entry.apiVersion ?? '')?.changed
    const fields = changed && intersection(fieldsOf(entry), changed)
    return fields ? [{ entry, fields }] : []
  })
}

/**
 * Removes the fields that the manager applied last time but not now, unless another manager owns them. Other fields stay, except that a
 * removed list item also loses its unowned fields, such as defaults.
 */
function* prune(
  { writer, versions }: Application,
  merged: Members,
  last: FieldTree,
  lastVersion: string,
  wanted: FieldTree,
  others: readonly ManagedFieldsEntry[],
): Steps<Members> {
  // Pruning converts the object to the version of each manager, which can change it even if no field is removed.
  const hasOneVersion = lastVersion === writer.apiVersion && others.every(({ apiVersion }) => apiVersion === lastVersion)
  if (hasOneVersion && (yield* step(isSubset(last, wanted)))) return merged
  const lastType = versions.typeOf(lastVersion)
  if (!lastType) return merged
  const sets = [...others.map((entry) => [entry.apiVersion ?? '', fieldsOf(entry)] as const), [writer.apiVersion, wanted] as const]
  const byVersion = [...groupBy(sets, ([version]) => version)]
  const managed = yield* step(new Map(byVersion.map(([version, group]) => [version, unionAll(group.map(([, fields]) => fields))])))
  const start = inVersion(
    versions,
    merged,
    writer.apiVersion,
    lastVersion,
    pruneFailed,
    'failed to convert merged object to last applied version',
  )
  const named = yield* step(withNamedFields(last, lastType))
  const stripped = yield* step(removeFields(lastType, start, named))
  const pruned = yield* withOwned(versions, start, stripped, lastVersion, managed)
  const lost = yield* step(difference(yield* namedFieldsOf(lastType, start), yield* namedFieldsOf(lastType, pruned)))
  const gone = yield* step(lost && intersection(lost, named))
  const result = yield* step(gone ? removeFields(lastType, start, gone) : start)
  return inVersion(versions, result, lastVersion, writer.apiVersion, pruneFailed)
}

function* namedFieldsOf(type: MergeType, object: Members): Steps<FieldTree> {
  const fields = yield* step(fieldsOfObject(type, object))
  return yield* step(withNamedFields(fields ?? leaf, type))
}

/** Restores the pruned fields that a manager owns. It works version by version, starting with `lastVersion`. */
function* withOwned(
  versions: Versions,
  merged: Members,
  pruned: Members,
  lastVersion: string,
  managed: ReadonlyMap<string, FieldTree>,
): Steps<Members> {
  let [full, result, at] = [merged, pruned, lastVersion]
  const order = [...managed.keys()].sort((a, b) => Number(b === lastVersion) - Number(a === lastVersion))
  for (const version of order) {
    const type = versions.typeOf(version)
    if (!type) continue
    full = inVersion(versions, full, at, version, ownedFailed, `failed to convert merged object at version ${version}`)
    result = inVersion(versions, result, at, version, ownedFailed, `failed to convert pruned object at version ${version}`)
    at = version
    const owned = yield* step(withNamedFields(managed.get(version) ?? leaf, type))
    const kept = yield* step(union(yield* namedFieldsOf(type, result), owned))
    const gone = yield* step(difference(yield* namedFieldsOf(type, full), kept))
    result = yield* step(gone ? removeFields(type, full, gone) : full)
  }
  return inVersion(versions, result, at, lastVersion, danglingFailed, 'failed to convert pruned object to last applied version')
}

/** Returns the conflicting field paths, formatted for messages. */
export function conflictPaths({ fields }: Conflict): readonly string[] {
  return pathTexts(inOrder(fields))
}
