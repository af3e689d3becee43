/** Logs on the node why the cluster rejects a kubelet's client certificate, because the API server responds only with "Unauthorized". */
import { X509Certificate } from 'node:crypto'
import { nodeUserPrefix } from '../../api/well-known.js'
import { readCertificateNames } from '../../pki/certificate-names.js'
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { Transport, TransportRequest } from '../../client/client.js'
import { isValidAt, isSignedBy } from '../../pki/key-pair-store.js'

export interface CertificateCheck {
  readonly cert: string
  /** The kubeconfig's CA bundle, as PEM. */
  readonly ca: string | undefined
  readonly nodeName: string
  readonly nowMs: number
}

/** Returns the certificate's problem, or undefined if the local checks find none. */
export function certificateProblem({ cert, ca, nodeName, nowMs }: CertificateCheck): string | undefined {
  const own = new X509Certificate(cert)
  if (!isValidAt(cert, nowMs))
    return `the kubelet's client certificate is valid only from ${own.validFrom} to ${own.validTo}, and the current time is ${new Date(nowMs).toUTCString()}`
  if (ca !== undefined && !isSignedBy(cert, ca))
    return `the kubelet's client certificate is not signed by the CA in its kubeconfig: its issuer is "${oneLine(own.issuer)}"`
  const { commonName, organizations } = readCertificateNames(own)
  const [name, group] = [`CN=${nodeUserPrefix}${nodeName}`, 'O=system:nodes']
  if (commonName !== `${nodeUserPrefix}${nodeName}` || !organizations.includes('system:nodes'))
    return `the kubelet's client certificate has the subject "${oneLine(own.subject)}", but this node needs ${name} and ${group}`
  return undefined
}

function oneLine(name: string): string {
  return name.split('\n').join(', ')
}

/** The minimum interval between log messages. */
const repeatMs = 60_000
const remedy =
  "Delete the kubelet's kubeconfig and join the node again, or install a certificate that the cluster CA has signed for this node."

/** Wraps a transport to log the certificate's problem after a 401 or 403. */
export function explainRejections(
  transport: Transport,
  { clock, logger, findProblem }: { readonly clock: Clock; readonly logger: Logger; findProblem(): string | undefined },
): Transport {
  let loggedAtMs = Number.NEGATIVE_INFINITY
  const explain = (status: number) => {
    if ((status !== 401 && status !== 403) || clock.monotonic() - loggedAtMs < repeatMs) return
    loggedAtMs = clock.monotonic()
    const reason = findProblem()
    if (reason) logger.error('The API server rejects this kubelet because its client certificate is invalid', { reason, remedy })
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
