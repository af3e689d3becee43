/** Drops the fields of features that are off by default in Kubernetes. A field stays if the stored object already uses it. */
import type { UnknownObject } from '../../../api/object.js'
import type { Strategy } from '../strategy.js'

/**
 * The path to each disabled field, which ends in the name of its feature gate. A step applies to every item of a list, and the step
 * `*` stands for every key of a map.
 */
interface Fields {
  readonly [name: string]: Fields | string
}

const container = {
  hostCgroupNamespace: 'CgroupNamespacesSupport',
  securityContext: { cgroupOptions: 'CgroupOptions' },
  volumeMounts: { bindMountOptions: 'VolumeBindMountOptions' },
}
const podSpec = {
  containers: container,
  ephemeralContainers: container,
  evictionResponders: 'EvictionRequestAPI',
  initContainers: container,
  podNetwork: 'NetworkIsolatedPods',
  schedulingGroup: 'GenericWorkload',
}
const containerStatus = { volumeMounts: { volumeStatus: 'ImageVolumeWithDigest' } }
const podStatus = {
  containerStatuses: containerStatus,
  ephemeralContainerStatuses: containerStatus,
  initContainerStatuses: containerStatus,
  extraNodeAllocatableResources: 'DRANodeAllocatableResources',
  // DynamicNodeLocalEphemeralVolumes, which also uses this list, is off too.
  volumeStatuses: 'CSIVolumeHealth',
}
const template = { template: { spec: podSpec } }
const workload = { spec: template }
const job = { spec: { ...template, podFailurePolicy: { rules: { name: 'PodFailurePolicyName' } }, scheduling: 'WorkloadWithJob' } }
const deviceRequest = { derivedAttributes: 'DRADerivedAttributes' }
const claimSpec = { devices: { requests: { exactly: deviceRequest, firstAvailable: deviceRequest } } }
const sharedCapacity = 'DRASharedConsumableCapacity'

const disabledFields: Readonly<Record<string, Fields>> = {
  '/nodes': { status: { runtimeHandlers: { features: { cgroupNamespaces: 'CgroupNamespacesSupport' } } } },
  '/persistentvolumeclaims': { status: { healthStatus: 'CSIVolumeHealth' } },
  '/pods': { spec: podSpec, status: podStatus },
  '/podtemplates': template,
  '/replicationcontrollers': workload,
  'apps/daemonsets': workload,
  'apps/deployments': { spec: { ...template, scheduling: 'WorkloadWithDeployment' } },
  'apps/replicasets': workload,
  'apps/statefulsets': workload,
  'batch/cronjobs': { spec: { jobTemplate: job } },
  'batch/jobs': job,
  'coordination.k8s.io/leases': { spec: { preferredHolder: 'CoordinatedLeaderElection', strategy: 'CoordinatedLeaderElection' } },
  'resource.k8s.io/deviceclasses': { spec: { extendedResourceRequest: 'DRAExtendedResourceCapacity' } },
  'resource.k8s.io/resourceclaims': {
    spec: claimSpec,
    status: { allocation: { devices: { results: { consumedCounters: sharedCapacity } } } },
  },
  'resource.k8s.io/resourceclaimtemplates': { spec: { spec: claimSpec } },
  'resource.k8s.io/resourceslices': {
    spec: {
      devices: {
        consumesCounters: { compatibilityGroups: 'DRADeviceCompatibilityGroups', counters: { '*': { valueFrom: sharedCapacity } } },
        nodeAllocatableResources: 'DRANodeAllocatableResources',
      },
      partitionTypeAttribute: 'DRAPartitionableDevicesType',
      sharedCounters: { counters: { '*': { consumptionPolicy: sharedCapacity } } },
    },
  },
  'storage.k8s.io/csinodes': { spec: { driverRegistrations: 'CSIControllerGetNodeInfo' }, status: { storageHealth: 'CSIVolumeHealth' } },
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
    const member = name === '*' ? Object.values(holder) : holder[name]
    const inner = fields[name] as Fields | string
    if (member === undefined) continue
    if (typeof inner === 'string') found(inner, holder, name)
    else visit(member, inner, found)
  }
}

function drop(object: UnknownObject, old: UnknownObject | undefined, fields: Fields): void {
  let usedGates: Set<string> | undefined
  visit(object, fields, (gate, holder, name) => {
    // Validation rejects the other values. Dropping `Isolated` would connect a pod that asked for no network.
    if (name === 'podNetwork' && holder[name] !== 'Default') return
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
      // A Node is created with its status.
      drop(object, undefined, fields)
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
