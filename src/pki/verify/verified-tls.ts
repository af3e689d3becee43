/** Opens TLS connections whose server is verified with `verifyCertificate` instead of by OpenSSL. */
import { Agent, type AgentOptions, type RequestOptions } from 'node:https'
import { isIP } from 'node:net'
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls'
import { messageOf } from '../../base/errors.js'
import { lazily } from '../../base/lazily.js'
import { systemCertificates } from '../../base/node/trust.js'
import { type Certificate, readBundle } from './certificate.js'
import { takePeerChain } from './peer-chain.js'
import { verifyCertificate } from './verify.js'

export interface ExpectedServer {
  /** The DNS name or IP address that the certificate must have, whichever address is dialed. */
  readonly name: string
  /** The trusted certificates as PEM. Defaults to the system's. */
  readonly caBundle?: string | undefined
  /** Accepts any certificate. */
  readonly insecure?: boolean | undefined
}

export interface VerifiedOptions extends ConnectionOptions {
  readonly server: ExpectedServer
}

const systemRoots = lazily((): Certificate[] => readBundle(systemCertificates().join('\n')))

/** Like `tls.connect`. If the server is not the expected one, the socket fails and sends none of the data that was written to it. */
export function connectVerified({ server, ...options }: VerifiedOptions): TLSSocket {
  const socket = connect({
    ...options,
    // SNI cannot carry an IP address.
    servername: isIP(server.name) ? '' : server.name,
    rejectUnauthorized: false,
    // Without a list, Node.js would load its own root CAs.
    ca: [],
  })
  // Node.js emits this event before it encrypts pending data, in the same step in which it would reject a server itself.
  socket.once('secureConnect', () => {
    const problem = server.insecure ? undefined : serverProblem(socket, server)
    if (problem) socket.destroy(new Error(`tls: failed to verify certificate: ${problem}`))
  })
  return socket
}

function serverProblem(socket: TLSSocket, { name, caBundle }: ExpectedServer): string | undefined {
  try {
    const [leaf, ...intermediates] = takePeerChain(socket)
    if (!leaf) return 'the server sent no certificate'
    const roots = caBundle ? readBundle(caBundle) : systemRoots()
    const result = verifyCertificate(leaf, { roots, intermediates, usage: 'server', host: name, nowMs: Date.now() })
    return 'problem' in result ? result.problem : undefined
  } catch (error) {
    return `x509: malformed certificate: ${messageOf(error)}`
  }
}

/** An agent for requests that have the option `server`. It reuses a connection only for the same expectations. */
export class VerifyingAgent extends Agent {
  constructor(options: Pick<AgentOptions, 'keepAlive' | 'timeout'>) {
    super(options)
  }

  override getName(options: RequestOptions & Partial<VerifiedOptions> = {}): string {
    const { name, insecure = false, caBundle = '' } = options.server ?? {}
    return `${super.getName(options)}:${name}:${insecure}:${caBundle}`
  }

  /** It resumes no TLS session, because a server does not send its certificates again in one. */
  override createConnection(options: RequestOptions): TLSSocket {
    return connectVerified(options as VerifiedOptions)
  }
}
