import { isConditionTrue } from '../../../api/conditions.js'
import type { CustomResourceDefinition } from '../../../api/types/apiextensions-v1.js'
import { validateClientConfig } from '../../../api/validation/admissionregistration/webhook-configuration.js'
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import { mustBeLabel1035 } from '../../../api/validation/names.js'
import { hasCertificate } from '../../../pki/pem.js'

type Definition = CustomResourceDefinition

const path = 'spec.conversion'
const strategies = new Set(['None', 'Webhook'])
const knownReviews = ['v1', 'v1beta1']

export function validateConversion(
  errors: FieldErrors,
  { conversion, preserveUnknownFields }: Definition['spec'],
  old: Definition | undefined,
): void {
  if (!conversion) return
  const { strategy, webhook } = conversion
  if (strategy !== 'None' && preserveUnknownFields)
    errors.invalid(`${path}.strategy`, strategy, 'must be None if spec.preserveUnknownFields is true')
  errors.word(`${path}.strategy`, strategy, strategies)
  const { clientConfig, conversionReviewVersions: reviews } = webhook ?? {}
  if (strategy === 'Webhook') {
    if (clientConfig) validateClientConfig(errors, `${path}.webhookClientConfig`, clientConfig)
    else errors.required(`${path}.webhookClientConfig`, 'required when strategy is set to Webhook')
    if (old && isConditionTrue(old, 'Established')) validateCaBundle(errors, clientConfig?.caBundle, old)
    validateReview(errors, reviews ?? [], old)
    return
  }
  const detail = 'should not be set when strategy is not set to Webhook'
  if (clientConfig) errors.forbidden(`${path}.webhookClientConfig`, detail)
  if (reviews?.length) errors.forbidden(`${path}.conversionReviewVersions`, detail)
}

/** An unusable bundle would make the objects of a served CRD unreadable. A placeholder can stay until an injector replaces it. */
function validateCaBundle(errors: FieldErrors, bundle: string | undefined, old: Definition): void {
  if (isUnusableBundle(bundle) && !isUnusableBundle(old.spec.conversion?.webhook?.clientConfig?.caBundle))
    errors.invalid(`${path}.webhookClientConfig.caBundle`, bundle, 'unable to load root certificates: no valid PEM certificate found')
}

function isUnusableBundle(bundle = ''): boolean {
  return bundle !== '' && !hasCertificate(atob(bundle))
}

function validateReview(errors: FieldErrors, versions: readonly string[], old: Definition | undefined): void {
  const at = `${path}.conversionReviewVersions`
  if (versions.length === 0) return errors.required(at)
  const isKnown = (version: string) => knownReviews.includes(version)
  const seen = new Set<string>()
  for (const [i, version] of versions.entries()) {
    if (seen.has(version)) errors.invalid(`${at}[${i}]`, version, 'duplicate version')
    else mustBeLabel1035(errors, `${at}[${i}]`, version)
    seen.add(version)
  }
  const before = old?.spec.conversion?.webhook?.conversionReviewVersions ?? []
  const wasKnown = before.length === 0 || before.some(isKnown)
  if (wasKnown && !versions.some(isKnown)) errors.invalid(at, versions, `must include at least one of ${knownReviews.join(', ')}`)
}
