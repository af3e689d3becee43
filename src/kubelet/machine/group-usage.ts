import type { DiskUse, GroupUsage, Pressure, Stalls } from '../metrics/cadvisor/usage.js'

/** Parses cgroup v1 and v2 files into cAdvisor's usage values. */
export interface GroupFiles {
  /** Returns undefined if the file does not exist. Only cgroup v1 uses `controller`. */
  read(controller: string, file: string): string | undefined
}

/** cgroup v1 reports "unlimited" as a value above this one. */
const unlimited = 2 ** 62

export function groupUsage(version: 1 | 2, files: GroupFiles): GroupUsage {
  return version === 1 ? usageV1(files) : usageV2(files)
}

function usageV1({ read }: GroupFiles): GroupUsage {
  const memory = fieldsOf(read('memory', 'memory.stat'))
  const cpu = fieldsOf(read('cpu', 'cpu.stat'))
  const usage = numberOf(read('memory', 'memory.usage_in_bytes'))
  const quota = numberOf(read('cpu', 'cpu.cfs_quota_us')) ?? -1
  const memoryLimit = (file: string) => {
    const limit = numberOf(read('memory', file))
    return limit !== undefined && limit > unlimited ? 0 : limit
  }
  return {
    cpuSeconds: scaled(numberOf(read('cpuacct', 'cpuacct.usage')), 1e9),
    cpuUserSeconds: scaled(numberOf(read('cpuacct', 'cpuacct.usage_user')), 1e9),
    cpuSystemSeconds: scaled(numberOf(read('cpuacct', 'cpuacct.usage_sys')), 1e9),
    throttling: quota > 0 ? throttlingOf(cpu, 'throttled_time', 1e9) : undefined,
    ...memoryOf(usage, memory.get('total_inactive_file')),
    memoryRssBytes: memory.get('total_rss'),
    memoryCacheBytes: memory.get('total_cache'),
    memoryMappedFileBytes: memory.get('total_mapped_file'),
    memorySwapBytes: memory.get('total_swap'),
    memoryMaxUsageBytes: numberOf(read('memory', 'memory.max_usage_in_bytes')),
    pageFaults: memory.get('total_pgfault'),
    majorPageFaults: memory.get('total_pgmajfault'),
    oomKills: fieldsOf(read('memory', 'memory.oom_control')).get('oom_kill'),
    threads: numberOf(read('pids', 'pids.current')),
    limits: {
      cpuShares: numberOf(read('cpu', 'cpu.shares')),
      cpuPeriodUs: numberOf(read('cpu', 'cpu.cfs_period_us')),
      cpuQuotaUs: Math.max(0, quota),
      memoryBytes: memoryLimit('memory.limit_in_bytes'),
      swapBytes: memoryLimit('memory.memsw.limit_in_bytes'),
      threads: limitOf(read('pids', 'pids.max')),
    },
    disks: disksV1(read('blkio', 'blkio.throttle.io_service_bytes_recursive'), read('blkio', 'blkio.throttle.io_serviced_recursive')),
  }
}

function usageV2({ read: readOf }: GroupFiles): GroupUsage {
  const read = (file: string) => readOf('', file)
  const memory = fieldsOf(read('memory.stat'))
  const cpu = fieldsOf(read('cpu.stat'))
  const weight = numberOf(read('cpu.weight'))
  const [quota, period] = (read('cpu.max') ?? '').trim().split(' ')
  const hasQuota = quota !== undefined && quota !== '' && quota !== 'max'
  return {
    cpuSeconds: scaled(cpu.get('usage_usec'), 1e6),
    cpuUserSeconds: scaled(cpu.get('user_usec'), 1e6),
    cpuSystemSeconds: scaled(cpu.get('system_usec'), 1e6),
    throttling: hasQuota ? throttlingOf(cpu, 'throttled_usec', 1e6) : undefined,
    ...memoryOf(numberOf(read('memory.current')), memory.get('inactive_file')),
    memoryRssBytes: memory.get('anon'),
    memoryCacheBytes: memory.get('file'),
    memoryMappedFileBytes: memory.get('file_mapped'),
    memorySwapBytes: numberOf(read('memory.swap.current')),
    allowedSwapBytes: numberOf(read('memory.swap.max')),
    memoryMaxUsageBytes: numberOf(read('memory.peak')),
    pageFaults: memory.get('pgfault'),
    majorPageFaults: memory.get('pgmajfault'),
    oomKills: fieldsOf(read('memory.events')).get('oom_kill'),
    threads: numberOf(read('pids.current')),
    pressure: {
      ...pressureOf('cpu', read('cpu.pressure')),
      ...pressureOf('memory', read('memory.pressure')),
      ...pressureOf('io', read('io.pressure')),
    },
    limits: {
      // cAdvisor converts a weight to v1 shares with this formula.
      cpuShares: weight === undefined ? undefined : 2 + Math.floor(((weight - 1) * 262_142) / 9_999),
      cpuPeriodUs: numberOf(period),
      cpuQuotaUs: hasQuota ? Number(quota) : 0,
      memoryBytes: limitOf(read('memory.max')),
      swapBytes: limitOf(read('memory.swap.max')),
      threads: limitOf(read('pids.max')),
    },
    disks: disksV2(read('io.stat')),
  }
}

function memoryOf(usage: number | undefined, inactiveFile = 0) {
  return usage === undefined ? {} : { memoryUsageBytes: usage, memoryWorkingSetBytes: Math.max(0, usage - inactiveFile) }
}

function throttlingOf(cpu: ReadonlyMap<string, number>, time: string, unitsPerSecond: number): GroupUsage['throttling'] {
  return {
    periods: cpu.get('nr_periods') ?? 0,
    throttledPeriods: cpu.get('nr_throttled') ?? 0,
    throttledSeconds: (cpu.get(time) ?? 0) / unitsPerSecond,
  }
}

/** Parses lines such as "8:0 Read 4096". */
function disksV1(bytes: string | undefined, operations: string | undefined): DiskUse[] {
  const found = new Map<string, { device: string; readBytes: number; reads: number; writtenBytes: number; writes: number }>()
  const take = (text: string | undefined, read: 'readBytes' | 'reads', written: 'writtenBytes' | 'writes') => {
    for (const [, device = '', way, value] of (text ?? '').matchAll(/^(\d+:\d+) (Read|Write) (\d+)$/gm)) {
      const disk = found.get(device) ?? { device, readBytes: 0, reads: 0, writtenBytes: 0, writes: 0 }
      disk[way === 'Read' ? read : written] = Number(value)
      found.set(device, disk)
    }
  }
  take(bytes, 'readBytes', 'writtenBytes')
  take(operations, 'reads', 'writes')
  return [...found.values()]
}

/** Parses lines such as "8:0 rbytes=4096 wbytes=0 rios=1 wios=0 dbytes=0 dios=0". */
function disksV2(text = ''): DiskUse[] {
  return text.split('\n').flatMap((line) => {
    const [device = '', ...pairs] = line.split(' ')
    const values = new Map(pairs.map((pair) => pair.split('=') as [string, string]))
    const value = (name: string) => Number(values.get(name) ?? 0)
    if (!values.has('rbytes')) return []
    return [{ device, readBytes: value('rbytes'), reads: value('rios'), writtenBytes: value('wbytes'), writes: value('wios') }]
  })
}

/** Parses pressure stall information: "some avg10=0.00 avg60=0.00 avg300=0.00 total=MICROSECONDS", and the same for "full". */
function pressureOf(what: 'cpu' | 'memory' | 'io', text: string | undefined): { readonly [what: string]: Pressure } {
  if (!text) return {}
  const stalls = (kind: string): Stalls => {
    const value = (name: string) => Number(new RegExp(`^${kind} .*${name}=([\\d.]+)`, 'm').exec(text)?.[1] ?? 0)
    return { total: value('total'), avg10: value('avg10'), avg60: value('avg60'), avg300: value('avg300') }
  }
  return { [what]: { full: stalls('full'), some: stalls('some') } }
}

/** Parses "name value" lines. */
function fieldsOf(text = ''): Map<string, number> {
  const fields = new Map<string, number>()
  for (const line of text.split('\n')) {
    const space = line.indexOf(' ')
    if (space > 0) fields.set(line.slice(0, space), Number(line.slice(space + 1)))
  }
  return fields
}

function numberOf(text: string | undefined): number | undefined {
  const value = Number(text?.trim() || Number.NaN)
  return Number.isNaN(value) ? undefined : value
}

function limitOf(text: string | undefined): number | undefined {
  return text?.trim() === 'max' ? 0 : numberOf(text)
}

function scaled(value: number | undefined, unitsPerSecond: number): number | undefined {
  return value === undefined ? undefined : value / unitsPerSecond
}
