/** Diagnoses an API server that does not respond, using only the network connection. */
import { messageOf } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import { sh } from '../../base/shell-word.js'
import type { TransportResponse } from '../../client/client.js'
import { addressOf } from '../../client/https/address.js'
import { type Dial, dialer, ProxyError } from '../../client/https/dial.js'
import type { ClusterAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import { notAfterMsOf } from '../../pki/signing-requests.js'
import type { Advice, Check, Finding } from '../findings/check.js'
import type { Hosts } from '../host/host.js'
import { adminCredentialsSubject, endpointSubject, processSubject, type Subject, servedCertificateSubject } from '../objects/subject.js'
import { clipped } from '../objects/text.js'

export interface Connection extends Omit<ClusterAccess, 'headers'> {
  readonly nowMs: number
  /** The known hosts and processes whose problems would explain the failure. */
  readonly behind: readonly Subject[]
  /** The hosts that the doctor can see. They decide which commands fit the cluster. */
  readonly local?: Pick<Hosts, 'cluster' | 'hosts'>
}

export const connection: Check<Connection> = {
  id: 'connection',
  area: 'control-plane',
  title: 'an API server that is unreachable or belongs to a different cluster',
  explanation: {
    reads: 'The kubeconfig and the result of a connection to its server.',
    manually: 'Send one request, and read the error of the connection or the TLS handshake.',
    commands: ['kubectl get --raw /api -v=6'],
  },
  async run(access) {
    const { evidence, because = access.behind, ...problem } = await findProblem(access)
    return [{ ...problem, evidence: [evidence], about: [endpointSubject(access.server)], because }]
  },
}

/** Reports the endpoint of a stopped or paused load balancer without a connection, which would hang on a paused one. */
export const stoppedEndpoint: Check<Pick<Connection, 'server'>> = {
  ...connection,
  run: async ({ server }) => [
    {
      cause: `clients cannot reach the API at ${new URL(server).host}`,
      about: [endpointSubject(server)],
      because: [processSubject('load balancer')],
      evidence: ['the load balancer at that address is down'],
      remedy: 'Start the load balancer.',
    },
  ],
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
    // Drop the query, because that of a login URL can contain session tokens.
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

type Problem = Pick<Finding, 'cause' | 'remedy' | 'commands' | 'because'> & { readonly evidence: string }

async function findProblem(access: Connection): Promise<Problem> {
  const url = new URL(access.server)
  const { cert, key } = access.credentials?.latest?.cert ? access.credentials.latest : access
  const untilMs = cert ? notAfterMsOf(cert) : undefined
  if (untilMs !== undefined && untilMs <= access.nowMs)
    return {
      cause: 'the client certificate in the kubeconfig has expired',
      evidence: `expired at ${new Date(untilMs).toISOString()}`,
      because: [adminCredentialsSubject],
      ...(renewedByUp(access) ?? newKubeconfig(access)),
    }
  let dial: Dial
  try {
    dial = dialer({ url, proxy: access.proxy, tls: { ...access, cert, key }, clock: realClock() })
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
    if (error instanceof ProxyError) return proxyProblem(error, url)
    const { code = '', message } = error as NodeJS.ErrnoException
    if (code === 'ENOTFOUND' || code.startsWith('EAI_'))
      return {
        cause: `the API server's hostname ${addressOf(url).host} does not resolve`,
        evidence: message,
        remedy: 'Fix the DNS record, or correct the server URL in the kubeconfig.',
      }
    return { ...problemOf(code, url, access), evidence: `${url.host}: ${message}` }
  }
}

/** Advises `quorate up`, which renews the certificates of a local cluster unless it is a lab, whose hosts run programs. */
function renewedByUp({ local }: Connection): Advice | undefined {
  if (local?.cluster === undefined || local.hosts.some(({ view }) => view?.canRun)) return undefined
  return { remedy: "Renew the cluster's certificates.", commands: [sh`quorate up ${local.cluster}`] }
}

function newKubeconfig({ local }: Connection): Advice {
  if (local?.cluster === undefined)
    return {
      remedy:
        'Get a new kubeconfig. An administrator can copy /etc/kubernetes/admin.conf from a control plane node. Renewal does not update earlier copies.',
    }
  return { remedy: "Replace the cluster's entries in your kubeconfig.", commands: [sh`quorate kubeconfig ${local.cluster} --merge`] }
}

/** From outside, the doctor cannot see which tool manages the cluster, so it advises no command that changes it. */
function renewOnControlPlane({ hostname, port }: URL): Advice {
  return {
    remedy:
      "Compare the certificate's dates with your clock. If the clock is right, renew apiserver.crt and restart kube-apiserver. On a control plane node, the doctor prints the commands for that.",
    commands: [sh`openssl s_client -connect ${`${hostname}:${port || 443}`} </dev/null | openssl x509 -noout -dates`],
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

/** Explains the error code of a socket or of a TLS handshake. */
function problemOf(code: string, url: URL, access: Connection): Omit<Problem, 'evidence'> {
  const { host } = url
  if (code === 'ECONNREFUSED')
    return {
      cause: `nothing is listening at ${host}`,
      remedy: 'Start the API server or the load balancer at that address, or correct the server URL in the kubeconfig.',
    }
  if (code === 'ECONNRESET' || code === 'EPIPE')
    return {
      cause: `${host} closes every connection`,
      remedy: 'Check the API servers on the control plane nodes. A load balancer closes connections when it has no healthy backend.',
    }
  if (['ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH'].includes(code))
    return {
      cause: `${host} cannot be reached`,
      remedy: 'Check that the host is running, that a route to it exists, and that no firewall drops the packets.',
    }
  const because = [...access.behind, servedCertificateSubject]
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID')
    return {
      cause: `the serving certificate of the API server at ${host} ${code === 'CERT_HAS_EXPIRED' ? 'has expired' : 'is not valid yet'}`,
      because,
      ...(renewedByUp(access) ?? renewOnControlPlane(url)),
    }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return {
      cause: `the API server's certificate is not valid for ${host}`,
      because,
      remedy:
        'Connect with a name that the certificate lists, or add the name to certSANs and issue apiserver.crt again. Renewing it keeps the old names.',
    }
  const isUntrusted = /SELF_SIGNED|UNABLE_TO_|CERT_/.test(code)
  if (isUntrusted && access.ca === undefined)
    return {
      cause: `the certificate of the API server at ${host} is not signed by a CA that this host trusts`,
      remedy: 'Set certificate-authority in the kubeconfig, or add the CA to the system trust store or SSL_CERT_FILE.',
    }
  if (isUntrusted)
    return {
      cause: `the API server at ${host} belongs to a different cluster: its certificate is not signed by the CA in the kubeconfig`,
      because: [...because, adminCredentialsSubject],
      ...newKubeconfig(access),
    }
  return {
    cause: `a TLS connection to ${host} cannot be established`,
    remedy: 'Check that the server at that address is a kube-apiserver.',
  }
}
