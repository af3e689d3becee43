/** The times of the virtual IP. The comments give the values that follow from the default flags. */
export interface ElectionTimes {
  /** How long a holder may show no sign of life while its host still responds to ARP requests (3 s). */
  readonly leaseDurationMs: number
  /** The timeout of a request for the Lease (2 s). */
  readonly renewDeadlineMs: number
  /** The time between two decisions of a node (500 ms). */
  readonly retryPeriodMs: number
}

export interface Times extends ElectionTimes {
  /** How long a renewal of the Lease shows that its holder works (1.5 s). */
  readonly freshMs: number
  /** How long a decision waits for a response. A later response counts in the next decision (250 ms). */
  readonly responseMs: number
  /** The time between renewals and announcements of the address (2 s). */
  readonly refreshMs: number
  /** The time between two new connections to an API server that accepted the last one (4 s). */
  readonly reconnectMs: number
  /** How long the kernel keeps the address of a holder that has crashed or hangs (8 s). */
  readonly lifetimeMs: number
  /** How long a node trusts the successor that it yielded to, if it cannot reach that successor (60 s). */
  readonly trustMs: number
}

export function timesOf({ leaseDurationMs, renewDeadlineMs, retryPeriodMs }: ElectionTimes, factor = 1): Times {
  return {
    leaseDurationMs: leaseDurationMs * factor,
    renewDeadlineMs: renewDeadlineMs * factor,
    retryPeriodMs: retryPeriodMs * factor,
    freshMs: Math.max(leaseDurationMs / 2, 2 * retryPeriodMs) * factor,
    responseMs: (retryPeriodMs / 2) * factor,
    refreshMs: 4 * retryPeriodMs * factor,
    reconnectMs: 8 * retryPeriodMs * factor,
    lifetimeMs: (2 * leaseDurationMs + 4 * retryPeriodMs) * factor,
    trustMs: 20 * leaseDurationMs * factor,
  }
}
