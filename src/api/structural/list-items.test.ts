import { expect, it } from 'vitest'
import type { FieldError } from '../status.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { compileUniqueness } from './list-items.js'

const errors = (list: object, value: unknown[]) =>
  (compileUniqueness({ type: 'object', properties: { list } } as unknown as JSONSchemaProps)?.({ list: value }) ?? []).map(
    ({ path, reason, value }: FieldError) => ({ path, reason, value }),
  )
const twice = (i: number, value: unknown) => ({ path: `list[${i}]`, reason: 'FieldValueDuplicate', value })

it('reports each duplicate value of a set once (KEP-2066)', () => {
  const set = { type: 'array', 'x-kubernetes-list-type': 'set', items: { type: 'integer' } }
  expect(errors(set, [1, 2, 1, 1, 2, 3])).toEqual([twice(2, 1), twice(4, 2)])
  const objects = { ...set, items: { type: 'object', 'x-kubernetes-map-type': 'atomic' } }
  expect(
    errors(objects, [
      { a: 1, b: 2 },
      { b: 2, a: 1 },
    ]),
  ).toEqual([twice(1, { a: 1, b: 2 })])
})

it('reports duplicate map list items by their keys', () => {
  const map = { type: 'array', 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['a', 'b'], items: { type: 'object' } }
  expect(errors(map, [{ a: 1, c: 1 }, { a: 1, b: 1 }, { a: 1, c: 2 }, null, {}])).toEqual([twice(2, { a: 1 }), twice(4, {})])
  expect(errors(map, [{ a: 1 }, { a: 1 }, 'x', 2])).toEqual([{ path: 'list[2]', reason: 'FieldValueInvalid', value: 'x' }])
})
