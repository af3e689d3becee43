import { isRecord } from '../../base/record.js'

const textLengthMax = 300

/**
 * Describes the first way in which `actual` does not contain `expected`, or returns undefined if it does. Each item of an expected list
 * must be contained in some item of the actual list, in any order. `undefined`, `null` and an empty list expect an absent or empty field.
 */
export function differenceOf(expected: unknown, actual: unknown, path = ''): string | undefined {
  const differs = `${path || 'the object'} is ${shown(actual)}, but should`
  if (expected === undefined || expected === null) return actual === undefined || actual === null ? undefined : `${differs} not be set`
  if (Array.isArray(expected)) {
    const items: readonly unknown[] = Array.isArray(actual) ? actual : []
    if (expected.length === 0) return items.length === 0 ? undefined : `${differs} be empty`
    const missing: unknown = expected.find((wanted) => items.every((item) => differenceOf(wanted, item) !== undefined))
    return missing === undefined ? undefined : `${differs} have an item that matches ${shown(missing)}`
  }
  if (!isRecord(expected)) return expected === actual ? undefined : `${differs} be ${shown(expected)}`
  if (actual !== undefined && !isRecord(actual)) return `${differs} be an object`
  return Object.entries(expected)
    .map(([key, value]) =>
      differenceOf(value, actual && Object.hasOwn(actual, key) ? actual[key] : undefined, path ? `${path}.${key}` : key),
    )
    .find(Boolean)
}

export function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? 'not set'
  return text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text
}
