import { holderHostname } from '../../api/lease-holder.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import { virtualIpLease } from '../../lb/virtual-ip/lease.js'
import type { LeaseView, NodeView } from '../model.js'
import type { ApiCache } from '../observe/api-cache.js'

export const kubeVipLease = 'plndr-cp-lock'
export const virtualIpLeases: readonly string[] = [virtualIpLease.name, kubeVipLease]

export function controlPlaneLeases(cache: ApiCache, nodes: ReadonlyMap<string, NodeView>): LeaseView[] {
  return ['kube-controller-manager', 'kube-scheduler', ...virtualIpLeases].flatMap((name) => {
    const lease = cache.leases.get(`kube-system/${name}`)
    if (!lease) return []
    const { holderIdentity: holder = '', leaseDurationSeconds = 0 } = lease.spec ?? {}
    return [
      {
        name,
        holder,
        node: holderNode(lease, cache, nodes),
        renewedAtMs: cache.renewedAtMs(lease),
        durationMs: leaseDurationSeconds * 1000,
      },
    ]
  })
}

export function holderNode(lease: Lease, cache: ApiCache, nodes: ReadonlyMap<string, NodeView>): string | undefined {
  const hostname = holderHostname(lease)?.toLowerCase() ?? ''
  return nodes.has(hostname) ? hostname : cache.pods.get(`${lease.metadata.namespace}/${hostname}`)?.spec?.nodeName
}
