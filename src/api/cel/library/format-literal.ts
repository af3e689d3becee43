/** Validates format() calls whose format string and argument list are literals (cel-go's cel.validator.string_format). */
import type { Expr } from '../ast.js'
import type { Checked } from '../checker.js'
import type { Issue } from '../issue.js'
import { typeName } from '../types.js'

const clause = /%(?:%|(?:\.\d*)?([^.\d]?))/g

interface Verb {
  readonly kinds: ReadonlySet<string>
  readonly rule: string
}

const verb = (kinds: readonly string[], rule: string): Verb => ({ kinds: new Set(['dyn', ...kinds]), rule })
const hexadecimal = verb(['int', 'uint', 'string', 'bytes'], 'only integers, byte buffers, and strings can be formatted as hex')
const anything = [
  'list',
  'map',
  'int',
  'uint',
  'double',
  'bool',
  'string',
  'timestamp',
  'bytes',
  'duration',
  'type',
  'null',
  'parameter',
  'error',
]

const verbs: Readonly<Record<string, Verb>> = {
  s: verb(
    anything,
    'string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps',
  ),
  d: verb(['int', 'uint'], 'decimal clause can only be used on integers'),
  // Strings are allowed for "NaN" and "Infinity".
  f: verb(['double', 'string'], 'fixed-point clause can only be used on doubles'),
  e: verb(['double', 'string'], 'scientific clause can only be used on doubles'),
  b: verb(['int', 'uint', 'bool'], 'only integers and bools can be formatted as binary'),
  x: hexadecimal,
  X: hexadecimal,
  o: verb(['int', 'uint'], 'octal clause can only be used on integers'),
}

export function formatIssue(expr: Expr, checked: Checked): Issue | undefined {
  if (expr.kind !== 'call' || expr.fn !== 'format' || expr.args.length !== 1) return undefined
  const { target, args } = expr
  const [list] = args
  if (target?.kind !== 'literal' || typeof target.value !== 'string' || list?.kind !== 'list') return undefined
  let next = 0
  for (const [all, letter] of target.value.matchAll(clause)) {
    if (all === '%%') continue
    if (!letter) return { at: expr.at, message: 'unexpected end of string' }
    const item = list.elements[next++]
    if (!item) return { at: expr.at, message: `index ${next - 1} out of range` }
    const wanted = Object.hasOwn(verbs, letter) ? verbs[letter] : undefined
    if (!wanted) return { at: expr.at, message: `could not parse formatting clause: unrecognized formatting clause "${letter}"` }
    const type = checked.typeOf(item)
    if (!wanted.kinds.has(type.kind))
      return { at: item.at, message: `error during formatting: ${wanted.rule}, was given ${typeName(type)}` }
  }
  const count = list.elements.length
  if (count <= next) return undefined
  return { at: expr.at, message: `too many arguments supplied to string.format (expected ${next}, got ${count})` }
}
