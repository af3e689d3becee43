/**
 * JSON with exact 64-bit integers. A JavaScript number is exact up to 2^53 and Go's int64 up to 2^63, so integers in between are parsed as
 * bigints. Input without them costs only one extra scan.
 */
import type { JsonObject, JsonValue } from '../object.js'
import { setMember } from '../patch/json.js'
import { endOfString, stringAt, withoutLoneSurrogates } from './json-text.js'
import { depthMax, isTextTooDeep, isTooDeep } from './nesting.js'

/** The shortest number that may not be exact: 2^53 has 16 digits. */
const digitsMin = 16
const int64Max = 2n ** 63n - 1n
const int64Min = -(2n ** 63n)
const int64TextMax = String(int64Min).length

/** Like JSON.parse, but also throws SyntaxError if a number overflows float64, and RangeError for excessive nesting. */
export function parseJson(text: string): unknown {
  const value: unknown = JSON.parse(text)
  return hasLongNumber(text) ? new ExactReader(text).read() : value
}

/** Maps an object or list to the keys or indexes of its whole numbers that were written with a fraction or an exponent. */
export type WholeFloats = ReadonlyMap<JsonValue, readonly (string | number)[]>

const noFloats: WholeFloats = new Map()
const wholeFloats = new WeakMap<object, WholeFloats>()

/** Matches a number that ends in a fraction or an exponent. A quoted number does not match. */
const floatText = /\d[.eE][+-]?\d+\s*[,}\]]/

/** The nesting depth of longer input is checked before parsing. */
const charactersMax = 2 ** 18

/** Parses a request body and records its floats for `wholeFloatsOf`. Throws SyntaxError for excessive nesting. */
export function parseJsonBody(sent: string): JsonValue {
  const text = withoutLoneSurrogates(sent)
  const isLong = text.length > charactersMax
  const value = isLong && isTextTooDeep(text) ? undefined : (JSON.parse(text) as JsonValue)
  if (value === undefined || (!isLong && isTooDeep(value))) throw new SyntaxError(`exceeded max depth of ${depthMax}`)
  if (!isParsedTwice(text)) return value
  const reader = new ExactReader(text)
  const exact = reader.read()
  if (reader.wholeFloats.size > 0 && typeof exact === 'object' && exact !== null) wholeFloats.set(exact, reader.wholeFloats)
  return exact
}

/** Returns whether `parseJsonBody` needs a second pass, for floats or long numbers. */
export function isParsedTwice(text: string): boolean {
  return floatText.test(text) || hasLongNumber(text)
}

/** Returns the whole numbers written as floats in a result of `parseJsonBody`. Go does not decode them into integers. */
export function wholeFloatsOf(value: JsonValue): WholeFloats {
  return (typeof value === 'object' && value !== null && wholeFloats.get(value)) || noFloats
}

/** Like JSON.stringify, but supports bigints. */
export function stringifyJson(value: unknown): string {
  try {
    return JSON.stringify(value)
  } catch (error) {
    // Fall back only for bigints. A circular value cannot be serialized either way.
    if (error instanceof TypeError && /BigInt/.test(error.message)) return write(value) ?? 'null'
    throw error
  }
}

function write(value: unknown): string | undefined {
  if (typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map((item) => write(item) ?? 'null').join(',')}]`
  const members = Object.entries(value).flatMap(([name, member]) => {
    const text = write(member)
    return text === undefined ? [] : [`${JSON.stringify(name)}:${text}`]
  })
  return `{${members.join(',')}}`
}

const isDigit = (code: number) => code >= 0x30 && code <= 0x39

/** Checks only every 16th character, because any run of 16 digits includes one of them. */
export function hasLongNumber(text: string): boolean {
  for (let at = digitsMin - 1; at < text.length; at += digitsMin) {
    if (!isDigit(text.charCodeAt(at))) continue
    let from = at
    while (isDigit(text.charCodeAt(from - 1))) from--
    while (isDigit(text.charCodeAt(at + 1))) at++
    if (at - from + 1 >= digitsMin && !isInString(text, from)) return true
  }
  return false
}

/** Returns whether the digits follow a quote or a letter, which happens only inside a string. */
function isInString(text: string, from: number): boolean {
  const before = text.charCodeAt(text[from - 1] === '-' ? from - 2 : from - 1)
  const lowerCase = before | 0x20
  return before === 0x22 || (lowerCase >= 0x61 && lowerCase <= 0x7a)
}

/** Returns a bigint only if the value fits in an int64 but is not a safe JavaScript number. */
export function exactInteger(value: bigint): number | bigint {
  const near = Number(value)
  return Number.isSafeInteger(near) || value > int64Max || value < int64Min ? near : value
}

const numberText = /-?\d+(\.\d+)?(?:[eE][+-]?\d+)?/y

/** Parses text that JSON.parse has already accepted. */
class ExactReader {
  readonly #text: string
  #at = 0
  /** Whether the last number read was one of `wholeFloats`. */
  #isWholeFloat = false
  readonly wholeFloats = new Map<JsonValue, (string | number)[]>()

  constructor(text: string) {
    this.#text = text
  }

  read(): JsonValue {
    switch (this.#next()) {
      case '{':
        return this.#object()
      case '[':
        return this.#list()
      case '"':
        return this.#string()
      case 't':
        return this.#word('true', true)
      case 'f':
        return this.#word('false', false)
      case 'n':
        return this.#word('null', null)
      default:
        return this.#number()
    }
  }

  /** Skips whitespace and returns the next character. */
  #next(): string {
    while (this.#text.charCodeAt(this.#at) <= 0x20) this.#at++
    return this.#text.charAt(this.#at)
  }

  #object(): JsonObject {
    const object: JsonObject = {}
    this.#at++
    while (this.#next() !== '}') {
      const name = this.#string()
      this.#next()
      this.#at++
      setMember(object, name, this.#member(object, name))
      if (this.#next() === ',') this.#at++
    }
    this.#at++
    return object
  }

  #list(): JsonValue[] {
    const list: JsonValue[] = []
    this.#at++
    while (this.#next() !== ']') {
      list.push(this.#member(list, list.length))
      if (this.#next() === ',') this.#at++
    }
    this.#at++
    return list
  }

  #member(of: JsonValue, name: string | number): JsonValue {
    const value = this.read()
    if (!this.#isWholeFloat) return value
    this.#isWholeFloat = false
    const known = this.wholeFloats.get(of)
    if (known) known.push(name)
    else this.wholeFloats.set(of, [name])
    return value
  }

  #string(): string {
    const end = endOfString(this.#text, this.#at)
    const value = stringAt(this.#text, this.#at, end)
    this.#at = end + 1
    return value
  }

  #word<T>(word: string, value: T): T {
    this.#at += word.length
    return value
  }

  #number(): number | bigint {
    numberText.lastIndex = this.#at
    const [text = '', fraction] = numberText.exec(this.#text) ?? []
    this.#at += text.length
    const value = Number(text)
    if (!Number.isFinite(value)) throw new SyntaxError(`json: cannot unmarshal number ${text.slice(0, 40)} into Go value of type float64`)
    const isFloat = fraction !== undefined || /[eE]/.test(text)
    this.#isWholeFloat = isFloat && Number.isInteger(value)
    return isFloat || Number.isSafeInteger(value) || text.length > int64TextMax ? value : exactInteger(BigInt(text))
  }
}
