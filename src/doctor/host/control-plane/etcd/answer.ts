import type { EtcdReport } from '../../../../adm/etcd/health/report.js'
import type { Replacement } from '../../../../storage/etcd/fence/records.js'

/** The report of one member, with the circumstances of the request. */
export interface EtcdAnswer extends EtcdReport {
  /** Set if the member responded only when it was given more time. */
  readonly isSlow?: boolean | undefined
  /** The reason why there is no status. */
  readonly problem?: string
  /** Set if the request failed for a reason that leaves the member's health open, such as a rejected client certificate. */
  readonly isUnknown?: boolean
  /** Set if the member is a process of a local cluster that is not running. */
  readonly startCommand?: string
}

/** Returns the fence that the member's cluster has stored. A record that came with a snapshot describes another cluster. */
export function ownReplacement({ status, lineage }: EtcdAnswer): Replacement | undefined {
  return lineage?.replacement?.clusterId === status?.clusterId ? lineage?.replacement : undefined
}
