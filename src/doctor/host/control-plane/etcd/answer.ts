import type { EtcdReport } from '../../../../adm/etcd/health/report.js'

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
