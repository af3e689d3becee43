/** Drops the fields of features that are off by default in Kubernetes. A field stays if the stored object already uses it. */
import type { UnknownObject } from '../../../api/object.js'
import type { Strategy } from '../strategy.js'

/** The path to each disabled field, which ends in the name of its feature gate. A step applies to every item of a list. */
interface Fields {
  readonly [name: string]: Fields | string
}

const fileOwner = { user: 'AtomicWriteVolumeUserFields' }
const files = { defaultUser: fileOwner.user, items: fileOwner }
const handler = { httpGet: { protocol: 'H2CContainerProbe' } }
const probe = { ...handler, grpc: { mode: 'GRPCContainerProbeTLS' } }
const container = {
  lifecycle: { stopSignal: 'ContainerStopSignals', postStart: handler, preStop: handler },
  livenessProbe: probe,
  readinessProbe: probe,
  startupProbe: probe,
  volumeMounts: { bindMountOptions: 'VolumeBindMountOptions' },
}
const projections = {
  clusterTrustBundle: fileOwner,
  configMap: files,
  downwardAPI: files,
  podCertificate: fileOwner,
  secret: files,
  serviceAccountToken: fileOwner,
}
const podSpec = {
  containers: container,
  ephemeralContainers: container,
  evictionResponders: 'EvictionRequestAPI',
  initContainers: container,
  schedulingGroup: 'GenericWorkload',
  volumes: {
    configMap: files,
    downwardAPI: files,
    emptyDir: { mode: 'EmptyDirVolumeMode' },
    projected: { defaultUser: fileOwner.user, sources: projections },
    secret: files,
  },
}
const containerStatus = { volumeMounts: { volumeStatus: 'ImageVolumeWithDigest' } }
const podStatus = {
  containerStatuses: containerStatus,
  ephemeralContainerStatuses: containerStatus,
  initContainerStatuses: containerStatus,
  nodeAllocatableResourceClaimStatuses: 'DRANodeAllocatableResources',
  volumeHealth: 'CSIVolumeHealth',
}
const template = { template: { spec: podSpec } }
const workload = { spec: template }
const job = { spec: { ...template, scheduling: 'WorkloadWithJob' } }
const deviceRequest = { derivedAttributes: 'DRADerivedAttributes' }
const claimSpec = { devices: { requests: { exactly: deviceRequest, firstAvailable: deviceRequest } } }
const nodeOperations = { skipNodeOperations: 'DRAOptionalNodeOperations' }

const disabledFields: Readonly<Record<string, Fields>> = {
  '/nodes': { spec: { podPreemptionPolicy: 'InPlacePodVerticalScalingSchedulerPreemption' } },
  '/persistentvolumeclaims': { status: { healthStatus: 'CSIVolumeHealth' } },
  '/pods': { spec: podSpec, status: podStatus },
  '/podtemplates': template,
  '/replicationcontrollers': workload,
  'apps/daemonsets': workload,
  'apps/deployments': workload,
  'apps/replicasets': workload,
  'apps/statefulsets': workload,
  'batch/cronjobs': { spec: { jobTemplate: job } },
  'batch/jobs': job,
  'coordination.k8s.io/leases': { spec: { preferredHolder: 'CoordinatedLeaderElection', strategy: 'CoordinatedLeaderElection' } },
  'resource.k8s.io/resourceclaims': { spec: claimSpec, status: { allocation: { devices: { results: nodeOperations } } } },
  'resource.k8s.io/resourceclaimtemplates': { spec: { spec: claimSpec } },
  'resource.k8s.io/resourceslices': {
    spec: {
      ...nodeOperations,
      devices: {
        consumesCounters: { compatibilityGroups: 'DRADeviceCompatibilityGroups' },
        nodeAllocatableResources: 'DRANodeAllocatableResources',
      },
      partitionTypeAttribute: 'DRAPartitionableDevicesType',
    },
  },
  'storage.k8s.io/csinodes': { status: { storageHealth: 'CSIVolumeHealth' } },
}

type Holder = Record<string, unknown>

/** Calls `found` for each disabled field that `value` has. */
function visit(value: unknown, fields: Fields, found: (gate: string, holder: Holder, name: string) => void): void {
  if (typeof value !== 'object' || value === null) return
  if (Array.isArray(value)) {
    for (const item of value) visit(item, fields, found)
    return
  }
  const holder = value as Holder
  for (const name in fields) {
    const member = holder[name]
    const inner = fields[name] as Fields | string
    if (member === undefined) continue
    if (typeof inner === 'string') found(inner, holder, name)
    else if (name === 'lifecycle') visitLifecycle(holder, inner, found)
    else visit(member, inner, found)
  }
}

/** Kubernetes removes a lifecycle that had nothing but a stop signal. */
function visitLifecycle(owner: Holder, fields: Fields, found: Parameters<typeof visit>[2]): void {
  const lifecycle = owner['lifecycle'] as Holder
  const hadSignal = lifecycle['stopSignal'] !== undefined
  visit(lifecycle, fields, found)
  if (hadSignal && Object.keys(lifecycle).length === 0) delete owner['lifecycle']
}

function drop(object: UnknownObject, old: UnknownObject | undefined, fields: Fields): void {
  let usedGates: Set<string> | undefined
  visit(object, fields, (gate, holder, name) => {
    if (!usedGates) {
      const used = new Set<string>()
      visit(old, fields, (each) => used.add(each))
      usedGates = used
    }
    if (!usedGates.has(gate)) delete holder[name]
  })
}

/** Returns the strategy with an additional step that drops the disabled fields of its kind. */
export function withoutDisabledFields(strategy: Strategy): Strategy {
  const fields = disabledFields[`${strategy.resource.group}/${strategy.resource.resource}`]
  if (!fields) return strategy
  const { status, ...rest } = fields
  const statusFields: Fields = status ? { status } : {}
  const subresources: Record<string, NonNullable<Strategy['subresources']>[string]> = {}
  for (const [name, subresource] of Object.entries(strategy.subresources ?? {}))
    subresources[name] = {
      ...subresource,
      prepareForUpdate(object, old, context) {
        drop(object, old, rest)
        subresource.prepareForUpdate(object, old, context)
      },
    }
  return {
    ...strategy,
    subresources,
    prepareForCreate(object, context) {
      drop(object, undefined, rest)
      strategy.prepareForCreate?.(object, context)
    },
    prepareForUpdate(object, old, context) {
      drop(object, old, rest)
      strategy.prepareForUpdate?.(object, old, context)
    },
    prepareForStatusUpdate(object, old, context) {
      drop(object, old, statusFields)
      strategy.prepareForStatusUpdate?.(object, old, context)
    },
  }
}
