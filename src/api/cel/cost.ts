/**
 * Call costs in cel-go's units, where 1 is about one simple operation. `actual` is charged during evaluation to enforce the cost limit.
 * `estimate` computes the worst case from size bounds, so that expensive rules can be rejected in advance.
 */
import { isOptional, type Type } from './types.js'
import { CelOpaque, type CelValue, sizeOf } from './values.js'

export interface Range {
  readonly min: number
  /** Infinity if there is no known bound. */
  readonly max: number
}

/** An argument of a call whose cost is being estimated. */
export interface CostedNode {
  readonly type: Type
  /** The size derived from the type, the literal or the schema, or undefined if unknown. */
  readonly size: Range | undefined
  /** The value of a literal. */
  readonly literal: CelValue | undefined
  /** Returns the element node if the argument is a list. */
  element(): CostedNode | undefined
}

export interface CallEstimate {
  readonly cost: Range
  /** The size of the result. */
  readonly size?: Range
}

export interface CallCost {
  /** Charges the cost before the call, so that superlinear work never starts over budget. The cost must not depend on the result. */
  readonly upfront?: true
  /** For a member function, the receiver is the first argument. */
  actual(args: readonly CelValue[], result: CelValue): number
  /** Returns undefined to use the default cost. */
  estimate(args: readonly CostedNode[]): CallEstimate | undefined
}

export const identCost = 1
export const listCost = 10
export const mapCost = 30
export const structCost = 40
/** Traversing a character is cheap. A regular expression is assumed to have one state for every four characters. */
export const traversalFactor = 0.1
const patternFactor = 0.25

export const unknownSize: Range = { min: 0, max: Number.POSITIVE_INFINITY }
export const exactly = (n: number): Range => ({ min: n, max: n })
export const plus = (a: Range, b: Range): Range => ({ min: a.min + b.min, max: a.max + b.max })
/** Treats 0 × Infinity as 0. */
const product = (a: number, b: number) => (a === 0 || b === 0 ? 0 : a * b)
export const times = (a: Range, b: Range): Range => ({ min: product(a.min, b.min), max: product(a.max, b.max) })
export const scaled = (size: Range, factor: number): Range => ({
  min: Math.ceil(product(size.min, factor)),
  max: Math.ceil(product(size.max, factor)),
})
export const union = (a: Range, b: Range): Range => ({ min: Math.min(a.min, b.min), max: Math.max(a.max, b.max) })

const sizeAt = (args: readonly CostedNode[], index: number): Range => args[index]?.size ?? unknownSize
const sizeOfArg = (args: readonly CelValue[], index: number): number => sizeOf(args[index] as CelValue)

export const fixedCost = (cost: number): CallCost => ({ actual: () => cost, estimate: () => ({ cost: exactly(cost) }) })

/** The cost of traversing one argument once. With `keepsSize`, the result has that argument's size. */
export const traversalCost = (index: number, { factor = traversalFactor, keepsSize = false } = {}): CallCost => ({
  actual: (args) => Math.ceil(sizeOfArg(args, index) * factor),
  estimate: (args) => {
    const size = sizeAt(args, index)
    return { cost: scaled(size, factor), ...(keepsSize ? { size } : {}) }
  },
})

/** The cost of matching a string against an RE2 pattern. */
export const patternCost = (withSize = false): CallCost => ({
  actual: (args) => Math.ceil((1 + sizeOfArg(args, 0)) * traversalFactor) * Math.ceil(sizeOfArg(args, 1) * patternFactor),
  estimate: (args) => {
    const text = sizeAt(args, 0)
    const cost = times(scaled(plus(text, exactly(1)), traversalFactor), scaled(sizeAt(args, 1), patternFactor))
    return withSize ? { cost, size: { min: 0, max: text.max } } : { cost }
  },
})

export const containsCost: CallCost = {
  actual: (args) => Math.ceil(sizeOfArg(args, 0) * traversalFactor) * Math.ceil(sizeOfArg(args, 1) * traversalFactor),
  estimate: (args) => ({ cost: times(scaled(sizeAt(args, 0), traversalFactor), scaled(sizeAt(args, 1), traversalFactor)) }),
}

/** Comparing Kubernetes' opaque values costs 1. */
export const equalityCost: CallCost = {
  actual: (args) => (args[0] instanceof CelOpaque ? 1 : comparisonCost.actual(args, null)),
  estimate: (args) => (args[0]?.type.kind === 'opaque' && !isOptional(args[0].type) ? { cost: exactly(1) } : comparisonCost.estimate(args)),
}

/** The cost of comparing two values up to the end of the shorter one. */
export const comparisonCost: CallCost = {
  actual: (args) => Math.ceil(Math.min(sizeOfArg(args, 0), sizeOfArg(args, 1)) * traversalFactor),
  estimate: (args) => {
    const max = Math.min(sizeAt(args, 0).max, sizeAt(args, 1).max)
    return { cost: scaled({ min: max > 0 ? 1 : 0, max }, traversalFactor) }
  },
}

export const membershipCost: CallCost = {
  actual: (args) => sizeOfArg(args, 1),
  estimate: (args) => ({ cost: sizeAt(args, 1) }),
}

export const concatenationCost: CallCost = {
  actual: (args) => Math.ceil((sizeOfArg(args, 0) + sizeOfArg(args, 1)) * traversalFactor),
  estimate: (args) => {
    const size = plus(sizeAt(args, 0), sizeAt(args, 1))
    return { cost: scaled(size, traversalFactor), size }
  },
}

/** Lists are joined without being copied. */
export const listConcatenationCost: CallCost = {
  actual: () => 1,
  estimate: (args) => ({ cost: exactly(1), size: plus(sizeAt(args, 0), sizeAt(args, 1)) }),
}

/** The cost of traversing one argument to build a result of a different size. */
export const conversionCost = (resize: (size: Range) => Range): CallCost => ({
  actual: (args) => Math.ceil(sizeOfArg(args, 0) * traversalFactor),
  estimate: (args) => {
    const size = sizeAt(args, 0)
    return { cost: scaled(size, traversalFactor), size: resize(size) }
  },
})
