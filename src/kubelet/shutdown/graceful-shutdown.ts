import type { Pod } from '../../api/types/core-v1.js'
import type { NodeState } from '../nodes/node-object.js'
import type { PodFailure } from '../pods/status.js'

/**
 * Plans a graceful node shutdown (KEP-2000, KEP-2712). Pods terminate in groups from the lowest priority up, each with its own grace
 * period.
 */
export interface ShutdownPeriods {
  readonly shutdownGracePeriodMs: number
  readonly criticalGracePeriodMs: number
  readonly byPriority: readonly { readonly priority: number; readonly shutdownGracePeriodSeconds: number }[]
}

export interface ShutdownGroup {
  readonly pods: readonly Pod[]
  readonly graceSeconds: number
}

const systemCritical = 2_000_000_000

export function shutdownGroups(pods: readonly Pod[], periods: ShutdownPeriods): ShutdownGroup[] {
  const steps = stepsOf(periods)
  const groups = steps.map(({ graceSeconds }) => ({ pods: [] as Pod[], graceSeconds }))
  for (const pod of pods) {
    const priority = pod.spec?.priority ?? 0
    // Choose the highest group that does not exceed the pod's priority, or else the lowest group.
    const index = Math.max(
      0,
      steps.findLastIndex((step) => step.priority <= priority),
    )
    groups[index]?.pods.push(pod)
  }
  return groups.filter((group) => group.pods.length > 0)
}

function stepsOf({ shutdownGracePeriodMs, criticalGracePeriodMs, byPriority }: ShutdownPeriods) {
  if (byPriority.length > 0)
    return [...byPriority]
      .sort((a, b) => a.priority - b.priority)
      .map(({ priority, shutdownGracePeriodSeconds }) => ({ priority, graceSeconds: shutdownGracePeriodSeconds }))
  return [
    { priority: 0, graceSeconds: Math.floor((shutdownGracePeriodMs - criticalGracePeriodMs) / 1_000) },
    { priority: systemCritical, graceSeconds: Math.floor(criticalGracePeriodMs / 1_000) },
  ]
}

/** Returns how long the host's shutdown must be delayed. */
export function shutdownSeconds(periods: ShutdownPeriods): number {
  return stepsOf(periods).reduce((sum, { graceSeconds }) => sum + graceSeconds, 0)
}

/** Returns the failure for a pod that a shutdown terminates. The pod's own grace period applies if it is shorter. */
export function shutdownFailure(pod: Pod, graceSeconds: number): PodFailure {
  const message = 'Pod was terminated in response to imminent node shutdown.'
  return {
    reason: 'Terminated',
    message,
    disruption: message,
    graceSeconds: Math.min(graceSeconds, pod.spec?.terminationGracePeriodSeconds ?? 30),
  }
}

export const shutdownRejection: PodFailure = { reason: 'NodeShutdown', message: 'Pod was rejected as the node is shutting down.' }

export const shuttingDown: NodeState = { type: 'Ready', status: 'False', reason: 'KubeletNotReady', message: 'node is shutting down' }
