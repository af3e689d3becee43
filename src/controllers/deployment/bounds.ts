/** Computes how far a rollout may go above and below the desired number of replicas. */
import type { Deployment } from '../../api/types/apps-v1.js'
import { scaledValue } from '../common/int-or-percent.js'

export interface Bounds {
  readonly wanted: number
  readonly maxSurge: number
  readonly maxUnavailable: number
}

/** Rounds maxSurge up and maxUnavailable down. If both are 0, one pod may be unavailable so that the rollout can progress. */
export function boundsOf(deployment: Deployment): Bounds {
  const wanted = deployment.spec?.replicas ?? 1
  if (!isRolling(deployment)) return { wanted, maxSurge: 0, maxUnavailable: 0 }
  const { maxSurge, maxUnavailable } = deployment.spec?.strategy?.rollingUpdate ?? {}
  const surge = scaledValue(maxSurge ?? '25%', wanted, 'up')
  const unavailable = Math.min(scaledValue(maxUnavailable ?? '25%', wanted, 'down'), wanted)
  return { wanted, maxSurge: surge, maxUnavailable: surge === 0 && unavailable === 0 && wanted > 0 ? 1 : unavailable }
}

export function isRolling(deployment: Deployment): boolean {
  return (deployment.spec?.strategy?.type ?? 'RollingUpdate') === 'RollingUpdate'
}
