import { type Clock, sleepWith } from '../../base/clock.js'

/** Returns a clock that stays at the current time of `base`. Work that is due immediately runs, and periodic work never does. */
export function stoppedClock(base: Clock): Clock {
  const nowMs = base.now()
  const clock: Clock = {
    now: () => nowMs,
    monotonic: () => 0,
    roughly: (ms) => ms,
    sleep: (ms, signal) => sleepWith(clock, ms, signal),
    timer: (ms, fn) => (ms <= 0 ? base.timer(0, fn) : () => undefined),
  }
  return clock
}
