/**
 * Approves a CSR for a kubelet client certificate if the requester is authorized. It checks the virtual subresource "nodeclient", and
 * "selfnodeclient" for a node that renews its own certificate.
 */
import type { SubjectAccessReview } from '../../api/types/authorization-v1.js'
import type { CertificateSigningRequest } from '../../api/types/certificates-v1.js'
import { timestamp } from '../../base/clock.js'
import { resources } from '../../client/resources.js'
import type { RequestContent } from '../../pki/signing-requests.js'
import { hasCondition, validateKubeletClientCsr, type ReadRequest, requestPem, signers } from '../common/certificate-requests.js'
import { updateSubresource } from '../common/subresource.js'
import type { Controller, View } from '../controller.js'

type Request = CertificateSigningRequest

const reviews = { group: 'authorization.k8s.io', version: 'v1', resource: 'subjectaccessreviews' }
const messages = {
  selfnodeclient: 'Auto approving self kubelet client certificate after SubjectAccessReview.',
  nodeclient: 'Auto approving kubelet client certificate after SubjectAccessReview.',
} as const
type Permission = keyof typeof messages

export function certificateApprovingController(read: ReadRequest): Controller {
  return {
    name: 'certificatesigningrequest-approving-controller',
    watches: [
      {
        resource: resources.certificateSigningRequests,
        toKeys: ({ metadata }, _, change) => (change === 'delete' ? [] : [metadata.name ?? '']),
      },
    ],
    async reconcile(name, view) {
      const request = view.lister<Request>(resources.certificateSigningRequests).get(name)
      if (!request || request.status?.certificate || hasCondition(request, 'Approved') || hasCondition(request, 'Denied')) return
      const permissions = permissionsFor(request, contentOf(request, read))
      for (const permission of permissions)
        if (await authorize(request, permission, view)) return approve(request, messages[permission], view)
      // Throw to retry, because no event arrives if the permission is granted later.
      if (permissions.length > 0)
        throw new Error(`recognized csr "${name}" as ${permissions.join(', ')} but subject access review was not approved`)
    },
  }
}

function contentOf(request: Request, read: ReadRequest): RequestContent | undefined {
  try {
    return read(requestPem(request))
  } catch {
    return undefined
  }
}

/**
 * Returns the subresources that can authorize the CSR, in the order to check them. The list is empty if this controller does not handle the
 * CSR.
 */
export function permissionsFor({ spec }: Request, content: RequestContent | undefined): Permission[] {
  if (!content || spec.signerName !== signers.kubeletClient || validateKubeletClientCsr(content, spec.usages ?? []) !== undefined) return []
  return spec.username === content.commonName ? ['selfnodeclient', 'nodeclient'] : ['nodeclient']
}

async function authorize({ spec }: Request, subresource: Permission, { client }: View): Promise<boolean> {
  const { username, uid, groups, extra } = spec
  const review = await client.resource<SubjectAccessReview>(reviews).create({
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SubjectAccessReview',
    metadata: {},
    spec: {
      user: username,
      uid,
      groups,
      extra,
      resourceAttributes: {
        group: 'certificates.k8s.io',
        resource: 'certificatesigningrequests',
        verb: 'create',
        subresource,
        version: '*',
      },
    },
  })
  return review.status?.allowed === true
}

async function approve(request: Request, message: string, { client, clock }: View): Promise<void> {
  const approved = { type: 'Approved', status: 'True', reason: 'AutoApproved', message, lastUpdateTime: timestamp(clock.now()) }
  const status = { ...request.status, conditions: [...(request.status?.conditions ?? []), approved] }
  const kind = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest' }
  await updateSubresource(client, resources.certificateSigningRequests, { ...request, ...kind, status }, 'approval')
}
