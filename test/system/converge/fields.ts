/**
 * Reads fields of an object by paths such as `a.b.0.c`.
 * - `'x.y/z'` quotes a key, `*` selects all items (sorted), and `(k=v)` selects the item whose k is v.
 * - A path can end with `|n` (length), `|set`, `|count` (occurrences of each value), `|keys`, `|exists` or `|sum`.
 * - `{ rows, of }` reads a sorted table.
 */
export type Field = string | { readonly rows: string; readonly of: readonly string[] }

export function readFields(object: unknown, fields: readonly Field[]): Record<string, unknown> {
  return Object.fromEntries(
    fields.map((field) => {
      if (typeof field === 'string') return [field, readField(object, field)]
      const rows = (readField(object, field.rows) ?? []) as readonly unknown[]
      const table = rows.map((row) => field.of.map((path) => readField(row, path) ?? null))
      return [`rows ${field.rows} of ${field.of.join(', ')}`, sorted(table)]
    }),
  )
}

export function readField(object: unknown, field: string): unknown {
  const [path = '', ...functions] = field.split('|')
  return functions.reduce(applied, walk(object, stepsOf(path)))
}

const stepsOf = (path: string): string[] => path.match(/'[^']*'|\([^)]*\)|[^.]+/g) ?? []

function walk(value: unknown, steps: readonly string[]): unknown {
  const [step, ...rest] = steps
  if (step === undefined || value === undefined || value === null) return value ?? undefined
  if (step === '*') {
    const items = Object.values(value).map((item) => walk(item, rest))
    const found = items.filter((item) => item !== undefined)
    return sorted(rest.includes('*') ? found.flat() : found)
  }
  return walk(member(value, step), rest)
}

function member(value: unknown, step: string): unknown {
  if (step.startsWith('(')) {
    const [key = '', wanted] = step.slice(1, -1).split('=')
    return (value as readonly unknown[]).find((item) => String(readField(item, key)) === wanted)
  }
  const name = step.startsWith("'") ? step.slice(1, -1) : step
  return typeof value === 'object' ? (value as Readonly<Record<string, unknown>>)[name] : undefined
}

function applied(value: unknown, name: string): unknown {
  const items = (Array.isArray(value) ? value : []) as readonly unknown[]
  switch (name) {
    case 'n':
      return items.length
    case 'set':
      return [...new Map(sorted(items).map((item) => [textOf(item), item])).values()]
    case 'count': {
      const keys = items.map((item) => (typeof item === 'string' ? item : textOf(item)))
      return Object.fromEntries([...new Set(keys)].map((key) => [key, keys.filter((each) => each === key).length]))
    }
    case 'keys':
      return Object.keys(value ?? {}).sort()
    case 'exists':
      return value !== undefined
    case 'sum':
      return (items as readonly number[]).reduce((sum, item) => sum + item, 0)
    default:
      throw new Error(`no function ${name} of fields`)
  }
}

/** Compares two values, treating absent, null, 0 and empty as equal. */
export function isSame(a: unknown, b: unknown): boolean {
  if (typeof a === 'boolean' || typeof b === 'boolean') return a === b
  if (isNothing(a) || isNothing(b)) return isNothing(a) && isNothing(b)
  if (typeof a !== 'object' || typeof b !== 'object' || Array.isArray(a) !== Array.isArray(b)) return a === b
  const [left, right] = [a as Readonly<Record<string, unknown>>, b as Readonly<Record<string, unknown>>]
  if (Array.isArray(a) && a.length !== (b as readonly unknown[]).length) return false
  return [...new Set([...Object.keys(left), ...Object.keys(right)])].every((key) => isSame(left[key], right[key]))
}

const isNothing = (value: unknown): boolean => !value || (typeof value === 'object' && Object.keys(value).length === 0)

const sorted = <T>(items: readonly T[]): T[] => [...items].sort((a, b) => (textOf(a) < textOf(b) ? -1 : 1))

/** Serializes with sorted keys and the recorder's spacing, because the order of sorted lists depends on this text. */
function textOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(textOf).join(', ')}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null)
  const members = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))
  return `{${members.map(([key, inner]) => `${JSON.stringify(key)}: ${textOf(inner)}`).join(', ')}}`
}
