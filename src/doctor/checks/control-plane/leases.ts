/** Measures the age of Leases. */
import { keyOf } from '../../../api/object.js'
import type { Lease } from '../../../api/types/coordination-v1.js'
import { resources } from '../../../client/resources.js'
import type { Snapshot } from '../../snapshot/snapshot.js'

/**
 * Returns the time since each Lease was renewed, by its key. If the newest renewal is older than the local time, it counts as the present.
 * A local clock that is ahead therefore does not make a healthy cluster look down.
 */
export async function leaseAges(cluster: Snapshot): Promise<ReadonlyMap<string, number>> {
  const leases = await cluster.list(resources.leases)
  const newestMs = leases.reduce((newest, lease) => Math.max(newest, renewedMs(lease)), Number.NEGATIVE_INFINITY)
  const nowMs = Math.min(cluster.nowMs, newestMs)
  return new Map(leases.map((lease) => [keyOf(lease), Math.max(0, nowMs - renewedMs(lease))]))
}

function renewedMs({ metadata, spec }: Lease): number {
  return Date.parse(spec?.renewTime ?? spec?.acquireTime ?? metadata.creationTimestamp ?? '') || 0
}
