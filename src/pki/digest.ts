import { createHash } from 'node:crypto'

/** Returns the SHA-256 digest in hexadecimal. Unlike Web Crypto, it uses no other thread, which a virtual clock would not wait for. */
export function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}
