/**
 * Reads strict DER (X.690). DER allows one encoding of each value. Lenient parsers disagree about the other encodings that BER
 * allows, so this reader rejects them with a TypeError.
 */
import { isUtf8 } from 'node:buffer'
import { memoized } from '../base/memoized.js'
import { type Der, oid } from './der.js'

export interface Element {
  readonly tag: number
  /** The value with its tag and length. */
  readonly whole: Der
  readonly content: Der
}

export const tags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  oid: 0x06,
  utf8String: 0x0c,
  numericString: 0x12,
  printableString: 0x13,
  t61String: 0x14,
  ia5String: 0x16,
  bmpString: 0x1e,
  sequence: 0x30,
  set: 0x31,
} as const

const constructedBit = 0x20
const classBits = 0xc0
/** Real certificates and requests nest fewer than ten levels. */
const maxDepth = 32

const invalid = (reason: string): TypeError => new TypeError(`invalid DER: ${reason}`)

/** Returns the values that follow each other in `bytes`. It checks their tags and lengths, not their contents. */
export function elements(bytes: Der): Element[] {
  const found: Element[] = []
  for (let at = 0; at < bytes.length; ) {
    const tag = bytes[at] ?? 0
    if ((tag & 0x1f) === 0x1f) throw invalid('tags of more than one byte are not supported')
    const { length, start } = readLength(bytes, at + 1)
    const end = start + length
    if (end > bytes.length) throw invalid('a value is truncated')
    found.push({ tag, whole: bytes.subarray(at, end), content: bytes.subarray(start, end) })
    at = end
  }
  return found
}

function readLength(bytes: Der, at: number): { length: number; start: number } {
  const first = bytes[at]
  if (first === undefined) throw invalid('a value is truncated')
  if (first < 0x80) return { length: first, start: at + 1 }
  if (first === 0x80) throw invalid('indefinite lengths are not allowed')
  const start = at + 1 + (first & 0x7f)
  if (start > bytes.length) throw invalid('a value is truncated')
  const length = bytes.subarray(at + 1, start).reduce((sum, byte) => sum * 256 + byte, 0)
  if (length < 0x80 || bytes[at + 1] === 0) throw invalid('a length is not minimally encoded')
  return { length, start }
}

/** Returns the single value in `bytes`, after checking the encoding of every value nested in it. */
export function readDer(bytes: Der): Element {
  const [element, trailing] = elements(bytes)
  if (!element) throw invalid('the input is empty')
  if (trailing) throw invalid('trailing data follows the value')
  checkEncoding(element, 1)
  return element
}

function checkEncoding({ tag, content }: Element, depth: number): void {
  if (!(tag & constructedBit)) {
    if (!isCanonicalPrimitive(tag, content)) throw invalid(`a value with tag ${tag} is not canonically encoded`)
    return
  }
  if (!(tag & classBits) && tag !== tags.sequence && tag !== tags.set) throw invalid('constructed strings are not allowed')
  if (depth > maxDepth) throw invalid(`values are nested more than ${maxDepth} levels deep`)
  for (const child of elements(content)) checkEncoding(child, depth + 1)
}

function isCanonicalPrimitive(tag: number, content: Der): boolean {
  const [first, second] = content
  const last = content.at(-1) ?? 0
  switch (tag) {
    // The end-of-contents marker of BER, and containers that are marked as primitive.
    case 0:
    case tags.sequence & ~constructedBit:
    case tags.set & ~constructedBit:
      return false
    case tags.boolean:
      return content.length === 1 && (first === 0 || first === 0xff)
    case tags.integer:
      if (second === undefined) return first !== undefined
      return first !== (second < 0x80 ? 0 : 0xff)
    case tags.bitString:
      if (second === undefined) return first === 0
      return first !== undefined && first < 8 && last % 2 ** first === 0
    case tags.null:
      return content.length === 0
    case tags.oid:
      // No arc starts with the padding byte 0x80, and the last arc is complete.
      return first !== undefined && last < 0x80 && content.every((byte, i) => byte !== 0x80 || (content[i - 1] ?? 0) >= 0x80)
    default:
      return true
  }
}

/** Decodes the string types that Go's crypto/x509 accepts in names, and rejects characters that the type does not allow. */
export function readString({ tag, content }: Pick<Element, 'tag' | 'content'>): string {
  const text = decodeString(tag, Buffer.from(content))
  if (text === undefined) throw invalid(`a value with tag ${tag} is not a valid string`)
  // Programs written in C would read the name only up to the NUL.
  if (text.includes('\0')) throw invalid('a string contains a NUL character')
  return text
}

function decodeString(tag: number, bytes: Buffer): string | undefined {
  const unless = (forbidden: RegExp, text: string): string | undefined => (forbidden.test(text) ? undefined : text)
  switch (tag) {
    case tags.utf8String:
      return isUtf8(bytes) ? bytes.toString('utf8') : undefined
    case tags.numericString:
      return unless(/[^0-9 ]/, bytes.toString('latin1'))
    case tags.printableString:
      // X.680 does not allow * and &, but real certificates contain them.
      return unless(/[^A-Za-z0-9 '()+,\-./:=?*&]/, bytes.toString('latin1'))
    case tags.t61String:
      return bytes.toString('latin1')
    case tags.ia5String:
      return unless(/[\x80-\xff]/, bytes.toString('latin1'))
    case tags.bmpString:
      return bytes.length % 2 === 0 ? unless(/[\ud800-\udfff\ufdd0-\ufdef\ufffe\uffff]/, bytes.swap16().toString('utf16le')) : undefined
    default:
      return undefined
  }
}

/** Reading one certificate compares dozens of identifiers, which all are constants of the source. */
const encodedOid = memoized(oid)

/** Reports whether the element is the object identifier `id`, such as "2.5.4.3". */
export function hasOid(element: Element | undefined, id: string): boolean {
  return element !== undefined && Buffer.compare(element.whole, encodedOid(id)) === 0
}
