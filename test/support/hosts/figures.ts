/** Prints how long a step took, along with the machine's load. It asserts nothing, because other processes affect the time. */
import { loadavg } from 'node:os'
import { performance } from 'node:perf_hooks'
import type { Host } from './host.js'

export async function measured<T>(what: string, host: Host, step: () => Promise<T>): Promise<T> {
  const [startedAtMs, cpuBefore] = [performance.now(), host.cpuSeconds]
  const result = await step()
  const [tookSeconds, cpuSeconds] = [(performance.now() - startedAtMs) / 1000, host.cpuSeconds - cpuBefore]
  const [load = 0] = loadavg()
  console.log(`${what}: ${tookSeconds.toFixed(1)} s, ${cpuSeconds.toFixed(1)} s of processor time on ${host.name}, load ${load.toFixed(1)}`)
  return result
}
