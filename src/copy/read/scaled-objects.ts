/** KEDA scales a workload through a HorizontalPodAutoscaler that it creates for a ScaledObject. A rehearsal gets that autoscaler. */
import type { KubeObject, UnknownObject } from '../../api/object.js'
import { isRecord } from '../../base/record.js'
import { decidingKindLike } from '../omissions.js'

const scaledObjectType = { apiVersion: 'keda.sh/v1alpha1', kind: 'ScaledObject' }
const nameLabel = 'scaledobject.keda.sh/name'
const namePrefix = 'keda-hpa-'
const defaultMaxReplicas = 100
/** KEDA holds the workload at this number of replicas, whatever its limits. */
const pausedAnnotation = 'autoscaling.keda.sh/paused-replicas'

interface ScaledObjectSpec {
  readonly scaleTargetRef?: object
  readonly minReplicaCount?: unknown
  readonly maxReplicaCount?: unknown
  readonly advanced?: { readonly horizontalPodAutoscalerConfig?: { readonly name?: string } }
}

/** Returns the autoscaler of a ScaledObject, and any other manifest as it is. One without a target is a patch, and gets no defaults. */
export function withoutScaledObject(manifest: UnknownObject): UnknownObject {
  const { apiVersion, kind, metadata, spec } = manifest
  if (apiVersion !== scaledObjectType.apiVersion || kind !== scaledObjectType.kind || !isRecord(spec)) return manifest
  const paused = Number(metadata.annotations?.[pausedAnnotation])
  const limits = paused > 0 ? { minReplicaCount: paused, maxReplicaCount: paused } : {}
  const { scaleTargetRef, minReplicaCount, maxReplicaCount, advanced }: ScaledObjectSpec = { ...spec, ...limits }
  const { apiVersion: targetVersion = 'apps/v1', kind: targetKind = 'Deployment', name }: Record<string, unknown> = { ...scaleTargetRef }
  const defaults = {
    scaleTargetRef: { apiVersion: targetVersion, kind: decidingKindLike(String(targetKind)) ?? targetKind, name },
    minReplicas: 1,
    maxReplicas: defaultMaxReplicas,
  }
  return {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: {
      ...(metadata.namespace ? { namespace: metadata.namespace } : {}),
      name: advanced?.horizontalPodAutoscalerConfig?.name || `${namePrefix}${metadata.name}`,
      labels: { [nameLabel]: metadata.name ?? '', 'app.kubernetes.io/managed-by': 'keda-operator' },
    },
    spec: {
      ...(scaleTargetRef ? defaults : {}),
      // KEDA itself scales between 0 and 1.
      ...(minReplicaCount === undefined ? {} : { minReplicas: minReplicaCount || 1 }),
      ...(maxReplicaCount === undefined ? {} : { maxReplicas: maxReplicaCount }),
    },
  }
}

export function isKedaAutoscaler({ metadata }: KubeObject): boolean {
  return metadata.labels?.[nameLabel] !== undefined
}

/** Returns the ScaledObject of an autoscaler, if a patch of it would lead back to that autoscaler. */
export function scaledObjectOf({ metadata: { namespace, name, labels } }: KubeObject): KubeObject | undefined {
  const owner = labels?.[nameLabel]
  return name === `${namePrefix}${owner}` ? { ...scaledObjectType, metadata: { namespace, name: owner } } : undefined
}
