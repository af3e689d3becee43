import { expect, it } from 'vitest'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { Correlation } from './correlation.js'

const schema = {
  type: 'object',
  properties: {
    size: { type: 'integer' },
    free: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
    ports: {
      type: 'array',
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['name'],
      items: { type: 'object', properties: { name: { type: 'string' }, port: { type: 'integer' } } },
    },
  },
} as unknown as JSONSchemaProps
const isUnchanged = (value: object, old: object) => new Correlation(schema, value, old).isUnchanged()

it('items of a map list are found by their keys, wherever they are (KEP-4008)', () => {
  const [a, b] = [
    { name: 'a', port: 1 },
    { name: 'b', port: 2 },
  ]
  expect(isUnchanged({ ports: [a, b] }, { ports: [b, a] })).toBe(true)
  expect(isUnchanged({ ports: [a, b] }, { ports: [a, { ...b, port: 3 }] })).toBe(false)
  expect(new Correlation(schema, { ports: [b] }, { ports: [a, b] }).member('ports')?.item(0)?.old).toBe(b)
  expect(isUnchanged({ ports: [{ port: 1 }] }, { ports: [{ port: 1 }] })).toBe(false)
})

it('a value with unknown fields counts as changed', () => {
  expect(isUnchanged({ size: 1, free: {} }, { size: 1, free: {} })).toBe(true)
  expect(isUnchanged({ size: 1, free: { a: 1 } }, { size: 1, free: { a: 1 } })).toBe(false)
  expect(new Correlation(schema, { size: 1, free: { a: 1 } }, { size: 1, free: { a: 1 } }).member('size')?.isUnchanged()).toBe(true)
})
