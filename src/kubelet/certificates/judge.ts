/** Why a cluster refuses a kubelet's certificate, said on the node: an API server answers no more than "Unauthorized". */
import { X509Certificate } from 'node:crypto'
import { readCertificateNames } from '../../pki/certificate-names.js'
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { Transport, TransportRequest } from '../../client/client.js'
import { isInForce, isSignedBy } from '../../pki/key-pair-store.js'

export interface Judged {
  readonly cert: string
  /** PEM bundle of the kubeconfig. */
  readonly ca: string | undefined
  readonly nodeName: string
  readonly nowMs: number
}

/** Undefined: nothing is wrong with it as far as can be told here. */
export function certificateFault({ cert, ca, nodeName, nowMs }: Judged): string | undefined {
  const own = new X509Certificate(cert)
  if (!isInForce(cert, nowMs))
    return `the kubelet's client certificate is in force from ${own.validFrom} to ${own.validTo}, and it is ${new Date(nowMs).toUTCString()} now`
  if (ca !== undefined && !isSignedBy(cert, ca))
    return `the kubelet's client certificate is not signed by the authority of its kubeconfig: its issuer is "${oneLine(own.issuer)}"`
  const { commonName, organizations } = readCertificateNames(own)
  const [name, group] = [`CN=system:node:${nodeName}`, 'O=system:nodes']
  if (commonName !== `system:node:${nodeName}` || !organizations.includes('system:nodes'))
    return `the kubelet's client certificate is for "${oneLine(own.subject)}"; this node needs ${name} and ${group}`
  return undefined
}

function oneLine(name: string): string {
  return name.split('\n').join(', ')
}

/** How often the same reason is said. */
const repeatMs = 60_000
const remedy = 'Renew it: remove the kubeconfig and join again, or put a certificate there that the cluster has signed for this node.'

/** Says on the log why requests are refused, when it is the certificate. */
export function explainRefusals(
  transport: Transport,
  { clock, logger, fault }: { readonly clock: Clock; readonly logger: Logger; fault(): string | undefined },
): Transport {
  let saidAtMs = Number.NEGATIVE_INFINITY
  const explain = (status: number) => {
    if ((status !== 401 && status !== 403) || clock.monotonic() - saidAtMs < repeatMs) return
    saidAtMs = clock.monotonic()
    const reason = fault()
    if (reason) logger.error('The cluster refuses this kubelet', { reason, remedy })
  }
  const seen = async <R extends { readonly status: number }>(answer: Promise<R>): Promise<R> => {
    const result = await answer
    explain(result.status)
    return result
  }
  return {
    request: (request: TransportRequest) => seen(transport.request(request)),
    stream: (request: TransportRequest) => seen(transport.stream(request)),
    close: () => transport.close(),
  }
}
