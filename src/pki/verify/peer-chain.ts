import type { TLSSocket } from 'node:tls'
import { type Certificate, readCertificate } from './certificate.js'

/**
 * Returns the certificates that the peer sent, starting with its own. Throws if one is malformed. Call it only once for a connection,
 * because Node.js removes the certificates from the TLS session as it returns them.
 */
export function takePeerChain(socket: TLSSocket): Certificate[] {
  const chain: Certificate[] = []
  // `getPeerCertificate` would leave out the certificates that OpenSSL's rules do not link to the first one.
  for (let x509 = socket.getPeerX509Certificate(); x509; x509 = x509.issuerCertificate) chain.push(readCertificate(x509))
  return chain
}
