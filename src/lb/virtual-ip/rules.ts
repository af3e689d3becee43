/** Pure functions that decide when a node takes the virtual IP, and when it yields it. No rule needs a write to the API. */
import type { Health } from './health.js'
import type { Times } from './times.js'

/** The observations of a node that does not hold the address. */
export interface StandbyView {
  /** The health of this node's API server. */
  readonly own: Health
  /** Whether this node's API server rejects new clients. */
  readonly rejectsClients: boolean
  /** How long `own` and `isVacant` have been unchanged. */
  readonly steadyMs: number
  /** Whether no host responds to ARP requests for the address. A kernel responds however busy its host is. */
  readonly isVacant: boolean
  /** The health of the API server at the address. */
  readonly holder: Health
  /** The time since the holder last renewed the Lease or was ready. */
  readonly quietMs: number
  /** Whether this node recently yielded to a successor that it has not reached since. */
  readonly trustsSuccessor: boolean
}

export function shouldTake(view: StandbyView, times: Times): boolean {
  const { own, steadyMs, isVacant, holder, quietMs, trustsSuccessor } = view
  // A node that is not ready may be the one that is cut off, so it displaces no holder, and lets ready nodes go first.
  if (own === 'unready') return isVacant && Math.min(steadyMs, quietMs) >= times.leaseDurationMs
  if (own !== 'ready') return false
  // A node that rejects new clients lets the others go first. It still takes over, because they may all have the same problem.
  const delayMs = view.rejectsClients ? times.freshMs : 0
  if (isVacant) return quietMs >= times.freshMs + delayMs && steadyMs >= delayMs
  if (trustsSuccessor && holder === 'silent') return false
  // A busy holder can be silent or unready for a moment, but does not refuse connections.
  const patienceMs = holder === 'down' ? times.freshMs : times.leaseDurationMs
  // When etcd regains its quorum, the API servers recover at slightly different moments. That is no reason to move the address.
  return quietMs >= patienceMs + delayMs && steadyMs >= times.retryPeriodMs + delayMs
}

/** Another host that has just announced the address. */
export interface Rival {
  /** How long it has been announcing the address. */
  readonly forMs: number
  /** Whether its MAC address is higher than this node's, which breaks a tie. */
  readonly winsTie: boolean
  /** Whether this node took the address from it. */
  readonly wasDisplaced: boolean
}

/** The observations of the node that holds the address. */
export interface HolderView {
  readonly own: Health
  readonly rejectsClients: boolean
  /** The best health among the other API servers. It is only checked while `own` is not ready. */
  readonly peers: Health
  /** How long `own` has been unchanged. */
  readonly steadyMs: number
  readonly rival: Rival | undefined
  /** Whether the kernel removed the address while this node was stalled. */
  readonly hasExpired: boolean
  /** Whether this node is renewing the Lease. */
  readonly hasLease: boolean
  /** How long another node has been renewing the Lease, if one is. */
  readonly otherLeaseMs: number | undefined
}

/** Returns the reason to give up the address, or undefined to keep it. */
export function reasonToYield(view: HolderView, times: Times): string | undefined {
  const { own, peers, steadyMs, rival, otherLeaseMs } = view
  if (own === 'fenced') return 'this node belongs to an etcd cluster that was replaced'
  if (view.hasExpired && (rival || otherLeaseMs !== undefined)) return 'another node took over while this one was stalled'
  if (otherLeaseMs !== undefined && (rival || otherLeaseMs >= times.leaseDurationMs)) return 'another node holds the Lease'
  if (rival && view.rejectsClients && givesWay(rival))
    return "another host holds the address, and this node's API server rejects new clients"
  if (own === 'ready') return rival && losesTie(rival, view, times) ? 'another host also holds the address' : undefined
  if (rival) return "another host holds the address, and this node's API server is not ready"
  const isOut = own === 'down' || (own === 'silent' && steadyMs >= times.lifetimeMs)
  return isOut && (peers === 'ready' || peers === 'unready') ? "another API server responds, and this node's does not" : undefined
}

/** The rival may reject new clients too. The winner of the tie then waits for a second announcement, so that only one of them yields. */
function givesWay({ forMs, winsTie, wasDisplaced }: Rival): boolean {
  return !wasDisplaced && (winsTie || forMs > 0)
}

/** The waits let a rival that has a better reason to yield go first. Otherwise, both would yield. */
function losesTie({ forMs, winsTie, wasDisplaced }: Rival, { hasLease }: HolderView, times: Times): boolean {
  if (!winsTie) return false
  if (!hasLease) return forMs >= times.freshMs
  // In a split, each cluster has its own Lease. A displaced rival instead runs an earlier release, which never yields when it is cut off.
  return !wasDisplaced && forMs >= times.lifetimeMs
}

/** Announcements attract clients, so a holder that may be cut off from a working cluster makes none. */
export function mayAnnounce({ own, peers }: Pick<HolderView, 'own' | 'peers'>): boolean {
  return own === 'ready' || (own === 'unready' && peers === 'unready')
}
