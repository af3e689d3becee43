/** Resolves plain scalars as Kubernetes does. It follows YAML 1.1, except that timestamps and base-60 numbers stay strings. */
import { exactInteger } from '../exact-json.js'

const words = new Map<string, boolean | null>([
  ...['y', 'Y', 'yes', 'Yes', 'YES', 'true', 'True', 'TRUE', 'on', 'On', 'ON'].map((word) => [word, true] as const),
  ...['n', 'N', 'no', 'No', 'NO', 'false', 'False', 'FALSE', 'off', 'Off', 'OFF'].map((word) => [word, false] as const),
  ...['', '~', 'null', 'Null', 'NULL'].map((word) => [word, null] as const),
])

const noNumber = /^(?:\.(?:nan|NaN|NAN)|[-+]?\.(?:inf|Inf|INF))$/
const integer = /^([-+]?)(?:0[xX]([\da-fA-F]+)|0[bB]([01]+)|0[oO]?([0-7]+)|(\d+))$/
const float = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/
/** This is long enough for a 64-bit integer in any base. */
const integerLengthMax = 70

export type Scalar = string | number | bigint | boolean | null

/** Throws SyntaxError for NaN and infinity, which JSON cannot represent. */
export function scalarOf(text: string): Scalar {
  const word = words.get(text)
  if (word !== undefined) return word
  const first = text.charCodeAt(0)
  const isDigit = first >= 0x30 && first <= 0x39
  if (!isDigit && first !== 0x2b && first !== 0x2d && first !== 0x2e) return text
  if (noNumber.test(text)) throw noJsonNumber()
  const plain = text.includes('_') && first !== 0x2e ? text.replaceAll('_', '') : text
  const number = (plain.length <= integerLengthMax ? integerOf(plain) : undefined) ?? (float.test(plain) ? Number(plain) : undefined)
  // Kubernetes keeps a number that overflows as a string, such as the commit hash 123e4567.
  if (number === undefined || (typeof number === 'number' && !Number.isFinite(number))) return text
  // There is no negative zero in JSON as Go writes it.
  return number === 0 ? 0 : number
}

/** Returns whether a word without quotes is read as a string. */
export function isPlainString(text: string): boolean {
  return !noNumber.test(text) && typeof scalarOf(text) === 'string'
}

const noJsonNumber = () => new SyntaxError('json: unsupported value: the number is too large or is NaN')

function integerOf(text: string): number | bigint | undefined {
  const match = integer.exec(text)
  if (!match) return undefined
  const [, minus, hexadecimal, binary, octal, decimal] = match
  const digits = hexadecimal ? `0x${hexadecimal}` : binary ? `0b${binary}` : octal ? `0o${octal}` : (decimal as string)
  const near = Number(digits)
  const value = Number.isSafeInteger(near) ? near : BigInt(digits)
  return typeof value === 'number' ? (minus === '-' ? -value : value) : exactInteger(minus === '-' ? -value : value)
}

const typeTags: Readonly<Record<string, (value: Scalar) => boolean>> = {
  '!!bool': (value) => typeof value === 'boolean',
  '!!int': (value) => typeof value === 'bigint' || Number.isInteger(value),
  '!!float': (value) => typeof value === 'number' || typeof value === 'bigint',
  '!!null': (value) => value === null,
}

/** Resolves a tagged scalar. An unknown tag leaves it a string. Throws SyntaxError if the value does not match the tag. */
export function taggedScalar(tag: string, text: string): Scalar {
  if (tag === '!') return scalarOf(text)
  if (tag === '!!binary') return binary(text)
  const isType = Object.hasOwn(typeTags, tag) ? typeTags[tag] : undefined
  if (!isType) return text
  const value = scalarOf(text)
  if (!isType(value)) throw new SyntaxError(`yaml: cannot decode a value as a ${tag}`)
  return value
}

function binary(text: string): string {
  let bytes: string
  try {
    bytes = atob(text)
  } catch {
    throw new SyntaxError('yaml: !!binary value contains invalid base64 data')
  }
  const decoded = new Uint8Array(bytes.length)
  for (let i = 0; i < bytes.length; i++) decoded[i] = bytes.charCodeAt(i)
  return new TextDecoder().decode(decoded)
}
