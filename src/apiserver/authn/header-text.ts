import { isUtf8 } from 'node:buffer'

/** Returns the text of a header value. Node reads header bytes as Latin-1, but Kubernetes clients send names in UTF-8. */
export function headerText(value: string): string {
  // Plain ASCII needs no decoding, and a value from a client in this process is text already.
  if (!/[\x80-\xff]/.test(value) || /[^\0-\xff]/.test(value)) return value
  const bytes = Buffer.from(value, 'latin1')
  return isUtf8(bytes) ? bytes.toString('utf8') : value
}
