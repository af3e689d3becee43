/**
 * The shape of a configuration file, put together from readers: each takes what stands at a path, notes what is wrong there, and
 * gives a value of its type in any case, so that one reading finds every fault. What is not given (or null) has its default.
 */
import { parseDurationMs } from '../../base/duration.js'
import type { FieldErrors } from '../../api/validation/field-errors.js'

export type Reader<T> = (value: unknown, path: string, faults: FieldErrors) => T
export type ValueOf<R> = R extends Reader<infer T> ? T : never

type Fields = Readonly<Record<string, Reader<unknown>>>

const wrongType = (faults: FieldErrors, path: string, wanted: string): void =>
  faults.add({ path, reason: 'FieldValueTypeInvalid', detail: `must be ${wanted}` })

const isAbsent = (value: unknown): value is undefined | null => value === undefined || value === null

function scalar<T>(standard: T, wanted: string, accepts: (value: unknown) => boolean): Reader<T> {
  return (value, path, faults) => {
    if (isAbsent(value)) return standard
    if (accepts(value)) return value as T
    wrongType(faults, path, wanted)
    return standard
  }
}

export const text: Reader<string> = scalar('', 'a string', (value) => typeof value === 'string')
export const flag: Reader<boolean> = scalar(false, 'true or false', (value) => typeof value === 'boolean')
export const wholeNumber = (standard: number): Reader<number> => scalar(standard, 'a whole number', Number.isInteger)

/** A duration such as "10s", in milliseconds. */
export const durationMs =
  (standard: number): Reader<number> =>
  (value, path, faults) => {
    if (isAbsent(value)) return standard
    const ms = typeof value === 'string' ? parseDurationMs(value) : undefined
    if (ms === undefined) wrongType(faults, path, 'a duration such as "10s"')
    return ms ?? standard
  }

/** undefined where nothing is given. */
export const optional =
  <T>(read: Reader<T>): Reader<T | undefined> =>
  (value, path, faults) =>
    isAbsent(value) ? undefined : read(value, path, faults)

export const list =
  <T>(read: Reader<T>): Reader<readonly T[]> =>
  (value, path, faults) => {
    if (isAbsent(value)) return []
    if (Array.isArray(value)) return value.map((item, index) => read(item, `${path}[${index}]`, faults))
    wrongType(faults, path, 'a list')
    return []
  }

/** Members that are not among the fields are faults (strict decoding). */
export const object =
  <F extends Fields>(fields: F): Reader<{ readonly [K in keyof F]: ValueOf<F[K]> }> =>
  (value, path, faults) => {
    const given = typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Readonly<Record<string, unknown>>) : {}
    if (!isAbsent(value) && given !== value) wrongType(faults, path, 'an object')
    const at = (name: string) => (path === '' ? name : `${path}.${name}`)
    for (const name of Object.keys(given))
      if (!Object.hasOwn(fields, name)) faults.add({ path: at(name), reason: 'FieldValueForbidden', detail: 'unknown field' })
    const read = Object.entries(fields).map(([name, reader]) => [name, reader(given[name], at(name), faults)])
    return Object.fromEntries(read) as { readonly [K in keyof F]: ValueOf<F[K]> }
  }
