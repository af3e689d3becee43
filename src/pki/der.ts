/** Writes the subset of DER (X.690) that certificates need. */

export type Der = Uint8Array

const encoder = new TextEncoder()

export function tagged(tag: number, ...parts: readonly Der[]): Der {
  let size = 0
  for (const part of parts) size += part.length
  const head = [tag, ...lengthBytes(size)]
  const bytes = new Uint8Array(head.length + size)
  bytes.set(head)
  let at = head.length
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}

function lengthBytes(size: number): number[] {
  if (size < 0x80) return [size]
  const bytes: number[] = []
  for (let left = size; left > 0; left = Math.floor(left / 256)) bytes.unshift(left % 256)
  return [0x80 | bytes.length, ...bytes]
}

export const sequence = (...parts: readonly Der[]): Der => tagged(0x30, ...parts)
export const set = (...parts: readonly Der[]): Der => tagged(0x31, ...parts)
export const octets = (bytes: Der): Der => tagged(0x04, bytes)
export const boolean = (value: boolean): Der => tagged(0x01, Uint8Array.of(value ? 0xff : 0))
export const nothing: Der = tagged(0x05)
export const utf8 = (text: string): Der => tagged(0x0c, encoder.encode(text))
/** `bytes` is big-endian and its first bit is 0: a positive number. */
export const integer = (bytes: Der): Der => tagged(0x02, bytes)
export const bits = (bytes: Der, unused = 0): Der => tagged(0x03, Uint8Array.of(unused), bytes)
/** An explicit context-specific tag, which wraps complete values. */
export const explicit = (number: number, ...parts: readonly Der[]): Der => tagged(0xa0 | number, ...parts)
/** An implicit context-specific tag, which replaces the value's own tag. */
export const implicit = (number: number, content: Der): Der => tagged(0x80 | number, content)

/** Encodes an object identifier such as "2.5.29.17". */
export function oid(text: string): Der {
  const [first = 0, second = 0, ...rest] = text.split('.').map(Number)
  const bytes = [first * 40 + second]
  for (const arc of rest) {
    const groups = [arc & 0x7f]
    for (let left = arc >>> 7; left > 0; left >>>= 7) groups.unshift((left & 0x7f) | 0x80)
    bytes.push(...groups)
  }
  return tagged(0x06, Uint8Array.from(bytes))
}

/** RFC 5280: UTCTime before 2050, GeneralizedTime from then on. */
export function time(ms: number): Der {
  const text = new Date(ms).toISOString().replaceAll(/[-:T]|\.\d+/g, '')
  return text < '2050' ? tagged(0x17, encoder.encode(text.slice(2))) : tagged(0x18, encoder.encode(text))
}
