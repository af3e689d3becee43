/** Lets a pod only onto nodes with room for what it requests, and ranks nodes by how full they would be. */
import { resourcesOfClass } from '../../../api/pods/extended-resources.js'
import type { Node } from '../../../api/types/core-v1.js'
import type { DeviceClass } from '../../../api/types/resource-v1.js'
import { amountOf } from '../../cache/requests.js'
import type { PodInfo } from '../../cache/pod-info.js'
import type { NodeTable, ResourceColumn } from '../../cache/node-table.js'
import type { NodeSet } from '../../framework/node-set.js'
import { nodeHint, objectHint } from '../../framework/events.js'
import { always, hints, type Plugin } from '../../framework/plugin.js'
import type { NodeStatus } from '../../framework/status.js'
import type { Devices } from '../dynamic-resources/devices.js'
import type { ClassOfResource } from '../dynamic-resources/extended-claim.js'
import { type ScoringStrategy, scoreNodes, strategyScorer } from './scoring.js'

const name = 'NodeResourcesFit'

export interface NodeResourcesFitArgs {
  readonly ignoredResources?: readonly string[]
  readonly ignoredResourceGroups?: readonly string[]
  readonly scoringStrategy?: ScoringStrategy
}

interface Demand {
  readonly resource: string
  readonly amount: number
  /** The reason for rejecting a node that has less. */
  readonly reason: string
  /** Undefined if no node has the resource. */
  readonly column: ResourceColumn | undefined
  /** Whether DRA devices can provide the resource (KEP-5004). DynamicResources then checks the nodes that have no allocatable amount. */
  readonly mayBeDevices: boolean
}

export function nodeResourcesFit(args: NodeResourcesFitArgs, devices: Pick<Devices, 'classOf' | 'counter'>): Plugin {
  const { classOf } = devices
  const ignored = new Set(args.ignoredResources)
  const ignoredGroups = new Set(args.ignoredResourceGroups)
  const isIgnored = (resource: string) => {
    const slash = resource.indexOf('/')
    return slash > 0 && (ignored.has(resource) || ignoredGroups.has(resource.slice(0, slash)))
  }
  const scorer = strategyScorer(args.scoringStrategy)
  return {
    name,
    events: hints({
      NodeAdd: grown(classOf),
      NodeUpdateNodeAllocatable: (pod, event) => grown(classOf)(pod, event) || outgrewNomination(pod, event),
      DeviceClassAdd: providesRequested,
      DeviceClassUpdate: providesRequested,
      // Any deletion frees a pod slot, and often the missing resource too.
      AssignedPodDelete: always,
      AssignedPodUpdate: (pod, event) => event.kind === 'AssignedPodUpdate' && frees(event.pod, event.old, wantedBy(pod)),
      PodUpdate: (_, event) => event.kind === 'PodUpdate' && frees(event.pod, event.old, wantedBy(event.old)),
    }),
    preFilter(pod, { nodes }) {
      const demands = demandsOf(pod, nodes, classOf).filter(({ resource }) => !isIgnored(resource))
      const statuses: NodeStatus[] = []
      return { filter: (set) => filterFit(set, nodes, demands, statuses) }
    },
    score: (pod, slots, { nodes }, into) => {
      scoreNodes({ pod, slots, nodes, into, devices }, scorer)
      return true
    },
  }
}

function demandsOf({ requests }: PodInfo, nodes: NodeTable, classOf: ClassOfResource): Demand[] {
  const demands: Demand[] = []
  const add = (resource: string, amount: number, column: ResourceColumn | undefined, mayBeDevices = false) => {
    if (amount > 0) demands.push({ resource, amount, reason: `Insufficient ${resource}`, column, mayBeDevices })
  }
  add('cpu', requests.milliCpu, nodes.cpu)
  add('memory', requests.memory, nodes.memory)
  add('ephemeral-storage', requests.ephemeralStorage, nodes.ephemeralStorage)
  for (const [resource, amount] of requests.scalars ?? []) add(resource, amount, nodes.column(resource), classOf(resource) !== undefined)
  return demands
}

function filterFit(set: NodeSet, nodes: NodeTable, demands: readonly Demand[], statuses: NodeStatus[]): void {
  const { podsAllocatable, pods } = nodes
  set.keep((slot) => {
    let lacking: string[] | undefined
    let isUnresolvable = false
    if ((pods[slot] as PodInfo[]).length + 1 > (podsAllocatable[slot] as number)) (lacking ??= []).push('Too many pods')
    for (let i = 0; i < demands.length; i++) {
      const { reason, amount, column, mayBeDevices } = demands[i] as Demand
      const allocatable = column ? (column.allocatable[slot] as number) : 0
      const requested = column ? (column.requested[slot] as number) : 0
      if (amount <= allocatable - requested || (mayBeDevices && allocatable === 0)) continue
      ;(lacking ??= []).push(reason)
      // The pod would not fit even on the empty node, so preemption cannot help.
      if (amount > allocatable) isUnresolvable = true
    }
    return lacking && sharedStatus(statuses, isUnresolvable ? 'unresolvable' : 'unschedulable', lacking)
  })
}

/** Returns the equal status from `known`, or adds it. The nodes reject one pod for only a few combinations of reasons. */
function sharedStatus(known: NodeStatus[], code: NodeStatus['code'], reasons: readonly string[]): NodeStatus {
  for (const each of known)
    if (each.code === code && each.reasons.length === reasons.length && each.reasons.every((reason, at) => reason === reasons[at]))
      return each
  const status = { plugin: name, code, reasons }
  known.push(status)
  return status
}

/** Requeues the pod if a new or enlarged node could fit it when empty. The filter checks the actual free resources. */
const grown = (classOf: ClassOfResource) =>
  nodeHint((pod, node, old) => {
    const has = ({ status }: Node, resource: string) => amountOf(resource, status?.allocatable?.[resource] ?? '0')
    const mayHaveDevices = (resource: string) => has(node, resource) === 0 && classOf(resource) !== undefined
    const wanted = [...wantedBy(pod), ['pods', 1] as const]
    return (
      wanted.every(([resource, amount]) => amount <= has(node, resource) || mayHaveDevices(resource)) &&
      (!old || wanted.some(([resource]) => has(node, resource) > has(old, resource) || mayHaveDevices(resource)))
    )
  })

/** Requeues the pod if its nominated node has become too small, so that it can preempt elsewhere without waiting for its victims. */
const outgrewNomination = nodeHint((pod, node, old) => {
  if (!old || pod.nominatedNodeName !== node.metadata.name) return false
  const fitsEmpty = ({ status }: Node) =>
    wantedBy(pod).every(
      ([resource, amount]) => resource.includes('/') || amount <= amountOf(resource, status?.allocatable?.[resource] ?? '0'),
    )
  return fitsEmpty(old) && !fitsEmpty(node)
})

/** Requeues the pod if a DeviceClass starts to provide a resource that the pod requests. */
const providesRequested = objectHint<DeviceClass>(({ requests }, now, before) => {
  const known = before ? resourcesOfClass(before) : []
  return resourcesOfClass(now).some((resource) => requests.scalars?.has(resource) && !known.includes(resource))
})

function wantedBy({ requests }: PodInfo): (readonly [resource: string, amount: number])[] {
  const { milliCpu, memory, ephemeralStorage, scalars = [] } = requests
  const all = [['cpu', milliCpu], ['memory', memory], ['ephemeral-storage', ephemeralStorage], ...scalars] as const
  return all.filter(([, amount]) => amount > 0)
}

/** Returns whether the update lowered the pod's request for any resource in `wanted`. */
function frees(pod: PodInfo, old: PodInfo, wanted: ReturnType<typeof wantedBy>): boolean {
  const taken = new Map(wantedBy(pod))
  const before = new Map(wantedBy(old))
  return wanted.some(([resource]) => (taken.get(resource) ?? 0) < (before.get(resource) ?? 0))
}
