/** The operations on an existing local cluster. A lab (`--runtime hosts`) and the other runtimes each implement all of them. */
import { checkClusterName } from './home/cluster-state.js'
import { type LocalContext, openCluster } from './context.js'
import { deleteCluster } from './providers/processes/delete.js'
import { down } from './providers/processes/down.js'
import { requireKubeconfig } from './providers/hosts/kubeconfig.js'
import { openLab } from './providers/hosts/lab.js'
import { isLab } from './providers/hosts/lab-state.js'
import { loadLabImages } from './providers/hosts/load.js'
import { showLabLogs } from './providers/hosts/logs.js'
import * as labNodes from './providers/hosts/nodes.js'
import * as labPower from './providers/hosts/power.js'
import { labProbes } from './providers/hosts/probes.js'
import { labStatus } from './providers/hosts/status.js'
import { deleteLab, downLab } from './providers/hosts/teardown.js'
import { loadImages } from './providers/processes/load-images.js'
import { type LogsOptions, showLogs } from './logs/logs.js'
import { addNodes, type NodeAddition, removeNode } from './providers/processes/node-change.js'
import { clusterPaths } from './home/paths.js'
import { pauseTarget, resumeTarget } from './providers/processes/pause.js'
import { killTarget, startTarget, stopTarget } from './providers/processes/power.js'
import type { ClusterProbes } from './status/probes.js'
import { type KeptConnections, processProbes } from './providers/processes/probes.js'
import { type ClusterStatus, clusterStatus } from './status/status.js'
import type { ClusterFiles } from './api/user-kubeconfig.js'

type Operation<Args extends readonly unknown[], Result> = (context: LocalContext, name: string, ...args: Args) => Promise<Result>

export type PowerVerb = 'kill' | 'stop' | 'start' | 'pause' | 'resume'

/** Each power operation returns a sentence that reports its outcome. */
export interface ClusterOperations extends Readonly<Record<PowerVerb, Operation<[target: string], string>>> {
  /** Returns the names of the processes and hosts that were running. */
  readonly down: Operation<[], string[]>
  /** Returns false if the cluster does not exist. */
  readonly delete: Operation<[], boolean>
  readonly status: Operation<[], ClusterStatus>
  readonly probes: (context: LocalContext, name: string, kept: KeptConnections) => ClusterProbes
  readonly logs: Operation<[LogsOptions], void>
  readonly load: Operation<[archive: string], string[]>
  readonly addNodes: Operation<[NodeAddition], string[]>
  readonly removeNode: Operation<[node: string], void>
  /** Returns the cluster's files, among them an up-to-date kubeconfig. */
  readonly files: Operation<[], ClusterFiles>
}

const ofProcesses: ClusterOperations = {
  kill: killTarget,
  stop: stopTarget,
  start: startTarget,
  pause: pauseTarget,
  resume: resumeTarget,
  down,
  delete: deleteCluster,
  status: clusterStatus,
  probes: (context, name, kept) => processProbes(context, openCluster(context, name), kept),
  logs: (context, name, options) => showLogs(openCluster(context, name), context.clock, options),
  load: loadImages,
  addNodes,
  removeNode,
  files: async (context, name) => openCluster(context, name),
}

const ofHosts: ClusterOperations = {
  kill: labPower.killTarget,
  stop: labPower.stopTarget,
  start: labPower.startTarget,
  pause: labPower.pauseTarget,
  resume: labPower.resumeTarget,
  down: downLab,
  delete: deleteLab,
  status: labStatus,
  probes: (context, name) => labProbes(openLab(context, name)),
  logs: showLabLogs,
  load: loadLabImages,
  addNodes: labNodes.addNodes,
  removeNode: labNodes.removeNode,
  async files(context, name) {
    const lab = openLab(context, name)
    await requireKubeconfig(lab)
    return lab
  },
}

export function usesHosts({ home }: LocalContext, name: string): boolean {
  checkClusterName(name)
  return isLab(clusterPaths(home, name))
}

export function operationsFor(context: LocalContext, name: string): ClusterOperations {
  return usesHosts(context, name) ? ofHosts : ofProcesses
}
