/** Fields of features that are off in 1.36: they are dropped unless the object has them already. */
import { allContainers } from '../../../api/pods/containers.js'
import type { Pod, PodSpec, PodStatus, PodTemplate, PodTemplateSpec } from '../../../api/types/core-v1.js'
import type { CronJob } from '../../../api/types/batch-v1.js'
import type { StatefulSet } from '../../../api/types/apps-v1.js'
import type { Lease } from '../../../api/types/coordination-v1.js'
import type { CSIDriver } from '../../../api/types/storage-v1.js'
import type { UnknownObject } from '../../../api/object.js'
import type { Strategy } from '../strategy.js'

type SpecOf = (object: never) => PodSpec | undefined
const inTemplate: SpecOf = ({ spec }: { readonly spec?: { readonly template?: PodTemplateSpec } }) => spec?.template?.spec

/** Where each kind that makes pods says what they are like. */
const podSpecs: Readonly<Record<string, SpecOf>> = {
  '/pods': ({ spec }: Pod) => spec,
  '/podtemplates': ({ template }: PodTemplate) => template?.spec,
  '/replicationcontrollers': inTemplate,
  'apps/daemonsets': inTemplate,
  'apps/deployments': inTemplate,
  'apps/replicasets': inTemplate,
  'apps/statefulsets': inTemplate,
  'batch/jobs': inTemplate,
  'batch/cronjobs': ({ spec }: CronJob) => spec?.jobTemplate?.spec?.template?.spec,
}

type Drop = (object: UnknownObject, old?: UnknownObject) => void
const dropOwn: Readonly<Record<string, (object: never, old?: never) => void>> = {
  // MaxUnavailableStatefulSet (KEP-961)
  'apps/statefulsets': ({ spec }: StatefulSet, old?: StatefulSet) => {
    if (old?.spec?.updateStrategy?.rollingUpdate?.maxUnavailable === undefined) delete spec?.updateStrategy?.rollingUpdate?.maxUnavailable
  },
  // CoordinatedLeaderElection (KEP-4355)
  'coordination.k8s.io/leases': ({ spec }: Lease, old?: Lease) => {
    for (const name of ['preferredHolder', 'strategy'] as const) if (old?.spec?.[name] === undefined) delete spec?.[name]
  },
  // VolumeLimitScaling (KEP-5030)
  'storage.k8s.io/csidrivers': ({ spec }: CSIDriver, old?: CSIDriver) => {
    if (old?.spec?.preventPodSchedulingIfMissing === undefined) delete spec?.preventPodSchedulingIfMissing
  },
}

/** The same strategy, without disabled fields in its objects and their pods. */
export function withoutDisabledFields(strategy: Strategy): Strategy {
  const name = `${strategy.resource.group}/${strategy.resource.resource}`
  const specOf = podSpecs[name] as ((object: UnknownObject) => PodSpec | undefined) | undefined
  const drop = dropOwn[name] as Drop | undefined
  if (!specOf && !drop) return strategy
  return {
    ...strategy,
    ...(name === '/pods' ? { prepareForStatusUpdate: podStatusUpdate(strategy) } : {}),
    prepareForCreate(object, context) {
      drop?.(object)
      dropDisabled(specOf?.(object))
      strategy.prepareForCreate?.(object, context)
    },
    prepareForUpdate(object, old, context) {
      drop?.(object, old)
      dropDisabled(specOf?.(object), specOf?.(old))
      strategy.prepareForUpdate?.(object, old, context)
    },
  }
}

function podStatusUpdate({ prepareForStatusUpdate }: Strategy): Strategy['prepareForStatusUpdate'] {
  return (object, old, context) => {
    const [status, before] = [object, old].map((pod) => (pod as unknown as Pod).status)
    // DRANodeAllocatableResources (KEP-5517)
    if (!before?.nodeAllocatableResourceClaimStatuses) delete status?.nodeAllocatableResourceClaimStatuses
    // ImageVolumeWithDigest (KEP-4639)
    if (!mountsIn(before).some(({ volumeStatus }) => volumeStatus)) for (const mount of mountsIn(status)) delete mount.volumeStatus
    prepareForStatusUpdate?.(object, old, context)
  }
}

const mountsIn = (status: PodStatus | undefined) =>
  [status?.containerStatuses, status?.initContainerStatuses, status?.ephemeralContainerStatuses].flatMap((statuses = []) =>
    statuses.flatMap(({ volumeMounts = [] }) => volumeMounts),
  )

const projections = ['clusterTrustBundle', 'podCertificate'] as const
const sourcesOf = (spec: PodSpec) => (spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? [])

function dropDisabled(spec: PodSpec | undefined, old?: PodSpec): void {
  if (!spec) return
  // GenericWorkload (KEP-4671)
  if (spec.schedulingGroup && !old?.schedulingGroup) delete spec.schedulingGroup
  // ClusterTrustBundleProjection (KEP-3257), PodCertificateRequest (KEP-4317)
  if (spec.volumes?.some(({ projected }) => projected?.sources?.some((source) => source.clusterTrustBundle ?? source.podCertificate)))
    for (const name of projections)
      if (!old || !sourcesOf(old).some((before) => before[name])) for (const source of sourcesOf(spec)) delete source[name]
  // ContainerStopSignals (KEP-4960)
  if (old && allContainers(old).some(({ lifecycle }) => lifecycle?.stopSignal)) return
  for (const container of allContainers(spec)) {
    if (!container.lifecycle?.stopSignal) continue
    delete container.lifecycle.stopSignal
    if (!container.lifecycle.postStart && !container.lifecycle.preStop) delete container.lifecycle
  }
}
