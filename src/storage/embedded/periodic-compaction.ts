/** Discards the embedded store's old history in the background. */
import type { Cancel, Clock } from '../../base/clock.js'
import type { Engine } from '../engine/engine.js'

/** On each tick, compacts to the revision that was current at the previous tick. */
export function compactPeriodically(engine: Engine, clock: Clock, intervalMs: number): Cancel {
  let previous = engine.durableRevision
  let cancel: Cancel
  const tick = (): void => {
    // A client may already have compacted that revision.
    if (previous > engine.compactedRevision) engine.compact(previous).catch(() => undefined)
    previous = engine.durableRevision
    cancel = clock.timer(intervalMs, tick)
  }
  cancel = clock.timer(intervalMs, tick)
  return () => cancel()
}
