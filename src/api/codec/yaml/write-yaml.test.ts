import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { savedAs } from '../../../base/testdata/saved-as.js'
import type { JsonValue } from '../../object.js'
import { readYaml } from './read-yaml.js'
import { writeYaml } from './write-yaml.js'
import { parseYamlDocuments } from './yaml-file.js'

const pieces = [...'ab \n\n\t\r:#-?[]{},&*!|>\'"%@`\\01.e~_xoé\x1b\x85\xa0\u2028\ufeff'.split(''), '---', '...', '<<', 'no']
const text = fc.oneof(
  fc.string({ unit: fc.constantFrom(...pieces), maxLength: 8 }),
  fc.constantFrom('y', 'on', '0400', '0o17', '0X1F', '1_000', '1e3', '.inf', '1:30', '2001-01-01', 'null', '<<', '__proto__'),
)
const document = fc.letrec<{ value: JsonValue; object: JsonValue }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    text,
    fc.constantFrom<JsonValue>(null, true, false, 0, -1, 1.5, 1e21),
    fc.array(tie('value'), { maxLength: 3 }),
    tie('object'),
  ),
  object: fc.dictionary(text, tie('value'), { maxKeys: 3, noNullPrototype: true }) as fc.Arbitrary<JsonValue>,
})).object

describe('writeYaml', () => {
  it('reads back the same in the API server and in the yaml library', () => {
    fc.assert(
      fc.property(document, fc.boolean(), (value, sortKeys) => {
        const written = writeYaml(value, { sortKeys })
        expect(readYaml(written, [])).toEqual(value)
        expect(parse(written)).toEqual(value)
      }),
      { seed: 1, numRuns: 500 },
    )
  })

  it('reads back the same from a file of several documents, however it is saved', () => {
    fc.assert(
      fc.property(fc.array(document, { maxLength: 3 }), fc.constantFrom(...savedAs), (values, [, save]) => {
        const file = `---\n${values.map((value) => `${writeYaml(value)}---\n`).join('')}`
        expect(parseYamlDocuments(save(file), 'f')).toEqual(values)
      }),
      { seed: 1, numRuns: 300 },
    )
  })
})
