import type { Pod } from '../../api/types/core-v1.js'
import { isStaticPod } from './source.js'

const systemCritical = 2_000_000_000

/** Static pods and those of the system's priorities: the node goes on with them or not at all. */
export function isCritical(pod: Pod): boolean {
  return isStaticPod(pod) || (pod.spec?.priority ?? 0) >= systemCritical
}

/** Whether a critical pod may take the place of another one. */
export function yieldsTo(other: Pod, critical: Pod): boolean {
  return !isCritical(other) || (critical.spec?.priority ?? 0) > (other.spec?.priority ?? 0)
}
