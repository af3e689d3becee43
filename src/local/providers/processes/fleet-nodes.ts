/** The files of the fleet, the process of all simulated workers. */
import { join } from 'node:path'
import { readIfPresent, writeFileAtomically } from '../../../base/node/files.js'
import { workerKubelets } from '../../config/layout/simulated-kubelet.js'
import { nodeIps } from '../../config/node-addresses.js'
import type { ClusterPaths } from '../../home/paths.js'
import type { ClusterState, KwokNode } from './state.js'

export interface FleetFiles {
  readonly kubeconfig: string
  /** The certificate of the kubelet server that answers for every worker. */
  readonly cert: string
  readonly key: string
  /** The file that lists the simulated nodes. */
  readonly nodes: string
}

export function fleetFiles({ pki, run }: ClusterPaths): FleetFiles {
  return {
    kubeconfig: join(pki, 'fleet.conf'),
    cert: join(pki, 'fleet.crt'),
    key: join(pki, 'fleet.key'),
    nodes: join(run, 'fleet-nodes.json'),
  }
}

const pausedWorkersFile = ({ run }: ClusterPaths): string => join(run, 'paused-workers')

/** Returns the names of the simulated workers that are paused. */
export function pausedWorkers(paths: ClusterPaths): string[] {
  return (readIfPresent(pausedWorkersFile(paths)) ?? '').split('\n').filter((name) => name !== '')
}

/** Returns the kwok nodes that are killed or paused. A pause lasts only while the node is among the paused workers, which `up` resumes. */
export function haltedKwokNodes({ state, paths }: { state: ClusterState; paths: ClusterPaths }): KwokNode[] {
  const paused = new Set(pausedWorkers(paths))
  return (state.kwokNodes ?? []).filter((node) => node.state === 'killed' || paused.has(node.name))
}

/** Sets the workers that are paused, and notifies the fleet. */
export function setPausedWorkers(cluster: { state: ClusterState; paths: ClusterPaths }, names: readonly string[]): void {
  writeFileAtomically(pausedWorkersFile(cluster.paths), names.join('\n'))
  writeFleetNodes(cluster)
}

/**
 * Writes the file that the fleet follows while it runs. A paused worker is left out: the fleet then does nothing for it, and adopts its
 * pods without a restart when it is listed again.
 */
export function writeFleetNodes({ state, paths }: { state: ClusterState; paths: ClusterPaths }): void {
  const paused = new Set(pausedWorkers(paths))
  const kubeletOf = workerKubelets(state)
  const nodes = state.workers
    .filter(({ name }) => !paused.has(name))
    .map(({ name, address, stopped, settings }) => ({
      name,
      ip: nodeIps(address, state.settings).join(','),
      labels: settings?.labels,
      taints: settings?.taints,
      ...kubeletOf(settings),
      ...(stopped ? { stopped } : {}),
    }))
  const kwokNodes = haltedKwokNodes({ state, paths }).map((node) => ({ name: node.name, uid: node.uid, state: node.state }))
  writeFileAtomically(fleetFiles(paths).nodes, `${JSON.stringify(kwokNodes.length > 0 ? { nodes, kwokNodes } : { nodes })}\n`)
}
