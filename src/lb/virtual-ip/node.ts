/** The parts that a node uses in both of its roles, as a standby and as the holder. */
import type { ComponentDeps } from '../../base/component.js'
import type { LinkAddress } from './address.js'
import type { Probe } from './health.js'
import type { HolderLease } from './lease.js'
import type { NewClientProbe } from './new-client.js'
import type { Times } from './times.js'

export interface ElectionNode extends ComponentDeps {
  readonly address: LinkAddress
  readonly lease: HolderLease
  /** Checks this node's API server. */
  readonly own: Probe
  /** Checks the API server at the virtual IP. */
  readonly holder: Probe
  /** Checks the other nodes' API servers. */
  readonly peers: Probe
  /** Connect as a new client to this node's API server, and to the one at the virtual IP. */
  readonly newClient: Readonly<Record<'own' | 'holder', NewClientProbe>>
  readonly times: Times
  readonly signal: AbortSignal
  isAlone(): boolean
}

/** Returns a function that takes each observed value, and returns how long it has been the same. */
export function steadiness({ clock }: Pick<ElectionNode, 'clock'>): (value: unknown) => number {
  let last: { readonly value: unknown; readonly sinceMs: number } | undefined
  return (value) => {
    if (!last || last.value !== value) last = { value, sinceMs: clock.monotonic() }
    return clock.monotonic() - last.sinceMs
  }
}
