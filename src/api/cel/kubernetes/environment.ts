/**
 * The CEL libraries of each Kubernetes version. A new expression may use only the libraries of the previous version, so that it survives a
 * rollback. A stored expression may use all of them.
 */
import type { Call, Expr } from '../ast.js'
import { children } from '../ast.js'
import type { Checked } from '../checker.js'
import { Environment } from '../environment.js'
import { accepts, type Library, noSuchOverload } from '../functions.js'
import type { Issue } from '../issue.js'
import { formatIssue } from '../library/format-literal.js'
import { optionalLibrary } from '../library/optionals.js'
import { standardLibrary } from '../library/standard.js'
import { olderStringsLibrary } from '../library/strings.js'
import { twoVariableLibrary } from '../library/two-variables.js'
import { patternOf } from '../patterns.js'
import { dynType, isOptional, sameType, type Type, typeText } from '../types.js'
import { CelError, type CelValue } from '../values.js'
import { authorizerLibrary } from './authorizer.js'
import { formatLibrary } from './format.js'
import { includesLibrary, kubernetesLists, listsLibrary, setsLibrary } from './lists.js'
import { cidrLibrary, cidrMaskLibrary, ipLibrary } from './network.js'
import { quantityLibrary } from './quantity.js'
import { regexLibrary } from './regex.js'
import { semverLibrary } from './semver.js'
import { urlLibrary } from './url.js'
import { kubernetesMinor } from '../../version.js'

/** The run-time cost limits for one expression and for all expressions of an object, in cel-go's units. */
export const perCallCostLimit = 1_000_000
export const runtimeCostBudget = 10_000_000
/** The estimated cost limits for one CRD validation rule and for all rules together. */
export const estimatedCostLimit = 10_000_000
export const estimatedTotalCostLimit = 100_000_000

const libraries: readonly { readonly since: number; readonly library: Library }[] = [
  { since: 0, library: standardLibrary },
  { since: 0, library: urlLibrary },
  { since: 0, library: regexLibrary },
  { since: 0, library: kubernetesLists },
  { since: 27, library: authorizerLibrary },
  { since: 28, library: optionalLibrary },
  { since: 28, library: quantityLibrary },
  { since: 29, library: olderStringsLibrary },
  { since: 29, library: setsLibrary },
  { since: 30, library: ipLibrary },
  { since: 30, library: cidrLibrary },
  { since: 31, library: formatLibrary },
  { since: 32, library: twoVariableLibrary },
  { since: 33, library: semverLibrary },
  { since: 34, library: listsLibrary },
  { since: 37, library: includesLibrary },
  { since: 38, library: cidrMaskLibrary },
]

/** The served minor version, and the one that new expressions must be compatible with. */
export const servedMinor = kubernetesMinor
export const compatibleMinor = servedMinor - 1

const environments = new Map<number, Environment>()

/** Returns the base environment of a Kubernetes minor version. It declares no variables. */
export function kubernetesEnvironment(minor = servedMinor): Environment {
  let found = environments.get(minor)
  if (!found) {
    found = new Environment({
      libraries: libraries.filter(({ since }) => since <= minor).map(({ library }) => library),
      validate: literalIssues,
    })
    environments.set(minor, found)
  }
  return found
}

/** Validates pattern, conversion and format literals, and checks that list and map literals are homogeneous. */
function literalIssues(checked: Checked): Issue[] {
  const issues: Issue[] = []
  const visit = (expr: Expr, isFormatted: boolean) => {
    if (expr.kind === 'call') {
      issues.push(...badPattern(expr.fn, expr.args, expr.target !== undefined), ...badConversion(expr, checked.referenceOf(expr)))
      const format = formatIssue(expr, checked)
      if (format) issues.push(format)
    } else if (!isFormatted) {
      issues.push(...mixedIssues(expr, checked))
    }
    const formatsBelow = isFormatted || (expr.kind === 'call' && expr.fn === 'format')
    for (const child of children(expr)) visit(child, formatsBelow)
  }
  visit(checked.expr, false)
  return issues
}

/** Reports a list or map literal with mixed types. The caller exempts the arguments of format(). */
function mixedIssues(expr: Expr, checked: Checked): Issue[] {
  if (expr.kind === 'list') {
    return mixed(expr.elements.map((each, i) => ({ at: each.at, type: partType(checked.typeOf(each), expr.optional.has(i)) })))
  }
  if (expr.kind !== 'map') return []
  return [
    ...mixed(expr.entries.map(({ key }) => ({ at: key.at, type: checked.typeOf(key) }))),
    ...mixed(expr.entries.map(({ value, optional }) => ({ at: value.at, type: partType(checked.typeOf(value), optional) }))),
  ]
}

const partType = (type: Type, optional: boolean): Type => (optional && isOptional(type) ? (type.parameters[0] ?? dynType) : type)

function mixed([first, ...others]: readonly { readonly at: number; readonly type: Type }[]): Issue[] {
  const other = first && others.find(({ type }) => !sameType(first.type, type))
  if (!other) return []
  return [{ at: other.at, message: `expected type '${typeText(first.type)}' but found '${typeText(other.type)}'` }]
}

/** Reports a string literal that is not a valid regular expression. */
function badPattern(fn: string, args: readonly Expr[], isMember: boolean): Issue[] {
  const isPattern = fn === 'matches' || (isMember && (fn === 'find' || fn === 'findAll'))
  const argument = args[fn === 'matches' && !isMember ? 1 : 0]
  const text = argument?.kind === 'literal' && typeof argument.value === 'string' ? argument.value : undefined
  if (!isPattern || !argument || text === undefined || typeof patternOf(text) !== 'string') return []
  return [{ at: argument.at, message: `invalid ${fn} argument` }]
}

const conversions = new Set(['bool', 'bytes', 'double', 'duration', 'int', 'string', 'timestamp', 'uint'])

/** Reports a conversion of a literal that always fails, such as `int("a")`. */
function badConversion({ fn, target, args }: Call, reference: ReturnType<Checked['referenceOf']>): Issue[] {
  const [argument] = args
  if (target || !conversions.has(fn) || argument?.kind !== 'literal' || reference?.kind !== 'function') return []
  const overload = reference.overloads.find(({ args: [type] }) => type && accepts(type)(argument.value))
  const value = overload ? (overload.call as (value: CelValue) => CelValue)(argument.value) : noSuchOverload
  return value instanceof CelError ? [{ at: argument.at, message: value.message }] : []
}
