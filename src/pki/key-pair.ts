/** A certificate and its private key, as servers are given them. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { messageOf } from '../base/errors.js'
import { pemBlocks } from '../base/pem.js'

/** Why no server could use the two; undefined when one can. The first certificate is the server's own, others lead to its authority. */
export function keyPairFault(certificates: string, key: string): string | undefined {
  const own = pemBlocks(certificates).find(({ type }) => type === 'CERTIFICATE')
  if (!own) return 'tls: failed to find any PEM data in certificate input'
  const secret = pemBlocks(key).find(({ type }) => /(?:^| )PRIVATE KEY$/.test(type))
  if (!secret) return 'tls: failed to find any PEM data in key input'
  const privateKey = readKey(secret.der)
  if (!privateKey) return 'tls: failed to parse private key'
  try {
    return new X509Certificate(own.der).checkPrivateKey(privateKey) ? undefined : 'tls: private key does not match public key'
  } catch (error) {
    return `tls: ${messageOf(error)}`
  }
}

/** What a block calls itself counts for nothing: many a tool has it wrong. */
function readKey(der: Buffer): KeyObject | undefined {
  for (const type of ['pkcs1', 'pkcs8', 'sec1'] as const) {
    try {
      return createPrivateKey({ key: der, format: 'der', type })
    } catch {
      // In one of the other forms, or in none.
    }
  }
  return undefined
}
