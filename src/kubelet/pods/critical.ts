import type { Pod } from '../../api/types/core-v1.js'
import { isStaticPod } from './source.js'

const systemCritical = 2_000_000_000

/** Returns whether the pod is static or has a system-critical priority. */
export function isCritical(pod: Pod): boolean {
  return isStaticPod(pod) || (pod.spec?.priority ?? 0) >= systemCritical
}

/** Returns whether `critical` may preempt `other`. */
export function isPreemptable(other: Pod, critical: Pod): boolean {
  return !isCritical(other) || (critical.spec?.priority ?? 0) > (other.spec?.priority ?? 0)
}
