import { tolerates } from '../../api/selectors/node.js'
import type { Taint, Toleration } from '../../api/types/core-v1.js'

/** Returns one matching toleration for each taint, or undefined if a taint is not tolerated. */
export function toleratedBy(taints: readonly Taint[], tolerations: readonly Toleration[]): Toleration[] | undefined {
  const used: Toleration[] = []
  for (const taint of taints) {
    const answer = tolerations.find((toleration) => tolerates(toleration, taint))
    if (!answer) return undefined
    used.push(answer)
  }
  return used
}

/** A taint is identified by its key and effect. */
export const sameTaint = (a: Taint, b: Taint): boolean => a.key === b.key && a.effect === b.effect
