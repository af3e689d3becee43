import type { Container } from '../../api/types/core-v1.js'
import type { ContainerStop } from '../pods/plan.js'
import type { PodRecord } from './pod-record.js'

/** The reason for stopping a container, which determines its event message and grace period. */
export type StopReason = ContainerStop['why'] | 'resized'

export const stopMessages: Readonly<Record<StopReason, (name: string) => string>> = {
  liveness: (name) => `Container ${name} failed liveness probe, will be restarted`,
  startup: (name) => `Container ${name} failed startup probe, will be restarted`,
  'image-changed': (name) => `Container ${name} definition changed, will be restarted`,
  'all-restart': () => 'killing',
  resized: (name) => `Container ${name} resize requires restart`,
  'pod-ends': (name) => `Stopping container ${name}`,
}

const defaultGraceSeconds = 30
/** A pod that no longer exists in the API gets upstream's minimum grace period. */
const leastGraceMs = 1_000

/** Returns a container's grace period. A failed probe can override the pod's value (KEP-2238), unless the pod is terminating. */
export function graceMsOf({ gone, isStatic, pod, podFailure }: PodRecord, container: Container, why: StopReason): number {
  if (podFailure?.graceSeconds !== undefined) return podFailure.graceSeconds * 1000
  if (gone && !isStatic) return leastGraceMs
  if (why === 'all-restart') return 0
  const probe = why === 'liveness' || why === 'startup' ? container[`${why}Probe`] : undefined
  const ofPod = pod.spec?.terminationGracePeriodSeconds ?? defaultGraceSeconds
  return (pod.metadata.deletionGracePeriodSeconds ?? probe?.terminationGracePeriodSeconds ?? ofPod) * 1000
}
