import { type CallCost, plus, scaled, times, traversalFactor, unknownSize } from '../cost.js'
import { countTraversal } from '../traversal.js'
import { CelList, CelMap, type CelValue } from '../values.js'

/** Returns the cost of traversing a value recursively. */
export function wholeTraversal(value: CelValue): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return Math.floor(value.length * traversalFactor)
  if (value instanceof CelList || value instanceof CelMap) countTraversal(value.size)
  if (value instanceof CelList) return value.values().reduce((sum: number, each) => sum + wholeTraversal(each), 0)
  if (value instanceof CelMap)
    return value.keys().reduce((sum: number, key) => sum + wholeTraversal(key) + wholeTraversal(value.get(key) as CelValue), 0)
  return 1
}

/** The cost of comparing each element of a list, or each character of a string, once. */
export const indexCost: CallCost = {
  actual: (args) => wholeTraversal(args[0] as CelValue),
  estimate: ([of]) => {
    const size = of?.size ?? unknownSize
    const element = of?.element()
    if (!element) return { cost: scaled(size, traversalFactor) }
    const isText = element.type.kind === 'string' || element.type.kind === 'bytes'
    const one = { min: 1, max: 1 }
    return { cost: times(size, isText ? plus(one, scaled(element.size ?? unknownSize, traversalFactor)) : one) }
  },
}
