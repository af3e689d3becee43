/** Validates a serving certificate and its private key. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { messageOf } from '../base/errors.js'
import { pemBlocks } from '../base/pem.js'

/** Returns the reason that the pair is unusable, if any. The first certificate is the leaf, and the others are its chain. */
export function keyPairError(certificates: string, key: string): string | undefined {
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

/** Ignores the PEM label, because many tools get it wrong. */
function readKey(der: Buffer): KeyObject | undefined {
  for (const type of ['pkcs1', 'pkcs8', 'sec1'] as const) {
    try {
      return createPrivateKey({ key: der, format: 'der', type })
    } catch {
      // Try the next format.
    }
  }
  return undefined
}
