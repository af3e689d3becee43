/** The standard string functions: contains, startsWith, endsWith and matches. */
import { containsCost, patternCost, traversalCost } from '../cost.js'
import { fn, global, member } from '../functions.js'
import { patternOf } from '../patterns.js'
import { boolType, stringType } from '../types.js'
import { CelError } from '../values.js'

const matches = (text: string, source: string) => {
  const pattern = patternOf(source)
  return typeof pattern === 'string' ? new CelError(pattern) : pattern.test(text)
}
const texts = [stringType, stringType]

export const text = [
  fn(
    'contains',
    member('contains_string', texts, boolType, (text: string, part: string) => text.includes(part), containsCost),
  ),
  fn(
    'startsWith',
    member('starts_with_string', texts, boolType, (text: string, part: string) => text.startsWith(part), traversalCost(1)),
  ),
  fn(
    'endsWith',
    member('ends_with_string', texts, boolType, (text: string, part: string) => text.endsWith(part), traversalCost(1)),
  ),
  fn(
    'matches',
    // The global form costs 1, and CRDs written for upstream rely on that.
    global('matches', texts, boolType, matches),
    member('matches_string', texts, boolType, matches, patternCost()),
  ),
]
