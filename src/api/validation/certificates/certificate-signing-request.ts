/**
 * Validates CertificateSigningRequests (certificates.k8s.io/v1). The API server's strategy parses the request and the certificate, because
 * this layer has no cryptography.
 */
import { repeatedIndexes } from '../../lists.js'
import type { CertificateSigningRequest } from '../../types/certificates-v1.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { validateSignerName } from './signer-name.js'

type Request = CertificateSigningRequest

const usages = new Set([
  'any',
  'cert sign',
  'client auth',
  'code signing',
  'content commitment',
  'crl sign',
  'data encipherment',
  'decipher only',
  'digital signature',
  'email protection',
  'encipher only',
  'ipsec end system',
  'ipsec tunnel',
  'ipsec user',
  'key agreement',
  'key encipherment',
  'microsoft sgc',
  'netscape sgc',
  'ocsp signing',
  's/mime',
  'server auth',
  'signing',
  'timestamping',
])
const final = new Set(['Approved', 'Denied', 'Failed'])
const statuses = new Set(['False', 'True', 'Unknown'])
const expirationSecondsMin = 600

function validateCreate(errors: FieldErrors, { spec }: Request): void {
  const { signerName = '', expirationSeconds } = spec ?? {}
  const given = spec?.usages ?? []
  if (given.length === 0) errors.required('spec.usages')
  const repeated = repeatedIndexes(given)
  for (const [i, usage] of given.entries()) {
    if (!usages.has(usage)) errors.notSupported(`spec.usages[${i}]`, usage, usages)
    if (repeated.has(i)) errors.duplicate(`spec.usages[${i}]`, usage)
  }
  if (signerName === 'kubernetes.io/legacy-unknown')
    errors.invalid('spec.signerName', signerName, 'the legacy signerName is not allowed via this API version')
  else validateSignerName(errors, 'spec.signerName', signerName)
  if (expirationSeconds !== undefined && expirationSeconds < expirationSecondsMin)
    errors.invalid('spec.expirationSeconds', expirationSeconds, 'may not specify a duration less than 600 seconds (10 minutes)')
}

function validateConditions(errors: FieldErrors, { status }: Request): void {
  const conditions = status?.conditions ?? []
  const seen = new Set<string>()
  for (const [i, { type = '', status: is = '' }] of conditions.entries()) {
    const at = `status.conditions[${i}]`
    if (type === '') errors.required(`${at}.type`)
    errors.word(`${at}.status`, is, final.has(type) ? new Set(['True']) : statuses)
    if (seen.has(type)) errors.duplicate(`${at}.type`, type)
    seen.add(type)
  }
  if (seen.has('Approved') && seen.has('Denied'))
    errors.invalid('status.conditions', conditions, 'Approved and Denied conditions are mutually exclusive')
}

/** Final conditions cannot be removed. `mayDecide` is true if the subresource may add Approved or Denied. */
function decisionsUpdate(errors: FieldErrors, request: Request, old: Request, mayDecide: boolean): void {
  validateConditions(errors, request)
  const count = ({ status }: Request, type: string) => status?.conditions?.filter((each) => each.type === type).length ?? 0
  for (const type of final)
    if (count(request, type) < count(old, type))
      errors.forbidden('status.conditions', `updates may not remove a condition of type "${type}"`)
  if (mayDecide) return
  for (const type of ['Approved', 'Denied'])
    if (count(request, type) > count(old, type)) errors.forbidden('status.conditions', `updates may not add a condition of type "${type}"`)
}

function certificateUpdate(errors: FieldErrors, request: Request, old: Request): void {
  const { certificate } = request.status ?? {}
  if (certificate === old.status?.certificate) return
  if (old.status?.certificate) errors.forbidden('status.certificate', 'updates may not modify existing certificate content')
}

export const certificateSigningRequestRules: KindRules<Request> = {
  create(errors, request) {
    validateCreate(errors, request)
    validateConditions(errors, request)
  },
  update: (errors, request, old) => decisionsUpdate(errors, request, old, false),
  status(errors, request, old) {
    decisionsUpdate(errors, request, old, false)
    certificateUpdate(errors, request, old)
  },
  subresources: { approval: (errors, request, old) => decisionsUpdate(errors, request, old, true) },
}
