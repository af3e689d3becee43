/** Chooses among the objects that share a name, and records whether the choice loses anything. */
import { sep } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { groupBy } from '../../api/lists.js'
import { keyOf, type UnknownObject } from '../../api/object.js'
import { asOmission, canDecideOutcome, supportingKinds } from '../omissions.js'
import { latestTimeOf } from './history.js'
import { identityOf } from './kinds.js'
import { type Fate, irrelevant, type Ledger, unread } from './ledger.js'

/** The file of an object. */
export interface Origin {
  readonly source: string
  /** The absolute path of a file on disk. */
  readonly diskPath?: string | undefined
  /** The files and directories from which Kustomize has built the object. */
  readonly builtFrom?: readonly string[] | undefined
  /** The position of the file's source among those that the user has named. */
  readonly pathIndex?: number | undefined
}

type Origins = WeakMap<object, Origin>

/** Returns the converted form of a saved object, which gets the same origin. */
export function withOriginOf(saved: UnknownObject, converted: UnknownObject, origins: Origins): UnknownObject {
  const origin = origins.get(saved)
  if (origin) origins.set(converted, origin)
  return converted
}

/** Returns each object once. A later source overrides an earlier one, but different definitions in one source are a conflict. */
export function withoutDuplicates(
  objects: readonly UnknownObject[],
  origins: Origins,
  ledger: Ledger,
  { allowsOverrides = true }: { readonly allowsOverrides?: boolean } = {},
): UnknownObject[] {
  const chosen = new Map<unknown, UnknownObject>()
  const repeated = new Map<unknown, UnknownObject[]>()
  for (const object of objects) {
    const key = object.metadata.name ? identityOf(object) : object
    const first = chosen.get(key)
    if (!first) chosen.set(key, object)
    else if (!repeated.get(key)?.push(object)) repeated.set(key, [first, object])
  }

  for (const [key, all] of repeated) {
    const sources = groupBy(all, (object) => allowsOverrides && origins.get(object)?.pathIndex)
    const candidates = [...sources.values()].map((inSource) => chooseInSource(inSource, origins, ledger))
    const winner = latestOf(candidates)
    chosen.set(key, winner)
    for (const object of candidates.filter((each) => each !== winner)) {
      // Objects with different UIDs can be from two clusters, whose pods and nodes would be mixed instead of replaced.
      const isOverridden = !(object.metadata.uid && winner.metadata.uid) && !isSameObject(object, winner)
      ledger.record('duplicate', nameOf(object), isOverridden ? overridden : fateOf(object, winner, origins))
    }
  }
  return [...chosen.values()]
}

/** Returns an overlay rather than its base, and records the fates of the others. */
function chooseInSource(all: readonly UnknownObject[], origins: Origins, ledger: Ledger): UnknownObject {
  const inputs = [...new Set(all.flatMap((object) => origins.get(object)?.builtFrom ?? []))]
  const isBase = (object: UnknownObject): boolean => {
    const path = origins.get(object)?.diskPath
    return inputs.some((input) => path === input || path?.startsWith(input + sep))
  }
  const finals = all.filter((object) => !isBase(object))
  const winner = latestOf(finals.length > 0 ? finals : all)
  for (const object of all.filter((each) => each !== winner))
    ledger.record('duplicate', nameOf(object), finals.length > 0 && isBase(object) ? replacedByOverlay : fateOf(object, winner, origins))
  return winner
}

const replacedByOverlay = irrelevant('A kustomization replaces these objects')
const overridden = irrelevant('A later source overrides these objects')

function nameOf(object: UnknownObject): string {
  return `${object.kind} ${keyOf(object)}`
}

/** Returns the object with the highest resource version, or else the last one. */
function latestOf(objects: readonly UnknownObject[]): UnknownObject {
  return objects.reduce((latest, object) => (isOlder(object, latest) ? latest : object))
}

function isOlder(object: UnknownObject, other: UnknownObject): boolean {
  return Number(object.metadata.resourceVersion) < Number(other.metadata.resourceVersion)
}

function fateOf(dropped: UnknownObject, kept: UnknownObject, origins: Origins): Fate {
  if (isSameObject(dropped, kept)) return irrelevant('The files have these objects more than once')
  // A driver or controller creates such an object again under the same name, and then the newer one counts.
  const isRecreated = dropped.metadata.uid && supportingKinds.has(dropped.kind ?? '')
  const files = new Set([dropped, kept].map((object) => origins.get(object)?.source))
  const detail = `${nameOf(dropped)} in ${[...files].join(' and ')}`
  const remedy = 'Pass the files of one cluster or environment at a time.'
  if (isRecreated || !canDecideOutcome(dropped)) return unread('Other objects of the same names replace these', remedy)
  return unread('The files define these objects differently, and only one definition was used', remedy, {
    detail,
    effect: asOmission(dropped),
  })
}

function isSameObject(dropped: UnknownObject, kept: UnknownObject): boolean {
  const [before, after] = [dropped.metadata, kept.metadata]
  // A controller can replace a pod under the same name while a tool collects the export.
  if (before.uid && after.uid) return before.uid === after.uid || (kept.kind === 'Pod' && wasCreatedAfter(kept, dropped))
  if (before.creationTimestamp && before.creationTimestamp === after.creationTimestamp) return true
  return isDeepStrictEqual(definitionOf(dropped), definitionOf(kept))
}

function wasCreatedAfter({ metadata }: UnknownObject, other: UnknownObject): boolean {
  return Date.parse(metadata.creationTimestamp ?? '') > latestTimeOf([other])
}

/** Returns the fields that can change an outcome. Environments often differ only in the other labels and annotations. */
function definitionOf({ apiVersion: _, metadata, ...fields }: UnknownObject): object {
  const labels = fields.kind === 'Node' || fields.kind === 'Pod' ? metadata.labels : undefined
  return { fields, labels, settings: Object.entries(metadata.annotations ?? {}).filter(([name]) => name.startsWith('quorate.dev/')) }
}
