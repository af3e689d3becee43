/**
 * Maps client certificates to identities. A chain that leads to --client-ca-file identifies a user, and one that leads to
 * --requestheader-client-ca-file identifies a front proxy. In-process components have no TLS connection, so their certificates are verified
 * here.
 */
import { X509Certificate } from 'node:crypto'
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls'
import type { Clock } from '../../base/clock.js'
import { pemCertificates } from '../../base/pem.js'
import { oids } from '../../pki/certificates.js'
import type { Credentials } from '../authn/authenticator.js'

export type ClientIdentity = Pick<Credentials, 'certificate' | 'frontProxyCertificate' | 'untrustedCertificate'>

export interface ClientCas {
  readonly clock: Pick<Clock, 'now'>
  /** PEM bundle of --client-ca-file. */
  readonly users?: string
  /** PEM bundle of --requestheader-client-ca-file. */
  readonly frontProxies?: string
}

const noIdentity: ClientIdentity = {}

export class ClientCertificates {
  readonly #clock: Pick<Clock, 'now'>
  readonly #users: readonly X509Certificate[]
  readonly #frontProxies: readonly X509Certificate[]
  /** Caches the identity per connection, because parsing a certificate costs more than a typical request. */
  readonly #known = new WeakMap<TLSSocket, ClientIdentity>()
  /** The CA bundle for TLS. If it is undefined, the server does not request client certificates. */
  readonly bundle: string | undefined

  constructor({ clock, users, frontProxies }: ClientCas) {
    this.#clock = clock
    this.#users = certificatesOf(users)
    this.#frontProxies = certificatesOf(frontProxies)
    this.bundle = users || frontProxies ? `${users ?? ''}\n${frontProxies ?? ''}` : undefined
  }

  /** Returns a connection's identity, which is empty if the client sent no certificate. */
  ofSocket(socket: TLSSocket): ClientIdentity {
    let identity = this.#known.get(socket)
    if (!identity) this.#known.set(socket, (identity = this.#read(socket)))
    return identity
  }

  /** Returns the identity in a PEM certificate chain, or undefined if no client CA signed it or it is not currently valid. */
  ofPem(pem: string): ClientIdentity | undefined {
    const [leaf, ...chain] = certificatesOf(pem)
    if (!leaf || !isValidAt(leaf, this.#clock.now())) return undefined
    return this.#signedByUsers(leaf, chain) ? { certificate: userOf(leaf.toLegacyObject() as DetailedPeerCertificate) } : undefined
  }

  #signedByUsers(certificate: X509Certificate, chain: readonly X509Certificate[]): boolean {
    if (this.#users.some((authority) => issued(authority, certificate))) return true
    const [next, ...rest] = chain
    return next !== undefined && next.ca && issued(next, certificate) && this.#signedByUsers(next, rest)
  }

  #read(socket: TLSSocket): ClientIdentity {
    const peer = socket.getPeerCertificate(true)
    if (!peer?.subject) return noIdentity
    const isSignedBy = socket.authorized ? isInChainOf(peer, this.#clock.now()) : isIssuerOf(peer, this.#clock.now())
    const isUser = this.#users.some(isSignedBy)
    const isFrontProxy = this.#frontProxies.some(isSignedBy)
    if (!socket.authorized && !isUser && !isFrontProxy) return { untrustedCertificate: whyUntrusted(peer, this.#clock.now()) }
    return {
      ...(isUser ? { certificate: userOf(peer) } : {}),
      ...(isFrontProxy ? { frontProxyCertificate: { commonName: lastOf(peer.subject.CN) } } : {}),
    }
  }
}

function whyUntrusted(peer: DetailedPeerCertificate, nowMs: number): string {
  const leaf = new X509Certificate(peer.raw)
  if (!isValidAt(leaf, nowMs)) return 'x509: certificate has expired or is not yet valid'
  // words-ok: Go's x509 package returns this message.
  return isForClients(leaf) ? 'x509: certificate signed by unknown authority' : 'x509: certificate specifies an incompatible key usage'
}

function isForClients({ keyUsage }: X509Certificate): boolean {
  return keyUsage === undefined || keyUsage.includes(oids.client)
}

function certificatesOf(pem = ''): X509Certificate[] {
  return pemCertificates(pem).map((block) => new X509Certificate(block))
}

function issued(authority: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.checkIssued(authority) && certificate.verify(authority.publicKey)
}

type CaTest = (authority: X509Certificate) => boolean

/**
 * TLS has verified some chain, but Node does not report that one. It links the certificates that the client sent by their names alone, so
 * a client could choose the CA at which its chain seems to end. Only links with a valid signature count here.
 */
function isInChainOf(peer: DetailedPeerCertificate, nowMs: number): CaTest {
  let last = new X509Certificate(peer.raw)
  const chain = [last]
  // A root is its own issuer.
  for (let at = peer; at.issuerCertificate && at.issuerCertificate.fingerprint256 !== at.fingerprint256; at = at.issuerCertificate) {
    const next = new X509Certificate(at.issuerCertificate.raw)
    if (!next.ca || !isValidAt(next, nowMs) || !issued(next, last)) break
    chain.push((last = next))
  }
  return (ca) => chain.some(({ fingerprint256 }) => fingerprint256 === ca.fingerprint256) || chain.some((link) => issued(ca, link))
}

/** Verifies a leaf directly against a CA. Go trusts an intermediate CA in a CA file without its root, but a Node.js TLS server cannot. */
function isIssuerOf(peer: DetailedPeerCertificate, nowMs: number): CaTest {
  const leaf = new X509Certificate(peer.raw)
  return (authority) =>
    isForClients(leaf) && isValidAt(leaf, nowMs) && isValidAt(authority, nowMs) && authority.ca && issued(authority, leaf)
}

function isValidAt({ validFrom, validTo }: X509Certificate, nowMs: number): boolean {
  return nowMs >= Date.parse(validFrom) && nowMs <= Date.parse(validTo)
}

function userOf(peer: DetailedPeerCertificate): NonNullable<Credentials['certificate']> {
  // Node.js returns a string for one organization and an array for several.
  const { O } = peer.subject as unknown as { O?: string | string[] }
  return {
    commonName: lastOf(peer.subject.CN),
    organizations: O === undefined ? [] : Array.isArray(O) ? O : [O],
    credentialId: `X509SHA256=${peer.fingerprint256.replace(/:/g, '').toLowerCase()}`,
    notAfter: new Date(peer.valid_to),
  }
}

function lastOf(value: string | string[] | undefined): string {
  return Array.isArray(value) ? (value[value.length - 1] ?? '') : (value ?? '')
}
