import { expect, it } from 'vitest'
import { atRevision, cellOf, layoutOf } from './cell.js'

const layout = layoutOf('Pod', 'v1')

it.each([
  ['{"kind":"Pod","apiVersion":"v1","metadata":{"name":"a"},"spec":{}}', { name: 'a' }],
  ['{"kind":"Pod","apiVersion":"v1","metadata":{},"spec":{}}', {}],
  ['{"spec":{},"metadata":{"name":"a"},"kind":"Pod","apiVersion":"v1"}', { name: 'a' }],
])('gives %s the resourceVersion of its deletion', (stored, metadata) => {
  const cell = cellOf(layout, 'default/a', new TextEncoder().encode(stored), 99)
  expect(JSON.parse(new TextDecoder().decode(atRevision(layout, cell, 100)))).toEqual({
    kind: 'Pod',
    apiVersion: 'v1',
    metadata: { ...metadata, resourceVersion: '100' },
    spec: {},
  })
})
