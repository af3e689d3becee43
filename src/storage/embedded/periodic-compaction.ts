/** Discards the embedded store's old history in the background. */
import type { Cancel, Clock } from '../../base/clock.js'
import type { Engine } from '../engine/engine.js'

/** The store serves nothing while it removes records, which takes about a second for 75,000 of them. */
const stepRevisions = 8_000
/** A restore can skip billions of revisions, so a longer range takes larger steps. */
const stepsMax = 200
const pauseMs = 250

type Compactable = Pick<Engine, 'compact' | 'compactedRevision' | 'durableRevision'>

/** On each tick, compacts to the revision that was current at the previous tick. */
export function compactPeriodically(engine: Compactable, clock: Clock, intervalMs: number): Cancel {
  const stopping = new AbortController()
  let previous = engine.durableRevision
  let cancel: Cancel
  const tick = (): void => {
    // The next tick continues after a failure.
    compactInSteps(engine, previous, () => clock.sleep(pauseMs, stopping.signal)).catch(() => undefined)
    previous = engine.durableRevision
    cancel = clock.timer(intervalMs, tick)
  }
  cancel = clock.timer(intervalMs, tick)
  return () => {
    cancel()
    stopping.abort()
  }
}

/** Skips the revisions that a client has already compacted. */
async function compactInSteps(engine: Compactable, target: number, pause: () => Promise<void>): Promise<void> {
  const step = Math.max(stepRevisions, Math.ceil((target - engine.compactedRevision) / stepsMax))
  while (engine.compactedRevision < target) {
    await engine.compact(Math.min(target, engine.compactedRevision + step))
    if (engine.compactedRevision < target) await pause()
  }
}
