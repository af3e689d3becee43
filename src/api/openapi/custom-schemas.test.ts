import { describe, expect, it } from 'vitest'
import type { ResourceInfo } from '../kinds.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { customSchema } from './custom-schemas.js'
import type { JsonSchema, OpenApiVersion } from './type-schemas.js'

const info = { group: 'example.com', version: 'v1', kind: 'Widget' } as ResourceInfo
const metadata = { $ref: 'ObjectMeta' }

function shown(schema: object, version: OpenApiVersion): JsonSchema {
  return customSchema(info, schema as JSONSchemaProps, metadata, version)
}
/** Returns the published schema of `spec`. */
function spec(schema: object, version: OpenApiVersion): JsonSchema {
  return (shown({ type: 'object', properties: { spec: schema } }, version).properties as Record<string, JsonSchema>).spec as JsonSchema
}

describe('the schema of a custom kind in OpenAPI', () => {
  it('adds apiVersion, kind and metadata to an embedded resource and requires the first two', () => {
    const embedded = { type: 'object', 'x-kubernetes-embedded-resource': true, properties: { spec: { type: 'string' } } }
    for (const version of [2, 3] as const) {
      const schema = spec(embedded, version)
      expect(Object.keys(schema.properties as object)).toEqual(['spec', 'apiVersion', 'kind', 'metadata'])
      expect(schema.required).toEqual(['kind', 'apiVersion'])
    }
  })

  it('version 3 adds anyOf to an int-or-string only once', () => {
    const either = [{ type: 'integer' }, { type: 'string' }]
    const port = { 'x-kubernetes-int-or-string': true }
    expect(spec(port, 3)).toEqual({ ...port, anyOf: either })
    expect(spec({ ...port, anyOf: either }, 3)).toEqual({ ...port, anyOf: either })
    expect(spec({ ...port, anyOf: [{ minimum: 1 }] }, 3)).toEqual({ ...port, anyOf: [{ minimum: 1 }], allOf: [{ anyOf: either }] })
    expect(spec(port, 2)).toEqual(port)
  })

  it('version 2 omits type and properties where null or unknown fields are allowed', () => {
    const properties = { a: { type: 'string' } }
    expect(spec({ type: 'object', nullable: true, properties }, 2)).toEqual({})
    expect(spec({ type: 'object', 'x-kubernetes-preserve-unknown-fields': true, properties }, 2)).toEqual({
      'x-kubernetes-preserve-unknown-fields': true,
    })
    expect(shown({ type: 'object', 'x-kubernetes-preserve-unknown-fields': true, properties }, 2)).toEqual({
      type: 'object',
      'x-kubernetes-group-version-kind': [{ group: 'example.com', kind: 'Widget', version: 'v1' }],
    })
  })

  it('version 2 does not require nullable fields', () => {
    const schema = { type: 'object', required: ['a', 'b'], properties: { a: { type: 'string', nullable: true }, b: { type: 'string' } } }
    expect(spec(schema, 2)).toMatchObject({ required: ['b'] })
    expect(spec(schema, 3)).toMatchObject({ required: ['a', 'b'] })
  })
})
