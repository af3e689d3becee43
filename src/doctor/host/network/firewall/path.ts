/** A connection that a cluster needs. */
import type { Subject } from '../../../objects/subject.js'

/** The client or the server of a connection. */
export interface End {
  /** The addresses that it may have. The list is empty if they are unknown. */
  readonly addresses: readonly string[]
  readonly node?: string | undefined
  readonly isPod?: boolean
}

export interface Path {
  /** Completes the sentence "the firewall drops ...". */
  readonly name: string
  readonly from: End
  readonly to: End
  /** Defaults to "tcp". */
  readonly protocol?: string
  /** Absent for traffic to any port. */
  readonly port?: number | undefined
  /** The address that the client connects to, and the node that translates it. */
  readonly service?: { readonly node: string | undefined; readonly address: string; readonly port: number } | undefined
  readonly isOneWay?: true
  /**
   * Defaults to "always". An "optional" path may be closed by default, so it counts if a rule singles it out or if it explains a symptom.
   * A "doubtful" path may not be in use, so it counts only if it explains a symptom.
   */
  readonly need?: 'always' | 'optional' | 'doubtful'
  /** The subjects whose failures a block explains. */
  readonly about: readonly Subject[]
}
