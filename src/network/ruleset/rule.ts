/** Represents rules as data, which tests can evaluate and render.ts renders. */
import type { IpFamily } from '../../api/ip.js'

export type Protocol = 'TCP' | 'UDP' | 'SCTP'

export interface AddressRange {
  readonly first: bigint
  readonly last: bigint
}

/** A packet gets the verdict if it matches every condition that is set. */
export interface Rule {
  readonly verdict: 'return' | 'drop'
  /** The IP family of `peer` and `endpoint`. */
  readonly family?: IpFamily
  /** The peer's address is in a set, or in one of these ranges. The peer is the sender for ingress, the receiver for egress. */
  readonly peer?: { readonly side: 'saddr' | 'daddr'; readonly set: string } | PeerRanges
  /** Matches a protocol and its destination port ranges. An empty list matches all ports. */
  readonly ports?: { readonly protocol: Protocol; readonly ranges: readonly (readonly [number, number])[] }
  /** The name of a set that must contain the destination address, protocol and port. */
  readonly endpoint?: string
  readonly comment?: string
}

export interface PeerRanges {
  readonly side: 'saddr' | 'daddr'
  readonly ranges: readonly AddressRange[]
}
