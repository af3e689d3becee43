/** Issues certificates for the approved CSRs of each signer that has a CA configured. */
import type { CertificateSigningRequest } from '../../api/types/certificates-v1.js'
import { timestamp } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import type { IssueOptions } from '../../pki/signing-requests.js'
import { hasCondition, isApproved, type ReadRequest, requestPem } from '../common/certificate-requests.js'
import type { Controller, View } from '../controller.js'
import type { ClusterSigning, SigningPair } from '../options.js'
import { validateForSigner, validity } from './signing.js'

export interface CertificateSigningOptions extends ClusterSigning {
  readonly read: ReadRequest
  /** Issues a certificate. Throws a TypeError if the request is invalid. */
  readonly issue: (signerCa: SigningPair, pem: string, options: IssueOptions) => string
}

type Request = CertificateSigningRequest

export function certificateSigningController(options: CertificateSigningOptions): Controller {
  return {
    name: 'certificatesigningrequest-signing-controller',
    watches: [
      {
        resource: resources.certificateSigningRequests,
        toKeys: ({ metadata }, _, change) => (change === 'delete' ? [] : [metadata.name ?? '']),
      },
    ],
    async reconcile(name, view) {
      const request = view.lister<Request>(resources.certificateSigningRequests).get(name)
      if (!request || request.status?.certificate || !isApproved(request) || hasCondition(request, 'Failed')) return
      const signerCa = options.pairs[request.spec.signerName]
      if (!signerCa) return
      const outcome = sign(request, signerCa, options, view.clock.now())
      if ('failure' in outcome) return writeFailure(request, outcome.failure, view)
      const { certificate } = outcome
      await view.client
        .resource<Request>(resources.certificateSigningRequests)
        .updateStatus({ ...request, status: { ...request.status, certificate } })
    },
  }
}

function sign(
  request: Request,
  ca: SigningPair,
  { read, issue, durationMs }: CertificateSigningOptions,
  nowMs: number,
): { certificate: string } | { failure: string } {
  const { signerName, usages = [], expirationSeconds } = request.spec
  try {
    const pem = requestPem(request)
    const failure = validateForSigner(signerName, read(pem), usages)
    if (failure !== undefined) return { failure }
    return { certificate: btoa(issue(ca, pem, { usages, ...validity(durationMs, expirationSeconds, nowMs) })) }
  } catch (error) {
    // A TypeError means that the request is invalid, so a retry would fail too.
    if (error instanceof TypeError) return { failure: messageOf(error) }
    throw error
  }
}

async function writeFailure(request: Request, message: string, { client, clock }: View): Promise<void> {
  const now = timestamp(clock.now())
  const failed = { type: 'Failed', status: 'True', reason: 'SignerValidationFailure', message, lastUpdateTime: now }
  const conditions = [...(request.status?.conditions ?? []), failed]
  await client
    .resource<Request>(resources.certificateSigningRequests)
    .updateStatus({ ...request, status: { ...request.status, conditions } })
}
