/** Resolves the paths in a rule's fieldPath and in selectable fields, such as ".spec.x" or ".map['a.key']" (KEP-4008, KEP-4358). */
import type { JSONSchemaProps } from '../../types/apiextensions-v1.js'
import { additionalOf } from '../members.js'

/** Matches a delimiter, a quoted string or a name. */
const token = /[.[\]]|'(?:[^'\\]|\\[^])*'|[^.[\]]+/y
const escapes: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  "'": "'",
  '\\': '\\',
}
const nowhere = 'does not refer to a valid field'
const tooShort = 'unexpected end of JSON path'

export interface FoundField {
  /** The path as field errors show it, such as "spec.x" or "map[a.key]". */
  readonly path: string
  /** The first name of the path. */
  readonly root: string
  readonly schema: JSONSchemaProps
}

/** Returns the field or an error message. `brackets` allows the ['name'] notation. */
export function findField(path: string, schema: JSONSchemaProps, { brackets = true } = {}): FoundField | string {
  const tokens = path.match(new RegExp(token.source, 'g')) ?? []
  let found: FoundField = { path: '', root: '', schema }
  for (let i = 0; i < tokens.length; ) {
    const kind = tokens[i]
    if (kind !== '.' && kind !== '[') return `expected [ or . but got: ${kind}`
    if (kind === '[' && !brackets) return 'array notation is not allowed'
    const text = tokens[i + 1]
    if (text === undefined) return tooShort
    const name = kind === '.' ? { text } : quoted(text)
    if (typeof name === 'string') return name
    const next = enter(found, name.text)
    if (!next) return nowhere
    found = next
    if (kind === '[' && tokens[i + 2] !== ']') return tokens[i + 2] === undefined ? tooShort : `expected ] but got ${tokens[i + 2]}`
    i += kind === '[' ? 3 : 2
  }
  return found
}

/** Returns undefined if the path is invalid. */
export function ruleFieldPath(path: string, schema: JSONSchemaProps): string | undefined {
  const found = findField(path, schema)
  return typeof found === 'string' || found.path === '' ? undefined : found.path
}

function enter({ path, root, schema }: FoundField, name: string): FoundField | undefined {
  const members = schema.properties as Readonly<Record<string, JSONSchemaProps>> | undefined
  const next = members ? (Object.hasOwn(members, name) ? members[name] : undefined) : additionalOf(schema)
  if (!next) return undefined
  const step = members ? (path === '' ? name : `.${name}`) : `[${name}]`
  return { path: path + step, root: root === '' ? name : root, schema: next }
}

function quoted(text: string): { readonly text: string } | string {
  if (text.length < 2 || !text.startsWith("'") || !text.endsWith("'")) return `expected single quoted string but got ${text}`
  let wrong: string | undefined
  const plain = text.slice(1, -1).replace(/\\([^])/g, (whole, char: string) => {
    const code = escapes[char]
    if (code === undefined) wrong ??= whole
    return code ?? ''
  })
  return wrong === undefined ? { text: plain } : `invalid string literal: unknown escape ${wrong}`
}
