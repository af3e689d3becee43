/** Why an API server does not answer, as far as the wire tells. */
import { messageOf } from '../base/errors.js'
import { realClock } from '../base/real-clock.js'
import type { TransportResponse } from '../client/client.js'
import { addressOf } from '../client/https/address.js'
import { type Dial, dialer, ProxyError } from '../client/https/dial.js'
import type { CredentialSource } from '../client/kubeconfig/credentials.js'
import { notAfterMsOf } from '../pki/signing-requests.js'
import type { Check, Finding } from './check.js'
import type { Subject } from './subject.js'
import { clipped } from './text.js'

export interface Connection {
  /** An https or http URL. */
  readonly server: string
  readonly proxy?: URL
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
  readonly credentials?: CredentialSource
  readonly serverName?: string
  readonly insecureSkipVerify: boolean
  readonly nowMs: number
  /** What the server runs on, where it is known: their trouble explains this one. */
  readonly behind: readonly Subject[]
}

export const connection: Check<Connection> = {
  id: 'connection',
  area: 'control-plane',
  title: 'an API server that is unreachable or belongs to a different cluster',
  async run(asked) {
    const { cause, remedy, evidence } = await whatFails(asked)
    return [
      { cause, remedy, evidence: [evidence], about: [{ kind: 'APIServer', namespace: '', name: asked.server }], because: asked.behind },
    ]
  },
}

/** The errors with which an API server itself may respond to GET /api. */
const apiServerErrors = new Set([401, 403, 429, 500, 503, 504])

/** Returns false if a response to GET /api comes from a proxy or a web server. Behind a wrong path, every list would look empty. */
export function isFromApiServer({ status, body }: TransportResponse): boolean {
  return status === 200 ? /^\s*\{.*"(APIVersions|versions)"/s.test(new TextDecoder().decode(body)) : apiServerErrors.has(status)
}

export const notAnApiServer: Check<{ readonly server: string; readonly response: TransportResponse }> = {
  ...connection,
  async run({ server, response: { status, headers } }) {
    const evidence = [`GET /api returned HTTP ${status}${status === 200 ? ' without a list of API versions' : ''}`]
    // The query of a login URL can contain session tokens.
    const target = status >= 300 && status < 400 ? headers.location?.replace(/[?#].*/, '') : undefined
    const problem = target
      ? {
          cause: `the server at ${server} redirects API requests to ${clipped(target)}`,
          remedy: 'If a proxy requires a login, log in and get a new kubeconfig. Otherwise, correct the server URL in the kubeconfig.',
        }
      : {
          cause: `no API server responds at ${server}`,
          remedy: 'Check the scheme, port and path of the server URL in the kubeconfig, and any proxy in front of the API server.',
        }
    return [{ ...problem, about: [], evidence }]
  },
}

type Problem = Pick<Finding, 'cause' | 'remedy'> & { readonly evidence: string }

async function whatFails(asked: Connection): Promise<Problem> {
  const url = new URL(asked.server)
  const { cert, key } = asked.credentials?.latest?.cert ? asked.credentials.latest : asked
  const untilMs = cert ? notAfterMsOf(cert) : undefined
  if (untilMs !== undefined && untilMs <= asked.nowMs)
    return {
      cause: 'the client certificate in the kubeconfig has expired',
      evidence: `expired at ${new Date(untilMs).toISOString()}`,
      remedy: 'Renew the certificates on a control plane node, then copy a new kubeconfig from /etc/kubernetes/admin.conf on that node.',
    }
  let dial: Dial
  try {
    dial = dialer({ url, proxy: asked.proxy, tls: { ...asked, cert, key }, clock: realClock() })
  } catch (error) {
    return {
      cause: 'the client certificate and key in the kubeconfig cannot be used',
      evidence: messageOf(error),
      remedy: 'Check that the key belongs to the certificate and is not encrypted, or get a new kubeconfig.',
    }
  }
  try {
    const socket = await dial(['h2', 'http/1.1'])
    socket.destroy()
    return hanging(url)
  } catch (error) {
    return error instanceof ProxyError ? proxyProblem(error, url) : problemOf(error as WireError, url, asked)
  }
}

const hanging = ({ host, protocol }: URL): Problem => ({
  cause: `the API server at ${host} accepts connections but does not respond`,
  evidence: `${protocol === 'https:' ? 'the TLS handshake' : 'the connection'} succeeds, but requests time out`,
  remedy:
    'Check whether etcd is healthy and whether the API server is overloaded. Its log is under /var/log/pods on the control plane node.',
})

const proxyProblem = ({ message }: ProxyError, { host, hostname }: URL): Problem => ({
  cause: `the API server at ${host} cannot be reached through the proxy`,
  evidence: message,
  remedy: `Check the proxy's address and credentials in the kubeconfig's proxy-url or in HTTPS_PROXY. To bypass HTTPS_PROXY, add ${hostname} to NO_PROXY.`,
})

interface WireError {
  readonly code?: string
  readonly message: string
}

function problemOf({ code = '', message }: WireError, url: URL, { ca }: Connection): Problem {
  const { host } = url
  if (code === 'ENOTFOUND' || code.startsWith('EAI_'))
    return {
      cause: `the API server's hostname ${addressOf(url).host} does not resolve`,
      evidence: message,
      remedy: 'Fix the DNS record, or correct the server URL in the kubeconfig.',
    }
  const evidence = `${host}: ${message}`
  if (code === 'ECONNREFUSED')
    return {
      cause: `nothing is listening at ${host}`,
      evidence,
      remedy: 'Start the API server or the load balancer at that address, or correct the server URL in the kubeconfig.',
    }
  if (code === 'ECONNRESET' || code === 'EPIPE')
    return {
      cause: `${host} closes every connection`,
      evidence,
      remedy: 'Check the API servers on the control plane nodes. A load balancer closes connections when it has no healthy backend.',
    }
  if (['ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH'].includes(code))
    return {
      cause: `${host} cannot be reached`,
      evidence,
      remedy: 'Check that the host is running, that a route to it exists, and that no firewall drops the packets.',
    }
  if (code === 'CERT_HAS_EXPIRED')
    return {
      cause: `the serving certificate of the API server at ${host} has expired`,
      evidence,
      remedy:
        'Renew the certificate on the control plane node with `quorate certs renew apiserver` or `kubeadm certs renew apiserver`. Then restart kube-apiserver.',
    }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return {
      cause: `the API server's certificate is not valid for ${host}`,
      evidence,
      remedy: 'Add the name to certSANs and renew the certificate, or connect with a name that the certificate lists.',
    }
  const isUntrusted = /SELF_SIGNED|UNABLE_TO_|CERT_/.test(code)
  if (isUntrusted && ca === undefined)
    return {
      cause: `the certificate of the API server at ${host} is not signed by a CA that this host trusts`,
      evidence,
      remedy: 'Set certificate-authority in the kubeconfig, or add the CA to the system trust store or SSL_CERT_FILE.',
    }
  if (isUntrusted)
    return {
      cause: `the API server at ${host} belongs to a different cluster: its certificate is not signed by the CA in the kubeconfig`,
      evidence,
      remedy: 'Get a new kubeconfig from the cluster.',
    }
  return {
    cause: `a TLS connection to ${host} cannot be established`,
    evidence,
    remedy: 'Check that the server at that address is a kube-apiserver.',
  }
}
