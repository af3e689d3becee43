/** Submits a CertificateSigningRequest and waits for the certificate. */
import { StatusError } from '../../api/status.js'
import type { CertificateSigningRequest, CertificateSigningRequestSpec } from '../../api/types/certificates-v1.js'
import { nodeUserPrefix } from '../../api/well-known.js'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { sh } from '../../base/shell-word.js'
import { type Client, ConnectionError } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { createRequest, type KeyPair } from '../../pki/certificates.js'
import type { KeyAlgorithm } from '../../pki/key-pool.js'

export interface CertificateTemplate {
  readonly nodeName: string
  readonly signerName: 'kubernetes.io/kube-apiserver-client-kubelet' | 'kubernetes.io/kubelet-serving'
  /** Defaults to ECDSA-P256. */
  readonly algorithm?: KeyAlgorithm | undefined
  readonly dnsNames?: readonly string[]
  readonly ipAddresses?: readonly string[]
}

/** The polling interval grows by 50%, because controllers approve quickly but people do not. */
const pauseMsMin = 50
const pauseMsMax = 500
/** Upstream also waits this long before it submits a new CSR. */
const grantTimeoutMs = 15 * 60_000

/** Throws QuorateError RequestDenied, or RequestNotGranted if the CSR is not signed in time. */
export async function requestCertificate(
  client: Client,
  template: CertificateTemplate,
  clock: Clock,
  signal: AbortSignal,
): Promise<KeyPair> {
  const { nodeName, signerName, algorithm = 'ECDSA-P256', dnsNames = [], ipAddresses = [] } = template
  const names = { commonName: `${nodeUserPrefix}${nodeName}`, organizations: ['system:nodes'], dnsNames, ipAddresses }
  const { request, key } = await createRequest({ ...names, keys: algorithm })
  const requests = client.resource<CertificateSigningRequest>(resources.certificateSigningRequests)
  const usages: CertificateSigningRequestSpec['usages'] = [
    'digital signature',
    ...(algorithm.startsWith('RSA') ? (['key encipherment'] as const) : []),
    signerName === 'kubernetes.io/kubelet-serving' ? 'server auth' : 'client auth',
  ]
  const spec = { request: Buffer.from(request).toString('base64'), signerName, usages }
  const { metadata } = await requests.create({ metadata: { generateName: 'csr-' }, spec })
  const deadline = clock.monotonic() + grantTimeoutMs
  for (let pauseMs = pauseMsMin; ; pauseMs = Math.min(pauseMs * 1.5, pauseMsMax)) {
    const { status } = await requests.get('', metadata.name ?? '', { signal }).catch((error: unknown) => {
      // Keep polling after a connection or server error, because a new CSR would need a new approval.
      if (error instanceof ConnectionError || (error instanceof StatusError && error.code >= 500)) return { status: undefined }
      throw error
    })
    if (status?.certificate) return { cert: Buffer.from(status.certificate, 'base64').toString(), key }
    const denial = status?.conditions?.find(({ type }) => type === 'Denied' || type === 'Failed')
    if (denial)
      throw new QuorateError(
        'RequestDenied',
        `the CertificateSigningRequest ${metadata.name ?? ''} ${denial.type === 'Denied' ? 'was denied' : 'failed'}: ${denial.message ?? denial.reason ?? ''}`,
        {
          remedy: sh`Run "kubectl describe csr ${metadata.name}" for details.`,
        },
      )
    if (clock.monotonic() >= deadline)
      throw new QuorateError(
        'RequestNotGranted',
        `timed out waiting for the CertificateSigningRequest ${metadata.name ?? ''} to be approved and signed`,
        {
          remedy: sh`Approve it with "kubectl certificate approve ${metadata.name}", and check that kube-controller-manager is running.`,
        },
      )
    await clock.sleep(pauseMs, signal)
  }
}
