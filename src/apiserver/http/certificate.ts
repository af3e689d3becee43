/**
 * Maps client certificates to identities. A chain that leads to --client-ca-file identifies a user, and one that leads to
 * --requestheader-client-ca-file identifies a front proxy. TLS only proves that the client has the certificate's key. The chain is verified
 * here, so a certificate that expires or whose CA is removed also stops working on an open connection.
 */
import type { TLSSocket } from 'node:tls'
import type { Clock } from '../../base/clock.js'
import { readCertificateNames } from '../../pki/certificate-names.js'
import { type Certificate, readBundle } from '../../pki/verify/certificate.js'
import { takePeerChain } from '../../pki/verify/peer-chain.js'
import { type Verification, verifyCertificate } from '../../pki/verify/verify.js'
import type { Credentials } from '../authn/authenticator.js'

export type ClientIdentity = Pick<Credentials, 'certificate' | 'frontProxyCertificate' | 'untrustedCertificate'>

export interface ClientCas {
  /** PEM bundle of --client-ca-file. */
  readonly users?: string | undefined
  /** PEM bundle of --requestheader-client-ca-file. */
  readonly frontProxies?: string | undefined
}

/** The certificates that a client presented, starting with its own. */
type Presented = readonly Certificate[]

interface Verified {
  readonly identity: ClientIdentity
  readonly untilMs: number
}

const noIdentity: ClientIdentity = {}
const malformed: ClientIdentity = { untrustedCertificate: 'x509: malformed certificate' }
/** How long a rejection is cached. A certificate that is not yet valid can be accepted later. */
const rejectedMs = 1_000

/** The certificates of each connection, or null if they are malformed. They can be read only once, and outlast a change of the CAs. */
const presentedOn = new WeakMap<TLSSocket, Presented | null>()

export class ClientCertificates {
  readonly #clock: Pick<Clock, 'now'>
  readonly #users: readonly Certificate[]
  readonly #frontProxies: readonly Certificate[]
  /** Caches the results, because verifying a chain costs more than a typical request. */
  readonly #known = new WeakMap<Presented, Verified>()
  /** The intermediate CAs of verified chains, by fingerprint. A resumed TLS session has only the client's own certificate. */
  readonly #intermediates = new Map<string, Certificate>()
  /** The CA bundle for TLS. If it is undefined, the server does not request client certificates. */
  readonly bundle: string | undefined

  constructor({ clock, users = '', frontProxies = '' }: ClientCas & { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
    this.#users = readBundle(users)
    this.#frontProxies = readBundle(frontProxies)
    this.bundle = users || frontProxies ? `${users}\n${frontProxies}` : undefined
  }

  /** Returns a connection's identity, which is empty if the client sent no certificate. */
  ofSocket(socket: TLSSocket): ClientIdentity {
    let presented = presentedOn.get(socket)
    if (presented === undefined) presentedOn.set(socket, (presented = this.#read(socket)))
    return presented ? this.ofChain(presented) : malformed
  }

  /** Returns the identity of a client that has the key of the first certificate. */
  ofChain(presented: Presented): ClientIdentity {
    const [leaf] = presented
    if (!leaf) return noIdentity
    const nowMs = this.#clock.now()
    let known = this.#known.get(presented)
    if (!known || nowMs > known.untilMs) this.#known.set(presented, (known = this.#verify(leaf, presented.slice(1), nowMs)))
    return known.identity
  }

  #read(socket: TLSSocket): Presented | null {
    try {
      const sent = takePeerChain(socket)
      return sent.length > 0 && this.#intermediates.size > 0 && socket.isSessionReused() ? [...sent, ...this.#intermediates.values()] : sent
    } catch {
      return null
    }
  }

  #verify(leaf: Certificate, intermediates: Presented, nowMs: number): Verified {
    const verify = (roots: readonly Certificate[]): Verification =>
      verifyCertificate(leaf, { roots, intermediates, usage: 'client', nowMs })
    const [user, proxy] = [verify(this.#users), verify(this.#frontProxies)]
    if ('problem' in user && 'problem' in proxy) return { identity: { untrustedCertificate: user.problem }, untilMs: nowMs + rejectedMs }
    const chains = [user, proxy].flatMap((result) => ('chain' in result ? [result.chain] : []))
    for (const link of chains.flatMap((chain) => chain.slice(1, -1))) this.#intermediates.set(link.x509.fingerprint256, link)
    const { commonName, organizations } = readCertificateNames(leaf.x509)
    const credentialId = `X509SHA256=${leaf.x509.fingerprint256.replaceAll(':', '').toLowerCase()}`
    return {
      identity: {
        ...('chain' in user ? { certificate: { commonName, organizations, credentialId, notAfter: new Date(leaf.notAfterMs) } } : {}),
        ...('chain' in proxy ? { frontProxyCertificate: { commonName } } : {}),
      },
      untilMs: Math.min(...chains.flat().map(({ notAfterMs }) => notAfterMs)),
    }
  }
}
