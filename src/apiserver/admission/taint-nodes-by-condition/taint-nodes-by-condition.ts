import type { Node } from '../../../api/types/core-v1.js'
import { notReadyTaint } from '../../../api/well-known.js'
import type { AdmissionPlugin } from '../admission.js'
import { on } from '../plugin.js'

/** Taints a new Node as not ready. The node lifecycle controller removes the taint when the node becomes Ready. */
export function taintNodesByCondition(): AdmissionPlugin {
  return {
    name: 'TaintNodesByCondition',
    handles: on(['CREATE'], 'nodes'),
    mutate({ object }) {
      const node = object as unknown as Node
      if (node.spec?.taints?.some((taint) => taint.key === notReadyTaint && taint.effect === 'NoSchedule')) return
      node.spec = { ...node.spec, taints: [...(node.spec?.taints ?? []), { key: notReadyTaint, effect: 'NoSchedule' }] }
    },
  }
}
