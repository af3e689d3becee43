/** JSONPath: a path finds only values that are in the document, and a plain path finds the value that its names lead to. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { JsonPathError, parseJsonPath } from '../../../../src/api/json-path.js'
import { joined, key, oneOf, sequence } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

const document = { a: [{ name: 'x', b: 1 }, { name: 'y', b: [2, null, { a: true }] }, 3], b: { 'c.d': 'e', a: { b: 4 } }, name: 'z' }
const valuesIn = (value: unknown): unknown[] => [
  value,
  ...(value && typeof value === 'object' ? Object.values(value).flatMap(valuesIn) : []),
]
const values = new Set(valuesIn(document))

const member = sequence('.', key.filter(Boolean))
const index = fc.integer({ min: -3, max: 3 })
const step = fc.oneof(
  member,
  sequence('.', member),
  oneOf(".* [*] [] ['a'] ['c\\.d'] [0,1] ['a','b']"),
  sequence('[', index, ']'),
  sequence('[', index, ':', index, oneOf(' :2'), ']'),
  sequence('[?(@', member, ')]'),
  sequence('[?(@', member, oneOf('== != < <= > >='), oneOf('1 "x" true 2.5'), ')]'),
)

export const target: Target = {
  run(bytes) {
    const path = attempt(JsonPathError, () => parseJsonPath(bytes.toString()))
    if (path === rejected) return
    const found = path.find(document)
    for (const value of found) assert.ok(values.has(value), 'the path found a value that is not in the document')
    if (path.names && found.length > 0)
      assert.deepEqual(found, [path.names.reduce<unknown>((value, name) => (value as Record<string, unknown>)[name], document)])
  },
  valid: fc.oneof(joined(step, '', 4), sequence('{', oneOf(' $'), joined(step, '', 4), '}')),
  findings: {
    'deeply nested filters': `${'[?(@'.repeat(5000)}${')]'.repeat(5000)}`,
    'a filter with a long run of spaces': `[?(@.a${' '.repeat(500_000)}x)]`,
    'unions that multiply their results': `.a[${'1,'.repeat(2000)}1][${"'b',".repeat(2000)}'b'][${'0,'.repeat(2000)}0]`,
  },
}
