/** Queueing hints for PodTopologySpread. */
import { untoleratedTaint } from '../../../api/selectors/node.js'
import type { Node } from '../../../api/types/core-v1.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { nodeHint, isMoreTolerant, isRelabeled } from '../../framework/events.js'
import { type EventKind, hints, type Hint } from '../../framework/plugin.js'
import type { Constraints } from './constraints.js'

export function spreadHints(constraints: Constraints): ReadonlyMap<EventKind, Hint> {
  const hard = (pod: PodInfo) => constraints.of(pod, 'DoNotSchedule')

  const counted: Hint = (pod, event) =>
    (event.kind === 'AssignedPodAdd' || event.kind === 'AssignedPodDelete') &&
    event.pod.namespace === pod.namespace &&
    hard(pod).some(({ selector }) => selector.matches(event.pod.labels))

  const relabelled: Hint = (pod, event) =>
    (event.kind === 'AssignedPodUpdate' || event.kind === 'PodUpdate') &&
    isRelabeled(event) &&
    event.pod.namespace === pod.namespace &&
    hard(pod).some(({ selector }) => selector.matches(event.pod.labels) !== selector.matches(event.old.labels))

  // Node deletions matter too, because they can remove the domain with the fewest pods.
  const domains = nodeHint((pod, node, old) => {
    const keys = hard(pod).map(({ topologyKey }) => topologyKey)
    const takesPart = ({ metadata: { labels } }: Node) => keys.every((key) => labels?.[key] !== undefined)
    if (!old) return takesPart(node)
    if (takesPart(node) !== takesPart(old)) return true
    const moved = keys.some((key) => node.metadata.labels?.[key] !== old.metadata.labels?.[key])
    // Each node of a lost zone gets a second taint, which would retry every waiting pod in vain.
    const repels = ({ spec }: Node): boolean =>
      Boolean(untoleratedTaint(spec?.taints, pod.pod.spec?.tolerations, ['NoSchedule', 'NoExecute']))
    return takesPart(node) && (moved || repels(node) !== repels(old))
  })

  return hints({
    AssignedPodAdd: counted,
    AssignedPodUpdate: relabelled,
    AssignedPodDelete: counted,
    NodeAdd: domains,
    NodeUpdateNodeLabel: domains,
    NodeUpdateNodeTaint: domains,
    NodeDelete: domains,
    PodUpdate: (pod, event) => relabelled(pod, event) || (isMoreTolerant(event) && hard(pod).some(({ honorsTaints }) => honorsTaints)),
  })
}
