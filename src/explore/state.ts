/** Reduces the objects of a cluster to what should be the same in every run of a scenario, and compares two such states. */
import type { UnknownObject } from '../api/object.js'
import { counted } from '../base/counted.js'
import { isRecord } from '../base/record.js'

/** Maps "KIND NAMESPACE/NAME" to the object's fields, which map each path to its value as JSON. */
export type State = ReadonlyMap<string, ReadonlyMap<string, string>>

/** The differences that are not the result of a fault. */
export interface Noise {
  /** "OBJECT FIELD". */
  readonly fields: ReadonlySet<string>
  /** The kinds whose objects have other names in each run. Only their number is compared. */
  readonly kinds: ReadonlySet<string>
}

/** The status of a workload summarizes the objects that Kubernetes creates for it. */
const workloadKinds = new Set(['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob', 'ReplicationController'])
const bookkeeping =
  /^(apiVersion|kind|metadata\.(name|namespace|uid|resourceVersion|generation|managedFields|creationTimestamp|annotations\.deployment\.kubernetes\.io\/revision))$|(^|\.)(observedGeneration|nodePort|nodeName|containerID)$/
const varying =
  /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|\b(10\.(9[6-9]|1[01]\d|244)|172\.30)\.\d+\.\d+\b/g

export function stateOf(objects: readonly UnknownObject[]): State {
  const generated = objects.flatMap(({ metadata: { name = '', generateName } }) =>
    generateName ? [{ name, mask: `${generateName}*` }] : [],
  )
  const masked = (text: string): string =>
    generated.reduce((result, { name, mask }) => result.replaceAll(name, mask), text).replace(varying, '*')
  const entries = objects
    .filter((object) => !isHousekeeping(object))
    .map((object) => {
      const { namespace, name } = object.metadata
      const fields = new Map(leavesOf(object, '').map(([path, value]) => [path, masked(JSON.stringify(value))]))
      return { key: masked(`${object.kind} ${namespace ? `${namespace}/` : ''}${name}`), fields, text: JSON.stringify([...fields]) }
    })
  const state = new Map<string, ReadonlyMap<string, string>>()
  const counts = new Map<string, number>()
  for (const { key, fields } of entries.toSorted((a, b) => a.text.localeCompare(b.text))) {
    const count = (counts.get(key) ?? 0) + 1
    counts.set(key, count)
    state.set(count === 1 ? key : `${key} (${count})`, fields)
  }
  return state
}

/** Kubernetes writes some objects on a schedule of its own, so whether they have changed yet depends on how long a run takes. */
function isHousekeeping({ kind, metadata: { name, ownerReferences = [], managedFields = [] } }: UnknownObject): boolean {
  // A StatefulSet's PVCs outlive it, and an operator may have to delete them.
  if (kind === 'PersistentVolumeClaim') return false
  if (ownerReferences.some((owner) => owner.controller && workloadKinds.has(owner.kind))) return true
  if (managedFields.length === 0) return kind === 'ServiceAccount' && name === 'default'
  return managedFields.every(({ manager = '' }) => /^(system:|kube-apiserver$|api-priority-and-fairness-)/.test(manager))
}

function leavesOf(value: unknown, path: string): [path: string, value: unknown][] {
  if (bookkeeping.test(path)) return []
  if (isRecord(value)) return Object.entries(value).flatMap(([key, member]) => leavesOf(member, path ? `${path}.${key}` : key))
  if (!Array.isArray(value)) return [[path, value]]
  if (path === 'metadata.finalizers') return [[path, value.toSorted()]]
  // The order of conditions depends on the order of events.
  const indexOf = (item: unknown, at: number): unknown => (path.endsWith('conditions') && isRecord(item) ? (item.type ?? at) : at)
  return value.flatMap((item, at) => leavesOf(item, `${path}[${indexOf(item, at)}]`))
}

const kindOf = (key: string): string => key.slice(0, key.indexOf(' '))

/** Returns the differences between two runs without faults. */
export function noiseBetween(a: State, b: State): Noise {
  const [fields, kinds] = [new Set<string>(), new Set<string>()]
  for (const key of new Set([...a.keys(), ...b.keys()])) {
    const [first, second] = [a.get(key), b.get(key)]
    if (!first || !second) kinds.add(kindOf(key))
    else for (const path of differingPaths(first, second)) fields.add(`${key} ${path}`)
  }
  return { fields, kinds }
}

function differingPaths(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): string[] {
  return [...new Set([...a.keys(), ...b.keys()])].filter((path) => a.get(path) !== b.get(path))
}

/** Returns one sentence for each difference. `ignored` has the scenario's KIND and KIND.FIELD entries. */
export function differencesOf(expected: State, actual: State, noise: Noise, ignored: readonly string[]): string[] {
  const isIgnored = (name: string): boolean =>
    ignored.some((each) => name === each || name.startsWith(`${each}.`) || name.startsWith(`${each}[`))
  const ofKinds = [...noise.kinds].flatMap((kind) => {
    const [wanted = 0, found = 0] = [expected, actual].map((state) => [...state.keys()].filter((key) => kindOf(key) === kind).length)
    return wanted === found || isIgnored(kind) ? [] : [`The cluster has ${counted(found, `${kind} object`)} instead of ${wanted}.`]
  })
  const ofObjects = [...new Set([...expected.keys(), ...actual.keys()])].toSorted().flatMap((key) => {
    const [wanted, found, kind] = [expected.get(key), actual.get(key), kindOf(key)]
    if (noise.kinds.has(kind) || isIgnored(kind)) return []
    if (!wanted || !found) return [found ? `${key} exists, but should not.` : `${key} is missing.`]
    return differingPaths(wanted, found)
      .filter((path) => !noise.fields.has(`${key} ${path}`) && !isIgnored(`${kind}.${path}`))
      .map((path) =>
        kind === 'Secret' && path.startsWith('data.')
          ? `${key} differs in ${path}.`
          : `${key} has ${path}: ${shown(found.get(path))} instead of ${shown(wanted.get(path))}.`,
      )
  })
  return [...ofKinds, ...ofObjects]
}

function shown(json: string | undefined): string {
  if (json === undefined) return 'no value'
  return json.length > 100 ? `${json.slice(0, 100)}…` : json
}
