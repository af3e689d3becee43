/** Adds defaults and TypeScript types to the shapes of configuration files. An absent or null field gets its default. */
import { durationString, mustBe, type Shape, shaped, trueOrFalse } from '../../api/codec/config-shape.js'
import type { FieldError } from '../../api/status.js'
import { parseDurationMs } from '../../base/duration.js'

export interface Reader<T> {
  readonly shape: Shape
  /** Applies the defaults to a value. The result is usable only if `validateShape` finds no error. */
  readonly decode: (value: unknown) => T
}
export type ValueOf<R> = R extends Reader<infer T> ? T : never

type Fields = Readonly<Record<string, Reader<unknown>>>

/** Returns the unknown fields and type errors. They omit the values, because a file can hold secret keys. */
export function validateShape({ shape }: Reader<unknown>, value: unknown, root = ''): FieldError[] {
  const { errors, unknown } = shaped(shape, value, root)
  const forbidden = unknown.map((error): FieldError => ({ ...error, reason: 'FieldValueForbidden' }))
  return [...forbidden, ...errors.map(({ path, reason, detail }) => ({ path, reason, detail }))]
}

const scalar = <T>(shape: Shape, standard: T): Reader<T> => ({ shape, decode: (value) => (value ?? standard) as T })

export const text: Reader<string> = scalar('string', '')
export const flag: Reader<boolean> = scalar(trueOrFalse, false)
export const wholeNumber = (standard: number): Reader<number> => scalar(mustBe('a whole number', Number.isInteger), standard)

export function durationMs(standard: number): Reader<number> {
  return { shape: durationString, decode: (value) => (typeof value === 'string' ? parseDurationMs(value) : undefined) ?? standard }
}

export function optional<T>({ shape, decode }: Reader<T>): Reader<T | undefined> {
  return { shape, decode: (value) => (value === undefined || value === null ? undefined : decode(value)) }
}

export function list<T>({ shape, decode }: Reader<T>): Reader<readonly T[]> {
  return { shape: { list: shape }, decode: (value) => (Array.isArray(value) ? value.map(decode) : []) }
}

export function object<F extends Fields>(fields: F): Reader<{ readonly [K in keyof F]: ValueOf<F[K]> }> {
  const entries = Object.entries(fields)
  return {
    shape: { fields: Object.fromEntries(entries.map(([name, { shape }]) => [name, shape])) },
    decode(value) {
      const given = (value ?? {}) as Readonly<Record<string, unknown>>
      return Object.fromEntries(entries.map(([name, { decode }]) => [name, decode(given[name])])) as { [K in keyof F]: ValueOf<F[K]> }
    },
  }
}
