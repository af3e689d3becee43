/** Estimates the change between two builds from rounds that took turns, so that the host's changing speed cancels out in each pair. */
import { median } from './processes.js'

/** Each value is this build's cost divided by the other's, so a value above 1 is worse. */
export interface Change {
  readonly median: number
  /** The bounds of a confidence interval of at least 95%. */
  readonly low: number
  readonly high: number
}

const tailChance = 0.025

/** Returns undefined for fewer than six pairs. The interval is the sign test's, which assumes nothing about the shape of the noise. */
export function changeOf(ratios: readonly number[]): Change | undefined {
  const sorted = ratios.toSorted((a, b) => a - b)
  const rank = boundRank(sorted.length)
  const [low, high] = [sorted[rank - 1], sorted[sorted.length - rank]]
  return low === undefined || high === undefined ? undefined : { median: median(sorted), low, high }
}

/** Returns the highest rank whose sample exceeds the true median with no more than the tail's chance, or 0 if there is none. */
function boundRank(count: number): number {
  let rank = 0
  let exactly = 2 ** -count
  for (let atMost = exactly; atMost <= tailChance; atMost += exactly) {
    rank++
    exactly *= (count - rank + 1) / rank
  }
  return rank
}
