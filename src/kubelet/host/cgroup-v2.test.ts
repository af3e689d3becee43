import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { silentLogger as logger } from '../../base/logger.js'
import { type CgroupDriver, cgroupName, podParts } from '../cgroups/names.js'
import { CgroupTree } from '../machine/cgroup-tree.js'
import { ContainerUsage } from '../machine/container-usage.js'
import { LinuxMachine } from '../machine/linux.js'
import { sliceProperties } from '../machine/systemd-slices.js'
import type { RuntimePod } from '../runtime.js'
import { resourceMetrics, type StatsInput, statsSummary } from '../server/stats-summary.js'
import { type DriverChange, leaveOtherDriver } from './driver-change.js'
import { nodeSwap } from './swap.js'

const MiB = 2 ** 20

/**
 * Unpacks the files that the `record` step of `make suite NAME=vm` has read from Linux 6.12, on a node with a pod that is limited to 64
 * MiB.
 */
function host(driver: CgroupDriver = 'systemd') {
  const { uid, containerId, files } = JSON.parse(readFileSync(new URL(`testdata/cgroups-${driver}.json`, import.meta.url), 'utf8'))
  const root = mkdtempSync(join(tmpdir(), 'quorate-cgroups-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const [path, text] of Object.entries<string>(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const mount = join(root, 'sys/fs/cgroup')
  const cgroups = new CgroupTree(2, new Map([['', mount]]))
  const machine = new LinuxMachine({ proc: join(root, 'proc'), sys: root, rootDir: root, imagesDir: () => undefined, cgroups })
  return { root, mount, cgroups, machine, uid, containerId }
}

/** The runtime reports no usage, so every figure comes from the cgroups. */
async function statsOf(driver: CgroupDriver): Promise<StatsInput> {
  const { cgroups, machine, uid, containerId } = host(driver)
  const cgroupOf = () => cgroupName(driver, '', podParts(uid, 'Guaranteed')).path
  const usage = new ContainerUsage({ cgroups, machine, above: [], directories: () => [], cgroupOf })
  const pod = { metadata: { namespace: 'default', name: 'web' } }
  const running = { containers: [{ name: 'main', id: containerId }] } as unknown as RuntimePod
  return {
    nowMs: 0,
    startedAtMs: 0,
    node: { memory: {}, processes: {} },
    runtime: { stats: () => [{ name: 'main', startedAtMs: 0, cpuNanoCores: 0, cpuCoreNanoSeconds: 0, memoryBytes: 0 }] },
    records: [{ uid, pod }],
    cgroups: { node: (await usage.ofMachine())[0]?.usage, pods: new Map([[uid, await usage.ofPod(pod, running)]]) },
  } as unknown as StatsInput
}

it("computes the node's memory usage from the root cgroup's statistics", async () => {
  const [total, anon, file, inactiveFile] = [3_050_064 * 1_024, 533_172_224, 449_531_904, 115_257_344]
  const workingSet = anon + file - inactiveFile
  expect(await host().machine.memory()).toEqual({ capacity: total, usage: anon + file, workingSet, available: total - workingSet })
})

it.each([
  { driver: 'systemd', podMicros: 5_773_024, podBytes: 487_424, containerMicros: 3_263_987, containerBytes: 282_624 },
  { driver: 'cgroupfs', podMicros: 4_804_990, podBytes: 475_136, containerMicros: 2_179_575, containerBytes: 274_432 },
] as const)("reports a pod's usage from its own cgroup with the $driver driver", async ({ driver, ...kernel }) => {
  const input = await statsOf(driver)
  const workingSetBytes = kernel.podBytes - 57_344
  expect(statsSummary(input)).toMatchObject({
    pods: [
      {
        cpu: { usageCoreNanoSeconds: kernel.podMicros * 1_000 },
        memory: { usageBytes: kernel.podBytes, workingSetBytes, rssBytes: 53_248, availableBytes: 64 * MiB - workingSetBytes },
        containers: [{ cpu: { usageCoreNanoSeconds: kernel.containerMicros * 1_000 }, memory: { usageBytes: kernel.containerBytes } }],
      },
    ],
  })
  const page = resourceMetrics(input)
  expect(page).toContain(`pod_cpu_usage_seconds_total{namespace="default",pod="web"} ${kernel.podMicros / 1e6} `)
  expect(page).toContain(`pod_memory_working_set_bytes{namespace="default",pod="web"} ${workingSetBytes} `)
})

it('serves swap usage as resource metrics', async () => {
  const input = await statsOf('systemd')
  const [pod, container] = [...(input.cgroups?.pods.values() ?? [])].flat()
  // The recorded host had not swapped.
  Object.assign(input.cgroups?.node ?? {}, { memorySwapBytes: 300 })
  Object.assign(pod?.usage ?? {}, { memorySwapBytes: 200 })
  Object.assign(container?.usage ?? {}, { memorySwapBytes: 100, allowedSwapBytes: 400 })
  expect(resourceMetrics(input).match(/^\w+_swap_.*$/gm)).toEqual([
    'node_swap_usage_bytes 300 0',
    'pod_swap_usage_bytes{namespace="default",pod="web"} 200 0',
    'container_swap_usage_bytes{container="main",namespace="default",pod="web"} 100 0',
    'container_swap_limit_bytes{container="main",namespace="default",pod="web"} 400 0',
  ])
})

it('reports pressure, page faults and swap for the node, a pod and a container', async () => {
  const summary = statsSummary(await statsOf('systemd'))
  const stalled = (total: number, avg10: number) => ({ psi: { some: { total, avg10 } } })
  expect(summary).toMatchObject({
    node: {
      cpu: stalled(1_736_332_964, 89.53),
      memory: { ...stalled(127, 0), rssBytes: 533_172_224 },
      io: stalled(81_874_779, 0.32),
      swap: { swapUsageBytes: 0, swapAvailableBytes: 524_284 * 1_024 },
    },
    pods: [
      {
        cpu: stalled(8_035_744, 0.13),
        memory: { pageFaults: 2_397 },
        swap: { swapUsageBytes: 0 },
        containers: [{ cpu: stalled(5_099_660, 0.15), memory: { pageFaults: 1_569 }, swap: { swapAvailableBytes: 0 } }],
      },
    ],
  })
  expect(summary).not.toHaveProperty('pods.0.swap.swapAvailableBytes')
})

it('adds up all swap areas', async () => {
  const { root, machine } = host()
  appendFileSync(join(root, 'proc/swaps'), '/dev/vdb   partition\t16\t\t3\t\t-3\n')
  expect(machine.swap()).toEqual({ capacity: 524_300 * 1_024, usage: 3 * 1_024 })
})

it('applies the swap settings', async () => {
  const { mount, machine } = host()
  const capacity = 524_284 * 1_024
  const unmet: string[] = []
  const swap = (swapBehavior: string, failSwapOn = false) =>
    nodeSwap(machine, { failSwapOn, memorySwap: { swapBehavior } }, logger, (setting) => unmet.push(setting))
  expect(await swap('')).toEqual({ capacity, forContainers: 0 })
  expect((await swap('LimitedSwap')).forContainers).toBe(capacity)
  await expect(swap('', true)).rejects.toThrow('failSwapOn is true')
  for (const group of ['system.slice', 'kubepods.slice']) rmSync(join(mount, group, 'memory.swap.max'))
  await swap('NoSwap')
  expect(unmet).toEqual([])
  expect((await swap('LimitedSwap')).forContainers).toBeUndefined()
  expect(unmet).toEqual(['memorySwap.swapBehavior'])
})

it('gives systemd a CPU quota that a reload does not change', () => {
  expect(sliceProperties(2, { cpuQuotaUs: 12_500 }).join(' ')).toBe('CPUQuotaPerSecUSec t 130000')
  expect(sliceProperties(2, { cpuQuotaUs: 700, cpuPeriodUs: 10_000 }).join(' ')).toBe(
    'CPUQuotaPeriodUSec t 10000 CPUQuotaPerSecUSec t 70000',
  )
})

it('stops only the pods of the previous cgroup driver, and removes their cgroups', async () => {
  const { mount, cgroups: tree } = host()
  for (const id of ['s1', 'c1']) mkdirSync(join(mount, 'kubepods/burstable/poda', id), { recursive: true })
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
  expect(existsSync(join(mount, 'kubepods'))).toBe(false)
})
