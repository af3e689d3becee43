/** Finds a Deployment's new ReplicaSet, and reads the replica counts and annotations of its ReplicaSets. */
import { withDefaultGrpcServices } from '../../api/pods/grpc-probes.js'
import type { Deployment, ReplicaSet } from '../../api/types/apps-v1.js'
import type { PodTemplateSpec } from '../../api/types/core-v1.js'
import { samePodTemplate } from '../../api/quantity-forms.js'
import { parseInt64 } from '../common/int64.js'

export const podTemplateHashLabel = 'pod-template-hash'
export const annotations = {
  revision: 'deployment.kubernetes.io/revision',
  revisionHistory: 'deployment.kubernetes.io/revision-history',
  desiredReplicas: 'deployment.kubernetes.io/desired-replicas',
  maxReplicas: 'deployment.kubernetes.io/max-replicas',
  rollbackTo: 'deprecated.deployment.rollback.to',
  lastApplied: 'kubectl.kubernetes.io/last-applied-configuration',
} as const

/** Sorts oldest first and breaks ties by name, so that the order is deterministic. */
export function byAge(a: ReplicaSet, b: ReplicaSet): number {
  const [left, right] = [a.metadata.creationTimestamp ?? '', b.metadata.creationTimestamp ?? '']
  return left === right ? compareText(a.metadata.name, b.metadata.name) : compareText(left, right)
}

const compareText = (a = '', b = '') => (a < b ? -1 : a > b ? 1 : 0)

/** Returns the oldest ReplicaSet that has the Deployment's template. */
export function findNewReplicaSet(deployment: Deployment, sets: readonly ReplicaSet[]): ReplicaSet | undefined {
  return [...sets].sort(byAge).find((set) => sameTemplate(set.spec?.template, deployment.spec?.template))
}

/** Compares templates, ignoring the pod-template-hash label. */
export function sameTemplate(a: PodTemplateSpec | undefined, b: PodTemplateSpec | undefined): boolean {
  return samePodTemplate(withDefaultGrpcServices(withoutHash(a)), withDefaultGrpcServices(withoutHash(b)))
}

export function withoutHash(template: PodTemplateSpec | undefined): PodTemplateSpec | undefined {
  if (!template?.metadata?.labels?.[podTemplateHashLabel]) return template
  const { [podTemplateHashLabel]: _hash, ...labels } = template.metadata.labels
  return { ...template, metadata: { ...template.metadata, labels: Object.keys(labels).length ? labels : undefined } }
}

export const replicasOf = (set: ReplicaSet): number => set.spec?.replicas ?? 1
export const totalReplicas = (sets: readonly ReplicaSet[]): number => sets.reduce((sum, set) => sum + replicasOf(set), 0)
export const availableOf = (set: ReplicaSet): number => set.status?.availableReplicas ?? 0
export const totalOf = (
  sets: readonly ReplicaSet[],
  field: 'replicas' | 'readyReplicas' | 'availableReplicas' | 'terminatingReplicas',
): number => sets.reduce((sum, set) => sum + (set.status?.[field] ?? 0), 0)

/** Returns the revision, or 0 if there is none. It is a bigint because an adopted ReplicaSet can have any int64. */
export function revisionOf(object: { metadata: { annotations?: Record<string, string> } }): bigint {
  return parseInt64(object.metadata.annotations?.[annotations.revision] ?? '') ?? 0n
}
