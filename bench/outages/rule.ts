/** The rule that turns a client's samples into seconds of outage, and compares two sides. It is the same for both. */
import { median } from '../processes.js'

export const intervalMs = 200
/** Kubernetes' latency objective for single-object calls, which excludes the time spent in webhooks. */
export const deadlineMs = 1000
/** A failover is over after this long without a failure. */
const calmMs = 5000
const failoverMaxMs = 60_000

export const operations = ['reads', 'writes'] as const
export type Operation = (typeof operations)[number]

/** A read and a write that were sent together. Each has its duration in milliseconds, or null if it failed or missed its deadline. */
export interface Sample extends Readonly<Record<Operation, number | null>> {
  readonly sentAtMs: number
}

/** Returns whether the samples end with `forMs` in which every request succeeded. */
export function isCalm(samples: readonly Sample[], forMs: number): boolean {
  const lastFailure = samples.findLastIndex(({ reads, writes }) => reads === null || writes === null)
  return (samples.length - 1 - lastFailure) * intervalMs >= forMs
}

/** Returns whether a fault has been observed for long enough, given the samples since it took effect. */
export function isComplete(samples: readonly Sample[], minimumMs: number, isFailover: boolean): boolean {
  const observedMs = samples.length * intervalMs
  return observedMs >= minimumMs && (!isFailover || isCalm(samples, calmMs) || observedMs >= failoverMaxMs)
}

export function secondsWithout(operation: Operation, samples: readonly Sample[]): number {
  return (samples.filter((sample) => sample[operation] === null).length * intervalMs) / 1000
}

/** Compares the rounds of two sides. Each side's figure can be off by one sample, so a difference of up to two is level. */
export function standing(seconds: readonly number[], peer: readonly number[]): 'Ahead' | 'Level' | 'Behind' {
  const moreSamples = Math.round(((median(seconds) - median(peer)) * 1000) / intervalMs)
  if (Math.abs(moreSamples) <= 2) return 'Level'
  return moreSamples > 0 ? 'Behind' : 'Ahead'
}
