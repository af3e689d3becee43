import { expect, test } from 'vitest'
import { groupUsage } from './group-usage.js'

/** The same container's files under cgroup v1 and v2. */
const v1 = {
  'cpuacct/cpuacct.usage': '3500000000\n',
  'cpu/cpu.stat': 'nr_periods 10\nnr_throttled 4\nthrottled_time 250000000\n',
  'cpu/cpu.cfs_quota_us': '50000\n',
  'cpu/cpu.cfs_period_us': '100000\n',
  'cpu/cpu.shares': '1024\n',
  'memory/memory.usage_in_bytes': '9000\n',
  'memory/memory.limit_in_bytes': '9223372036854771712\n',
  'memory/memory.stat': 'cache 1\ntotal_cache 3000\ntotal_rss 5000\ntotal_inactive_file 1000\n',
  'blkio/blkio.throttle.io_service_bytes_recursive': '8:0 Read 4096\n8:0 Write 512\n8:0 Total 4608\nTotal 4608\n',
  'blkio/blkio.throttle.io_serviced_recursive': '8:0 Read 2\n8:0 Write 1\nTotal 3\n',
}
const v2 = {
  '/cpu.stat': 'usage_usec 3500000\nnr_periods 10\nnr_throttled 4\nthrottled_usec 250000\n',
  '/cpu.max': '50000 100000\n',
  '/cpu.weight': '39\n',
  '/memory.current': '9000\n',
  '/memory.max': 'max\n',
  '/memory.stat': 'anon 5000\nfile 3000\ninactive_file 1000\n',
  '/io.stat': '8:0 rbytes=4096 wbytes=512 rios=2 wios=1 dbytes=0 dios=0\n',
  '/cpu.pressure': 'some avg10=12.50 avg60=3.25 avg300=0.75 total=1500000\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=500000\n',
}

const usageOf = (version: 1 | 2, files: Readonly<Record<string, string>>) =>
  groupUsage(version, { read: (controller, file) => files[`${controller}/${file}`] })

test.each([
  [1, v1, 1024],
  [2, v2, 2 + Math.floor((38 * 262_142) / 9_999)],
] as const)('reads usage from cgroup v%i', (version, files, cpuShares) => {
  expect(usageOf(version, files)).toMatchObject({
    cpuSeconds: 3.5,
    throttling: { periods: 10, throttledPeriods: 4, throttledSeconds: 0.25 },
    memoryUsageBytes: 9000,
    memoryWorkingSetBytes: 8000,
    memoryRssBytes: 5000,
    memoryCacheBytes: 3000,
    limits: { cpuShares, cpuPeriodUs: 100_000, cpuQuotaUs: 50_000, memoryBytes: 0 },
    disks: [{ device: '8:0', readBytes: 4096, reads: 2, writtenBytes: 512, writes: 1 }],
  })
})

test('reports pressure stall information if available, and throttling only with a quota', () => {
  expect(usageOf(2, v2).pressure).toEqual({
    cpu: { some: { total: 1_500_000, avg10: 12.5, avg60: 3.25, avg300: 0.75 }, full: { total: 500_000, avg10: 0, avg60: 0, avg300: 0 } },
  })
  expect(usageOf(1, { ...v1, 'cpu/cpu.cfs_quota_us': '-1\n' }).throttling).toBeUndefined()
  expect(usageOf(2, { ...v2, '/cpu.max': 'max 100000\n' }).throttling).toBeUndefined()
})
