/** Builds a ResourceClaim's allocation result from the chosen devices. */
import type { NodeSelector, NodeSelectorRequirement } from '../../../api/types/core-v1.js'
import type {
  AllocationResult,
  DeviceAllocationConfiguration,
  DeviceClass,
  DeviceRequestAllocationResult,
  DeviceToleration,
  ResourceClaim,
} from '../../../api/types/resource-v1.js'
import type { Capacities } from './capacity.js'
import type { PooledDevice } from './pools.js'

export interface ChosenDevice extends PooledDevice {
  /** "REQUEST" or "REQUEST/SUBREQUEST". */
  readonly request: string
  readonly deviceClass: DeviceClass
  readonly adminAccess?: boolean
  readonly tolerations?: readonly DeviceToleration[]
  /** Set for a device that allows multiple allocations. */
  readonly share?: { readonly id: string; readonly consumed: Capacities }
}

export function allocationOf(claim: ResourceClaim, chosen: readonly ChosenDevice[], node: string): AllocationResult {
  const config = [...classConfig(chosen), ...claimConfig(claim, chosen)].map((entry) => withoutFullRequestList(entry, chosen))
  const nodeSelector = nodeSelectorOf(chosen, node)
  return {
    devices: {
      results: chosen.map(resultOf),
      ...(config.length > 0 ? { config } : {}),
    },
    ...(nodeSelector ? { nodeSelector } : {}),
  }
}

function resultOf({ request, device, slice, adminAccess, tolerations, share }: ChosenDevice): DeviceRequestAllocationResult {
  const { bindingConditions, bindingFailureConditions } = device
  const { skipNodeOperations } = slice.spec
  return {
    request,
    driver: slice.spec.driver,
    pool: slice.spec.pool.name,
    device: device.name,
    ...(adminAccess ? { adminAccess } : {}),
    ...(tolerations?.length ? { tolerations: [...tolerations] } : {}),
    ...(bindingConditions?.length ? { bindingConditions } : {}),
    ...(bindingFailureConditions?.length ? { bindingFailureConditions } : {}),
    ...(skipNodeOperations?.length ? { skipNodeOperations } : {}),
    ...(share ? { shareID: share.id } : {}),
    ...(share && Object.keys(share.consumed).length > 0 ? { consumedCapacity: { ...share.consumed } } : {}),
  }
}

/** Omits the requests of an entry that applies to all of them, which means the same. */
function withoutFullRequestList(entry: DeviceAllocationConfiguration, chosen: readonly ChosenDevice[]): DeviceAllocationConfiguration {
  const { requests = [], ...forAll } = entry
  const isListed = ({ request }: ChosenDevice) => requests.includes(request) || requests.includes(request.split('/')[0] as string)
  return chosen.every(isListed) ? forAll : entry
}

/** Returns the configuration of each DeviceClass once, with all requests that use the class. */
function classConfig(chosen: readonly ChosenDevice[]): DeviceAllocationConfiguration[] {
  const byClass = new Map<DeviceClass, Set<string>>()
  for (const { deviceClass, request } of chosen) byClass.set(deviceClass, (byClass.get(deviceClass) ?? new Set()).add(request))
  return [...byClass].flatMap(([{ spec }, requests]) =>
    (spec.config ?? []).map((config) => ({ ...config, source: 'FromClass' as const, requests: [...requests] })),
  )
}

/** Returns the claim's configuration, without the entries for alternatives that were not chosen. */
function claimConfig({ spec }: ResourceClaim, chosen: readonly ChosenDevice[]): DeviceAllocationConfiguration[] {
  const taken = new Set(chosen.flatMap(({ request }) => [request, request.split('/')[0] as string]))
  return (spec.devices?.config ?? [])
    .filter(({ requests }) => !requests?.length || requests.some((request) => taken.has(request)))
    .map((config) => ({ ...config, source: 'FromClaim' as const }))
}

/** Returns the selector for the nodes that can use the devices, or undefined if all nodes can. */
function nodeSelectorOf(chosen: readonly ChosenDevice[], node: string): NodeSelector | undefined {
  const matchFields: NodeSelectorRequirement[] = []
  const matchExpressions: NodeSelectorRequirement[] = []
  const add = (to: NodeSelectorRequirement[], more: readonly NodeSelectorRequirement[] = []) => {
    for (const each of more) if (!to.some((known) => JSON.stringify(known) === JSON.stringify(each))) to.push(each)
  }
  for (const { device, slice } of chosen) {
    const { nodeName, nodeSelector } = slice.spec.perDeviceNodeSelection ? device : slice.spec
    if (nodeName || device.bindsToNode)
      return { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }] }
    const [term] = nodeSelector?.nodeSelectorTerms ?? []
    add(matchFields, term?.matchFields)
    add(matchExpressions, term?.matchExpressions)
  }
  if (matchFields.length + matchExpressions.length === 0) return undefined
  return {
    nodeSelectorTerms: [
      { ...(matchFields.length > 0 ? { matchFields } : {}), ...(matchExpressions.length > 0 ? { matchExpressions } : {}) },
    ],
  }
}
