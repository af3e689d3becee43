import { timestamp } from '../../base/clock.js'
import type { GroupUsage, LabelledUsage } from '../metrics/cadvisor/usage.js'
import type { ContainerStats, Runtime } from '../runtime.js'
import type { PodRecord } from '../worker/pod-record.js'

/** Renders node and pod usage as /stats/summary and /metrics/resource. */

export interface StatsInput {
  readonly runtime: Runtime
  readonly nodeName: string
  readonly startedAtMs: number
  readonly memoryBytes: number
  readonly records: Iterable<PodRecord>
  readonly nowMs: number
  /** The statistics of a real node. Without them, node usage is the sum over its pods. */
  readonly node?: NodeStats
  /** Returns the usage of a pod's local volumes. */
  readonly diskOf?: (uid: string) => readonly VolumeStats[]
  /** The kernel's own figures, which are more complete than the runtime's. */
  readonly cgroups?: CgroupStats
}

export interface CgroupStats {
  readonly node?: GroupUsage | undefined
  /** The cgroups of each pod and of its containers, by pod UID. */
  readonly pods: ReadonlyMap<string, readonly LabelledUsage[]>
}

export interface NodeStats {
  readonly cpuNanoCores: number
  readonly cpuCoreNanoSeconds: number
  readonly memory: { readonly availableBytes: number; readonly usageBytes: number; readonly workingSetBytes: number }
  readonly fileSystem: FileSystemStats | undefined
  readonly imageFileSystem: FileSystemStats | undefined
  readonly processes: { readonly max: number; readonly current: number }
}

export interface FileSystemStats {
  readonly availableBytes: number
  readonly capacityBytes: number
  readonly usedBytes: number
  readonly inodes: number
  readonly inodesFree: number
}

export interface VolumeStats {
  readonly name: string
  readonly bytes: number
  readonly inodes: number
}

interface PodStats {
  readonly record: PodRecord
  readonly containers: readonly ContainerStats[]
}

function statsOf({ runtime, records }: StatsInput): PodStats[] {
  return [...records].map((record) => ({ record, containers: runtime.stats(record.uid) })).filter(({ containers }) => containers.length > 0)
}

const sum = (containers: readonly ContainerStats[], field: 'cpuNanoCores' | 'cpuCoreNanoSeconds' | 'memoryBytes') =>
  containers.reduce((total, container) => total + container[field], 0)

/** A pod's cgroup also counts its sandbox, its containers that have exited and its volumes in memory. Simulated pods have no cgroup. */
function cpuNanosecondsOf(containers: readonly ContainerStats[], group: GroupUsage | undefined): number {
  return group?.cpuSeconds === undefined ? sum(containers, 'cpuCoreNanoSeconds') : Math.round(group.cpuSeconds * 1e9)
}

function workingSetOf(containers: readonly ContainerStats[], group: GroupUsage | undefined): number {
  return group?.memoryWorkingSetBytes ?? sum(containers, 'memoryBytes')
}

/** The rate needs two samples, which only containers have. A pod's sandbox adds nothing to it, because it sleeps. */
function cpuSummary(containers: readonly ContainerStats[], group: GroupUsage | undefined, time: string): object {
  return { time, usageNanoCores: sum(containers, 'cpuNanoCores'), usageCoreNanoSeconds: cpuNanosecondsOf(containers, group) }
}

function memorySummary(containers: readonly ContainerStats[], group: GroupUsage | undefined, time: string): object {
  const workingSetBytes = workingSetOf(containers, group)
  const limit = group?.limits?.memoryBytes
  return {
    time,
    ...(limit ? { availableBytes: Math.max(0, limit - workingSetBytes) } : {}),
    usageBytes: group?.memoryUsageBytes ?? workingSetBytes,
    workingSetBytes,
    ...memoryDetails(group, workingSetBytes),
  }
}

/** Clients dereference these fields without a check, so they are always set. */
function memoryDetails(group: GroupUsage | undefined, workingSetBytes: number): object {
  return {
    rssBytes: group?.memoryRssBytes ?? workingSetBytes,
    pageFaults: group?.pageFaults ?? 0,
    majorPageFaults: group?.majorPageFaults ?? 0,
  }
}

export function statsSummary(input: StatsInput): object {
  const time = timestamp(input.nowMs)
  const pods = statsOf(input)
  const all = pods.flatMap(({ containers }) => [...containers])
  const usage = (containers: readonly ContainerStats[], group: GroupUsage | undefined): object =>
    usageSummary(cpuSummary(containers, group, time), memorySummary(containers, group, time), group, time)
  const { node } = input
  return {
    node: {
      nodeName: input.nodeName,
      startTime: timestamp(input.startedAtMs),
      ...(node
        ? nodeSummary(node, input.cgroups?.node, time)
        : {
            cpu: cpuSummary(all, undefined, time),
            memory: { ...memorySummary(all, undefined, time), availableBytes: Math.max(0, input.memoryBytes - sum(all, 'memoryBytes')) },
          }),
    },
    pods: pods.map(({ record: { pod, uid }, containers }) => ({
      podRef: { name: pod.metadata.name, namespace: pod.metadata.namespace, uid },
      startTime: timestamp(Math.min(...containers.map(({ startedAtMs }) => startedAtMs))),
      containers: containers.map((container) => ({
        name: container.name,
        startTime: timestamp(container.startedAtMs),
        ...usage([container], cgroupOf(input, uid, container.name)),
        ...(container.writableBytes === undefined
          ? {}
          : { rootfs: { time, usedBytes: container.writableBytes, inodesUsed: container.writableInodes ?? 0 } }),
        logs: { time, usedBytes: container.logBytes },
      })),
      ...usage(containers, cgroupOf(input, uid)),
      ...diskSummary(containers, input.diskOf?.(uid), node?.fileSystem, time),
    })),
  }
}

/** Returns the usage of a container's cgroup, or of the pod's own cgroup if no container is named. */
function cgroupOf({ cgroups }: StatsInput, uid: string, container?: string): GroupUsage | undefined {
  return cgroups?.pods.get(uid)?.find((group) => (container === undefined ? group.name === undefined : group.container === container))
    ?.usage
}

/** Adds a cgroup's pressure stall information (KEP-4205) and swap usage (KEP-2400) to its CPU and memory usage. */
function usageSummary(cpu: object, memory: object, group: GroupUsage | undefined, time: string): object {
  const { pressure = {}, memorySwapBytes: used, allowedSwapBytes: allowed } = group ?? {}
  const available = allowed === undefined || used === undefined ? {} : { swapAvailableBytes: Math.max(0, allowed - used) }
  return {
    cpu: { ...cpu, ...(pressure.cpu && { psi: pressure.cpu }) },
    memory: { ...memory, ...(pressure.memory && { psi: pressure.memory }) },
    ...(pressure.io && { io: { time, psi: pressure.io } }),
    ...(used === undefined ? {} : { swap: { time, ...available, swapUsageBytes: used } }),
  }
}

function nodeSummary(node: NodeStats, group: GroupUsage | undefined, time: string): object {
  const { memory, fileSystem, imageFileSystem, processes } = node
  const disk = (stats: FileSystemStats) => ({ time, ...stats, inodesUsed: stats.inodes - stats.inodesFree })
  const cpu = { time, usageNanoCores: node.cpuNanoCores, usageCoreNanoSeconds: node.cpuCoreNanoSeconds }
  const details = memoryDetails(group, memory.workingSetBytes)
  return {
    ...usageSummary(cpu, { time, ...memory, ...details }, group, time),
    ...(fileSystem ? { fs: disk(fileSystem) } : {}),
    ...(imageFileSystem ? { runtime: { imageFs: disk(imageFileSystem), containerFs: disk(imageFileSystem) } } : {}),
    rlimit: { time, maxpid: processes.max, curproc: processes.current },
  }
}

/** Returns a pod's local volume usage and total ephemeral storage usage. */
function diskSummary(
  containers: readonly ContainerStats[],
  volumes: readonly VolumeStats[] | undefined,
  fileSystem: FileSystemStats | undefined,
  time: string,
): object {
  if (!volumes) return {}
  const { availableBytes, capacityBytes, inodes, inodesFree } = fileSystem ?? {}
  const around = fileSystem ? { availableBytes, capacityBytes, inodes, inodesFree } : {}
  const used = containers.reduce((total, { logBytes, writableBytes = 0 }) => total + logBytes + writableBytes, 0)
  const bytes = volumes.reduce((total, volume) => total + volume.bytes, used)
  const files = volumes.reduce((total, volume) => total + volume.inodes, 0)
  return {
    volume: volumes.map((volume) => ({ time, ...around, usedBytes: volume.bytes, inodesUsed: volume.inodes, name: volume.name })),
    'ephemeral-storage': { time, ...around, usedBytes: bytes, inodesUsed: files },
  }
}

/** The Prometheus page that metrics-server scrapes (KEP-727). */
export function resourceMetrics(input: StatsInput): string {
  const pods = statsOf(input)
  const all = pods.flatMap(({ containers }) => [...containers])
  const lines: string[] = []
  const family = (name: string, type: string, help: string, samples: readonly string[]) => {
    lines.push(`# HELP ${name} [STABLE] ${help}`, `# TYPE ${name} ${type}`, ...samples)
  }
  const seconds = (nanos: number) => nanos / 1e9
  const at = input.nowMs
  const samples = (name: string, value: (container: ContainerStats) => number) =>
    pods.flatMap(({ record: { pod }, containers }) =>
      containers.map(
        (container) =>
          `${name}{container="${container.name}",namespace="${pod.metadata.namespace}",pod="${pod.metadata.name}"} ${value(container)} ${at}`,
      ),
    )
  const podSamples = (name: string, value: (containers: readonly ContainerStats[], group: GroupUsage | undefined) => number) =>
    pods.map(
      ({ record: { pod, uid }, containers }) =>
        `${name}{namespace="${pod.metadata.namespace}",pod="${pod.metadata.name}"} ${value(containers, cgroupOf(input, uid))} ${at}`,
    )
  const cpuOf = (container: ContainerStats) => seconds(container.cpuCoreNanoSeconds)
  const cpu = 'Cumulative cpu time consumed by the %s in core-seconds'
  family(
    'container_cpu_usage_seconds_total',
    'counter',
    cpu.replace('%s', 'container'),
    samples('container_cpu_usage_seconds_total', cpuOf),
  )
  family('container_memory_working_set_bytes', 'gauge', 'Current working set of the container in bytes', [
    ...samples('container_memory_working_set_bytes', ({ memoryBytes }) => memoryBytes),
  ])
  family('container_start_time_seconds', 'gauge', 'Start time of the container since unix epoch in seconds', [
    ...samples('container_start_time_seconds', ({ startedAtMs }) => startedAtMs / 1000),
  ])
  family('node_cpu_usage_seconds_total', 'counter', cpu.replace('%s', 'node'), [
    `node_cpu_usage_seconds_total ${seconds(input.node?.cpuCoreNanoSeconds ?? sum(all, 'cpuCoreNanoSeconds'))} ${at}`,
  ])
  family('node_memory_working_set_bytes', 'gauge', 'Current working set of the node in bytes', [
    `node_memory_working_set_bytes ${input.node?.memory.workingSetBytes ?? sum(all, 'memoryBytes')} ${at}`,
  ])
  family('pod_cpu_usage_seconds_total', 'counter', cpu.replace('%s', 'pod'), [
    ...podSamples('pod_cpu_usage_seconds_total', (containers, group) => seconds(cpuNanosecondsOf(containers, group))),
  ])
  family('pod_memory_working_set_bytes', 'gauge', 'Current working set of the pod in bytes', [
    ...podSamples('pod_memory_working_set_bytes', workingSetOf),
  ])
  const swap = (name: string, help: string, of: readonly (readonly [labels: string, bytes: number | undefined])[]) => {
    const known = of.flatMap(([labels, bytes]) => (bytes === undefined ? [] : [`${name}${labels} ${bytes} ${at}`]))
    if (known.length > 0) lines.push(`# HELP ${name} [ALPHA] ${help}`, `# TYPE ${name} gauge`, ...known)
  }
  const podGroups = pods.map(({ record: { pod, uid }, containers }) => {
    const labels = `namespace="${pod.metadata.namespace}",pod="${pod.metadata.name}"`
    const inside = containers.map(({ name }) => [`{container="${name}",${labels}}`, cgroupOf(input, uid, name)] as const)
    return { labels: `{${labels}}`, group: cgroupOf(input, uid), inside }
  })
  const containerGroups = podGroups.flatMap(({ inside }) => inside)
  swap('node_swap_usage_bytes', 'Swap usage of the node, in bytes.', [['', input.cgroups?.node?.memorySwapBytes]])
  swap(
    'pod_swap_usage_bytes',
    'Swap usage of the pod, in bytes.',
    podGroups.map(({ labels, group }) => [labels, group?.memorySwapBytes]),
  )
  swap(
    'container_swap_usage_bytes',
    'Swap usage of the container, in bytes.',
    containerGroups.map(([labels, group]) => [labels, group?.memorySwapBytes]),
  )
  swap(
    'container_swap_limit_bytes',
    'Swap limit of the container, in bytes.',
    containerGroups.map(([labels, group]) => [labels, group?.allowedSwapBytes]),
  )
  family('resource_scrape_error', 'gauge', '1 if there was an error while getting container metrics, 0 otherwise', [
    'resource_scrape_error 0',
  ])
  return `${lines.join('\n')}\n`
}
