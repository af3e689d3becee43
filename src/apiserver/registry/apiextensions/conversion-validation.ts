import type { CustomResourceDefinition } from '../../../api/types/apiextensions-v1.js'
import { validateClientConfig } from '../../../api/validation/admissionregistration/webhook-configuration.js'
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import { mustBeLabel1035 } from '../../../api/validation/names.js'

type Definition = CustomResourceDefinition

const path = 'spec.conversion'
const strategies = new Set(['None', 'Webhook'])
const knownReviews = ['v1', 'v1beta1']

export function conversionFaults(
  faults: FieldErrors,
  { conversion, preserveUnknownFields }: Definition['spec'],
  old: Definition | undefined,
): void {
  if (!conversion) return
  const { strategy, webhook } = conversion
  if (strategy !== 'None' && preserveUnknownFields)
    faults.invalid(`${path}.strategy`, strategy, 'must be None if spec.preserveUnknownFields is true')
  faults.word(`${path}.strategy`, strategy, strategies)
  const { clientConfig, conversionReviewVersions: reviews } = webhook ?? {}
  if (strategy === 'Webhook') {
    if (clientConfig) validateClientConfig(faults, `${path}.webhookClientConfig`, clientConfig)
    else faults.required(`${path}.webhookClientConfig`, 'required when strategy is set to Webhook')
    reviewFaults(faults, reviews ?? [], old)
    return
  }
  const detail = 'should not be set when strategy is not set to Webhook'
  if (clientConfig) faults.forbidden(`${path}.webhookClientConfig`, detail)
  if (reviews?.length) faults.forbidden(`${path}.conversionReviewVersions`, detail)
}

function reviewFaults(faults: FieldErrors, versions: readonly string[], old: Definition | undefined): void {
  const at = `${path}.conversionReviewVersions`
  if (versions.length === 0) return faults.required(at)
  const isKnown = (version: string) => knownReviews.includes(version)
  const seen = new Set<string>()
  for (const [i, version] of versions.entries()) {
    if (seen.has(version)) faults.invalid(`${at}[${i}]`, version, 'duplicate version')
    else mustBeLabel1035(faults, `${at}[${i}]`, version)
    seen.add(version)
  }
  const before = old?.spec.conversion?.webhook?.conversionReviewVersions ?? []
  const wasKnown = before.length === 0 || before.some(isKnown)
  if (wasKnown && !versions.some(isKnown)) faults.invalid(at, versions, `must include at least one of ${knownReviews.join(', ')}`)
}
