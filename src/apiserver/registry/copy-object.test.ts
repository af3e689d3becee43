import { expect, it } from 'vitest'
import type { JsonValue } from '../../api/object.js'
import { copyObject } from './copy-object.js'

it('shares only the field sets, and keeps the order of fields', () => {
  const object = { metadata: { managedFields: [{ manager: 'a', fieldsV1: { 'f:spec': {} } }], labels: { a: 'b' } }, spec: { list: [{}] } }
  const copy = copyObject(object)
  expect(JSON.stringify(copy)).toBe(JSON.stringify(object))
  expect(copy.spec.list[0]).not.toBe(object.spec.list[0])
  expect(copy.metadata.labels).not.toBe(object.metadata.labels)
  expect(copy.metadata.managedFields[0]).not.toBe(object.metadata.managedFields[0])
  expect(copy.metadata.managedFields[0]?.fieldsV1).toBe(object.metadata.managedFields[0]?.fieldsV1)
})

it.each<JsonValue>([null, 1, { metadata: null }, { metadata: { managedFields: 'text' } }, { metadata: { managedFields: [null, 1] } }])(
  'copies %j, which a patch can produce',
  (value) => expect(copyObject(value)).toEqual(value),
)
