/** Measures the CPU and memory use of cgroups. Unlike a list of processes, a cgroup also counts the CPU time of those that have exited. */
import { join } from 'node:path'
import { readControl, subtree } from '../../src/base/node/cgroup-removal.js'
import type { Cgroups } from '../../src/local/linux/namespaces/cgroups.js'
import { clock, secondsSince, total } from '../processes.js'

const memorySamples = 5

/** Returns the CPU time of a group and its descendants, or NaN if the group does not exist or its hierarchy does not count CPU time. */
export function groupCpuSeconds(group: string): number {
  const nanoseconds = readControl(join(group, 'cpuacct.usage'))
  return nanoseconds ? Number(nanoseconds) / 1e9 : Number(/^usage_usec (\d+)/m.exec(readControl(join(group, 'cpu.stat')))?.[1]) / 1e6
}

/** Returns the path of the group, or of a child of it, in a hierarchy that counts CPU time. Throws if there is none. */
export function accountingGroup({ paths }: Pick<Cgroups, 'paths'>, child = ''): string {
  const candidates = paths.map((path) => join(path, child))
  const group = candidates.find((path) => !Number.isNaN(groupCpuSeconds(path)))
  if (!group) throw new Error(`cannot measure the lab: none of these cgroups counts CPU time: ${candidates.join(', ')}`)
  return group
}

/** Returns the proportional set size (PSS) of the processes in a group and its descendants. A process that has exited counts as zero. */
function groupPssMiB(group: string): number {
  const pids = subtree(group).flatMap((path) => readControl(join(path, 'cgroup.procs')).match(/\d+/g) ?? [])
  return total([...new Set(pids)], (pid) => Number(/^Pss:\s+(\d+)/m.exec(readControl(`/proc/${pid}/smaps_rollup`))?.[1] ?? 0) / 1024)
}

/** Returns the mean CPU use in percent of one core, and the mean PSS in MiB, during the next `seconds`. */
export async function measureUsage(groups: readonly string[], seconds: number): Promise<{ cpu: number; memory: number }> {
  const startedAtMs = clock.monotonic()
  const cpuBefore = total(groups, groupCpuSeconds)
  let memory = 0
  for (let sample = 0; sample < memorySamples; sample++) {
    await clock.sleep((seconds * 1000) / memorySamples)
    memory += total(groups, groupPssMiB) / memorySamples
  }
  return { cpu: (100 * (total(groups, groupCpuSeconds) - cpuBefore)) / secondsSince(startedAtMs), memory }
}
