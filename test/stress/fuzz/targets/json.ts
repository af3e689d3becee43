/** JSON request bodies: the exact reader, the error scanner and the duplicate key search all agree with JSON.parse. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { duplicateKeys, strictViolations } from '../../../../src/api/codec/duplicate-keys.js'
import { parseJson, parseJsonBody, stringifyJson } from '../../../../src/api/codec/exact-json.js'
import { jsonSyntaxError } from '../../../../src/api/codec/json-syntax-error.js'
import { joined, key, oneOf, sequence } from '../arbitraries.js'
import { assertPlainData, attempt, rejected, type Target } from '../target.js'

const quoted = (text: string) => JSON.stringify(text)
const { value } = fc.letrec<{ value: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(
      oneOf('true false null 1.0 -0 1e3 2.5E-3 "\\u00e9\\ud83d" "\\\\" "1234567890123456789"'),
      fc.bigInt(-(2n ** 64n), 2n ** 64n).map(String),
      fc.string().map(quoted),
    ),
    sequence('[', joined(tie('value'), ', ', 3, 0), ']'),
    sequence('{', joined(sequence(key.map(quoted), ':', tie('value')), ',\n', 4, 0), '}'),
  ),
}))

/** Go reads half of a surrogate pair as U+FFFD. JSON.stringify escapes only such halves. */
function asGoReads(parsed: unknown): unknown {
  return JSON.parse(JSON.stringify(parsed).replace(/\\\\|\\ud[89a-f]../g, (escape) => (escape === '\\\\' ? escape : '\ufffd')))
}

export const target: Target = {
  run(bytes) {
    const text = bytes.toString()
    const expected = attempt(SyntaxError, () => JSON.parse(text) as unknown)
    assert.equal(jsonSyntaxError(text) !== undefined, expected === rejected)
    const actual = attempt(SyntaxError, () => parseJsonBody(text))
    if (expected === rejected) return assert.equal(actual, rejected)
    // Only the size of a number or the depth makes valid JSON unacceptable.
    if (actual === rejected) return assert.throws(() => parseJsonBody(text), /cannot unmarshal number|exceeded max depth/)
    assertPlainData(actual)
    const written = stringifyJson(actual)
    assert.equal(JSON.stringify(JSON.parse(written)), JSON.stringify(asGoReads(expected)))
    assert.equal(stringifyJson(parseJsonBody(written)), stringifyJson(parseJson(written)))
    assert.deepEqual(
      duplicateKeys(text, actual),
      strictViolations(text, new Set()).map(({ path }) => path),
    )
  },
  valid: value,
}
