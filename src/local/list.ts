/** `quorate list`: every cluster below the home, and whether it runs. Asks no API. */
import { type ClusterState, listClusterNames, soundState } from './cluster-state.js'
import { type LocalContext, processesOf } from './context.js'
import { apiUrl } from './credentials.js'
import { clusterPaths } from './paths.js'
import { processNames } from './process-specs.js'

/** Damaged: its cluster.json cannot be used; `quorate status` says why. */
export type ListedCluster = SoundCluster | { readonly name: string; readonly state: 'Damaged' }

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
    const state = soundState(context.home, name)
    if (!state) return { name, state: 'Damaged' }
    const processes = processesOf(context, clusterPaths(context.home, name))
    const all = processNames(state)
    const running = all.filter((process) => processes.running(process)).length
    return {
      name,
      state: running === 0 ? 'Down' : running === all.length ? 'Running' : 'Degraded',
      controlPlanes: state.controlPlanes.length,
      workers: state.workers.length,
      store: state.store,
      server: apiUrl(state),
    }
  })
}
