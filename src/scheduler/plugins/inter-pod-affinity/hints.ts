/**
 * Queueing hints for InterPodAffinity. Like upstream's, they check one pod or node at a time and ignore namespace labels. A pod that they
 * miss is retried after five minutes.
 */
import type { Node } from '../../../api/types/core-v1.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { type PodTerm, termMatches } from '../../cache/pod-term.js'
import { nodeHint, isRelabeled } from '../../framework/events.js'
import { hints, type Hint } from '../../framework/plugin.js'

/** Returns whether the pod matches all terms. An empty list matches no pod. */
function matchesAllTerms(terms: readonly PodTerm[], pod: PodInfo): boolean {
  return terms.length > 0 && terms.every((term) => termMatches(term, pod, () => undefined))
}

/** Requeues the pod when a new pod matches its affinity. */
const joined: Hint = ({ terms }, event) => event.kind === 'AssignedPodAdd' && matchesAllTerms(terms.affinity, event.pod)

/** Requeues the pod when a deleted pod conflicted with it through either pod's anti-affinity. */
const left: Hint = (pod, event) =>
  event.kind === 'AssignedPodDelete' &&
  (matchesAllTerms(pod.terms.antiAffinity, event.pod) || matchesAllTerms(event.pod.terms.antiAffinity, pod))

const relabelled: Hint = ({ terms }, event) => {
  if (event.kind !== 'AssignedPodUpdate' || !isRelabeled(event)) return false
  const { pod, old } = event
  return (
    (!matchesAllTerms(terms.affinity, old) && matchesAllTerms(terms.affinity, pod)) ||
    (matchesAllTerms(terms.antiAffinity, old) && !matchesAllTerms(terms.antiAffinity, pod))
  )
}

const domainOf = (node: Node, { topologyKey }: PodTerm) => node.metadata.labels?.[topologyKey]

const domains = nodeHint(({ terms: { affinity, antiAffinity } }, node, old) => {
  if (!old) return antiAffinity.length > 0 || affinity.some((term) => domainOf(node, term) !== undefined)
  const moved = (term: PodTerm) => domainOf(node, term) !== domainOf(old, term)
  return (
    affinity.some((term) => domainOf(node, term) !== undefined && moved(term)) ||
    antiAffinity.some((term) => domainOf(old, term) !== undefined && moved(term))
  )
})

export const affinityHints = hints({
  AssignedPodAdd: joined,
  AssignedPodUpdate: relabelled,
  AssignedPodDelete: left,
  NodeAdd: domains,
  NodeUpdateNodeLabel: domains,
  PodUpdate: (_, event) => isRelabeled(event),
})
