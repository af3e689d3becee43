/** The acts below the API that drills are given, on one cluster of `quorate up`. */
import { QuorateError } from '../../base/errors.js'
import type { Machines } from '../../drills/drill.js'
import { type LocalContext, openCluster } from '../../local/context.js'
import { pausedWorkers } from '../../local/providers/processes/fleet-nodes.js'
import { isActive, openLab } from '../../local/providers/hosts/lab.js'
import { operationsFor, usesHosts } from '../../local/operations.js'
import { killTarget, startTarget } from '../../local/providers/processes/power.js'
import { processNames } from '../../local/providers/processes/process-specs.js'

export function machinesOf(context: LocalContext, cluster: string): Machines {
  return usesHosts(context, cluster) ? labMachines(context, cluster) : simulatedMachines(context, cluster)
}

function simulatedMachines(context: LocalContext, cluster: string): Machines {
  const { state, paths, processes } = openCluster(context, cluster)
  const controlPlanes = state.controlPlanes.map(({ name }) => name)
  return {
    runtime: 'simulated',
    controlPlanes,
    workers: state.workers.map(({ name }) => name),
    processes: processNames(state).filter((name) => !controlPlanes.includes(name)),
    root: (node) => paths.node(node),
    shell: async (node) => {
      throw new QuorateError('NotSupported', `node ${node} has no shell, because the cluster does not use --runtime hosts`)
    },
    isOn(target) {
      const worker = openCluster(context, cluster).state.workers.find(({ name }) => name === target)
      if (processes.isPaused(target) || pausedWorkers(paths).includes(target)) return false
      return worker ? !worker.stopped : processes.running(target) !== undefined
    },
    kill: async (target) => void (await killTarget(context, cluster, target)),
    start: async (target) => void (await startTarget(context, cluster, target)),
    without: (component) => nodesWithout(context, cluster, controlPlanes, component),
  }
}

function labMachines(context: LocalContext, cluster: string): Machines {
  const lab = openLab(context, cluster)
  const operations = operationsFor(context, cluster)
  const controlPlanes = lab.hosts('control-plane').map(({ name }) => name)
  return {
    runtime: 'hosts',
    isNoInit: !lab.state.init,
    hasExternalEtcd: lab.state.store === 'external',
    controlPlanes,
    workers: lab.hosts('worker').map(({ name }) => name),
    processes: [],
    root: (node) => lab.activeHost(node).path(''),
    shell: (node, script, stdin) => lab.activeHost(node).must(['sh', '-ec', script], { stdin }),
    isOn: (node) => isActive(lab.host(node)),
    kill: async (target) => void (await operations.kill(context, cluster, target)),
    start: async (target) => void (await operations.start(context, cluster, target)),
    without: (component) => nodesWithout(context, cluster, controlPlanes, component),
  }
}

async function nodesWithout(context: LocalContext, cluster: string, nodes: readonly string[], component: string): Promise<string[]> {
  const { components } = await operationsFor(context, cluster).status(context, cluster)
  return nodes.filter((node) => !components.some((each) => each.node === node && each.name === component && each.ready))
}
