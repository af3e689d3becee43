/** Frees the Leases of a restored cluster. All their holders have ended, and each successor would wait for a Lease to expire. */
import type { Lease } from '../../api/types/coordination-v1.js'
import { nodeLeaseNamespace } from '../../api/well-known.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'

/** A longer Lease is not a leader election. It can be a lock that is meant to outlast its holder. */
const durationMaxSeconds = 300

/** Returns whether a Lease would expire soon, because it was last renewed before the cluster started. */
export function isAbandoned({ metadata, spec }: Lease, startedAtMs: number): boolean {
  const { holderIdentity, renewTime = '', leaseDurationSeconds = Number.POSITIVE_INFINITY } = spec ?? {}
  const isElection = metadata.namespace !== nodeLeaseNamespace && leaseDurationSeconds <= durationMaxSeconds
  return isElection && Boolean(holderIdentity) && Date.parse(renewTime) < startedAtMs
}

/** A failure only costs time. The update fails if a new leader has just taken the Lease. */
export async function releaseLeases(client: Client, leases: readonly Lease[], startedAtMs: number, signal: AbortSignal): Promise<void> {
  const releases = leases
    .filter((lease) => isAbandoned(lease, startedAtMs))
    .map((lease) => client.resource(resources.leases).update({ ...lease, spec: { ...lease.spec, holderIdentity: '' } }, { signal }))
  await Promise.allSettled(releases)
}
