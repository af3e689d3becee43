import { expect, it } from 'vitest'
import { kindCodec } from '../scheme.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { customMergeType, mergeTypeOf } from './merge-type.js'
import { schemaViolations } from './schema-violations.js'

const codec = kindCodec({ group: 'apps', version: 'v1', kind: 'Deployment' })
const misfits = (object: object) =>
  schemaViolations(mergeTypeOf((codec as NonNullable<typeof codec>).schema), object as Record<string, unknown>)
const pod = (spec: object) => ({ spec: { template: { spec } } })
const at = '.spec.template.spec'

it.each([
  [{ spec: 'x' }, ['.spec: expected map, got &{x}']],
  [{ spec: { replicas: '3' } }, ['.spec.replicas: expected numeric (int or float), got string']],
  [
    { metadata: { name: { b: 1.5, a: ['x'] } } },
    ['.metadata.name: expected string, got &value.valueUnstructured{Value:map[string]interface {}{"a":[]interface {}{"x"}, "b":1.5}}'],
  ],
  [pod({ containers: { b: [true, null], a: 1 } }), [`${at}.containers: expected list, got &{map[a:1 b:[true <nil>]]}`]],
  [pod({ containers: [{ name: 'a' }, { name: 'a' }] }), [`${at}.containers: duplicate entries for key [name="a"]`]],
  [
    pod({ containers: [{ name: 'a', env: [null] }] }),
    [`${at}.containers[name="a"].env: element 0: associative list with keys may not have a null element`],
  ],
  [
    pod({ tolerations: [{ foo: 1 }], hostNetwork: 1 }),
    [`${at}.tolerations[0].foo: field not declared in schema`, `${at}.hostNetwork: expected boolean, got &{1}`],
  ],
  [{ metadata: { labels: null }, spec: { replicas: 3 } }, []],
])('reports every schema violation in %j', (object, found) => {
  expect(misfits(object)).toEqual(found)
})

it('a string with a format other than byte accepts any scalar', () => {
  const type = customMergeType({
    properties: { a: { type: 'string', format: 'date-time' }, b: { type: 'string', format: 'byte' } },
  } as unknown as JSONSchemaProps)
  expect(schemaViolations(type, { a: 1, b: 1 })).toEqual(['.b: expected string, got &value.valueUnstructured{Value:1}'])
  expect(schemaViolations(type, { a: {} })).toHaveLength(1)
})
