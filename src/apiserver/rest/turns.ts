import type { Clock } from '../../base/clock.js'

/** How long a large response can block the event loop before it yields. */
const turnMs = 10
/** The number of items between clock checks. */
const stride = 32

export interface Turns {
  readonly clock: Clock
  /** Runs a function after the pending work in the event loop. */
  readonly defer: (fn: () => void) => void
}

/** Visits all items, and yields to other requests periodically. */
export async function inTurns<T>(items: readonly T[], { clock, defer }: Turns, visit: (item: T) => void): Promise<void> {
  let sinceMs = clock.monotonic()
  for (let at = 0; at < items.length; at += stride) {
    if (at > 0 && clock.monotonic() - sinceMs >= turnMs) {
      await new Promise<void>(defer)
      sinceMs = clock.monotonic()
    }
    for (const item of items.slice(at, at + stride)) visit(item)
  }
}
