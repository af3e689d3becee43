import { errorsMax } from '../error-limits.js'
import { append } from '../lists.js'
import type { FieldError } from '../status.js'

class EnoughErrors extends Error {}

/**
 * Collects validation errors without allocating a list for a valid object. The methods are named after upstream's field.ErrorType values.
 */
export class FieldErrors {
  #list: FieldError[] | undefined
  #countMax = Number.POSITIVE_INFINITY

  /** Runs `validate` and returns the errors that it found. Ends it early when it has found `errorsMax` of them. */
  static collect(validate: (errors: FieldErrors) => void): readonly FieldError[] {
    const errors = new FieldErrors()
    errors.#countMax = errorsMax
    try {
      validate(errors)
    } catch (error) {
      if (!(error instanceof EnoughErrors)) throw error
    }
    return errors.list
  }

  get list(): readonly FieldError[] {
    return this.#list ?? []
  }

  get count(): number {
    return this.#list?.length ?? 0
  }

  add(...errors: readonly FieldError[]): void {
    this.addAll(errors)
  }

  /** Adds a list of any length. Spreading a long one into `add` would overflow the stack. */
  addAll(errors: readonly FieldError[] | undefined): void {
    if (!errors?.length) return
    append((this.#list ??= []), errors)
    if (this.#list.length >= this.#countMax) throw new EnoughErrors()
  }

  required(path: string, detail = ''): void {
    this.add({ path, reason: 'FieldValueRequired', detail })
  }

  invalid(path: string, value: unknown, detail: string): void {
    this.add({ path, reason: 'FieldValueInvalid', value, detail })
  }

  notSupported(path: string, value: unknown, supported: Iterable<string>): void {
    const detail = `supported values: ${[...supported].map((word) => JSON.stringify(word)).join(', ')}`
    this.add({ path, reason: 'FieldValueNotSupported', value, detail })
  }

  duplicate(path: string, value: unknown): void {
    this.add({ path, reason: 'FieldValueDuplicate', value, detail: '' })
  }

  forbidden(path: string, detail: string): void {
    this.add({ path, reason: 'FieldValueForbidden', detail })
  }

  notFound(path: string, value: unknown): void {
    this.add({ path, reason: 'FieldValueNotFound', value, detail: '' })
  }

  /** Upstream reports this reason when an earlier error prevents a check. */
  internal(path: string, detail: string): void {
    this.add({ path, reason: 'InternalError', detail })
  }

  tooLong(path: string, max: number): void {
    this.add({ path, reason: 'FieldValueTooLong', detail: `may not be more than ${max} ${max === 1 ? 'byte' : 'bytes'}` })
  }

  tooMany(path: string, count: number, max: number): void {
    this.add({ path, reason: 'FieldValueTooMany', value: count, detail: `must have at most ${max} ${max === 1 ? 'item' : 'items'}` })
  }

  /** Validates a required enum field. */
  word(path: string, value: string | undefined, supported: ReadonlySet<string>): void {
    if (!value) this.required(path)
    else if (!supported.has(value)) this.notSupported(path, value, supported)
  }

  /** Validates an optional enum field. An empty string does not count as absent. */
  optionalWord(path: string, value: string | undefined, supported: ReadonlySet<string>): void {
    if (value !== undefined && !supported.has(value)) this.notSupported(path, value, supported)
  }

  /** Requires a non-empty string. */
  text(path: string, value: string | undefined): void {
    if (!value) this.required(path)
  }

  nonNegative(path: string, value: number | undefined): void {
    if (value !== undefined && value < 0) this.invalid(path, value, 'must be greater than or equal to 0')
  }

  between(path: string, value: number | undefined, first: number, last: number): void {
    if (value !== undefined && (value < first || value > last)) this.invalid(path, value, `must be between ${first} and ${last}, inclusive`)
  }
}

export const immutable = 'field is immutable'
