/** The provider whose control plane nodes are processes of this machine: `--runtime sim`, `process` and `cri`. */
import { readIfPresent } from '../../../base/node/files.js'
import { capabilitiesOf, hostsRequired } from '../../capabilities.js'
import type { ClusterMonitor, LocalCluster, LocalNode, PowerVerb } from '../../cluster.js'
import type { LocalContext } from '../../context.js'
import { runtimeKinds } from '../../home/cluster-state.js'
import type { Provider } from '../provider.js'
import { BalancerLog } from './balancer-log.js'
import { deleteCluster } from './delete.js'
import { down } from './down.js'
import { pausedWorkers } from './fleet-nodes.js'
import { powerKwokNode, powerKwokNodes } from './kwok-nodes.js'
import { realImageNode } from './load-images.js'
import { nodeLogFiles, showLogs } from './logs.js'
import { addNodes, removeNode } from './node-change.js'
import { pauseTarget, resumeTarget } from './pause.js'
import { killTarget, stopTarget, startTarget } from './power.js'
import { KeptConnections, processProbes } from './probes.js'
import { type ProcessCluster, connectAsSuperAdmin, openProcessCluster } from './process-cluster.js'
import { balancerCheckInterval, balancerProcess, processNames } from './process-specs.js'
import type { ControlPlane, RealNode, Worker } from './state.js'
import { clusterStatus } from './status.js'
import { processStore } from './store/store.js'
import { nodeUnknown } from './targets.js'
import { limitsNote } from './up-note.js'
import { up } from './up.js'

export const processesProvider: Provider = {
  runtimes: runtimeKinds,
  owns: (paths) => readIfPresent(paths.state) !== undefined,
  open,
  delete: deleteCluster,
  async summarize(context, name) {
    const { state, processes } = openProcessCluster(context, name)
    const parts = processNames(state).map((each) => ({ running: processes.running(each) !== undefined, paused: processes.isPaused(each) }))
    return { state, parts, controlPlanes: state.controlPlanes.length, workers: state.workers.length }
  },
  async up(context, options) {
    const report = await up(context, options)
    const { state } = report.cluster
    return {
      ...report,
      nodes: [...state.controlPlanes, ...state.workers],
      hasKubeconfig: true,
      note: limitsNote(state, context.platform.os),
    }
  },
}

function open(context: LocalContext, name: string): LocalCluster {
  const current = (): ProcessCluster => openProcessCluster(context, name)
  const cluster = current()
  const { state, paths } = cluster
  const { realNode } = state
  const runtime = realNode?.runtime ?? 'sim'
  const controlPlanes = state.controlPlanes.map((node) => node.name)
  const nodes = [...state.controlPlanes, ...(realNode ? [realNode] : []), ...state.workers].map((node) => nodeOf(cluster, node))
  const power = (verb: PowerVerb, powerPlanned: typeof killTarget) => async (target: string) =>
    (await powerKwokNode(context, name, verb, target)) ?? powerPlanned(context, name, target)
  return {
    name,
    state,
    paths,
    runtime,
    capabilities: { ...capabilitiesOf[runtime], ...(state.settings?.upstream ? { faultRules: false } : {}) },
    isNoInit: false,
    nodes,
    controlPlanes,
    workers: state.workers.map((node) => node.name),
    processes: processNames(state).filter((each) => !controlPlanes.includes(each)),
    apiProcess: balancerProcess,
    serviceProcess: realNode?.name,
    store: processStore(context, cluster),
    node(wanted) {
      const node = nodes.find((each) => each.name === wanted)
      if (!node) throw nodeUnknown(state, wanted)
      return node
    },
    isOn: async (target) => isOn(current(), target),
    status: () => clusterStatus(context, name),
    monitor: () => monitor(context, cluster),
    logs: (options) => showLogs(current(), context.clock, options),
    files: async () => current(),
    connect: () => ({ client: connectAsSuperAdmin(context, current()) }),
    imageNodes: async (wanted) => [realImageNode(context, name, wanted)],
    kill: power('kill', killTarget),
    stop: power('stop', stopTarget),
    start: power('start', startTarget),
    pause: power('pause', pauseTarget),
    resume: power('resume', resumeTarget),
    powerKwokNodes: (verb, targets) => powerKwokNodes(context, name, verb, targets),
    addNodes: (addition) => addNodes(context, name, addition),
    removeNode: (node) => removeNode(context, name, node),
    partition: () => Promise.reject(hostsRequired(name, 'partition')),
    heal: () => Promise.reject(hostsRequired(name, 'heal')),
    planSave: async (work) => (await import('./saved/save.js')).planSave(context, current(), work),
    down: () => down(context, name),
  }
}

function nodeOf({ state, paths }: ProcessCluster, { name, settings }: ControlPlane | RealNode | Worker): LocalNode {
  const reject = (): never => {
    throw hostsRequired(state.name, 'ssh')
  }
  return {
    name,
    settings,
    root: () => paths.node(name),
    logFiles: () => nodeLogFiles(paths, name),
    exec: async () => reject(),
    shell: async () => reject(),
    command: async () => reject(),
  }
}

function isOn({ state, paths, processes }: ProcessCluster, target: string): boolean {
  if (processes.isPaused(target) || pausedWorkers(paths).includes(target)) return false
  const worker = state.workers.find(({ name }) => name === target)
  return worker ? !worker.stopped : processes.running(target) !== undefined
}

function monitor(context: LocalContext, { state, paths }: ProcessCluster): ClusterMonitor {
  const kept = new KeptConnections()
  const log = new BalancerLog(paths.log(balancerProcess))
  return {
    intervalMs: 0,
    balancer: { checkInterval: balancerCheckInterval, dropped: () => log.dropped() },
    probes: async () => processProbes(context, openProcessCluster(context, state.name), kept),
    close() {
      kept.close()
      log.close()
    },
  }
}
