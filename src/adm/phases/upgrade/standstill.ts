import type { EtcdClusterState } from '../../etcd/cluster-state.js'

export interface Standstill {
  /** Speaks against it. */
  readonly fault?: string
  readonly warning?: string
}

/**
 * What it means that one member of etcd stands still for some seconds. Two members need each other: their cluster waits, as it does with
 * one alone. Where a further one is down already nobody knows for how long.
 */
export function standstillOf({ members, quorum }: Pick<EtcdClusterState, 'members' | 'quorum'>): Standstill {
  if (quorum.margin > 0) return {}
  const down = members.filter(({ healthy }) => !healthy).map(({ name }) => name)
  if (down.length > 0)
    return {
      fault: `restarting the local etcd member would leave etcd without quorum because these members are unhealthy: ${down.join(', ')}`,
    }
  return quorum.voters > 1 ? { warning: 'etcd has only two members, so it cannot accept writes while the local member restarts' } : {}
}
