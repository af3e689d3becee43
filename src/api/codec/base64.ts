/** Converts between bytes and base64. Buffer does so about a hundred times faster than a loop around `atob` or `btoa`. */

export function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64')
}

/** Skips invalid characters, so the text must have been validated. */
export function fromBase64(text: string): Uint8Array {
  return Buffer.from(text, 'base64')
}

/** Returns whether the text is exactly what an encoder writes. Valid base64 can also have line breaks, or stray bits in its last digit. */
export function isCanonicalBase64(text: string): boolean {
  return Buffer.from(text, 'base64').toString('base64') === text
}
