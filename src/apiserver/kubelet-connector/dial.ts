/** Opens connections to kubelets and other proxy backends. */
import { Agent as HttpAgent, type ClientRequest, request as httpRequest } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { connect as tcpConnect, type Socket } from 'node:net'
import { createSecureContext, type SecureContext } from 'node:tls'
import { joinHostPort } from '../../base/host-port.js'
import type { KeyPair } from '../../pki/certificates.js'
import { connectVerified, type VerifiedOptions, VerifyingAgent } from '../../pki/verify/verified-tls.js'
import { type Dial, dialingAgent } from '../../base/node/dialing-agent.js'
import { scaled } from '../../base/timeout-scale.js'

export interface DialOptions {
  /** Returns the current contents of --kubelet-client-certificate and --kubelet-client-key. */
  clientPair?(): KeyPair | undefined
  /** The PEM contents of --kubelet-certificate-authority. Without it, kubelet certificates are not verified, as upstream. */
  readonly certificateAuthority?: string
  /** Maps a host to the one to dial. */
  route?(host: string): string
  /** Opens the TCP connections. By default, they go directly to the host. */
  readonly dial?: Dial | undefined
}

export interface Endpoint {
  readonly scheme: 'http' | 'https'
  readonly host: string
  readonly port: number
  /** Whether this is a kubelet. Only kubelets receive the kubelet client certificate. */
  readonly kubelet?: boolean
  /** The node to name in the Host header, if one server responds for many nodes on this address. */
  readonly node?: string | undefined
  /** Do not check the other side's certificate. */
  readonly insecure?: boolean
  /** The TLS settings for a backend with its own CA and a server name that differs from `host`. */
  readonly identity?: { readonly client: ClientTls; readonly serverName: string; readonly caBundle?: string | undefined }
}

export interface ClientTls {
  readonly secureContext: SecureContext
  /** An agent reuses a connection only for the same `cert`. Servers check its dates in every request. */
  readonly cert?: string
}

/** Returns a getter for the TLS settings that present the current pair. */
export function clientTls(currentPair?: () => KeyPair | undefined): () => ClientTls {
  let made: ClientTls | undefined
  return () => {
    const pair = currentPair?.()
    if (!made || made.cert !== pair?.cert) made = { secureContext: createSecureContext({ ca: [], ...pair }), cert: pair?.cert }
    return made
  }
}

export type SentHeaders = Readonly<Record<string, string | string[]>>

export interface Dialer {
  request(endpoint: Endpoint, options: { method: string; path: string; headers: SentHeaders }): ClientRequest
  /** Opens a dedicated connection. Rejects on a timeout. */
  connect(endpoint: Endpoint): Promise<Socket>
  /** "host:port" for the Host header. */
  authority(endpoint: Endpoint): string
}

/** How long an idle connection is kept for reuse. */
const idleMs = 30_000
const connectTimeoutMs = 10_000

export function dialer(options: DialOptions): Dialer {
  const route = (host: string) => options.route?.(host) ?? host
  const http = dialingAgent(new HttpAgent({ keepAlive: true, timeout: idleMs }), options.dial)
  const https = dialingAgent(new VerifyingAgent({ keepAlive: true, timeout: idleMs }), options.dial)
  const forKubelets = clientTls(options.clientPair)
  const forOthers = clientTls()
  const tlsOptions = ({ host, kubelet, insecure, identity }: Endpoint): VerifiedOptions => {
    if (identity) return identityOptions(identity, insecure)
    const { certificateAuthority: caBundle } = options
    const client = kubelet ? forKubelets() : forOthers()
    const isVerified = kubelet === true && caBundle !== undefined && insecure !== true
    return { ...client, server: { name: host, caBundle, insecure: !isVerified }, ALPNProtocols: ['http/1.1'] }
  }
  return {
    authority: ({ host, port }) => joinHostPort(host, port),
    request(endpoint, { method, path, headers }) {
      const common = {
        host: route(endpoint.host),
        port: endpoint.port,
        method,
        path,
        headers: { host: endpoint.node ?? this.authority(endpoint), ...headers },
      }
      return endpoint.scheme === 'http'
        ? httpRequest({ ...common, agent: http })
        : httpsRequest({ ...common, ...tlsOptions(endpoint), agent: https })
    },
    async connect(endpoint) {
      const address = { host: route(endpoint.host), port: endpoint.port }
      const dialed = await options.dial?.(address.host, address.port)
      if (dialed && endpoint.scheme === 'http') return dialed
      return new Promise((resolve, reject) => {
        const target = dialed ? { ...address, socket: dialed } : address
        const socket = endpoint.scheme === 'http' ? tcpConnect(target) : connectVerified({ ...target, ...tlsOptions(endpoint) })
        socket.setTimeout(scaled(connectTimeoutMs), () =>
          socket.destroy(new Error(`the connection attempt timed out after ${scaled(connectTimeoutMs) / 1000} s`)),
        )
        socket.once('error', reject)
        socket.once(endpoint.scheme === 'http' ? 'connect' : 'secureConnect', () => {
          // A rejected certificate has destroyed the socket, whose error follows.
          if (socket.destroyed) return
          socket.setTimeout(0)
          socket.off('error', reject)
          socket.setNoDelay(true)
          resolve(socket)
        })
      })
    },
  }
}

function identityOptions({ client, serverName, caBundle }: NonNullable<Endpoint['identity']>, insecure = false): VerifiedOptions {
  return { ...client, server: { name: serverName, caBundle, insecure }, ALPNProtocols: ['http/1.1'] }
}
