import type { EtcdMember } from '../../../../storage/etcd/members.js'

/** The response of one member. It is plain data, so that a bundle can hold it. */
export interface EtcdAnswer {
  readonly url: string
  /** The host or process that runs the member, if it is known. */
  readonly node?: string
  readonly status?: EtcdStatus
  /** Set if the member responded only when it was given more time. */
  readonly isSlow?: boolean | undefined
  /** The reason why there is no status. */
  readonly problem?: string
  /** Set if the request failed for a reason that leaves the member's health open, such as a rejected client certificate. */
  readonly isUnknown?: boolean
  /** Set if the member is a process of a local cluster that is not running. */
  readonly startCommand?: string
}

/** IDs are decimal, as in etcd's API. */
export interface EtcdStatus {
  readonly clusterId: string
  readonly memberId: string
  /** "0" if the member has no leader. */
  readonly leaderId: string
  readonly revision: number
  readonly dbSizeBytes: number
  readonly dbSizeInUseBytes: number
  readonly alarms: readonly { readonly memberId: string; readonly alarm: string }[]
  readonly members: readonly EtcdMember[]
}
