/** Rejects nodes with untolerated taints, and prefers nodes with fewer untolerated PreferNoSchedule taints. */
import type { Node, Taint } from '../../../api/types/core-v1.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { nodeHint, isMoreTolerant } from '../../framework/events.js'
import { hints, normalize, type Plugin } from '../../framework/plugin.js'
import { type NodeStatus, unresolvable } from '../../framework/status.js'
import { isTolerated } from '../../../api/selectors/node.js'

const name = 'TaintToleration'
const notTolerated = unresolvable(name, 'node(s) had untolerated taint(s)')

export function taintToleration(): Plugin {
  const takes = (pod: PodInfo, node: Node | undefined) => node !== undefined && !untolerated(pod, node.spec?.taints ?? [])
  const opened = nodeHint((pod, node, old) => takes(pod, node) && !takes(pod, old))
  return {
    name,
    events: hints({ NodeAdd: opened, NodeUpdateNodeTaint: opened, PodUpdate: (_, event) => isMoreTolerant(event) }),
    preFilter: (pod, { nodes }) => {
      // Caches the result for each taint list. An entry is undefined until it is checked, and null if the list is tolerated.
      const found: (NodeStatus | null | undefined)[] = []
      const look = (set: number): NodeStatus | null => (found[set] = untolerated(pod, nodes.taintLists[set] ?? []) ? notTolerated : null)
      return {
        filter: (set) => {
          const { taintSet } = nodes
          set.keep((slot) => {
            const list = taintSet[slot] as number
            const known = found[list]
            return (known === undefined ? look(list) : known) ?? undefined
          })
        },
      }
    },
    score(pod, slots, { nodes }, into) {
      if (nodes.softTainted === 0) return false
      const counts: (number | undefined)[] = []
      for (let i = 0; i < slots.length; i++) {
        const list = nodes.taintSet[slots[i] as number] as number
        into[i] = counts[list] ??= softCount(pod, nodes.taintLists[list] ?? [])
      }
      normalize(into, slots.length, true)
      return true
    },
  }
}

function untolerated({ pod }: PodInfo, taints: readonly Taint[]): Taint | undefined {
  return taints.find((taint) => taint.effect !== 'PreferNoSchedule' && !isTolerated(pod.spec?.tolerations, taint))
}

function softCount({ pod }: PodInfo, taints: readonly Taint[]): number {
  return taints.filter((taint) => taint.effect === 'PreferNoSchedule' && !isTolerated(pod.spec?.tolerations, taint)).length
}
