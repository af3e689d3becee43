import { expect, it } from 'vitest'
import type { JsonValue } from '../object.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { compilePruner } from './prune.js'

const keepsUnknown = { 'x-kubernetes-preserve-unknown-fields': true }
const known = { type: 'object', properties: { a: { type: 'string' } } }

function unknownIn(list: object, value: JsonValue): string[] {
  const paths: string[] = []
  const schema = { type: 'object', properties: { list } } as unknown as JSONSchemaProps
  compilePruner(schema)({ list: value }, [], (path) => paths.push(path))
  return paths
}

it('preserve-unknown-fields on a list applies to its items but not to their known fields (KEP-95)', () => {
  const items = { type: 'object', properties: { known } }
  const value = () => [{ extra: { b: 1 }, known: { a: 'x', b: 1 } }]
  expect(unknownIn({ type: 'array', items }, value())).toEqual(['list[0].extra', 'list[0].known.b'])
  expect(unknownIn({ type: 'array', items, ...keepsUnknown }, value())).toEqual(['list[0].known.b'])
  expect(unknownIn({ type: 'array', items: { type: 'array', items }, ...keepsUnknown }, [value()])).toEqual(['list[0][0].known.b'])
})

it('prunes all fields in a list that the schema does not expect', () => {
  expect(unknownIn(known, [{ a: 'x' }, [{ b: 1 }], 2])).toEqual(['list[0].a', 'list[1][0].b'])
})

it('a boolean additionalProperties keeps scalars and nulls but prunes nested fields', () => {
  for (const additionalProperties of [true, false]) {
    const value = { a: 1, b: null, c: { d: 1 } }
    expect(unknownIn({ type: 'object', additionalProperties }, value)).toEqual(['list.c.d'])
    expect(value).toEqual({ a: 1, b: null, c: {} })
  }
})
