import type { X509Certificate } from 'node:crypto'
import type { TLSSocket } from 'node:tls'
import { LRUCache } from 'lru-cache'
import { lazily } from '../../base/lazily.js'
import { type Certificate, readCertificate } from './certificate.js'

/** Recent chains by their fingerprints. Every run of kubectl opens a new connection with the same certificate. */
const recentChains = lazily(
  () =>
    new LRUCache<string, readonly Certificate[]>({
      maxSize: 256 * 1024,
      sizeCalculation: (chain) => chain.reduce((sum, { x509 }) => sum + x509.raw.length, 1),
    }),
)

/**
 * Returns the certificates that the peer sent, starting with its own. Throws if one is malformed. Call it only once for a connection,
 * because Node.js removes the certificates from the TLS session as it returns them.
 *
 * Recent connections with the same certificates get the same array, so a caller can cache its verification by that array.
 */
export function takePeerChain(socket: TLSSocket): readonly Certificate[] {
  const sent: X509Certificate[] = []
  // `getPeerCertificate` would leave out the certificates that OpenSSL's rules do not link to the first one.
  for (let x509 = socket.getPeerX509Certificate(); x509; x509 = x509.issuerCertificate) sent.push(x509)
  const key = sent.map(({ fingerprint256 }) => fingerprint256).join()
  let chain = recentChains().get(key)
  if (!chain) recentChains().set(key, (chain = sent.map((x509) => readCertificate(x509))))
  return chain
}
