/** Validates the PKCS #10 request of a new CertificateSigningRequest, and the usages that its key permits. */
import type { FieldError } from '../../../api/status.js'
import type { CertificateSigningRequest } from '../../../api/types/certificates-v1.js'
import { FieldErrors } from '../../../api/validation/field-errors.js'
import { messageOf } from '../../../base/errors.js'
import { mlDsaVariantOf } from '../../../pki/ml-dsa.js'
import { parseRequest } from '../../../pki/request-reader.js'

/** An ML-DSA key can only sign. */
const signingUsages: readonly string[] = ['cert sign', 'content commitment', 'crl sign', 'digital signature']
const encryptingUsages: readonly string[] = ['data encipherment', 'decipher only', 'encipher only', 'key agreement', 'key encipherment']

export function validateRequest({ spec }: CertificateSigningRequest, { allowsMlDsa }: { allowsMlDsa: boolean }): FieldError[] {
  const invalid = (detail: string): FieldError[] => [{ path: 'spec.request', reason: 'FieldValueInvalid', value: spec.request, detail }]
  try {
    const { publicKey } = parseRequest(atob(spec.request ?? ''))
    if (!mlDsaVariantOf(publicKey)) return []
  } catch (error) {
    return invalid(messageOf(error))
  }
  if (!allowsMlDsa) return invalid('ML-DSA keys cannot be used for requests')
  return [...FieldErrors.collect((errors) => validateMlDsaUsages(errors, spec.usages ?? []))]
}

function validateMlDsaUsages(errors: FieldErrors, usages: readonly string[]): void {
  for (const [index, usage] of usages.entries())
    if (encryptingUsages.includes(usage))
      errors.invalid(`spec.usages[${index}]`, usage, `When using ML-DSA keys, the usages [${encryptingUsages.join(' ')}] are not allowed`)
  if (!usages.some((usage) => signingUsages.includes(usage)))
    errors.invalid('spec.usages', usages, `When using ML-DSA keys, at least one of [${signingUsages.join(' ')}] usages are required`)
}
