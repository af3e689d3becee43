import { groupBy } from '../../../api/lists.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import { type Labels, labelSelectorOf } from '../../../api/selectors/label.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { LabelSelector } from '../../../api/types/meta-v1.js'
import type { NetworkPolicy, NetworkPolicyPeer } from '../../../api/types/networking-v1.js'
import { rulesOf } from '../../../dependencies/policies.js'
import type { Direction } from '../../../network/policy/compile.js'
import { isSettled } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import { distinctBy } from '../../objects/workloads.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { conclusivePolicies, editPolicy, policiesText } from './policies.js'
import { labelsText } from './services.js'
import { type Template, templatesOf } from './templates.js'

/** Pods and pod templates by namespace, one for each set of labels. */
type Population = ReadonlyMap<string, readonly Member[]>
type Member = Pick<Template, 'pod'> & Partial<Template>

/** The pods that a peer was probably meant to select. */
interface NearMiss extends Conclusion {
  readonly meant: Pod['metadata']
}

/**
 * Finds rules that allow nothing because of a slip in a selector. Many policies allow clients that are not installed, so a peer that
 * matches nothing is reported only if something nearly matches it and no other rule allows that traffic.
 */
export const networkPolicyPeers: Check = {
  id: 'network-policy-peers',
  area: 'network',
  title: 'NetworkPolicy rules whose selectors narrowly miss their peers',
  explanation: {
    reads: 'NetworkPolicies, pods, workloads and namespaces.',
    manually: 'Compare each podSelector and namespaceSelector with the labels of the intended peer.',
    commands: ['kubectl describe networkpolicies -n NAMESPACE', 'kubectl get namespaces,pods -A --show-labels'],
  },
  async run(cluster) {
    const settled = cluster.networkPolicies.filter((each) => isSettled(cluster, each))
    if (settled.length === 0) return []
    const policies = await conclusivePolicies(cluster)
    const all = [...templatesOf(cluster), ...cluster.pods.filter(isPodActive).map((pod) => ({ pod }))]
    const distinct = distinctBy(all, ({ pod }) => `${pod.metadata.namespace} ${labelsText(pod.metadata.labels ?? {})}`)
    const population = groupBy(distinct, ({ pod }) => pod.metadata.namespace ?? '')

    function findingOf(policy: NetworkPolicy, direction: Direction): Finding | [] {
      const isolated = population.get(policy.metadata.namespace ?? '')?.find(({ pod }) => policies.isolates(policy, pod, direction))
      if (!isolated) return []
      const rules = rulesOf(policies.isolating(isolated.pod, direction), direction)
      if (rules.some(({ peers, ports }) => peers.length === 0 && ports.length === 0)) return []
      const miss = rulesOf([policy], direction)
        .flatMap(({ peers }) => peers)
        .flatMap((peer) => (peer.namespaceSelector ? missedNamespace(cluster, peer) : missedPods(peer, policy, population)) ?? [])
        // Leave blocked traffic to kube-system to the network-policy-dns check.
        .filter(({ meant }) => direction === 'ingress' || meant.namespace !== 'kube-system')
        .find(({ meant }) => !rules.some(({ peers }) => peers.some((peer) => policies.selects(peer, policy, { metadata: meant }))))
      if (!miss) return []
      return {
        cause: `an ${direction} peer of ${policiesText([policy])} matches nothing: ${miss.why}`,
        about: [subjectOf('NetworkPolicy', policy)],
        evidence: [`no other ${direction} rule for the selected pods allows that traffic`],
        remedy: miss.remedy,
        commands: [editPolicy(policy)],
        confidence: 'likely',
        symptom: 'setting',
      }
    }
    return settled.flatMap((policy) => [findingOf(policy, 'ingress'), findingOf(policy, 'egress')].flat())
  },
}

/** Evaluates only the namespaceSelector, because the pods of other namespaces may be out of view. */
function missedNamespace({ known }: Snapshot, { namespaceSelector, podSelector }: NetworkPolicyPeer): NearMiss | undefined {
  const { matches } = labelSelectorOf(namespaceSelector)
  const wanted = namespaceSelector?.matchLabels ?? {}
  const names = Object.entries(wanted).flatMap(([key, value]) => (/(^|[./])(name|namespace|ns)$/.test(key) ? [value] : []))
  const namespace = known.namespaces?.find(({ metadata }) => names.includes(metadata.name ?? ''))?.metadata.name
  if (!namespace || known.namespaces?.some(({ metadata }) => matches(metadata.labels))) return undefined
  return {
    meant: { namespace, labels: podSelector?.matchLabels ?? {} },
    why: `its namespaceSelector requires ${labelsText(wanted)}, but namespace ${namespace} is not labeled that way`,
    remedy: 'Select the namespace by its kubernetes.io/metadata.name label.',
  }
}

function missedPods({ podSelector }: NetworkPolicyPeer, { metadata, spec }: NetworkPolicy, population: Population): NearMiss | undefined {
  const labels = podSelector?.matchLabels ?? {}
  const neighbors = population.get(metadata.namespace ?? '') ?? []
  if (Object.keys(labels).length === 0 || hasMatch(neighbors, podSelector)) return undefined
  const mislabeled = neighbors.map((each) => mislabeledPod(labels, each)).find(Boolean)
  if (mislabeled) return mislabeled

  const [found, ...others] = [...population].filter(([, members]) => hasMatch(members, { matchLabels: labels }))
  if (!found || others.length > 0) return undefined
  const [namespace, members] = found
  // Skip a namespace that also runs the protected pods, because it is another copy of the application.
  if (hasMatch(members, spec?.podSelector)) return undefined
  return {
    meant: { namespace, labels },
    why: `the pods with ${labelsText(labels)} are in namespace ${namespace}, and the peer has no namespaceSelector`,
    remedy: 'Add a namespaceSelector to the same peer.',
  }
}

function hasMatch(members: readonly Member[], selector: LabelSelector = {}): boolean {
  const { matches } = labelSelectorOf(selector)
  return members.some(({ pod }) => matches(pod.metadata.labels))
}

function mislabeledPod(wanted: Labels, { pod, workload }: Member): NearMiss | undefined {
  const { labels = {} } = pod.metadata
  const [missing, ...others] = Object.entries(wanted).filter(([key, value]) => labels[key] !== value)
  if (!missing || others.length > 0) return undefined
  const [key, value] = missing
  // Accept the prefix of a chart's release. Ignore values such as "true", which occur under unrelated keys.
  const isNear = ([ownKey, own]: [string, string]) =>
    ownKey === key ? isTypo(own, value) || own.endsWith(`-${value}`) : own === value && !/^(true|false|yes|enabled|\d*)$/.test(value)
  const near = Object.entries(labels).find(isNear)
  if (!near) return undefined
  return {
    meant: pod.metadata,
    why: `its podSelector requires ${key}=${value}, but the closest pods have ${near.join('=')}${workload ? ` (${subjectText(workload)})` : ''}`,
    remedy: 'Correct the podSelector of the peer.',
  }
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
