/** Generators that several targets share. */
import fc, { type Arbitrary } from 'fast-check'

/** Keys that break code that uses a plain object as a map. */
export const key = fc.constantFrom('a', 'b', 'name', '', 'é', '__proto__', 'constructor', 'toString')

/** One of the space-separated words. */
export const oneOf = (words: string): Arbitrary<string> => fc.constantFrom(...words.split(' '))

/** The concatenation of fixed and generated strings. */
export function sequence(...parts: readonly (string | Arbitrary<string | number | bigint>)[]): Arbitrary<string> {
  return fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part))).map((values) => values.join(''))
}

export function joined(part: Arbitrary<string>, separator: string, maxLength: number, minLength = 1): Arbitrary<string> {
  return fc.array(part, { minLength, maxLength }).map((parts) => parts.join(separator))
}

export function concatenated(part: Arbitrary<Uint8Array>, maxLength: number): Arbitrary<Buffer> {
  return fc.array(part, { minLength: 1, maxLength }).map((parts) => Buffer.concat(parts))
}
