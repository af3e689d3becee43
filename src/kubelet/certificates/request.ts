/** Asks the cluster for a certificate and waits until somebody grants it (certificates.k8s.io/v1). */
import type { CertificateSigningRequest, CertificateSigningRequestSpec } from '../../api/types/certificates-v1.js'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { sh } from '../../base/shell-word.js'
import { type Client, ConnectionError } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { createRequest, type KeyPair } from '../../pki/certificates.js'

export interface CertificateWish {
  readonly nodeName: string
  readonly signerName: 'kubernetes.io/kube-apiserver-client-kubelet' | 'kubernetes.io/kubelet-serving'
  readonly dnsNames?: readonly string[]
  readonly ipAddresses?: readonly string[]
}

/** Controllers grant a request in a moment, people when they come to it: the pause grows by half. */
const pauseMsMin = 50
const pauseMsMax = 500
/** Upstream's patience with a request that nobody grants; then it asks anew. */
const grantTimeoutMs = 15 * 60_000

/** Throws QuorateError RequestDenied, or RequestNotGranted when nobody has signed it in time. */
export async function requestCertificate(client: Client, wish: CertificateWish, clock: Clock, signal: AbortSignal): Promise<KeyPair> {
  const { nodeName, signerName, dnsNames = [], ipAddresses = [] } = wish
  const names = { commonName: `system:node:${nodeName}`, organizations: ['system:nodes'], dnsNames, ipAddresses }
  const { request, key } = await createRequest(names)
  const requests = client.resource<CertificateSigningRequest>(resources.certificateSigningRequests)
  const usages: CertificateSigningRequestSpec['usages'] = [
    'digital signature',
    signerName === 'kubernetes.io/kubelet-serving' ? 'server auth' : 'client auth',
  ]
  const spec = { request: Buffer.from(request).toString('base64'), signerName, usages }
  const { metadata } = await requests.create({ metadata: { generateName: 'csr-' }, spec })
  const deadline = clock.monotonic() + grantTimeoutMs
  for (let pauseMs = pauseMsMin; ; pauseMs = Math.min(pauseMs * 1.5, pauseMsMax)) {
    const { status } = await requests.get('', metadata.name ?? '', { signal }).catch((error: unknown) => {
      // The request is there whatever becomes of the connection: another one would have to be granted anew.
      if (error instanceof ConnectionError) return { status: undefined }
      throw error
    })
    if (status?.certificate) return { cert: Buffer.from(status.certificate, 'base64').toString(), key }
    const refusal = status?.conditions?.find(({ type }) => type === 'Denied' || type === 'Failed')
    if (refusal)
      throw new QuorateError(
        'RequestDenied',
        `the certificate request ${metadata.name ?? ''} was ${refusal.type === 'Denied' ? 'denied' : 'failed'}: ${refusal.message ?? refusal.reason ?? ''}`,
        {
          remedy: sh`See "kubectl describe csr ${metadata.name}".`,
        },
      )
    if (clock.monotonic() >= deadline)
      throw new QuorateError('RequestNotGranted', `nobody has granted the certificate request ${metadata.name ?? ''}`, {
        remedy: sh`Grant it with "kubectl certificate approve ${metadata.name}", or see that the controllers run.`,
      })
    await clock.sleep(pauseMs, signal)
  }
}
