/** Computes the revision numbers and annotations of a Deployment's ReplicaSets. */
import { cloneJson } from '../../api/clone-json.js'
import type { Deployment, ReplicaSet } from '../../api/types/apps-v1.js'
import { controllerReference } from '../../api/owner.js'
import { schedulingAnnotations } from '../../api/scheduling-annotations.js'
import { hashOf } from '../common/pod-template.js'
import { boundsOf } from './bounds.js'
import { annotations, podTemplateHashLabel, revisionOf } from './replica-sets.js'

/** Annotations of the Deployment that its ReplicaSets do not inherit. */
const notInherited = new Set<string>([...Object.values(annotations), ...schedulingAnnotations])
export const deploymentKind = { group: 'apps', version: 'v1', kind: 'Deployment' } as const

/** Returns the annotations that are copied between a Deployment and its ReplicaSets. */
export function inheritedAnnotations(all: Readonly<Record<string, string>> = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(all).filter(([key]) => !notInherited.has(key)))
}

/** Returns the annotations for the ReplicaSet of `revision`. A reused ReplicaSet keeps its earlier revisions in the history annotation. */
export function annotationsFor(deployment: Deployment, set: ReplicaSet | undefined, revision: bigint): Record<string, string> {
  const next: Record<string, string> = { ...set?.metadata.annotations, ...inheritedAnnotations(deployment.metadata.annotations) }
  const before = set ? revisionOf(set) : 0n
  if (before < revision) {
    next[annotations.revision] = String(revision)
    if (before > 0n) {
      const history = next[annotations.revisionHistory]
      next[annotations.revisionHistory] = history ? `${history},${before}` : String(before)
    }
  }
  return next
}

/** Returns the annotations that record the Deployment's size when a ReplicaSet is scaled. Proportional scaling reads them. */
export function sizeAnnotations(deployment: Deployment): Record<string, string> {
  const { wanted, maxSurge } = boundsOf(deployment)
  return { [annotations.desiredReplicas]: String(wanted), [annotations.maxReplicas]: String(wanted + maxSurge) }
}

/** The limit of a DNS subdomain, which a ReplicaSet's name must be. */
const nameLengthMax = 253

/** The ReplicaSet for the Deployment's present template. Its name and label carry the template's hash. */
export function makeReplicaSet(deployment: Deployment, revision: bigint): ReplicaSet {
  const template = cloneJson(deployment.spec?.template ?? {})
  const hash = hashOf(deployment.spec?.template ?? {}, deployment.status?.collisionCount)
  const labels = { ...template.metadata?.labels, [podTemplateHashLabel]: hash }
  const { selector, minReadySeconds } = deployment.spec ?? { selector: {} }
  return {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata: {
      name: `${deployment.metadata.name?.slice(0, nameLengthMax - hash.length - 1)}-${hash}`,
      namespace: deployment.metadata.namespace,
      labels,
      annotations: { ...annotationsFor(deployment, undefined, revision), ...sizeAnnotations(deployment) },
      ownerReferences: [controllerReference(deployment, deploymentKind)],
    },
    spec: {
      replicas: 0,
      ...(minReadySeconds ? { minReadySeconds } : {}),
      selector: { ...selector, matchLabels: { ...selector?.matchLabels, [podTemplateHashLabel]: hash } },
      template: { ...template, metadata: { ...template.metadata, labels } },
    },
  }
}

export function nextRevision(sets: readonly ReplicaSet[]): bigint {
  return sets.map(revisionOf).reduce((most, revision) => (revision > most ? revision : most), 0n) + 1n
}
