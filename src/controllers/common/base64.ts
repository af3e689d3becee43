const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Encodes a string for the `data` field of a Secret. */
export function toBase64(text: string): string {
  let binary = ''
  for (const byte of encoder.encode(text)) binary += String.fromCharCode(byte)
  return btoa(binary)
}

/** Decodes a value from a Secret's `data`. Returns '' if it is missing or invalid. */
export function fromBase64(data: string | undefined): string {
  try {
    return decoder.decode(Uint8Array.from(atob(data ?? ''), (char) => char.charCodeAt(0)))
  } catch {
    return ''
  }
}
