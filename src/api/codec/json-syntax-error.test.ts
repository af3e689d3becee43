import fc from 'fast-check'
import { expect, it } from 'vitest'
import { jsonSyntaxError } from './json-syntax-error.js'

it.each([
  ['', 'unexpected end of JSON input'],
  ['x', "invalid character 'x' looking for beginning of value"],
  ['{"a"', 'unexpected end of JSON input'],
  ['{a:1}', "invalid character 'a' looking for beginning of object key string"],
  ['{"a":1,}', "invalid character '}' looking for beginning of object key string"],
  ['{"a" 1}', "invalid character '1' after object key"],
  ['{"a":1 2}', "invalid character '2' after object key:value pair"],
  ['[1 2]', "invalid character '2' after array element"],
  ['{} x', "invalid character 'x' after top-level value"],
  ['{"a":tru}', "invalid character '}' in literal true (expecting 'e')"],
  ['"a\\x"', "invalid character 'x' in string escape code"],
  ['"a\nb"', "invalid character '\\n' in string literal"],
  ['1.x', "invalid character 'x' after decimal point in numeric literal"],
])("reports Go's error for %j", (text, why) => {
  expect(jsonSyntaxError(text)).toBe(why)
})

it('rejects exactly the input that JSON.parse rejects', () => {
  const piece = fc.constantFrom('{', '}', '[', ']', ',', ':', '"a"', '"\\u00e9"', '1', '-0.5e3', 'true', 'null', ' ', 'x', '"')
  fc.assert(
    fc.property(
      fc.oneof(
        fc.array(piece, { maxLength: 10 }).map((all) => all.join('')),
        fc.json(),
      ),
      (text) => {
        let isJson = true
        try {
          JSON.parse(text)
        } catch {
          isJson = false
        }
        expect(jsonSyntaxError(text) === undefined).toBe(isJson)
      },
    ),
    { numRuns: 2_000 },
  )
})
