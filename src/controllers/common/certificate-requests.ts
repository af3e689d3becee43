/** Rules about CertificateSigningRequests that several controllers share. */
import type { CertificateSigningRequest } from '../../api/types/certificates-v1.js'
import { nodeUserPrefix } from '../../api/well-known.js'
import type { RequestContent } from '../../pki/signing-requests.js'

/** Parses a PEM certificate request, or throws a TypeError. It is injected because cryptography depends on the platform. */
export type ReadRequest = (pem: string) => RequestContent

export const signers = {
  apiServerClient: 'kubernetes.io/kube-apiserver-client',
  kubeletClient: 'kubernetes.io/kube-apiserver-client-kubelet',
  kubeletServing: 'kubernetes.io/kubelet-serving',
  legacyUnknown: 'kubernetes.io/legacy-unknown',
} as const

const nodesGroup = 'system:nodes'

export function isApproved(request: CertificateSigningRequest): boolean {
  return hasCondition(request, 'Approved') && !hasCondition(request, 'Denied')
}

export function hasCondition({ status }: CertificateSigningRequest, type: string): boolean {
  return status?.conditions?.some((condition) => condition.type === type && condition.status !== 'False') ?? false
}

/** The PEM text in spec.request. */
export function requestPem({ spec }: CertificateSigningRequest): string {
  return atob(spec.request ?? '')
}

/** Returns an error message if the request is not valid for a kubelet client certificate. */
export function validateKubeletClientCsr(content: RequestContent, usages: readonly string[]): string | undefined {
  if (!isOnly(content.organizations, nodesGroup)) return 'subject organization is not system:nodes'
  if (content.dnsNames.length > 0) return 'DNS subjectAltNames are not allowed'
  if (content.emailAddresses.length > 0) return 'Email subjectAltNames are not allowed'
  if (content.ipAddressCount > 0) return 'IP subjectAltNames are not allowed'
  if (content.uris.length > 0) return 'URI subjectAltNames are not allowed'
  if (!content.commonName.startsWith(nodeUserPrefix)) return 'subject common name does not begin with system:node:'
  return validateUsages(usages, 'client auth')
}

/** Returns an error message if the request is not valid for a kubelet serving certificate. */
export function validateKubeletServingCsr(content: RequestContent, usages: readonly string[]): string | undefined {
  if (!isOnly(content.organizations, nodesGroup)) return 'subject organization is not system:nodes'
  if (content.dnsNames.length === 0 && content.ipAddressCount === 0) return 'DNS or IP subjectAltName is required'
  if (content.emailAddresses.length > 0) return 'Email subjectAltNames are not allowed'
  if (content.uris.length > 0) return 'URI subjectAltNames are not allowed'
  if (!content.commonName.startsWith(nodeUserPrefix)) return 'subject common name does not begin with system:node:'
  return validateUsages(usages, 'server auth')
}

/** Requires exactly `purpose` and digital signature. Key encipherment, which RSA keys need, is optional. */
function validateUsages(usages: readonly string[], purpose: string): string | undefined {
  const requested = new Set(usages)
  requested.delete('key encipherment')
  if (requested.size === 2 && requested.has('digital signature') && requested.has(purpose)) return undefined
  return `usages must be digital signature, ${purpose} and, optionally, key encipherment`
}

function isOnly(values: readonly string[], value: string): boolean {
  return values.length === 1 && values[0] === value
}
