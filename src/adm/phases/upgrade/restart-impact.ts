import { type Warning, warning } from '../../../base/warning.js'
import type { EtcdClusterState } from '../../etcd/cluster-state.js'

export interface RestartImpact {
  /** The reason why the member must not restart. */
  readonly problem?: string
  readonly warning?: Warning
}

/**
 * Evaluates the impact of restarting one etcd member. A healthy cluster of one or two members only pauses for a few seconds. If another
 * member is already down, the length of the outage is unpredictable.
 */
export function restartImpactOf({ members, quorum }: Pick<EtcdClusterState, 'members' | 'quorum'>): RestartImpact {
  if (quorum.margin > 0) return {}
  const down = members.filter(({ healthy }) => !healthy).map(({ name }) => name)
  if (down.length > 0)
    return {
      problem: `restarting the local etcd member would leave etcd without quorum because these members are unhealthy: ${down.join(', ')}`,
    }
  return quorum.voters > 1
    ? { warning: warning('etcd has only two members, so it cannot accept writes while the local member restarts', { sameAs: 'kubeadm' }) }
    : {}
}
