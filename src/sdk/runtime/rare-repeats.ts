import type { Clock } from '../../base/clock.js'

const intervalMs = 3_600_000

/** Returns a clock on which periodic work repeats only once an hour. Timeouts and retries keep their times. */
export function withRareRepeats(base: Clock): Clock {
  return {
    now: () => base.now(),
    monotonic: () => base.monotonic(),
    roughly: (ms) => Math.max(ms, intervalMs),
    sleep: (ms, signal) => base.sleep(ms, signal),
    timer: (ms, fn) => base.timer(ms, fn),
  }
}
