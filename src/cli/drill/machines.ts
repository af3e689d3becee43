/** The acts below the API that drills are given, on one cluster of `quorate up`. */
import type { Machines } from '../../drills/drill.js'
import { type LocalContext, openCluster } from '../../local/context.js'
import { pausedWorkers } from '../../local/fleet-nodes.js'
import { hostsOf } from '../../local/hosts.js'
import { killTarget, startTarget } from '../../local/power.js'
import { processNames } from '../../local/process-specs.js'

export function machinesOf(context: LocalContext, cluster: string): Machines {
  const { state, paths, processes } = openCluster(context, cluster)
  const controlPlanes = state.controlPlanes.map(({ name }) => name)
  return {
    controlPlanes,
    workers: state.workers.map(({ name }) => name),
    processes: processNames(state).filter((name) => !controlPlanes.includes(name)),
    root: (node) => paths.node(node),
    isOn(target) {
      const worker = openCluster(context, cluster).state.workers.find(({ name }) => name === target)
      if (processes.isPaused(target) || pausedWorkers(paths).includes(target)) return false
      return worker ? !worker.stopped : processes.running(target) !== undefined
    },
    kill: async (target) => void (await killTarget(context, cluster, target)),
    start: async (target) => void (await startTarget(context, cluster, target)),
    async without(component) {
      const { hosts } = await hostsOf(context, cluster)
      const serves = (node: (typeof hosts)[number]) => node.components.some(({ name, isServing }) => name === component && isServing)
      return hosts.filter(({ node }) => controlPlanes.includes(node)).flatMap((host) => (serves(host) ? [] : [host.node]))
    },
  }
}
