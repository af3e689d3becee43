/** Validates PEM bundles of certificates. */
import { X509Certificate } from 'node:crypto'
import { pemBlocks } from '../base/pem.js'

/** Throws a TypeError unless the text has certificates, and no blocks of anything else. */
export function requireCertificates(pem: string): void {
  const blocks = pemBlocks(pem)
  if (blocks.length === 0) throw new TypeError('must contain at least one CERTIFICATE PEM block')
  for (const { type, hasHeaders, der } of blocks) {
    if (type !== 'CERTIFICATE') throw new TypeError(`only CERTIFICATE PEM blocks are allowed, found ${JSON.stringify(type)}`)
    if (hasHeaders) throw new TypeError('no PEM block headers are permitted')
    try {
      new X509Certificate(der)
    } catch (cause) {
      throw new TypeError('a CERTIFICATE PEM block does not contain a valid certificate', { cause })
    }
  }
}
