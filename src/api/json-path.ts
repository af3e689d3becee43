/**
 * JSONPath for printer columns, scale paths and selectable fields. It supports fields, indexes, wildcards, slices, unions, recursive
 * descent and filters with one comparison.
 */
export class JsonPathError extends Error {
  override readonly name = 'JsonPathError'
}

type Step = (values: readonly unknown[]) => unknown[]

export interface JsonPath {
  /** Returns all values that the path matches. */
  find(root: unknown): unknown[]
  /** The field names of a simple path such as ".spec.replicas", or undefined for other paths. */
  readonly names: readonly string[] | undefined
}

/** Throws JsonPathError. Curly brackets around the path may be left out. */
export function parseJsonPath(text: string): JsonPath {
  return parsePath(text, 0)
}

/** Filters and quoted names hold paths of their own, which are parsed and evaluated recursively. */
const depthMax = 8

function parsePath(text: string, depth: number): JsonPath {
  if (depth > depthMax) throw new JsonPathError(`the path nests filters more than ${depthMax} levels deep`)
  const inner = /^\{(.*)\}$/s.exec(text)?.[1] ?? text
  const steps: Step[] = []
  const names: string[] = []
  let plain = true
  let rest = inner.startsWith('$') || inner.startsWith('@') ? inner.slice(1) : inner
  while (rest !== '') {
    if (rest.startsWith('..')) {
      plain = false
      steps.push(descentStep)
      // The next step applies to every descendant.
      rest = rest[2] === '[' ? rest.slice(2) : rest.slice(1)
      continue
    }
    const name = /^\.((?:[^.[\]{}()'"\s\\]|\\.)+)/.exec(rest)
    if (name && name[1] !== '*') {
      const member = (name[1] as string).replace(/\\(.)/g, '$1')
      names.push(member)
      steps.push(memberStep(member))
      rest = rest.slice(name[0].length)
      continue
    }
    const bracket = name ? undefined : bracketOf(rest.startsWith('.[') ? rest.slice(1) : rest)
    if (!name && bracket === undefined) throw new JsonPathError(`unexpected ${JSON.stringify(rest)} in the path ${JSON.stringify(text)}`)
    plain = false
    if (name) {
      steps.push(everyStep)
      rest = rest.slice(name[0].length)
    } else {
      steps.push(bracketStep(bracket as string, text, depth))
      rest = rest.slice((rest.startsWith('.[') ? 1 : 0) + (bracket as string).length + 2)
    }
  }
  // Descents and unions reach a value several times. Passing the repeats on would multiply them at every step.
  const find = (root: unknown) => steps.reduce<unknown[]>((values, step) => step(values.length > 1 ? [...new Set(values)] : values), [root])
  return { names: plain ? names : undefined, find }
}

/** Returns the contents of the leading brackets. Only a filter can contain nested or quoted brackets. */
function bracketOf(text: string): string | undefined {
  if (!text.startsWith('[')) return undefined
  if (!text.startsWith('[?')) return text.includes(']') ? text.slice(1, text.indexOf(']')) : undefined
  let quote = ''
  let depth = 0
  for (let i = 0; i < text.length; i++) {
    const char = text[i] as string
    if (quote !== '') {
      if (char === quote) quote = ''
    } else if (char === '"' || char === "'") quote = char
    else if (char === '[') depth++
    else if (char === ']' && --depth === 0) return text.slice(1, i)
  }
  return undefined
}

function bracketStep(inside: string, text: string, depth: number): Step {
  if (inside === '*') return everyStep
  // As in kubectl, empty brackets select the first element.
  if (inside === '') return indexStep(0)
  // As in kubectl, a quoted name is a path, in which unescaped dots separate fields.
  const quoted = /^'([^']*)'$/.exec(inside)
  if (quoted) {
    const inner = parsePath(`.${quoted[1]}`, depth + 1)
    return (values) => values.flatMap((value) => inner.find(value))
  }
  if (/^-?\d+$/.test(inside)) return indexStep(Number(inside))
  const slice = /^(-?\d*):(-?\d*)(?::(\d*))?$/.exec(inside)
  if (slice) return sliceStep(...(slice.slice(1).map((bound) => (bound ? Number(bound) : undefined)) as [number?, number?, number?]))
  if (inside.includes(',') && !inside.startsWith('?')) {
    const parts = inside.split(',').map((part) => bracketStep(part.trim(), text, depth))
    return (values) => parts.flatMap((part) => part(values))
  }
  const filter = /^\?\((.*)\)$/s.exec(inside)
  if (filter) return filterStep(filter[1] as string, text, depth)
  throw new JsonPathError(`unexpected [${inside}] in the path ${JSON.stringify(text)}`)
}

function memberStep(name: string): Step {
  return (values) =>
    values.flatMap((value) => {
      if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return []
      const member = (value as Record<string, unknown>)[name]
      return member === undefined ? [] : [member]
    })
}

function indexStep(index: number): Step {
  return (values) =>
    values.flatMap((value) => {
      const item: unknown = Array.isArray(value) ? value.at(index) : undefined
      return item === undefined ? [] : [item]
    })
}

/** A slice with out-of-range bounds matches nothing. */
function sliceStep(from = 0, to?: number, step = 1): Step {
  return (values) =>
    values.flatMap((value) => {
      if (!Array.isArray(value)) return []
      const { length } = value
      const start = from < 0 ? from + length : from
      const end = to === undefined ? length : to < 0 ? to + length : to
      if (start < 0 || end > length) return []
      return (value as unknown[]).slice(start, end).filter((_, i) => i % step === 0)
    })
}

/** Returns every non-empty object and list, outermost first. */
const descentStep: Step = (values) =>
  values.flatMap((value) => {
    const inner = everyStep([value])
    return inner.length > 0 ? [value, ...descentStep(inner)] : []
  })

const everyStep: Step = (values) => values.flatMap((value) => (typeof value === 'object' && value !== null ? Object.values(value) : []))

type Compare = (left: unknown, right: unknown) => boolean
const comparisons: Readonly<Record<string, Compare>> = {
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '>=': (left, right) => (left as number) >= (right as number),
  '<=': (left, right) => (left as number) <= (right as number),
  '>': (left, right) => (left as number) > (right as number),
  '<': (left, right) => (left as number) < (right as number),
}

function filterStep(condition: string, text: string, depth: number): Step {
  const trimmed = condition.trim()
  if (!trimmed.startsWith('@'))
    throw new JsonPathError(`unexpected filter ${JSON.stringify(condition)} in the path ${JSON.stringify(text)}`)
  const operator = /(?:==|!=|>=|<=|>|<)(?=.)/s.exec(trimmed)
  const left = parsePath(trimmed.slice(1, operator?.index).trimEnd(), depth + 1)
  const compare = operator ? comparisons[operator[0]] : undefined
  const literal = operator ? literalOf(trimmed.slice(operator.index + operator[0].length).trimStart()) : undefined
  const holds = (item: unknown) => {
    const found = left.find(item)
    return compare ? found.length > 0 && compare(found[0], literal) : found.length > 0
  }
  return (values) => values.flatMap((value) => (Array.isArray(value) ? (value as unknown[]).filter(holds) : []))
}

function literalOf(text: string): unknown {
  const quoted = /^(['"])(.*)\1$/s.exec(text)
  if (quoted) return quoted[2]
  if (text === 'true' || text === 'false') return text === 'true'
  return Number.isNaN(Number(text)) ? text : Number(text)
}
