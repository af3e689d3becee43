/** Keeps the certificates and public keys of a text, which the checks verify. */
import { createPublicKey, X509Certificate } from 'node:crypto'
import { encodedPem } from '../../host/redact.js'

const pem = /-----BEGIN (?:CERTIFICATE|PUBLIC KEY|RSA PUBLIC KEY)-----[A-Za-z\d+/=\s]+-----END [A-Z ]+-----/
const block = new RegExp(`(${pem.source}|${encodedPem.source})`)

/** Applies `redact` to everything except the blocks that parse, whether they are in PEM or in base64 of PEM. */
export function exceptPublicKeys(text: string, redact: (text: string) => string): string {
  return text
    .split(block)
    .map((part, at) => {
      if (at % 2 === 0) return redact(part)
      if (part.startsWith('-')) return isPublic(part) ? part : redact(part)
      const decoded = Buffer.from(part, 'base64').toString()
      const kept = exceptPublicKeys(decoded, redact)
      return kept === decoded ? part : Buffer.from(kept).toString('base64')
    })
    .join('')
}

function isPublic(text: string): boolean {
  const unindented = text.replace(/^[ \t]+/gm, '')
  try {
    return Boolean(text.includes('CERTIFICATE') ? new X509Certificate(unindented) : createPublicKey(unindented))
  } catch {
    return false
  }
}
