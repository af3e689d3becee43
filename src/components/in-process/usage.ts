/** Reads the usage of in-process nodes directly from their runtime. It needs no socket and no timer, so it works on a virtual clock. */
import { timestamp } from '../../base/clock.js'
import type { Fleet } from '../../kubelet/fleet/fleet.js'
import type { ContainerStats } from '../../kubelet/runtime.js'
import type { Usage, UsageSource } from '../../metrics-server/usage.js'

/** Returns the current usage of the running nodes, and of their pods in one namespace or, for "", in all. */
export function fleetUsage({ keeper, workers, runtime }: Fleet, namespace: string, nowMs: number): UsageSource {
  const sample = { timestamp: timestamp(nowMs), window: '15s' }
  return {
    nodes: () => [...keeper.records()].flatMap(({ name, node }) => (node ? name : [])).sort(),
    node: (name) => ({ ...sample, usage: totalOf([...workers.recordsOn(name)].flatMap(({ uid }) => runtime.stats(uid))) }),
    pods: () =>
      [...runtime.pods()]
        .filter((pod) => namespace === '' || pod.namespace === namespace)
        .map((pod) => ({
          ...sample,
          namespace: pod.namespace,
          name: pod.name,
          containers: runtime.stats(pod.uid).map((stats) => ({ name: stats.name, usage: totalOf([stats]) })),
        }))
        .filter(({ containers }) => containers.length > 0),
  }
}

function totalOf(containers: readonly ContainerStats[]): Usage['usage'] {
  const sum = (field: 'cpuNanoCores' | 'memoryBytes'): number => containers.reduce((total, stats) => total + stats[field], 0)
  return { cpu: `${sum('cpuNanoCores')}n`, memory: `${Math.floor(sum('memoryBytes') / 1024)}Ki` }
}
