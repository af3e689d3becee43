/** Corefiles: every server block has valid zones, and CRLF line ends give the same result. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { parseCorefile } from '../../../../src/dns/corefile/corefile.js'
import { CorefileError } from '../../../../src/dns/corefile/error.js'
import { isName } from '../../../../src/dns/wire/name.js'
import { joined, oneOf, sequence } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

const parse = (text: string) =>
  attempt(CorefileError, () =>
    parseCorefile({
      file: 'Corefile',
      text,
      port: 53,
      environment: (name) => (name === 'ZONE' ? 'example.org' : undefined),
      // An import of "self" reads the input again.
      readFiles: (pattern) => (pattern === 'self' ? [{ file: 'self', text }] : pattern === 'extra' ? [{ file: 'extra', text: 'log' }] : []),
    }),
  )

const line = sequence(oneOf('errors cache forward kubernetes'), ' ', joined(oneOf('. 30 "a\\"b" {$ZONE} {%UNSET%} #comment'), ' ', 3, 0))
const directive = fc.oneof(line, sequence('import ', oneOf('common extra *.conf')), sequence('forward . {\n', joined(line, '\n', 2), '\n}'))
const keys = joined(oneOf('. .:53 dns://example.org:1053 {$ZONE} 10.0.0.0/15 [fd00::/62]:53 a.org,b.org'), ' ', 2)

export const target: Target = {
  run(bytes) {
    const text = bytes.toString()
    const blocks = parse(text)
    if (!/["\r]/.test(text)) assert.deepEqual(parse(text.replaceAll('\n', '\r\n')), blocks)
    if (blocks === rejected) return
    for (const { zone, port } of blocks.flatMap((block) => block.keys)) assert.ok(isName(zone) && port >= 0 && port < 65_536)
  },
  valid: sequence('(common) {\n', line, '\n}\n', joined(sequence(keys, ' {\n', joined(directive, '\n', 3), '\n}'), '\n', 2)),
  findings: {
    'deeply nested blocks': `. {\n${'a { '.repeat(20_000)}`,
    'the import of a long snippet': `(long) {\nhosts ${'a '.repeat(150_000)}\r\n}\n. {\nimport long\n}`,
  },
}
