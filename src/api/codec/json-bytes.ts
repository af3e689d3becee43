/** Finds value boundaries in the bytes of valid JSON. */
const space = 0x20
export const quote = 0x22
export const comma = 0x2c
const backslash = 0x5c
export const [openList, closeList] = [0x5b, 0x5d]
export const [openObject, closeObject] = [0x7b, 0x7d]

/** The index after the object or list that begins at `from`. */
export function endOfValue(bytes: Uint8Array, from: number): number {
  let depth = 0
  for (let at = from; at < bytes.length; at++) {
    const byte = bytes[at]
    if (byte === quote) at = endOfText(bytes, at)
    else if (byte === openObject || byte === openList) depth++
    else if ((byte === closeObject || byte === closeList) && --depth === 0) return at + 1
  }
  throw cut()
}

/** Returns the index of the closing quote of the string that starts at `from`. */
export function endOfText(bytes: Uint8Array, from: number): number {
  for (let at = from + 1; at < bytes.length; at++) {
    const byte = bytes[at]
    if (byte === quote) return at
    if (byte === backslash) at++
  }
  throw cut()
}

/** A native search is faster than a loop only after this many bytes. */
const loopBytesMax = 256

/** Returns the index of the first quote or backslash at or after `from`, or -1 if the string does not end. */
export function nextQuoteOrEscape(bytes: Uint8Array, from: number): number {
  const loopEnd = Math.min(bytes.length, from + loopBytesMax)
  for (let at = from; at < loopEnd; at++) if (bytes[at] === quote || bytes[at] === backslash) return at
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const quoteAt = buffer.indexOf(quote, loopEnd)
  const escapeAt = buffer.subarray(0, quoteAt).indexOf(backslash, loopEnd)
  return escapeAt < 0 ? quoteAt : escapeAt
}

/** The index after the number, `true`, `false` or `null` that begins at `from`. */
export function endOfWord(bytes: Uint8Array, from: number): number {
  for (let at = from; at < bytes.length; at++) {
    const byte = bytes[at] as number
    if (byte === comma || byte === closeObject || byte === closeList || byte <= space) return at
  }
  throw cut()
}

/** Returns the index of the first non-whitespace byte at or after `at`. */
export function afterSpace(bytes: Uint8Array, at: number): number {
  while ((bytes[at] as number) <= space) at++
  return at
}

/** Returns the start of a field's value. `at` is the index after its key. */
export function afterColon(bytes: Uint8Array, at: number): number {
  return afterSpace(bytes, afterSpace(bytes, at) + 1)
}

const cut = () => new SyntaxError('the JSON input ends in the middle of a value')
