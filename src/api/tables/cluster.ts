/** The table cells of CRDs, trust bundles, pod certificates, device taint rules and storage migrations. */
import type { CustomResourceDefinition } from '../types/apiextensions-v1.js'
import type { ClusterTrustBundle, PodCertificateRequest } from '../types/certificates-v1.js'
import type { DeviceTaintRule } from '../types/resource-v1.js'
import type { StorageVersionMigration } from '../types/storagemigration-v1.js'
import { outcomeOf } from '../validation/certificates/pod-certificate-request.js'
import { ageOf } from './human-duration.js'

export function crdCells({ metadata, spec, status }: CustomResourceDefinition): unknown[] {
  const versions = spec.versions.filter(({ served }) => served).map(({ name, storage }) => (storage ? `${name}(storage)` : name))
  const isEstablished = status?.conditions?.some((condition) => condition.type === 'Established' && condition.status === 'True') ?? false
  const { kind, shortNames = [] } = spec.names
  return [
    metadata.name,
    spec.scope,
    versions.sort().join(','),
    metadata.creationTimestamp,
    spec.group,
    kind,
    shortNames.join(','),
    isEstablished,
  ]
}

export function trustBundleCells({ metadata, spec }: ClusterTrustBundle): unknown[] {
  return [metadata.name, spec.signerName || '<none>']
}

export function podCertificateRequestCells(request: PodCertificateRequest): unknown[] {
  const { podName, serviceAccountName, nodeName, signerName, unverifiedUserAnnotations = {} } = request.spec
  const annotations = Object.entries(unverifiedUserAnnotations).map(([key, value]) => `${key}=${value}`)
  const state = outcomeOf(request) ?? 'Pending'
  return [request.metadata.name, podName, serviceAccountName, nodeName, signerName, state, annotations.sort().join(',') || '<none>']
}

export function deviceTaintRuleCells({ metadata, spec: { taint } }: DeviceTaintRule): unknown[] {
  return [metadata.name, taint.key, taint.value ?? '', taint.effect, ageOf(taint.timeAdded), ageOf(metadata.creationTimestamp)]
}

export function migrationCells({ metadata, spec, status }: StorageVersionMigration): unknown[] {
  const { resource, group } = spec?.resource ?? {}
  const state = status?.conditions?.findLast(
    ({ type, status: value }) => value === 'True' && ['Running', 'Failed', 'Succeeded'].includes(type),
  )
  return [metadata.name, group ? `${resource}.${group}` : resource, state?.type ?? 'Unknown']
}
