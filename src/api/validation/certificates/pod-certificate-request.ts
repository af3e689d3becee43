/** Validates PodCertificateRequests (KEP-4317). The API server's strategy checks the key and the certificates. */
import { sameJson } from '../../same-json.js'
import type { PodCertificateRequest } from '../../types/certificates-v1.js'
import { validateStandardConditions } from '../conditions.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeSubdomain } from '../names.js'
import { lifetimeSecondsMax, lifetimeSecondsMin, validateUserAnnotations } from './pod-certificate-projection.js'
import { validateSignerName } from './signer-name.js'

const outcomes = ['Issued', 'Denied', 'Failed']
const uidLengthMax = 128

/** Returns the signer's decision, or undefined while the request is pending. */
export function outcomeOf({ status }: PodCertificateRequest): string | undefined {
  return status?.conditions?.find(({ type, status: value }) => outcomes.includes(type) && value === 'True')?.type
}

function validateSpec(errors: FieldErrors, { spec }: PodCertificateRequest): void {
  const { signerName = '', maxExpirationSeconds: seconds = 0 } = spec ?? {}
  validateSignerName(errors, 'spec.signerName', signerName)
  validateUserAnnotations(errors, 'spec.unverifiedUserAnnotations', spec?.unverifiedUserAnnotations)
  for (const owner of ['pod', 'serviceAccount', 'node'] as const) {
    mustBeSubdomain(errors, `spec.${owner}Name`, spec?.[`${owner}Name`] ?? '')
    const uid = spec?.[`${owner}UID`] ?? ''
    if (uid === '') errors.invalid(`spec.${owner}UID`, uid, 'must not be empty')
    if (uid.length > uidLengthMax) errors.tooLong(`spec.${owner}UID`, uidLengthMax)
  }
  const secondsMax = lifetimeSecondsMax(signerName)
  if (seconds < lifetimeSecondsMin || seconds > secondsMax) {
    errors.invalid('spec.maxExpirationSeconds', seconds, `must be in the range [${lifetimeSecondsMin}, ${secondsMax}]`)
  }
}

function validateConditions(errors: FieldErrors, { status }: PodCertificateRequest): void {
  let decisions = 0
  for (const [index, { type, status: value }] of (status?.conditions ?? []).entries()) {
    const path = `status.conditions[${index}]`
    if (!outcomes.includes(type)) {
      errors.notSupported(`${path}.type`, type, outcomes)
      continue
    }
    if (++decisions > 1)
      errors.invalid(`${path}.type`, type, 'There may be at most one condition with type "Issued", "Denied", or "Failed"')
    if (value !== 'True') errors.notSupported(`${path}.status`, value, ['True'])
  }
  validateStandardConditions(errors, 'status.conditions', status?.conditions)
}

function validateStatus(errors: FieldErrors, request: PodCertificateRequest, old: PodCertificateRequest): void {
  // As in Kubernetes, an error in the metadata hides all others, unless it is in generateName.
  if (errors.list.some(({ path }) => path !== 'metadata.generateName')) return
  const countBefore = errors.count
  validateConditions(errors, request)
  if (errors.count > countBefore || sameJson(request.status ?? {}, old.status ?? {})) return
  const reject = (detail: string) => errors.invalid('status', undefined, detail)
  const outcome = outcomeOf(request)
  if (outcomeOf(old)) reject('immutable after PodCertificateRequest is issued, denied, or failed')
  else if (!outcome) reject('status is immutable unless transitioning to "Issued", "Denied", or "Failed"')
  else if (outcome !== 'Issued' && !sameJson(request.status, { conditions: request.status?.conditions })) {
    reject('non-condition status fields must be empty when denying or failing the PodCertificateRequest')
  }
}

export const podCertificateRequestRules: KindRules<PodCertificateRequest> = {
  create: validateSpec,
  update(errors, { spec }, old) {
    if (!sameJson(spec, old.spec)) errors.invalid('spec', spec, immutable)
  },
  status: validateStatus,
}
