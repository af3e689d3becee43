/** YAML in request bodies and files: a document is plain JSON, and both Quorate and the `yaml` library read it back once it is written. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { parse, stringify } from 'yaml'
import { stringifyJson } from '../../../../src/api/codec/exact-json.js'
import { readYaml } from '../../../../src/api/codec/yaml/read-yaml.js'
import { writeYaml } from '../../../../src/api/codec/yaml/write-yaml.js'
import { parseYamlDocuments } from '../../../../src/api/codec/yaml/yaml-file.js'
import { QuorateError } from '../../../../src/base/errors.js'
import { joined, key, oneOf } from '../arbitraries.js'
import { assertPlainData, attempt, rejected, type Target } from '../target.js'

/** Compares numbers at the precision that the library keeps. */
const rounded = (value: unknown): unknown => JSON.parse(stringifyJson(value))

const text = fc.oneof(key, oneOf('yes 0400 1e3 ~ <<'), fc.constantFrom('two\nlines\n', ' padded ', 'a: b # c', "it's"))
const { value } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(text, fc.constantFrom(null, true, -1, 1.5)),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(text, tie('value'), { maxKeys: 3 }),
  ),
}))
const style = fc.record({
  collectionStyle: fc.constantFrom('block', 'flow'),
  defaultStringType: fc.constantFrom('PLAIN', 'QUOTE_SINGLE', 'QUOTE_DOUBLE', 'BLOCK_FOLDED', 'BLOCK_LITERAL'),
  defaultKeyType: fc.constant('PLAIN'),
})
const document = fc.oneof(
  fc.tuple(value, style).map(([each, options]) => stringify(each, options)),
  fc.constantFrom(
    'base: &b {a: 1}\nuse:\n  <<: [*b]\n  c: *b # comment\n',
    '? !!str 1\n: !!binary YQ==\nmode: 0400\nsize: !!int "0x1_f"\n',
    '- |+2\n   kept\n\n- >-\n  folded\n  text\n- "\\u00e9\\x41\\\n  b"\r\n',
  ),
)

export const target: Target = {
  run(bytes) {
    const documents = attempt(QuorateError, () => parseYamlDocuments(bytes, 'input.yaml', { isString: () => true }))
    if (documents !== rejected) assertPlainData(documents)
    const body = attempt(SyntaxError, () => readYaml(bytes.toString(), []))
    if (body === rejected) return
    assertPlainData(body)
    // Quorate writes only objects and lists as documents.
    const collection = typeof body === 'object' ? body : { body }
    const written = writeYaml(collection)
    assert.deepEqual(rounded(readYaml(written, [])), rounded(collection))
    assert.deepEqual(rounded(parse(written)), rounded(collection))
  },
  valid: fc.oneof(
    joined(document, '---\n', 2),
    document.map((each) => Buffer.from(`\ufeff${each}`, 'utf16le')),
  ),
}
