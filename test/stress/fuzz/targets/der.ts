/** DER: an accepted value has exactly one encoding, so writing it again gives the same bytes. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import * as der from '../../../../src/pki/der.js'
import { type Element, elements, readDer, readString } from '../../../../src/pki/der-reader.js'
import { oneOf } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

/** The reader throws TypeErrors, as a bug would. The message tells them apart. */
const documented = /^TypeError: invalid DER: /

function rewrite(element: Element): der.Der {
  if (element.tag & 0x20) return der.tagged(element.tag, ...elements(element.content).map(rewrite))
  attempt(documented, () => readString(element))
  return der.tagged(element.tag, element.content)
}

const { value } = fc.letrec<{ value: der.Der }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(
      fc.constantFrom(der.nothing, der.boolean(true), der.integer(Uint8Array.of(0, 200)), der.bits(Uint8Array.of(0x80), 7)),
      oneOf('2.5.4.3 1.2.840.113549.1.9.14').map(der.oid),
      fc.tuple(fc.constantFrom(0x0c, 0x12, 0x13, 0x14, 0x16, 0x1e), fc.string()).map(([tag, text]) => der.tagged(tag, Buffer.from(text))),
      fc.nat(300).map((length) => der.octets(new Uint8Array(length))),
    ),
    fc.tuple(fc.constantFrom(0x30, 0x31, 0xa0), fc.array(tie('value'), { maxLength: 3 })).map(([tag, parts]) => der.tagged(tag, ...parts)),
  ),
}))

export const target: Target = {
  run(bytes) {
    const element = attempt(documented, () => readDer(bytes))
    if (element !== rejected) assert.deepEqual(Buffer.from(rewrite(element)), bytes)
  },
  valid: value,
}
