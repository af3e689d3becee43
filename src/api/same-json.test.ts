import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { sameJson } from './same-json.js'

/** Serializes a value independently of its key order. */
function canonical(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map(canonical).join()}]`
  const members = Object.entries(value).map(([name, member]) => `${JSON.stringify(name)}:${canonical(member)}`)
  return `{${members.toSorted().join()}}`
}

describe('JSON values are the same', () => {
  const values = fc.json({ maxDepth: 3 }).map((text): unknown => JSON.parse(text))

  it('if their fields are equal in any order', () => {
    fc.assert(fc.property(values, values, (a, b) => sameJson(a, b) === (canonical(a) === canonical(b))))
    expect(sameJson({ a: 1, b: [{}] }, { b: [{}], a: 1 })).toBe(true)
    expect(sameJson([1, 2], [2, 1])).toBe(false)
  })

  it('whether a field is undefined or absent', () => {
    expect(sameJson({ a: undefined, b: 1 }, { b: 1 })).toBe(true)
    expect(sameJson({ b: 1 }, { a: undefined, b: 1 })).toBe(true)
    expect(sameJson({ a: undefined }, { a: null })).toBe(false)
  })

  it('only by their own properties', () => {
    expect(sameJson(JSON.parse('{"__proto__":{}}'), {})).toBe(false)
    expect(sameJson({}, JSON.parse('{"__proto__":{}}'))).toBe(false)
    expect(sameJson({ constructor: 1 }, {})).toBe(false)
  })
})
