import { unitsOf } from '../pods/node-usage.js'
import { podUsage } from '../../api/resource-usage/pod.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import { qosClassOf } from '../../api/pods/qos.js'

/** Converts a pod's requests and limits to cgroup settings, like ResourceConfigForPod in pkg/kubelet/cm. */
export interface Limits {
  readonly cpuShares?: number
  /** -1 means unlimited. */
  readonly cpuQuotaUs?: number
  readonly cpuPeriodUs?: number
  /** -1 means unlimited. */
  readonly memoryBytes?: number
  /** -1 means unlimited. */
  readonly processes?: number
}

const sharesMin = 2
const sharesMax = 262_144
const quotaUsMin = 1_000

export function cpuShares(milli: number): number {
  return milli <= 0 ? sharesMin : Math.min(sharesMax, Math.max(sharesMin, Math.floor((milli * 1_024) / 1_000)))
}

export function cpuQuotaUs(milli: number, periodUs: number): number {
  return milli <= 0 ? -1 : Math.max(quotaUsMin, Math.floor((milli * periodUs) / 1_000))
}

/** Converts cgroup v1 shares to a v2 weight linearly, as upstream does for pods. The runtime converts the shares of containers. */
export function cpuWeight(shares: number): number {
  return 1 + Math.floor(((shares - sharesMin) * 9_999) / (sharesMax - sharesMin))
}

export interface LimitOptions {
  /** The cpuCFSQuota setting. */
  readonly enforcesQuota: boolean
  readonly cpuPeriodUs: number
  /** The podPidsLimit setting. A value below 1 means unlimited. */
  readonly processesMax: number
}

export function podLimits(pod: Pod, { enforcesQuota, cpuPeriodUs, processesMax }: LimitOptions): Limits {
  const requests = podUsage(pod, 'requests')
  const limits = podUsage(pod, 'limits')
  const of = (from: typeof requests, name: string) => {
    const amount = from.get(name)
    return amount ? unitsOf(name, amount) : 0
  }
  const processes = processesMax > 0 ? { processes: processesMax } : {}
  if (qosClassOf(pod) === 'BestEffort') return { cpuShares: sharesMin, ...processes }
  const quota = enforcesQuota && allLimit(pod, 'cpu') ? { cpuQuotaUs: cpuQuotaUs(of(limits, 'cpu'), cpuPeriodUs), cpuPeriodUs } : {}
  const memory = allLimit(pod, 'memory') ? { memoryBytes: of(limits, 'memory') } : {}
  return { cpuShares: cpuShares(of(requests, 'cpu')), ...quota, ...memory, ...processes }
}

/** Returns the memory limit of the pod's cgroup, or undefined if it has none. */
export function podMemoryLimit(pod: Pod): number | undefined {
  return podLimits(pod, { enforcesQuota: false, cpuPeriodUs: 0, processesMax: 0 }).memoryBytes
}

/** Returns the larger value of each limit. A missing limit counts as unlimited. */
export function widest(a: Limits, b: Limits): Limits {
  const larger = (one: number | undefined, other: number | undefined) =>
    one === undefined || other === undefined || one < 0 || other < 0 ? -1 : Math.max(one, other)
  return {
    cpuShares: Math.max(a.cpuShares ?? sharesMin, b.cpuShares ?? sharesMin),
    cpuQuotaUs: larger(a.cpuQuotaUs, b.cpuQuotaUs),
    ...(b.cpuPeriodUs === undefined ? {} : { cpuPeriodUs: b.cpuPeriodUs }),
    memoryBytes: larger(a.memoryBytes, b.memoryBytes),
  }
}

/** Returns whether every container has a limit for the resource, or the pod itself has one (KEP-2837). */
function allLimit({ spec }: Pod, name: string): boolean {
  if (Number.parseFloat(spec?.resources?.limits?.[name] ?? '0') > 0) return true
  const running: readonly Container[] = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]
  return running.every(({ resources }) => Number.parseFloat(resources?.limits?.[name] ?? '0') > 0)
}

/** Returns the CPU shares of the Burstable cgroup, from the sum of its pods' requests. */
export function burstableShares(pods: Iterable<Pod>): number {
  let milli = 0
  for (const pod of pods) {
    if (qosClassOf(pod) !== 'Burstable') continue
    const cpu = podUsage(pod, 'requests').get('cpu')
    if (cpu) milli += unitsOf('cpu', cpu)
  }
  return cpuShares(milli)
}
