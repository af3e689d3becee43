/**
 * Orders the objects of one call of `apply`. Exported objects come before exported admission rules, because their own cluster has already
 * admitted them. A new object, or a workload whose pods are yet to be created, keeps its place among the rules, as with kubectl.
 */
import { groupBy } from '../../api/lists.js'
import type { UnknownObject } from '../../api/object.js'
import type { Deployment } from '../../api/types/apps-v1.js'
import { ownersOf } from './exports.js'

/** The cluster must see the objects of a stage before the next stage is written. */
export type Stage = readonly UnknownObject[]
type Exports = ReadonlySet<UnknownObject>

export interface ApplyOrder {
  readonly beforeRules: readonly Stage[]
  /** The admission rules that must not affect the earlier stages, and the objects that follow them. */
  readonly fromRules: readonly Stage[]
}

const hasKind =
  (...kinds: readonly string[]) =>
  ({ kind = '' }: UnknownObject): boolean =>
    kinds.includes(kind)

const isDefinition = hasKind('Namespace', 'CustomResourceDefinition')
/** Admission or a controller needs these before the objects that name them. */
const isPrerequisite = hasKind('Node', 'ServiceAccount', 'PriorityClass', 'RuntimeClass', 'StorageClass', 'PersistentVolume')
const isWorkload = hasKind('Deployment', 'ReplicaSet', 'ReplicationController', 'StatefulSet', 'DaemonSet', 'Job')
const isLimitOrWebhook = hasKind('ResourceQuota', 'LimitRange', 'MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration')
/** Programs for every release rely on an exported policy checking the exports that follow it. */
const isPolicy = ({ kind = '' }: UnknownObject): boolean => /^(Mutating|Validating)AdmissionPolicy(Binding)?$/.test(kind)
const isRule = (object: UnknownObject): boolean => isLimitOrWebhook(object) || isPolicy(object)

/** `exports` are the objects that come from another cluster. Without any, only namespaces and CRDs move ahead. */
export function applyOrder(objects: readonly UnknownObject[], exports: Exports): ApplyOrder {
  if (exports.size === 0) return { beforeRules: ranked(objects, (object) => (isDefinition(object) ? 0 : 1)), fromRules: [] }
  const [first = [], ...later] = splitAtRules(objects, exports)
  return { beforeRules: dependentsFirst(first, exports), fromRules: later.flatMap((part) => dependentsFirst(part, exports)) }
}

/** Returns the objects that precede the first late rule, then that rule, then the objects up to the next one, and so on. */
function splitAtRules(objects: readonly UnknownObject[], exports: Exports): UnknownObject[][] {
  const workloadOf = topWorkloads(objects)
  const started = new Set([...exports].filter(hasKind('Pod')).map(workloadOf))
  const createsPods = (top: UnknownObject): boolean => isWorkload(top) && !started.has(top) && (top as Deployment).spec?.replicas !== 0
  const isAdmitted = (object: UnknownObject): boolean => exports.has(object) && !isRule(object) && !createsPods(workloadOf(object))
  const lastAdmitted = objects.findLastIndex(isAdmitted)
  const parts: UnknownObject[][] = [[]]
  const places = new Map<UnknownObject, number>()
  for (const [at, object] of objects.entries()) {
    const isLateRule = (isLimitOrWebhook(object) && exports.has(object)) || (isRule(object) && at > lastAdmitted)
    const isEarly = isDefinition(object) || isRule(object) || isAdmitted(object) || (isPrerequisite(object) && started.size > 0)
    if (isLateRule) parts.push([object], [])
    else places.set(object, isEarly ? 0 : parts.length - 1)
  }
  // A workload and its dependents stay together, so that it adopts them.
  for (const object of places.keys()) parts[places.get(workloadOf(object)) ?? 0]?.push(object)
  return parts
}

/** Returns a function that finds the topmost workload that owns an object, or else the object itself. */
function topWorkloads(objects: readonly UnknownObject[]): (object: UnknownObject) => UnknownObject {
  const byUid = new Map(objects.filter(isWorkload).map((workload) => [workload.metadata.uid, workload]))
  const ownerOf = (object: UnknownObject): UnknownObject => ownersOf(object).flatMap(({ uid }) => byUid.get(uid) ?? [])[0] ?? object
  // The longest chain leads from a pod through a ReplicaSet to a Deployment.
  return (object) => ownerOf(ownerOf(object))
}

function dependentsFirst(objects: readonly UnknownObject[], exports: Exports): Stage[] {
  const links = objects.flatMap((dependent) => ownersOf(dependent).map(({ uid }) => ({ uid, dependent })))
  const linksTo = groupBy(links, ({ uid }) => uid)
  const heights = new Map<UnknownObject, number>()
  const heightOf = (object: UnknownObject): number => {
    const known = heights.get(object)
    if (known !== undefined) return known
    let height = object.kind === 'Pod' && exports.has(object) ? 1 : 0
    // The early entry ends a cycle of owners.
    heights.set(object, height)
    for (const { dependent } of linksTo.get(object.metadata.uid ?? '') ?? []) height = Math.max(height, heightOf(dependent) + 1)
    heights.set(object, height)
    return height
  }
  return ranked(objects, (object) => {
    if (isDefinition(object)) return -2
    return isPrerequisite(object) ? -1 : heightOf(object)
  })
}

function ranked(objects: readonly UnknownObject[], rankOf: (object: UnknownObject) => number): Stage[] {
  return [...groupBy(objects, rankOf)].sort(([a], [b]) => a - b).map(([, stage]) => stage)
}
