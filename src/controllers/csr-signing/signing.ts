/** The validation rules and certificate lifetimes of the four kubernetes.io signers. */
import { validateKubeletClientCsr, validateKubeletServingCsr, signers } from '../common/certificate-requests.js'
import type { RequestContent } from '../../pki/signing-requests.js'

/** Returns an error message if the request is not valid for the signer. */
export function validateForSigner(signer: string, content: RequestContent, usages: readonly string[]): string | undefined {
  switch (signer) {
    case signers.kubeletClient:
      return validateKubeletClientCsr(content, usages)
    case signers.kubeletServing:
      return validateKubeletServingCsr(content, usages)
    case signers.apiServerClient:
      return validateClientUsages(usages)
    default:
      // legacy-unknown has no restrictions and trusts the approver.
      return undefined
  }
}

function validateClientUsages(usages: readonly string[]): string | undefined {
  const other = usages.find((usage) => usage !== 'digital signature' && usage !== 'key encipherment' && usage !== 'client auth')
  if (other !== undefined) return `invalid usage for client certificate: ${other}`
  return usages.includes('client auth') ? undefined : 'missing required usage for client certificate: client auth'
}

const backdateMs = 5 * 60_000
const shortMs = 8 * 3_600_000
const requestedMsMin = 10 * 60_000

/**
 * Returns the validity period: the shorter of the signer's duration and the requested one. The start is backdated by five minutes for clock
 * skew, and so is the end, unless the certificate is short-lived.
 */
export function validity(
  grantedMs: number,
  expirationSeconds: number | undefined,
  nowMs: number,
): { notBeforeMs: number; notAfterMs: number } {
  const requestedMs = expirationSeconds === undefined ? grantedMs : Math.max(expirationSeconds * 1000, requestedMsMin)
  const ms = Math.min(requestedMs, grantedMs)
  return { notBeforeMs: nowMs - backdateMs, notAfterMs: nowMs + (ms < shortMs ? ms : ms - backdateMs) }
}
