/**
 * Bounds the work of walking nested values. A value can hold the same list many times, so forty cheap steps can build a tree with
 * 2^40 leaves, and CEL's cost model charges only for its top level. Evaluation is synchronous, so one counter serves all programs.
 */
import { TooLarge } from './values.js'

/** About a second of work, and five times the elements that the cost limit of one expression pays for. */
const stepsMax = 50_000_000
const stepsPerCollection = 8

let steps = 0

/** Resets the budget for a new evaluation. */
export function resetTraversal(): void {
  steps = 0
}

/** Counts a visit to a list or map of `size` elements. Throws TooLarge when the budget is spent. */
export function countTraversal(size: number): void {
  steps += size + stepsPerCollection
  if (steps > stepsMax) throw new TooLarge('the expression traverses too many nested elements')
}
