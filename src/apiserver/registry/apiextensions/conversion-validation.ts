import type { CustomResourceDefinition } from '../../../api/types/apiextensions-v1.js'
import { validateClientConfig } from '../../../api/validation/admissionregistration/webhook-configuration.js'
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import { mustBeLabel1035 } from '../../../api/validation/names.js'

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
    validateReview(errors, reviews ?? [], old)
    return
  }
  const detail = 'should not be set when strategy is not set to Webhook'
  if (clientConfig) errors.forbidden(`${path}.webhookClientConfig`, detail)
  if (reviews?.length) errors.forbidden(`${path}.conversionReviewVersions`, detail)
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
