/** Evaluates the peers of NetworkPolicies, and guesses what a peer that matches nothing was meant to match. */
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Namespace, Pod } from '../../../api/types/core-v1.js'
import type { LabelSelector } from '../../../api/types/meta-v1.js'
import type { NetworkPolicy, NetworkPolicyPeer } from '../../../api/types/networking-v1.js'
import { labelsText } from './services.js'

type Labels = Readonly<Record<string, string>>

export interface Population {
  readonly namespaces: readonly Namespace[]
  /** Pods and pod templates by namespace, one for each set of labels. */
  readonly pods: ReadonlyMap<string, readonly Pod[]>
  /** The workload of each pod template. */
  readonly workloads: ReadonlyMap<Pod, string>
}

interface Meant {
  readonly namespace: string
  readonly labels: Labels
}

export interface NearMiss {
  readonly meant: Meant
  readonly why: string
  readonly fix: string
}

const matches = (selector: LabelSelector | undefined, labels: Labels | undefined): boolean =>
  labelSelectorOf(selector ?? {}).matches(labels)

function podsMatching(selector: LabelSelector | undefined, pods: readonly Pod[] = []): readonly Pod[] {
  const compiled = labelSelectorOf(selector ?? {})
  return pods.filter(({ metadata }) => compiled.matches(metadata.labels))
}

/** The pods of other namespaces may be out of view, so a peer with a namespaceSelector is evaluated by that selector alone. */
export function matchesNothing(
  { namespaceSelector, podSelector }: NetworkPolicyPeer,
  home: string,
  { namespaces, pods }: Population,
): boolean {
  if (!namespaceSelector) return podSelector !== undefined && podsMatching(podSelector, pods.get(home)).length === 0
  const compiled = labelSelectorOf(namespaceSelector)
  return !namespaces.some(({ metadata }) => compiled.matches(metadata.labels))
}

/** Returns whether a peer of a policy in namespace `home` selects such pods. */
export function admits(
  { namespaceSelector, podSelector, ipBlock }: NetworkPolicyPeer,
  home: string,
  meant: Meant,
  { namespaces }: Pick<Population, 'namespaces'>,
): boolean {
  if (ipBlock) return ipBlock.cidr.endsWith('/0') && !ipBlock.except?.length
  const labels = namespaces.find(({ metadata }) => metadata.name === meant.namespace)?.metadata.labels
  return (namespaceSelector ? matches(namespaceSelector, labels) : home === meant.namespace) && matches(podSelector, meant.labels)
}

export function nearMissOf(peer: NetworkPolicyPeer, policy: NetworkPolicy, population: Population): NearMiss | undefined {
  const labels = peer.podSelector?.matchLabels ?? {}
  if (peer.namespaceSelector) return unlabeledNamespace(peer.namespaceSelector.matchLabels ?? {}, labels, population)
  if (Object.keys(labels).length === 0) return undefined
  return mislabeledPods(labels, policy, population) ?? podsElsewhere(labels, policy, population)
}

function unlabeledNamespace(wanted: Labels, labels: Labels, { namespaces }: Population): NearMiss | undefined {
  const names = Object.entries(wanted).flatMap(([key, value]) => (/(^|[./])(name|namespace|ns)$/.test(key) ? [value] : []))
  const namespace = namespaces.find(({ metadata }) => names.includes(metadata.name ?? ''))?.metadata.name
  if (!namespace) return undefined
  return {
    meant: { namespace, labels },
    why: `its namespaceSelector requires ${labelsText(wanted)}, but namespace ${namespace} is not labeled that way`,
    fix: 'Select the namespace by its kubernetes.io/metadata.name label',
  }
}

function mislabeledPods(
  wanted: Labels,
  { metadata: { namespace = '' } }: NetworkPolicy,
  { pods, workloads }: Population,
): NearMiss | undefined {
  for (const pod of pods.get(namespace) ?? []) {
    const { labels = {} } = pod.metadata
    const [missing, ...others] = Object.entries(wanted).filter(([key, value]) => labels[key] !== value)
    if (!missing || others.length > 0) continue
    const [key, value] = missing
    // Values such as "true" occur under unrelated keys. Charts put the name of their release before a value.
    const isNear = ([ownKey, own]: [string, string]) =>
      ownKey === key ? isTypo(own, value) || own.endsWith(`-${value}`) : own === value && !/^(true|false|yes|enabled|\d*)$/.test(value)
    const near = Object.entries(labels).find(isNear)
    if (near)
      return {
        meant: { namespace, labels },
        why: `its podSelector requires ${key}=${value}, but the closest pods have ${near.join('=')}${workloads.has(pod) ? ` (${workloads.get(pod)})` : ''}`,
        fix: 'Correct the podSelector of the peer',
      }
  }
  return undefined
}

/** Returns whether two values differ only in case, punctuation, or one added, dropped or swapped letter. "web-1" and "web-2" do not. */
function isTypo(a: string, b: string): boolean {
  const [short = '', long = ''] = [a, b].map((text) => text.toLowerCase().replace(/[-_.]/g, '')).sort((x, y) => x.length - y.length)
  if (short === long) return true
  const at = long.split('').findIndex((letter, index) => letter !== short[index])
  if (short.length < 4 || /\d/.test(long.charAt(at))) return false
  const swapped = long.charAt(at + 1) + long.charAt(at) + long.slice(at + 2)
  return short.slice(at) === long.slice(at + 1) || short.slice(at) === swapped
}

function podsElsewhere(labels: Labels, { spec }: NetworkPolicy, { pods }: Population): NearMiss | undefined {
  const [found, ...others] = [...pods].filter(([, each]) => podsMatching({ matchLabels: labels }, each).length > 0)
  if (!found || others.length > 0) return undefined
  const [namespace, neighbors] = found
  // A namespace that also runs the protected pods is another copy of the application.
  if (podsMatching(spec?.podSelector, neighbors).length > 0) return undefined
  return {
    meant: { namespace, labels },
    why: `the pods with ${labelsText(labels)} are in namespace ${namespace}, and the peer has no namespaceSelector`,
    fix: 'Add a namespaceSelector to the same peer',
  }
}
