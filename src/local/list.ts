/** `quorate list`: every cluster below the home, and whether it runs. Asks no API. */
import { QuorateError } from '../base/errors.js'
import { type ClusterState, listClusterNames, readState } from './cluster-state.js'
import { type LocalContext, processesOf } from './context.js'
import { apiUrl } from './credentials.js'
import { clusterPaths } from './paths.js'
import { processNames } from './process-specs.js'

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
    const state = stateOf(context.home, name)
    if (typeof state === 'string') return { name, state }
    const processes = processesOf(context, clusterPaths(context.home, name))
    const all = processNames(state)
    const running = all.filter((process) => processes.running(process)).length
    return {
      name,
      state:
        running === 0 ? 'Down' : running === all.length && !all.some((process) => processes.isPaused(process)) ? 'Running' : 'Degraded',
      controlPlanes: state.controlPlanes.length,
      workers: state.workers.length,
      store: state.store,
      server: apiUrl(state),
    }
  })
}

function stateOf(home: string, name: string): ClusterState | Unusable {
  try {
    return readState(clusterPaths(home, name)) ?? 'Damaged'
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'StateTooNew') return 'NeedsUpgrade'
    if (error instanceof QuorateError && error.code === 'StateDamaged') return 'Damaged'
    throw error
  }
}
