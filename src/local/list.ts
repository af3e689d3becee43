/** `quorate list` shows every local cluster and whether it is running, without calling its API. */
import { QuorateError } from '../base/errors.js'
import { providerOf } from './clusters.js'
import type { LocalContext } from './context.js'
import { listClusterNames, apiUrl, type StoreKind } from './home/cluster-state.js'
import { isIncompleteCopy } from './incomplete-copy.js'
import type { ClusterSummary } from './providers/provider.js'
import { type DistributionStatus, distributionOf } from './status/distribution.js'

/** A cluster is Damaged if its cluster.json is invalid, and NeedsUpgrade if a newer release of Quorate wrote that file. */
type Unusable = 'Damaged' | 'NeedsUpgrade'

export type ListedCluster = ReadableCluster | { readonly name: string; readonly state: Unusable }

interface ReadableCluster extends DistributionStatus {
  readonly name: string
  readonly state: 'Running' | 'Degraded' | 'Down' | 'Incomplete'
  readonly controlPlanes: number
  readonly workers: number
  readonly store: StoreKind
  readonly server: string
}

export function listClusters(context: LocalContext): Promise<ListedCluster[]> {
  const clusters = listClusterNames(context.home).map(async (name): Promise<ListedCluster> => {
    try {
      return await listedCluster(context, name)
    } catch (error) {
      if (error instanceof QuorateError && error.code === 'StateTooNew') return { name, state: 'NeedsUpgrade' }
      if (error instanceof QuorateError && error.code === 'StateDamaged') return { name, state: 'Damaged' }
      throw error
    }
  })
  return Promise.all(clusters)
}

async function listedCluster(context: LocalContext, name: string): Promise<ListedCluster> {
  const summary = await providerOf(context, name)?.summarize(context, name)
  if (!summary) return { name, state: 'Damaged' }
  const { state, parts, controlPlanes, workers } = summary
  return {
    name,
    state: isIncompleteCopy(context, name) ? 'Incomplete' : overallState(parts),
    controlPlanes,
    workers,
    store: state.store,
    server: apiUrl(state),
    ...distributionOf(state.settings),
  }
}

function overallState(parts: ClusterSummary['parts']): ReadableCluster['state'] {
  if (!parts.some(({ running }) => running)) return 'Down'
  return parts.every(({ running, paused }) => running && !paused) ? 'Running' : 'Degraded'
}
