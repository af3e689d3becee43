/** Renders /metrics/cadvisor with cAdvisor's metric names and labels. */
import { escapeLabel } from '../../../base/metrics.js'
import type { GroupUsage, InterfaceUse, LabelledUsage, Traffic } from './usage.js'

export interface CadvisorInput {
  readonly machine: {
    readonly id: string
    readonly systemUuid: string
    readonly bootId: string
    readonly kernelVersion: string
    readonly osVersion: string
    readonly cpus: number
    readonly memoryBytes: number
  }
  readonly groups: readonly LabelledUsage[]
  readonly nowMs: number
}

type Type = 'counter' | 'gauge'
/** A metric with at most one sample per cgroup. */
type Single = readonly [name: string, type: Type, help: string, value: (usage: GroupUsage, nowMs: number) => number | undefined]
/** A metric with one sample per cgroup and value of an extra label. */
type Several = readonly [
  name: string,
  type: Type,
  help: string,
  label: string,
  values: (usage: GroupUsage) => readonly (readonly [label: string, value: number])[] | undefined,
]

const singles: readonly Single[] = [
  [
    'container_last_seen',
    'gauge',
    'Time when the container was last seen, in seconds since the Unix epoch.',
    (_, nowMs) => Math.floor(nowMs / 1000),
  ],
  [
    'container_start_time_seconds',
    'gauge',
    'Time when the container started, in seconds since the Unix epoch.',
    ({ startedAtMs }) => startedAtMs && Math.floor(startedAtMs / 1000),
  ],
  ['container_cpu_user_seconds_total', 'counter', 'CPU time used in user mode, in seconds.', ({ cpuUserSeconds }) => cpuUserSeconds],
  [
    'container_cpu_system_seconds_total',
    'counter',
    'CPU time used in kernel mode, in seconds.',
    ({ cpuSystemSeconds }) => cpuSystemSeconds,
  ],
  ['container_cpu_cfs_periods_total', 'counter', 'Elapsed CPU quota periods.', ({ throttling }) => throttling?.periods],
  [
    'container_cpu_cfs_throttled_periods_total',
    'counter',
    'CPU quota periods in which the container was throttled.',
    ({ throttling }) => throttling?.throttledPeriods,
  ],
  [
    'container_cpu_cfs_throttled_seconds_total',
    'counter',
    'Time for which the container was throttled, in seconds.',
    ({ throttling }) => throttling?.throttledSeconds,
  ],
  [
    'container_memory_usage_bytes',
    'gauge',
    'Total memory usage in bytes, including inactive page cache.',
    ({ memoryUsageBytes }) => memoryUsageBytes,
  ],
  [
    'container_memory_working_set_bytes',
    'gauge',
    'Working set in bytes: memory usage minus inactive page cache.',
    ({ memoryWorkingSetBytes }) => memoryWorkingSetBytes,
  ],
  ['container_memory_rss', 'gauge', 'Resident set size (RSS), in bytes.', ({ memoryRssBytes }) => memoryRssBytes],
  ['container_memory_cache', 'gauge', 'Page cache usage, in bytes.', ({ memoryCacheBytes }) => memoryCacheBytes],
  ['container_memory_mapped_file', 'gauge', 'Size of memory-mapped files, in bytes.', ({ memoryMappedFileBytes }) => memoryMappedFileBytes],
  ['container_memory_swap', 'gauge', 'Swap usage, in bytes.', ({ memorySwapBytes }) => memorySwapBytes],
  ['container_memory_max_usage_bytes', 'gauge', 'Peak memory usage, in bytes.', ({ memoryMaxUsageBytes }) => memoryMaxUsageBytes],
  ['container_oom_events_total', 'counter', 'Processes killed by the out-of-memory (OOM) killer.', ({ oomKills }) => oomKills],
  ['container_threads', 'gauge', 'Threads.', ({ threads }) => threads],
  ['container_threads_max', 'gauge', 'Maximum number of threads, or 0 if there is no limit.', ({ limits }) => limits?.threads],
  ...(['cpu', 'memory', 'io'] as const).flatMap((what): Single[] => [
    [
      `container_pressure_${what}_waiting_seconds_total`,
      'counter',
      `Seconds during which at least one process waited for ${what}.`,
      ({ pressure }) => pressure?.[what] && pressure[what].some.total / 1e6,
    ],
    [
      `container_pressure_${what}_stalled_seconds_total`,
      'counter',
      `Seconds during which all processes waited for ${what}.`,
      ({ pressure }) => pressure?.[what] && pressure[what].full.total / 1e6,
    ],
  ]),
  ['container_spec_cpu_period', 'gauge', 'Length of a CPU quota period, in microseconds.', ({ limits }) => limits?.cpuPeriodUs],
  // As upstream, a cgroup without a quota has no series.
  [
    'container_spec_cpu_quota',
    'gauge',
    'CPU time allowed in each quota period, in microseconds.',
    ({ limits }) => limits?.cpuQuotaUs || undefined,
  ],
  ['container_spec_cpu_shares', 'gauge', 'Relative share of CPU time when containers compete for it.', ({ limits }) => limits?.cpuShares],
  ['container_spec_memory_limit_bytes', 'gauge', 'Memory limit in bytes, or 0 if there is no limit.', ({ limits }) => limits?.memoryBytes],
  ['container_spec_memory_swap_limit_bytes', 'gauge', 'Swap limit in bytes, or 0 if none is set.', ({ limits }) => limits?.swapBytes],
]

const ofDisks = (value: (disk: NonNullable<GroupUsage['disks']>[number]) => number) => (usage: GroupUsage) =>
  usage.disks?.map((disk) => [disk.device, value(disk)] as const)
const ofFileSystems = (value: (system: NonNullable<GroupUsage['fileSystems']>[number]) => number) => (usage: GroupUsage) =>
  usage.fileSystems?.map((system) => [system.device, value(system)] as const)
const ofInterfaces = (value: (each: InterfaceUse) => number) => (usage: GroupUsage) =>
  usage.interfaces?.map((each) => [each.name, value(each)] as const)

const several: readonly Several[] = [
  [
    ...(['container_cpu_usage_seconds_total', 'counter', 'Total CPU time used, in seconds.', 'cpu'] as const),
    ({ cpuSeconds }) => (cpuSeconds === undefined ? undefined : [['total', cpuSeconds]]),
  ],
  ['container_fs_reads_total', 'counter', 'Read operations on the device.', 'device', ofDisks(({ reads }) => reads)],
  ['container_fs_reads_bytes_total', 'counter', 'Bytes read from the device.', 'device', ofDisks(({ readBytes }) => readBytes)],
  ['container_fs_writes_total', 'counter', 'Write operations on the device.', 'device', ofDisks(({ writes }) => writes)],
  ['container_fs_writes_bytes_total', 'counter', 'Bytes written to the device.', 'device', ofDisks(({ writtenBytes }) => writtenBytes)],
  [
    'container_fs_limit_bytes',
    'gauge',
    'Capacity of the file system, in bytes.',
    'device',
    ofFileSystems(({ capacityBytes }) => capacityBytes),
  ],
  ['container_fs_usage_bytes', 'gauge', 'Bytes used on the file system.', 'device', ofFileSystems(({ usedBytes }) => usedBytes)],
  ['container_fs_inodes_total', 'gauge', 'Total inodes on the file system.', 'device', ofFileSystems(({ inodes }) => inodes)],
  ['container_fs_inodes_free', 'gauge', 'Free inodes on the file system.', 'device', ofFileSystems(({ inodesFree }) => inodesFree)],
  ...(['receive', 'transmit'] as const).flatMap((way): Several[] => {
    const of = (traffic: (each: Traffic) => number) =>
      ofInterfaces(({ received, transmitted }) => traffic(way === 'receive' ? received : transmitted))
    const name = `container_network_${way}`
    const verb = way === 'receive' ? 'received' : 'sent'
    return [
      [`${name}_bytes_total`, 'counter', `Bytes ${verb}.`, 'interface', of(({ bytes }) => bytes)],
      [`${name}_packets_total`, 'counter', `Packets ${verb}.`, 'interface', of(({ packets }) => packets)],
      [`${name}_packets_dropped_total`, 'counter', `Packets dropped while being ${verb}.`, 'interface', of(({ dropped }) => dropped)],
      [`${name}_errors_total`, 'counter', `Packets that could not be ${verb}.`, 'interface', of(({ errors }) => errors)],
    ]
  }),
]

export function cadvisorPage({ machine, groups, nowMs }: CadvisorInput): string {
  const lines: string[] = []
  const family = (name: string, type: Type, help: string, samples: readonly string[]) => {
    if (samples.length > 0) lines.push(`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...samples)
  }
  // Format each cgroup's labels once, because dozens of lines use them.
  const labelled = groups.map((group) => ({ usage: group.usage, labels: labelsOf(group) }))
  const { kernelVersion, osVersion } = machine
  const versions = { cadvisorRevision: '', cadvisorVersion: '', dockerVersion: '', kernelVersion, osVersion }
  family('cadvisor_version_info', 'gauge', 'Kernel and operating system versions, in the labels. The value is always 1.', [
    `cadvisor_version_info{${labelText(versions)}} 1`,
  ])
  for (const [name, type, help, valueOf] of singles) {
    const samples = labelled.flatMap(({ usage, labels }) => {
      const value = valueOf(usage, nowMs)
      return value === undefined ? [] : [`${name}{${labels}} ${value}`]
    })
    family(name, type, help, samples)
  }
  for (const [name, type, help, label, valuesOf] of several) {
    const samples = labelled.flatMap(({ usage, labels }) =>
      (valuesOf(usage) ?? []).map(([which, value]) => `${name}{${labels},${label}="${escapeLabel(which)}"} ${value}`),
    )
    family(name, type, help, samples)
  }
  family('container_scrape_error', 'gauge', '1 if collecting container metrics failed, otherwise 0.', ['container_scrape_error 0'])
  const machineLabels = labelText({ boot_id: machine.bootId, machine_id: machine.id, system_uuid: machine.systemUuid })
  family('machine_cpu_cores', 'gauge', 'Number of CPUs on the host.', [`machine_cpu_cores{${machineLabels}} ${machine.cpus}`])
  family('machine_memory_bytes', 'gauge', 'Total memory of the host, in bytes.', [
    `machine_memory_bytes{${machineLabels}} ${machine.memoryBytes}`,
  ])
  const swapBytes = groups.find(({ id }) => id === '/')?.usage.allowedSwapBytes
  if (swapBytes !== undefined)
    family('machine_swap_bytes', 'gauge', 'Total swap of the host, in bytes.', [`machine_swap_bytes{${machineLabels}} ${swapBytes}`])
  return `${lines.join('\n')}\n`
}

function labelsOf({ container = '', id, image = '', name = '', namespace = '', pod = '' }: LabelledUsage): string {
  return labelText({ container, id, image, name, namespace, pod })
}

function labelText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([name, value]) => `${name}="${escapeLabel(value)}"`)
    .join(',')
}
