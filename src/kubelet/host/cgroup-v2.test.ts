import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { silentLogger as logger } from '../../base/logger.js'
import { CgroupTree } from '../machine/cgroup-tree.js'
import { ContainerUsage } from '../machine/container-usage.js'
import { LinuxMachine } from '../machine/linux.js'
import { sliceProperties } from '../machine/systemd-slices.js'
import type { RuntimePod } from '../runtime.js'
import { type StatsInput, statsSummary } from '../server/stats-summary.js'
import { type DriverChange, leaveOtherDriver } from './driver-change.js'
import { nodeSwap } from './swap.js'

const pressure = (total: number) =>
  `some avg10=1.50 avg60=0.00 avg300=0.00 total=${total}\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=0\n`
const files = {
  'proc/meminfo': 'MemTotal: 1000 kB\nMemAvailable: 1 kB\n',
  'proc/swaps': 'Filename\tType\tSize\tUsed\tPriority\n/swap   file\t\t6\t\t1\t\t-2\n/dev/vdb   partition\t2\t\t0\t\t-3\n',
  'cgroup/memory.stat': 'anon 5000\nfile 3000\nfile_mapped 7\ninactive_file 1000\n',
  'cgroup/cpu.pressure': pressure(1),
  'cgroup/pod/io.pressure': pressure(2),
  'cgroup/pod/memory.swap.current': '10\n',
  'cgroup/pod/memory.swap.max': 'max\n',
  'cgroup/pod/cri-containerd-abc.scope/memory.pressure': pressure(3),
  'cgroup/pod/cri-containerd-abc.scope/memory.swap.current': '0\n',
  'cgroup/pod/cri-containerd-abc.scope/memory.swap.max': '0\n',
}

function host() {
  const root = mkdtempSync(join(tmpdir(), 'quorate-cgroups-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const cgroups = new CgroupTree(2, new Map([['', join(root, 'cgroup')]]))
  return {
    root,
    cgroups,
    machine: new LinuxMachine({ proc: join(root, 'proc'), sys: root, rootDir: root, imagesDir: () => undefined, cgroups }),
  }
}

it("computes the node's memory usage from the root cgroup's statistics", async () => {
  expect(await host().machine.memory()).toMatchObject({ usage: 8_000, workingSet: 7_000, available: 1_017_000 })
})

it('reports pressure and swap for the node, a pod and a container', async () => {
  const usage = new ContainerUsage({ ...host(), above: [], directories: () => [], cgroupOf: () => '/pod' })
  const pod = { metadata: {} }
  const running = { containers: [{ name: 'app', id: 'containerd://abc' }] } as unknown as RuntimePod
  const summary = statsSummary({
    nowMs: 0,
    startedAtMs: 0,
    node: { processes: {} },
    runtime: { stats: () => [{ name: 'app', startedAtMs: 0 }] },
    records: [{ uid: 'u', pod }],
    cgroups: { node: (await usage.ofMachine())[0]?.usage, pods: new Map([['u', await usage.ofPod(pod, running)]]) },
  } as unknown as StatsInput)
  const stalled = (total: number) => ({ psi: { some: { total, avg10: 1.5 }, full: { total: 0 } } })
  expect(summary).toMatchObject({
    node: { cpu: stalled(1), swap: { swapUsageBytes: 1_024, swapAvailableBytes: 7_168 } },
    pods: [{ io: stalled(2), swap: { swapUsageBytes: 10 }, containers: [{ memory: stalled(3), swap: { swapAvailableBytes: 0 } }] }],
  })
  expect(summary).not.toHaveProperty('pods.0.swap.swapAvailableBytes')
})

it('applies the swap settings', async () => {
  const { root, machine } = host()
  const swap = (swapBehavior: string, failSwapOn = false) => nodeSwap(machine, { failSwapOn, memorySwap: { swapBehavior } }, logger)
  expect(await swap('')).toEqual({ capacity: 8_192, forContainers: 0 })
  expect((await swap('LimitedSwap')).forContainers).toBe(8_192)
  await expect(swap('', true)).rejects.toThrow('failSwapOn is true')
  rmSync(join(root, 'cgroup/pod/memory.swap.max'))
  expect((await swap('LimitedSwap')).forContainers).toBeUndefined()
})

it('gives systemd a CPU quota that a reload does not change', () => {
  expect(sliceProperties(2, { cpuQuotaUs: 12_500 }).join(' ')).toBe('CPUQuotaPerSecUSec t 130000')
  expect(sliceProperties(2, { cpuQuotaUs: 700, cpuPeriodUs: 10_000 }).join(' ')).toBe(
    'CPUQuotaPeriodUSec t 10000 CPUQuotaPerSecUSec t 70000',
  )
})

it('stops only the pods of the previous cgroup driver, and removes their cgroups', async () => {
  const { root, cgroups: tree } = host()
  for (const id of ['s1', 'c1']) mkdirSync(join(root, 'cgroup/kubepods/burstable/poda', id), { recursive: true })
  const stopped: string[] = []
  const stop = async (id: string) => void stopped.push(id)
  const cri = {
    listPodSandboxes: async () => [{ id: 's1' }, { id: 's2' }],
    listContainers: async () => [{ id: 'c1' }, { id: 'c2' }],
    stopContainer: stop,
    stopPodSandbox: stop,
  } as unknown as DriverChange['cri']
  await leaveOtherDriver({ cri, tree, driver: 'cgroupfs', root: '', logger })
  expect(stopped).toEqual([])
  await leaveOtherDriver({ cri, tree, driver: 'systemd', root: '', logger })
  expect(stopped).toEqual(['c1', 's1'])
  expect(existsSync(join(root, 'cgroup/kubepods'))).toBe(false)
})
