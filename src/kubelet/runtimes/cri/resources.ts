import type { AnyContainer } from '../../../api/pods/containers.js'
import { quantityMilliValue, quantityValue } from '../../../api/quantity.js'
import { podUsage } from '../../../api/resource-usage/pod.js'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import { cpuQuotaUs, cpuShares } from '../../cgroups/limits.js'
import { isSidecar } from '../../pods/containers.js'
import { isCritical } from '../../pods/critical.js'
import { unitsOf } from '../../pods/node-usage.js'
import { qosClassOf } from '../../../api/pods/qos.js'
import type { Resources } from './api/types.js'

/** Converts a container's requests and limits to CRI resources, with upstream's formulas. */
export interface NodeResources {
  readonly memoryBytes: number
  readonly cgroupVersion: 1 | 2
  /** The swap that containers share, which is 0 with NoSwap. It is undefined if cgroups have no memory.swap.max. */
  readonly swapBytes?: number | undefined
  /** The singleProcessOOMKill setting. */
  readonly killsSingleProcess?: boolean
  /** The cpuCFSQuota setting, which defaults to true. */
  readonly enforcesQuota?: boolean
  readonly cpuPeriodUs?: number
}

const periodUs = 100_000
const guaranteedScore = -997
const bestEffortScore = 1000

export function resourcesOf(pod: Pod, container: AnyContainer, node: NodeResources): Resources {
  const { requests = {}, limits = {} } = ('resources' in container ? container.resources : undefined) ?? {}
  // A container without a limit inherits the pod-level limit (KEP-2837).
  const whole = pod.spec?.resources?.limits ?? {}
  const cpuLimit = quantityMilliValue(limits.cpu) || quantityMilliValue(whole.cpu)
  // Shares come from the request, which defaults to the limit.
  const cpu = requests.cpu === undefined ? cpuLimit : quantityMilliValue(requests.cpu)
  const memoryLimit = quantityValue(limits.memory) || quantityValue(whole.memory)
  const hugepages = Object.entries(limits).filter(([name]) => name.startsWith('hugepages-'))
  const { enforcesQuota = true, cpuPeriodUs = periodUs } = node
  const swap = swapOf(pod, quantityValue(requests.memory), quantityValue(limits.memory), node)
  const unified = {
    // As upstream, an OOM kill on cgroup v2 kills all of the container's processes by default.
    ...(node.killsSingleProcess ? {} : { 'memory.oom.group': '1' }),
    ...(node.swapBytes === undefined ? {} : { 'memory.swap.max': String(swap) }),
  }
  return {
    cpuShares: cpuShares(cpu),
    ...(enforcesQuota && cpuLimit > 0 ? { cpuPeriod: cpuPeriodUs, cpuQuota: cpuQuotaUs(cpuLimit, cpuPeriodUs) } : {}),
    ...(memoryLimit > 0 ? { memoryLimitInBytes: memoryLimit, memorySwapLimitInBytes: memoryLimit + swap } : {}),
    oomScoreAdj: oomScoreOf(pod, container, node.memoryBytes),
    hugepageLimits: hugepages.map(([name, value]) => ({ pageSize: pageSizeOf(name), limit: quantityValue(value) })),
    ...(node.cgroupVersion === 2 ? { unified } : {}),
  }
}

export function usesSwap(pod: Pod, { resources }: Container, node: NodeResources): boolean {
  return swapOf(pod, quantityValue(resources?.requests?.memory), quantityValue(resources?.limits?.memory), node) > 0
}

/** Returns a container's share of the swap, which is its share of the node's memory (KEP-2400). */
function swapOf(pod: Pod, request: number, limit: number, { memoryBytes, swapBytes = 0 }: NodeResources): number {
  if (swapBytes === 0 || isCritical(pod) || qosClassOf(pod) !== 'Burstable' || request === limit || request > memoryBytes) return 0
  return Math.floor((request / memoryBytes) * swapBytes)
}

/**
 * Returns oom_score_adj, which makes the kernel first kill containers that exceed their requests. Pod-level requests beyond those of the
 * containers are split equally (KEP-2837). A sidecar is not killed before the app containers (KEP-753).
 */
export function oomScoreOf(pod: Pod, container: AnyContainer, memoryBytes: number): number {
  if (isNodeCritical(pod)) return guaranteedScore
  const qos = pod.status?.qosClass ?? qosClassOf(pod)
  if (qos === 'Guaranteed') return guaranteedScore
  if (qos === 'BestEffort') return bestEffortScore
  const { containers = [], initContainers = [] } = pod.spec ?? {}
  const own = 'resources' in container ? memoryRequest(container) : 0
  const serves = initContainers.some((each) => each.name === container.name && isSidecar(each))
  const served = serves ? Math.min(...containers.map(memoryRequest)) : 0
  const requested = Math.max(own, served) + shareOfWhole(pod)
  const score = memoryBytes > 0 ? bestEffortScore - Math.floor((1000 * requested) / memoryBytes) : bestEffortScore - 1
  return Math.min(Math.max(score, bestEffortScore + guaranteedScore), bestEffortScore - 1)
}

function memoryRequest({ resources }: Container): number {
  return quantityValue(resources?.requests?.memory)
}

function shareOfWhole(pod: Pod): number {
  const { resources, containers = [], initContainers = [] } = pod.spec ?? {}
  const whole = quantityValue(resources?.requests?.memory)
  if (whole === 0) return 0
  const ofContainers = podUsage({ ...pod, spec: { containers, initContainers } }, 'requests').get('memory')
  return Math.trunc((whole - (ofContainers ? unitsOf('memory', ofContainers) : 0)) / (containers.length + initContainers.length))
}

function isNodeCritical(pod: Pod): boolean {
  return pod.spec?.priorityClassName === 'system-node-critical' && isCritical(pod)
}

/** Converts "hugepages-2Mi" to the cgroup name "2MB". */
function pageSizeOf(resource: string): string {
  return resource.slice('hugepages-'.length).replace(/^(\d+)([KMG])i$/, '$1$2B')
}

/** Returns the sandbox's resources, which are the sum over the app containers (KEP-1972). */
export function podResourcesOf(pod: Pod): Resources {
  const containers: readonly Container[] = pod.spec?.containers ?? []
  const sum = (value: (container: Container) => number) => containers.reduce((total, container) => total + value(container), 0)
  const cpuLimits = containers.map(({ resources }) => quantityMilliValue(resources?.limits?.cpu))
  const memoryLimits = containers.map(({ resources }) => quantityValue(resources?.limits?.memory))
  const total = (values: readonly number[]) => values.reduce((all, value) => all + value, 0)
  return {
    cpuShares: cpuShares(sum(({ resources }) => quantityMilliValue(resources?.requests?.cpu ?? resources?.limits?.cpu))),
    cpuPeriod: periodUs,
    ...(cpuLimits.every((value) => value > 0) ? { cpuQuota: Math.floor((total(cpuLimits) * periodUs) / 1000) } : {}),
    ...(memoryLimits.every((value) => value > 0) ? { memoryLimitInBytes: total(memoryLimits) } : {}),
  }
}
