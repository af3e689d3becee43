import { expect, it } from 'vitest'
import { atRevision, cellOf, encodeForStore, layoutOf, peekContent } from './cell.js'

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

it.each([
  ['in the middle', { name: 'a', managedFields: [{ fieldsV1: { 'f:x]': {} } }], uid: 'ü' }, { name: 'a', uid: 'ü' }],
  ['at the end', { name: 'a', managedFields: [] }, { name: 'a' }],
  ['only in a label and an annotation', { labels: { a: '', managedFields: '[' }, annotations: { a: ',"managedFields":[' } }, undefined],
])('parses the content of an object with managedFields %s', (_, metadata, expected) => {
  const spec = { template: { name: 'b', managedFields: [{}] } }
  const podLayout = layoutOf('Pod', 'v1')
  const cell = cellOf(podLayout, 'a', encodeForStore({ kind: 'Pod', apiVersion: 'v1', metadata, spec }), 7)
  expect(peekContent(podLayout, cell)).toEqual({
    kind: 'Pod',
    apiVersion: 'v1',
    metadata: { resourceVersion: '7', ...(expected ?? metadata) },
    spec,
  })
})
