/** Selects the pods to garbage collect. */
import { isReady } from '../../api/conditions.js'
import type { Node, Pod } from '../../api/types/core-v1.js'

const outOfServiceTaint = 'node.kubernetes.io/out-of-service'

const isEvicted = ({ status }: Pod): boolean => status?.phase === 'Failed' && status.reason === 'Evicted'

/** Sorts pods in deletion order: evicted pods first, then the oldest. */
function byDeletionOrder(a: Pod, b: Pod): number {
  if (isEvicted(a) !== isEvicted(b)) return isEvicted(a) ? -1 : 1
  const [first = '', second = ''] = [a.metadata.creationTimestamp, b.metadata.creationTimestamp]
  if (first !== second) return first < second ? -1 : 1
  return (a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1
}

/** Returns the terminated pods that exceed --terminated-pod-gc-threshold. A threshold of 0 keeps all. */
export function excessTerminatedPods(pods: readonly Pod[], threshold: number): readonly Pod[] {
  if (threshold <= 0) return []
  const ended = pods.filter(({ status }) => status?.phase === 'Succeeded' || status?.phase === 'Failed')
  if (ended.length <= threshold) return []
  return ended.sort(byDeletionOrder).slice(0, ended.length - threshold)
}

/** Returns the terminating pods on nodes that are not Ready and have the out-of-service taint (KEP-2268). */
export function terminatingOnOutOfServiceNodes(pods: readonly Pod[], nodeOf: (name: string) => Node | undefined): readonly Pod[] {
  return pods.filter(({ metadata, spec }) => {
    const node = metadata.deletionTimestamp && spec?.nodeName ? nodeOf(spec.nodeName) : undefined
    return node !== undefined && isOutOfService(node)
  })
}

function isOutOfService(node: Node): boolean {
  return !isReady(node) && (node.spec?.taints?.some(({ key }) => key === outOfServiceTaint) ?? false)
}

/** Returns the terminating pods that have no node, which no kubelet will ever delete. */
export function unscheduledTerminatingPods(pods: readonly Pod[]): readonly Pod[] {
  return pods.filter(({ metadata, spec }) => metadata.deletionTimestamp && !spec?.nodeName)
}
