/**
 * Maintains the EndpointSlices of every Service that has a selector, with separate slices for each IP family and set of ports. The garbage
 * collector deletes them with their Service.
 */
import type { IpFamily } from '../../api/ip.js'
import { findCondition } from '../../api/conditions.js'
import { keyOf } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { Node, Pod, Service } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { serviceNameLabel } from '../../api/well-known.js'
import { assert, messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { OwnWrites } from '../common/own-writes.js'
import { batched, changesEndpoints, isEndpoint } from '../common/service-pods.js'
import { Pace } from '../common/pace.js'
import { sameJson } from '../../api/same-json.js'
import { ServiceMembers } from '../common/service-members.js'
import { TriggerTimeTracker } from '../common/trigger-times.js'
import type { Controller, Outcome, View } from '../controller.js'
import { orderSlicePorts } from '../common/port-order.js'
import { endpointOf, familiesOf, portMapKey, portsOf } from './endpoints.js'
import { planSlices, managedByLabel, type PortGroup, type SliceChanges, sliceManager } from './slices.js'
import { TopologyRouting } from './topology-routing.js'
import { indexSlices, slicesOf, writeSlices } from './write-slices.js'

export interface EndpointSliceOptions {
  /** --max-endpoints-per-slice */
  readonly endpointsPerSliceMax?: number
  /** --endpointslice-updates-batch-period */
  readonly batchPeriodMs?: number
}

export function endpointSliceController({ endpointsPerSliceMax = 100, batchPeriodMs = 0 }: EndpointSliceOptions = {}): Controller {
  let state: ControllerState | undefined
  return {
    name: 'endpointslice-controller',
    eventSource: 'endpoint-slice-controller',
    watches: [
      {
        resource: resources.services,
        toKeys: (object) => state?.members.serviceKeys(object) ?? [],
        forget(key) {
          if (state) for (const each of [state.members, state.times, state.routing, state.pace]) each.forget(key)
        },
      },
      {
        resource: resources.pods,
        toKeys: (object, view) => batched(state?.members.podKeys(object as Pod) ?? [], batchPeriodMs, view),
        changed: changesEndpoints,
      },
      // A node update syncs only Services with topology aware routing. Other slices pick up a new zone when their pods change.
      {
        resource: resources.nodes,
        toKeys: (object, _view, change) => [
          ...(change === 'add' ? (state?.waiting.arrived(keyOf(object)) ?? []) : []),
          ...(state?.routing.nodesChanged() ?? []),
        ],
        changed: (object, old) => !sameJson(capacity(object as Node), capacity(old as Node)),
      },
      {
        resource: resources.endpointSlices,
        toKeys(object, _view, change) {
          if (object.metadata.labels?.[managedByLabel] !== sliceManager) return []
          const key = `${object.metadata.namespace}/${object.metadata.labels[serviceNameLabel]}`
          return state?.writes.seen(key, object, keyOf(object), change) ? [key] : []
        },
      },
    ],
    start(view) {
      indexSlices(view)
      state = {
        members: new ServiceMembers(view),
        times: new TriggerTimeTracker(),
        writes: new OwnWrites(),
        waiting: new WaitingForNodes(),
        routing: new TopologyRouting(view),
        pace: new Pace(view.clock),
      }
    },
    async reconcile(key, view): Promise<Outcome | void> {
      assert(state, 'reconcile before start')
      const { members, writes, pace } = state
      const service = view.lister<Service>(resources.services).get(key)
      if (!service) return writes.forget(key)
      if (service.spec?.type === 'ExternalName' || !service.spec?.selector) return undefined
      if (!writes.isCurrent(key, view.informer<EndpointSlice>(resources.endpointSlices))) return undefined
      const waitMs = pace.delayMs(key)
      if (waitMs > 0) return { requeueAfterMs: waitMs }
      const pods = members.of(service)
      if (await syncService(key, { service, pods, view, memory: state, max: endpointsPerSliceMax })) pace.ran(key, pods.length)
      return undefined
    },
  }
}

interface ControllerState {
  readonly members: ServiceMembers
  readonly times: TriggerTimeTracker
  readonly writes: OwnWrites
  readonly waiting: WaitingForNodes
  readonly routing: TopologyRouting
  readonly pace: Pace
}

interface Sync {
  readonly service: Service
  readonly pods: readonly Pod[]
  readonly view: View
  readonly memory: ControllerState
  readonly max: number
}

/** Returns whether any slice was written. */
async function syncService(key: string, { service, pods, view, memory, max }: Sync): Promise<boolean> {
  const { times, writes, waiting, routing } = memory
  const triggerTime = times.observe(key, service, pods)
  const slices = slicesOf(view, key, sliceManager).filter((slice) => !slice.metadata.deletionTimestamp)
  const { groupsOf, missingNodes } = group(service, pods, view)
  const families = familiesOf(service)
  const total: SliceChanges = {
    create: [],
    update: [],
    remove: slices.filter(({ addressType }) => !families.includes(addressType as IpFamily)),
  }
  for (const family of families) {
    const present = slices.filter(({ addressType }) => addressType === family)
    const changes = planSlices({ service, family, present, groups: groupsOf(family), max })
    const touched = new Set([...changes.update, ...changes.remove].map(({ metadata }) => metadata.name))
    const unchanged = present.filter(({ metadata }) => !touched.has(metadata.name))
    const hinted = routing.hinted(key, { service, family, changes, unchanged })
    total.create.push(...hinted.create)
    total.update.push(...hinted.update)
    total.remove.push(...hinted.remove)
  }
  // Create no slices for a terminating Service, because the garbage collector could miss them.
  if (service.metadata.deletionTimestamp) total.create = []
  try {
    await writeSlices(key, total, { view, writes, triggerTime })
  } catch (error) {
    const message = `Error updating Endpoint Slices for Service ${key}: ${messageOf(error)}`
    const about = { ...service, apiVersion: 'v1', kind: 'Service' }
    // A conflict only means that the cache was stale.
    if (!hasReason(error, 'Conflict')) view.events.event(about, 'Warning', 'FailedToUpdateEndpointSlices', message)
    throw error
  }
  for (const node of missingNodes) waiting.wait(key, node)
  return total.create.length + total.update.length + total.remove.length > 0
}

/** Returns the node fields that affect topology aware routing. */
const capacity = ({ metadata, status }: Node) => [metadata.labels, status?.allocatable?.cpu, findCondition({ status }, 'Ready')?.status]

interface Grouped {
  groupsOf(family: IpFamily): PortGroup[]
  /** The nodes that are not in the cache. Their pods were omitted. */
  readonly missingNodes: ReadonlySet<string>
}

/** Groups pods by their resolved ports. A pod on an unknown node is omitted unless publishNotReadyAddresses is set. */
function group(service: Service, pods: readonly Pod[], view: View): Grouped {
  const nodes = view.lister<Node>(resources.nodes)
  const byPorts = new Map<string, { ports: PortGroup['ports']; pods: Pod[] }>()
  const missingNodes = new Set<string>()
  for (const pod of pods) {
    if (!isEndpoint(pod, true)) continue
    const node = pod.spec?.nodeName ?? ''
    if (!nodes.get(node) && !service.spec?.publishNotReadyAddresses) {
      missingNodes.add(node)
      continue
    }
    const ports = portsOf(service, pod)
    const key = portMapKey(ports)
    const found = byPorts.get(key)
    if (found) found.pods.push(pod)
    else byPorts.set(key, { ports: orderSlicePorts(ports), pods: [pod] })
  }
  return {
    missingNodes,
    groupsOf: (family) =>
      [...byPorts.values()].map(({ ports, pods: members }) => ({
        ports,
        endpoints: members
          .map((pod) => endpointOf(service, pod, nodes.get(pod.spec?.nodeName ?? ''), family))
          .filter(({ addresses }) => addresses.length > 0),
      })),
  }
}

/** Services that left out a pod because the cache did not show its node. */
class WaitingForNodes {
  readonly #byNode = new Map<string, Set<string>>()

  wait(key: string, node: string): void {
    const keys = this.#byNode.get(node)
    if (keys) keys.add(key)
    else this.#byNode.set(node, new Set([key]))
  }

  /** Removes and returns the keys of the Services that were waiting for the node. */
  arrived(node: string): readonly string[] {
    const keys = this.#byNode.get(node)
    this.#byNode.delete(node)
    return keys ? [...keys] : []
  }
}
