/** `quorate list`: every cluster below the home, and whether it runs. Asks no API. */
import { QuorateError } from '../base/errors.js'
import { type ClusterState, listClusterNames, readState } from './home/cluster-state.js'
import { type LocalContext, processesOf } from './context.js'
import { apiUrl } from './providers/processes/certificates/credentials.js'
import { Lab } from './providers/hosts/lab.js'
import { isLab, readLabState, withRole } from './providers/hosts/lab-state.js'
import { gatewayProcess } from './providers/hosts/network.js'
import { clusterPaths } from './home/paths.js'
import { processNames } from './providers/processes/process-specs.js'

/** Damaged: its cluster.json cannot be used; `quorate status` says why. NeedsUpgrade: a newer release of Quorate wrote it. */
type Unusable = 'Damaged' | 'NeedsUpgrade'

export type ListedCluster = SoundCluster | { readonly name: string; readonly state: Unusable }

interface SoundCluster {
  readonly name: string
  readonly state: 'Running' | 'Degraded' | 'Down'
  readonly controlPlanes: number
  readonly workers: number
  readonly store: ClusterState['store']
  readonly server: string
}

export function listClusters(context: LocalContext): ListedCluster[] {
  return listClusterNames(context.home).map((name) => {
    try {
      return isLab(clusterPaths(context.home, name)) ? listedLab(context, name) : listedCluster(context, name)
    } catch (error) {
      if (error instanceof QuorateError && error.code === 'StateTooNew') return { name, state: 'NeedsUpgrade' }
      if (error instanceof QuorateError && error.code === 'StateDamaged') return { name, state: 'Damaged' }
      throw error
    }
  })
}

function listedCluster(context: LocalContext, name: string): ListedCluster {
  const paths = clusterPaths(context.home, name)
  const state = readState(paths)
  if (!state) return { name, state: 'Damaged' }
  const processes = processesOf(context, paths)
  return {
    name,
    state: overallState(
      processNames(state).map((each) => ({ running: processes.running(each) !== undefined, paused: processes.isPaused(each) })),
    ),
    controlPlanes: state.controlPlanes.length,
    workers: state.workers.length,
    store: state.store,
    server: apiUrl(state),
  }
}

function listedLab(context: LocalContext, name: string): ListedCluster {
  const lab = new Lab(context, readLabState(clusterPaths(context.home, name), name))
  const { state, processes } = lab
  return {
    name,
    state: overallState([{ running: processes.running(gatewayProcess) !== undefined, paused: false }, ...lab.hosts()]),
    controlPlanes: withRole(state.hosts, 'control-plane').length,
    workers: withRole(state.hosts, 'worker').length,
    store: state.store,
    server: apiUrl(state),
  }
}

function overallState(parts: readonly { readonly running: boolean; readonly paused: boolean }[]): SoundCluster['state'] {
  if (!parts.some(({ running }) => running)) return 'Down'
  return parts.every(({ running, paused }) => running && !paused) ? 'Running' : 'Degraded'
}
