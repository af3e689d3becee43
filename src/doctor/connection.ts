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
  title: 'whether the API server can be reached, and is the right one',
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
  return status === 200 ? /^\s*\{/.test(new TextDecoder().decode(body)) : apiServerErrors.has(status)
}

export const notAnApiServer: Check<{ readonly server: string; readonly status: number }> = {
  ...connection,
  run: async ({ server, status }) => [
    {
      cause: `no API server responds at ${server}`,
      about: [],
      evidence: [`GET /api returned HTTP ${status}${status === 200 ? ' without JSON' : ''}`],
      remedy: "Check the scheme, port and path of the kubeconfig's server, and any proxy or front end on the way to it.",
    },
  ],
}

type Fault = Pick<Finding, 'cause' | 'remedy'> & { readonly evidence: string }

async function whatFails(asked: Connection): Promise<Fault> {
  const url = new URL(asked.server)
  const { cert, key } = asked.credentials?.latest?.cert ? asked.credentials.latest : asked
  const untilMs = cert ? notAfterMsOf(cert) : undefined
  if (untilMs !== undefined && untilMs <= asked.nowMs)
    return {
      cause: 'the client certificate of the kubeconfig has expired',
      evidence: `valid until ${new Date(untilMs).toISOString()}`,
      remedy: 'Take a new kubeconfig: /etc/kubernetes/admin.conf of a control plane, after its certificates are renewed.',
    }
  let dial: Dial
  try {
    dial = dialer({ url, proxy: asked.proxy, tls: { ...asked, cert, key }, clock: realClock() })
  } catch (error) {
    return {
      cause: 'the client certificate and key of the kubeconfig cannot be used',
      evidence: messageOf(error),
      remedy: 'Check that the key belongs to the certificate and is not encrypted, or get a new kubeconfig.',
    }
  }
  try {
    const socket = await dial(['h2', 'http/1.1'])
    socket.destroy()
    return hanging(url)
  } catch (error) {
    return error instanceof ProxyError ? proxyFault(error, url) : faultOf(error as WireError, url, asked)
  }
}

const hanging = ({ host, protocol }: URL): Fault => ({
  cause: `the API server at ${host} takes connections, but does not answer`,
  evidence: `${protocol === 'https:' ? 'the TLS handshake' : 'the connection'} succeeds, requests time out`,
  remedy: 'Look at its store and its load: a kube-apiserver that waits for etcd hangs so. Its log is on the control plane: /var/log/pods.',
})

const proxyFault = ({ message }: ProxyError, { host, hostname }: URL): Fault => ({
  cause: `the API server at ${host} cannot be reached through the proxy`,
  evidence: message,
  remedy: `Check the proxy's address and credentials in the kubeconfig's proxy-url or in HTTPS_PROXY. To bypass HTTPS_PROXY, add ${hostname} to NO_PROXY.`,
})

interface WireError {
  readonly code?: string
  readonly message: string
}

function faultOf({ code = '', message }: WireError, url: URL, { ca }: Connection): Fault {
  const { host } = url
  if (code === 'ENOTFOUND' || code.startsWith('EAI_'))
    return {
      cause: `the name ${addressOf(url).host} of the API server does not resolve`,
      evidence: message,
      remedy: "Mend the DNS record, or the kubeconfig's server.",
    }
  const evidence = `${host}: ${message}`
  if (code === 'ECONNREFUSED')
    return {
      cause: `nothing listens at ${host}`,
      evidence,
      remedy: 'Start the API server or the load balancer there, or mend the server of the kubeconfig.',
    }
  if (code === 'ECONNRESET' || code === 'EPIPE')
    return {
      cause: `${host} closes every connection`,
      evidence,
      remedy: 'A load balancer does so when it has no API server behind it: look at the control planes.',
    }
  if (['ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH'].includes(code))
    return {
      cause: `${host} cannot be reached`,
      evidence,
      remedy: 'The machine is off, or a firewall or the route between drops the packets.',
    }
  if (code === 'CERT_HAS_EXPIRED')
    return {
      cause: `the serving certificate of the API server at ${host} has expired`,
      evidence,
      remedy: 'On its control plane: quorate certs renew apiserver (kubeadm certs renew apiserver), then restart the kube-apiserver.',
    }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return {
      cause: `the certificate of the API server is not for ${host}`,
      evidence,
      remedy: 'Add the name to certSANs and renew the certificate, or use a name that it has.',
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
      cause: `the API server at ${host} belongs to another cluster than the kubeconfig: its certificate is from another authority`,
      evidence,
      remedy: 'Take a new kubeconfig from the cluster.',
    }
  return {
    cause: `no TLS connection to ${host} comes about`,
    evidence,
    remedy: 'See whether a kube-apiserver listens there, and not something else.',
  }
}
