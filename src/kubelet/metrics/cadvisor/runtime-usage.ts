import type { Pod } from '../../../api/types/core-v1.js'
import type { ContainerStats, RuntimePod } from '../../runtime.js'
import { bareId, type LabelledUsage } from './usage.js'

/** Returns the runtime's usage for containers without their own cgroup, which are simulated containers and Quorate components. */
export function runtimeUsage(
  { metadata: { namespace = '', name: pod = '' } }: Pod,
  running: RuntimePod | undefined,
  stats: readonly ContainerStats[],
  known: readonly LabelledUsage[],
): LabelledUsage[] {
  return stats
    .filter(({ name }) => !known.some(({ container }) => container === name))
    .map(({ name: container, startedAtMs, cpuCoreNanoSeconds, memoryBytes }) => {
      const { id = '', image = '' } = running?.containers.findLast(({ name }) => name === container) ?? {}
      const usage = { startedAtMs, cpuSeconds: cpuCoreNanoSeconds / 1e9, memoryWorkingSetBytes: memoryBytes }
      return { id: '', name: bareId(id), image, namespace, pod, container, usage }
    })
}
