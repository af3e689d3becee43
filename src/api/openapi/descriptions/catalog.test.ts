import { describe, expect, it } from 'vitest'
import { builtinResources } from '../../registry.js'
import { documentV2, type DocumentedResource } from '../documents.js'
import { describedTypes } from './catalog.js'

interface Schema {
  readonly description?: string
  readonly properties?: Readonly<Record<string, Schema>>
}

const served: DocumentedResource[] = builtinResources().map((info) => ({ info }))
const schemas = documentV2(served, 'v1').definitions as Record<string, Schema>
describe('descriptions', () => {
  it('exist for every served type and field', () => {
    const missing = Object.entries(schemas).flatMap(([id, { description, properties }]) => [
      ...(description ? [] : [id]),
      ...Object.entries(properties ?? {}).flatMap(([name, field]) => (field.description ? [] : [`${id} ${name}`])),
    ])
    expect(missing).toEqual([])
  })

  it('refer only to existing types and fields', () => {
    const unknown = [...describedTypes()].flatMap(([id, [, fields]]) => {
      const known = schemas[id]
      if (!known) return [id]
      return Object.keys(fields ?? {}).flatMap((name) => (name in (known.properties ?? {}) ? [] : [`${id} ${name}`]))
    })
    expect(unknown).toEqual([])
  })

  it('are short sentences', () => {
    const texts = [...describedTypes()].flatMap(([id, [about, fields]]) => [
      [id, about] as const,
      ...Object.entries(fields ?? {}).map(([name, text]) => [`${id} ${name}`, text] as const),
    ])
    expect(texts.filter(([, text]) => !text.endsWith('.') || text.length > 250)).toEqual([])
  })
})
