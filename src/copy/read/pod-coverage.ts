/** Finds the namespaces whose pods an export never collected. must-gather, for example, saves the volumes of all, but the pods of few. */
import type { UnknownObject } from '../../api/object.js'
import { isRecord } from '../../base/record.js'
import { effectOfList } from '../omissions.js'
import { type Ledger, unread } from './ledger.js'

/** These objects are of use only with pods in their namespace. */
const kindsNearPods: ReadonlySet<string> = new Set(
  'Lease PersistentVolumeClaim PodDisruptionBudget Deployment ReplicaSet StatefulSet DaemonSet'.split(' '),
)
/** Every cluster has these namespaces, and runs no pods in them. */
const withoutPods: ReadonlySet<string> = new Set(['kube-node-lease', 'kube-public'])
/** The namespace of a file is within this many names of the end of its path. */
const namesMax = 4
const remedy = 'Export them too, or select other namespaces with --namespace.'

/** The kind of the gap about namespaces whose pods were not collected. */
export const uncollectedKind = 'PodList'

export class PodCoverage {
  readonly #collected = new Set<string>()
  #isByNamespace = false
  #isClusterWide = false

  /** Returns whether the files show the pods of a namespace, even if there are none. */
  has(namespace: string): boolean {
    return this.#collected.has(namespace)
  }

  /** Records that a tool has requested the pods of a namespace. */
  addQuery(namespace: string | undefined): void {
    if (namespace) this.#collected.add(namespace)
    else this.#isClusterWide = true
  }

  /** Records a file with exported pods or an empty list of pods. Its path shows whether it is the list of one namespace. */
  addFile(path: string, pods: readonly UnknownObject[]): void {
    const names = path
      .replace(/\.\w+$/, '')
      .split('/')
      .slice(-namesMax)
    const namespaces = new Set(pods.map(({ metadata }) => metadata.namespace ?? 'default'))
    for (const namespace of pods.length > 0 ? namespaces : names) this.#collected.add(namespace)
    if (![...namespaces].every((namespace) => names.includes(namespace))) this.#isClusterWide = true
    else if (pods.length > 0) this.#isByNamespace = true
  }

  /** Records each namespace that the objects refer to, if the export has one list of pods for each namespace but none for that one. */
  account(objects: readonly UnknownObject[], ledger: Ledger): void {
    if (!this.#isByNamespace || this.#isClusterWide) return
    const hasPods = new Map<string, boolean>()
    for (const object of objects.filter(({ metadata }) => metadata.uid))
      for (const [namespace, isSign] of referencesOf(object))
        if (typeof namespace === 'string' && namespace && !this.has(namespace) && !withoutPods.has(namespace))
          hasPods.set(namespace, isSign || hasPods.get(namespace) === true)

    for (const [namespace, isLikely] of hasPods) {
      const gap = { kind: uncollectedKind, effect: effectOfList('Pod', namespace) }
      const fate = isLikely
        ? unread('The export lacks the pods of these namespaces, although other objects show that they are in use', remedy, gap)
        : unread('The export does not show whether these namespaces have pods', remedy)
      ledger.record('namespace', namespace, fate)
    }
  }
}

/** Yields the namespaces that an object refers to, each with whether the reference is a sign of pods. */
function* referencesOf({ kind = '', metadata, spec, status, webhooks }: UnknownObject): Generator<readonly [unknown, boolean]> {
  yield [kind === 'Namespace' ? metadata.name : metadata.namespace, kindsNearPods.has(kind)]
  if (kind === 'PersistentVolume' && valueAt(status, 'phase') === 'Bound') yield [valueAt(spec, 'claimRef', 'namespace'), true]
  if (kind === 'APIService') yield [valueAt(spec, 'service', 'namespace'), true]
  if (Array.isArray(webhooks)) for (const webhook of webhooks) yield [valueAt(webhook, 'clientConfig', 'service', 'namespace'), true]
}

function valueAt(value: unknown, ...keys: readonly string[]): unknown {
  return keys.reduce((parent, key) => (isRecord(parent) ? parent[key] : undefined), value)
}
