import { type Clock, sleepWith } from './clock.js'
import { fingerprint } from './fingerprint.js'

const secondMs = 1_000

/**
 * Returns the system clock. `machine` is the host's name. `roughly` uses it to align periodic work within a host and to stagger it across
 * hosts, so that they do not all send requests together.
 */
export function realClock(machine = ''): Clock {
  const sharedMs = Number.parseInt(fingerprint(machine).slice(0, 8), 16) % secondMs
  const clock: Clock = {
    now: () => Date.now(),
    monotonic: () => performance.now(),
    sleep: (ms, signal) => sleepWith(clock, ms, signal),
    timer(ms, fn) {
      // setTimeout overflows beyond 2^31-1 ms; such a timer is "never" for a process.
      const handle = setTimeout(fn, Math.min(Math.max(0, ms), 2 ** 31 - 1))
      return () => clearTimeout(handle)
    },
    roughly(ms) {
      if (ms < secondMs) return ms
      const nowMs = Date.now()
      return Math.round((nowMs + ms - sharedMs) / secondMs) * secondMs + sharedMs - nowMs
    },
  }
  return clock
}
