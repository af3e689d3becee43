/** Finds the CEL expressions that would give another result in a copy than in its source. */
import { children, type Expr } from '../../api/cel/ast.js'
import { admissionEnvironment } from '../../api/cel/kubernetes/admission.js'
import { keepsAnnotation } from '../read/annotations.js'

const redactedFields = ['command', 'args', 'httpHeaders', 'volumeAttributes', 'repository']
const accessFunctions = ['_?._', '_[_]', '_[?_]']

/** Returns a phrase for an input that the expressions read and that a copy lacks. */
export function missingInputOf(expressions: readonly string[]): string | undefined {
  const names = readsOf(expressions)
  if (!names) return 'support for its syntax'
  if (names.has('authorizer')) return "the source's authorizer"
  if (names.has('userInfo')) return 'the identity of the client'
  const redacted = redactedFieldAmong(names)
  return redacted && `the redacted values of ${redacted}`
}

/** Returns whether an expression reads a field of a pod that has placeholders in a copy. */
export function readsRedactedField(expression: string): boolean {
  return redactedFieldAmong(readsOf([expression]) ?? new Set()) !== undefined
}

function redactedFieldAmong(names: ReadonlySet<string>): string | undefined {
  if (names.has('env') && names.has('value')) return 'env'
  if (names.has('flexVolume') && names.has('options')) return 'options'
  if ([...names].some((name) => name.startsWith(annotationRead('')))) return 'annotations'
  return [...redactedFields, 'annotations'].find((field) => names.has(field))
}

/** Returns the entry of `readsOf` for one annotation. The entry "annotations" stands for all of them. */
export const annotationRead = (key: string): string => `annotation ${key}`

/** Returns the variables and fields that the expressions read, or undefined if one of them does not parse. */
export function readsOf(expressions: readonly string[]): ReadonlySet<string> | undefined {
  const names = new Set<string>()
  for (const expression of expressions) {
    const parsed = admissionEnvironment({ params: true, authorizer: true }).parse(expression)
    if ('issues' in parsed) return undefined
    collectReads(parsed.expr, names)
  }
  return names
}

/** Adds the names of the variables and fields that the expression reads, except where redaction cannot change the result. */
function collectReads(expr: Expr, names: Set<string>): void {
  const harmless = harmlessAnnotationsIn(expr)
  const name = expr.kind === 'ident' ? expr.name : fieldOf(expr)
  const annotations = name ? asAnnotations(children(expr)[0]) : undefined
  if (name && !harmless) names.add(annotations ? annotationRead(name) : name)
  for (const child of children(harmless ?? annotations ?? expr)) collectReads(child, names)
}

/** Returns the map of annotations if the expression only tests one of its keys, or reads a value that a copy keeps. */
function harmlessAnnotationsIn(expr: Expr): Expr | undefined {
  const [first, second] = children(expr)
  if (expr.kind === 'call' && expr.fn === '@in') return first?.kind === 'literal' ? asAnnotations(second) : undefined
  if (expr.kind === 'select' && expr.test) return asAnnotations(first)
  if (first && isKeptComparison(expr)) return asAnnotations(children(withoutDefault(first))[0])
  const key = fieldOf(expr)
  return key && keepsAnnotation(key) ? asAnnotations(first) : undefined
}

function isKeptComparison(expr: Expr): boolean {
  if (expr.kind !== 'call' || !['_==_', '_!=_'].includes(expr.fn)) return false
  const value = stringOf(expr.args[1])
  return value === 'true' || value === 'false' || value === ''
}

function asAnnotations(expr: Expr | undefined): Expr | undefined {
  const map = expr && withoutDefault(expr)
  return map && fieldOf(map) === 'annotations' ? map : undefined
}

function withoutDefault(expr: Expr): Expr {
  return expr.kind === 'call' && expr.fn === 'orValue' && expr.target ? expr.target : expr
}

/** Returns "b" for `a.b`, `a.?b` and `a['b']`. */
function fieldOf(expr: Expr): string | undefined {
  if (expr.kind === 'select') return expr.test ? undefined : expr.field
  return expr.kind === 'call' && accessFunctions.includes(expr.fn) ? stringOf(expr.args[1]) : undefined
}

function stringOf(expr: Expr | undefined): string | undefined {
  return expr?.kind === 'literal' && typeof expr.value === 'string' ? expr.value : undefined
}
