/** Names the field of a topology spread constraint or pod anti-affinity term that leaves no domain for a pod. */
import { labelSelectorOf } from '../../../api/selectors/label.js'
import { requiredNodeMatcher, untoleratedTaint } from '../../../api/selectors/node.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { isActivePod } from '../../workloads.js'
import type { Conclusion } from './conclusion.js'

const domainsOf = (nodes: readonly Node[], key: string): readonly string[] => [
  ...new Set(nodes.flatMap(({ metadata }) => metadata.labels?.[key] ?? [])),
]

/** Returns a conclusion if minDomains, or a domain that the pod cannot use, holds the minimum of a spread constraint at zero. */
export function unreachableSpread({ spec = { containers: [] } }: Pod, message: string, nodes: readonly Node[]): Conclusion | undefined {
  if (!message.includes('match pod topology spread constraints')) return undefined
  const selected = nodes.filter(requiredNodeMatcher(spec))
  const usable = selected.filter((node) => !untoleratedTaint(node.spec?.taints, spec.tolerations, ['NoSchedule', 'NoExecute']))
  for (const constraint of spec.topologySpreadConstraints ?? []) {
    const { topologyKey, minDomains = 1, maxSkew, whenUnsatisfiable, nodeTaintsPolicy } = constraint
    if (whenUnsatisfiable !== 'DoNotSchedule') continue
    const open = domainsOf(usable, topologyKey)
    const counted = nodeTaintsPolicy === 'Honor' ? open : domainsOf(selected, topologyKey)
    if (counted.length < minDomains)
      return {
        why: `its topology spread constraint has minDomains ${minDomains}, but ${topologyKey} has only ${counted.length} values, so each gets at most maxSkew (${maxSkew}) pods`,
        remedy: `Lower minDomains to ${counted.length}, or add nodes in other domains.`,
      }
    const closed = counted.find((domain) => !open.includes(domain))
    if (closed)
      return {
        why: `its topology spread constraint (maxSkew ${maxSkew}) counts ${topologyKey}=${closed}, where every node has a taint that it does not tolerate`,
        remedy: 'Set nodeTaintsPolicy: Honor in the constraint, so that tainted nodes are not counted.',
        because: selected
          .filter(({ metadata }) => metadata.labels?.[topologyKey] === closed)
          .map(({ metadata }) => ({ kind: 'Node', namespace: '', name: metadata.name ?? '' })),
      }
  }
  return undefined
}

/** Returns a conclusion that names the required anti-affinity term, of this pod or of a running one, that excludes the pod. */
export function excludingTerm(pod: Pod, message: string, pods: readonly Pod[]): Conclusion | undefined {
  if (!message.includes('anti-affinity rules')) return undefined
  const termAgainst = (owner: Pod, other: Pod) =>
    owner.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.find(({ labelSelector }) =>
      labelSelectorOf(labelSelector).matches(other.metadata.labels),
    )
  const running = pods.filter((each) => each.metadata.namespace === pod.metadata.namespace && each.spec?.nodeName && isActivePod(each))
  for (const other of running) {
    const own = termAgainst(pod, other)
    const term = own ?? termAgainst(other, pod)
    if (!term) continue
    const labels = labelSelectorOf(term.labelSelector).text || 'any labels'
    return {
      why: own
        ? `its required pod anti-affinity excludes every ${term.topologyKey} that has a pod with ${labels}, such as ${other.metadata.name}, and no other node fits`
        : `the required pod anti-affinity of pod ${other.metadata.name} keeps pods with ${labels} out of its ${term.topologyKey}, and no other node fits`,
      remedy: 'Add a node, run fewer replicas, narrow the labelSelector, or make the anti-affinity preferred instead of required.',
    }
  }
  return undefined
}
