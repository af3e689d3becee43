import type { Node, Taint, Toleration } from '../../api/types/core-v1.js'
import { toleratedBy } from '../common/taints.js'

const none: readonly Taint[] = []

export function noExecuteTaints(node: Node): readonly Taint[] {
  const taints = node.spec?.taints
  return taints?.some(({ effect }) => effect === 'NoExecute') ? taints.filter(({ effect }) => effect === 'NoExecute') : none
}

/**
 * Returns how long a pod may stay on a node with these taints, based on its shortest toleration. Returns undefined if there is no limit.
 */
export function evictionDelayMs(taints: readonly Taint[], tolerations: readonly Toleration[]): number | undefined {
  if (taints.length === 0) return undefined
  const used = toleratedBy(taints, tolerations)
  if (!used) return 0
  const seconds = used.map(({ tolerationSeconds }) => tolerationSeconds).filter((each) => each !== undefined)
  return seconds.length === 0 ? undefined : Math.max(0, Math.min(...seconds)) * 1000
}
