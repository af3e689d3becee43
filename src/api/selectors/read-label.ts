/** Parses label selector strings with the grammar and error messages of apimachinery's labels package. */
import { aggregateText } from '../../base/errors.js'
import { limitedCauses } from '../error-limits.js'
import { badRequest } from '../status.js'
import { labelValueErrors, qualifiedErrors } from '../validation/name-errors.js'
import { isLabelValue, isQualifiedName } from '../validation/names.js'

export interface Requirement {
  readonly key: string
  readonly operator: 'in' | 'notin' | 'exists' | '!' | 'gt' | 'lt'
  readonly values: readonly string[]
}

/** Returns the value of a decimal 64-bit integer, or undefined if the text is not one. */
export function integerOf(text: string | undefined): bigint | undefined {
  if (text === undefined || !/^[+-]?0*\d{1,19}$/.test(text)) return undefined
  const value = BigInt(text)
  return BigInt.asIntN(64, value) === value ? value : undefined
}

/** Throws StatusError BadRequest. */
export function readRequirements(text: string): Requirement[] {
  return new Reader(text).requirements()
}

const token = /[ \t\r\n]*(?:(==|!=|[=!<>(),])|([^=!<>(), \t\r\n]+))/y
const marks = new Set(['==', '!=', '=', '!', '<', '>', '(', ')', ','])
const binary: ReadonlyMap<string, Requirement['operator']> = new Map([
  ['in', 'in'],
  ['notin', 'notin'],
  ['=', 'in'],
  ['==', 'in'],
  ['!=', 'notin'],
  ['>', 'gt'],
  ['<', 'lt'],
])

class Reader {
  readonly #tokens: string[] = []
  #at = 0

  constructor(text: string) {
    token.lastIndex = 0
    for (let match = token.exec(text); match; match = token.exec(text)) this.#tokens.push((match[1] ?? match[2]) as string)
  }

  requirements(): Requirement[] {
    const found: Requirement[] = []
    if (this.#next() === '') return found
    for (;;) {
      if (!this.#begins()) throw badRequest(`found '${this.#next()}', expected: !, identifier, or 'end of string'`)
      found.push(this.#requirement())
      const after = this.#take()
      if (after === '') return found
      if (after !== ',') throw badRequest(`found '${after}', expected: ',' or 'end of string'`)
      if (!this.#begins()) throw badRequest(`found '${this.#next()}', expected: identifier after ','`)
    }
  }

  /** Returns the next token without consuming it, or '' at the end. */
  #next(): string {
    return this.#tokens[this.#at] ?? ''
  }

  #take(): string {
    const found = this.#next()
    this.#at++
    return found
  }

  #begins(): boolean {
    return this.#next() === '!' || isWord(this.#next())
  }

  #requirement(): Requirement {
    const isAbsence = this.#next() === '!'
    if (isAbsence) this.#at++
    const key = this.#take()
    if (!isWord(key)) throw parseError(`found '${key}', expected: identifier`)
    if (!isQualifiedName(key)) throw parseError(`<nil>: Invalid value: ${JSON.stringify(key)}: ${qualifiedErrors(key).join('; ')}`)
    if (isAbsence) return { key, operator: '!', values: [] }
    if (this.#next() === '' || this.#next() === ',') return { key, operator: 'exists', values: [] }
    const sign = this.#take()
    const operator = binary.get(sign)
    if (!operator) throw parseError(`found '${sign}', expected: in, notin, =, ==, !=, gt, lt`)
    const values = sign === 'in' || sign === 'notin' ? this.#values() : [this.#value()]
    assertValues(key, operator, values)
    return { key, operator, values }
  }

  /** An omitted value, as in "app=", is the empty string. */
  #value(): string {
    if (this.#next() === '' || this.#next() === ',') return ''
    const value = this.#take()
    if (!isWord(value)) throw parseError(`found '${value}', expected: identifier`)
    return value
  }

  /** Parses a list such as "(a,b)". An omitted value is the empty string. */
  #values(): string[] {
    const open = this.#take()
    if (open !== '(') throw parseError(`found '${open}' expected: '('`)
    const values = new Set<string>()
    for (let isFirst = true; ; isFirst = false) {
      const word = isWord(this.#next()) ? this.#take() : ''
      values.add(word)
      const after = this.#take()
      if (after === ')') return [...values].sort()
      if (after === ',') continue
      if (word !== '') throw parseError(`found '${after}', expected: ',' or ')'`)
      throw parseError(`found '${after}', expected: ${isFirst ? "',', ')' or identifier" : "',', or identifier"}`)
    }
  }
}

const isWord = (text: string) => text !== '' && !marks.has(text)
const parseError = (why: string) => badRequest(`unable to parse requirement: ${why}`)

function assertValues(key: string, operator: Requirement['operator'], values: readonly string[]): void {
  const isNumeric = operator === 'gt' || operator === 'lt'
  if (!isNumeric && values.every(isLabelValue)) return
  const invalid = (path: string, value: string, why: string) => `${path}: Invalid value: ${JSON.stringify(value)}: ${why}`
  const errors: (() => string)[] = []
  for (const [index, value] of values.entries()) {
    if (isNumeric && integerOf(value) === undefined)
      errors.push(() => invalid(`values[${index}]`, value, "for 'Gt', 'Lt' operators, the value must be an integer"))
    if (!isLabelValue(value)) errors.push(() => invalid(`values[${index}][${key}]`, value, labelValueErrors(value).join('; ')))
  }
  const found = limitedCauses(errors, (describe) => ({ message: describe() })).map(({ message = '' }) => message)
  if (found.length > 0) throw parseError(aggregateText(found))
}
