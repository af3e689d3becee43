import type { Taint } from '../../../api/types/core-v1.js'
import { unschedulableTaint } from '../../../api/well-known.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { nodeHint, isMoreTolerant } from '../../framework/events.js'
import { hints, type Plugin, skip } from '../../framework/plugin.js'
import { unresolvable } from '../../framework/status.js'
import { isTolerated } from '../../../api/selectors/node.js'

const name = 'NodeUnschedulable'
const cordoned = unresolvable(name, 'node(s) were unschedulable')
const taint: Taint = { key: unschedulableTaint, effect: 'NoSchedule' }

/** Keeps pods off cordoned nodes, unless they tolerate the taint that a cordon stands for. */
export function nodeUnschedulable(): Plugin {
  const opened = nodeHint((_, node, old) => !node.spec?.unschedulable && (!old || Boolean(old.spec?.unschedulable)))
  const tolerates = ({ pod }: PodInfo) => isTolerated(pod.spec?.tolerations, taint)
  return {
    name,
    events: hints({
      NodeAdd: opened,
      NodeUpdateNodeTaint: opened,
      PodUpdate: (pod, event) => isMoreTolerant(event) && tolerates(pod),
    }),
    preFilter: (pod, { nodes }) => {
      if (tolerates(pod)) return skip
      return { filter: (set) => set.keep((slot) => (nodes.cordoned[slot] === 1 ? cordoned : undefined)) }
    },
  }
}
