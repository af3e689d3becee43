/** ValidatingWebhookConfiguration and MutatingWebhookConfiguration. */
import { repeatedIndexes } from '../../lists.js'
import { admissionEnvironment } from '../../cel/kubernetes/admission.js'
import { compatibleMinor } from '../../cel/kubernetes/environment.js'
import { urlError } from '../../request-uri.js'
import { sameJson } from '../../same-json.js'
import type {
  MutatingWebhook,
  MutatingWebhookConfiguration,
  ValidatingWebhook,
  ValidatingWebhookConfiguration,
  WebhookClientConfig,
} from '../../types/admissionregistration-v1.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { reservedNameWarnings } from './reserved-name.js'
import { isFullyQualified, isLabel1035, isSubdomain } from '../names.js'
import { validateLabelSelector } from '../selectors.js'
import { validateRule } from './match-resources.js'
import { validateMatchCondition } from './policy-parts.js'

type Webhook = ValidatingWebhook & Pick<MutatingWebhook, 'reinvocationPolicy'>

const failurePolicies = new Set(['Fail', 'Ignore'])
const matchPolicies = new Set(['Equivalent', 'Exact'])
const reinvocationPolicies = new Set(['IfNeeded', 'Never'])
const harmless = new Set(['None', 'NoneOnDryRun'])
const knownEffects = new Set([...harmless, 'Some', 'Unknown'])
const knownReviews = new Set(['v1', 'v1beta1'])
const namePartsMin = 3

interface Leniency {
  /** Each flag relaxes a check that the stored object already violates. */
  readonly anyEffects: boolean
  readonly anyReviews: boolean
  readonly sameNames: boolean
}

function validateWebhooks(errors: FieldErrors, webhooks: readonly Webhook[], leniency: Leniency): void {
  const seen = new Set<string>()
  for (const [i, webhook] of webhooks.entries()) {
    const path = `webhooks[${i}]`
    const { name = '' } = webhook
    if (name === '') errors.required(`${path}.name`)
    else if (!isFullyQualified(name, namePartsMin))
      errors.invalid(`${path}.name`, name, 'should be a domain with at least three segments separated by dots')
    if (!leniency.sameNames && seen.has(name)) errors.duplicate(`${path}.name`, name)
    if (name !== '') seen.add(name)
    validateWebhook(errors, path, webhook, leniency)
  }
}

function validateWebhook(errors: FieldErrors, path: string, webhook: Webhook, { anyEffects, anyReviews }: Leniency): void {
  for (const [i, rule] of (webhook.rules ?? []).entries()) validateRule(errors, `${path}.rules[${i}]`, rule)
  errors.optionalWord(`${path}.failurePolicy`, webhook.failurePolicy, failurePolicies)
  errors.optionalWord(`${path}.matchPolicy`, webhook.matchPolicy, matchPolicies)
  const effects = anyEffects ? knownEffects : harmless
  // Go prints a pointer that is nil as null.
  if ((webhook.sideEffects ?? undefined) === undefined)
    errors.required(`${path}.sideEffects`, `must specify one of ${[...effects].join(', ')}`)
  else if (!effects.has(webhook.sideEffects)) errors.notSupported(`${path}.sideEffects`, webhook.sideEffects, effects)
  const { timeoutSeconds } = webhook
  if (timeoutSeconds !== undefined && (timeoutSeconds < 1 || timeoutSeconds > 30))
    errors.invalid(`${path}.timeoutSeconds`, timeoutSeconds, 'the timeout value must be between 1 and 30 seconds')
  validateLabelSelector(errors, `${path}.namespaceSelector`, webhook.namespaceSelector)
  validateLabelSelector(errors, `${path}.objectSelector`, webhook.objectSelector)
  errors.optionalWord(`${path}.reinvocationPolicy`, webhook.reinvocationPolicy, reinvocationPolicies)
  validateClientConfig(errors, `${path}.clientConfig`, webhook.clientConfig)
  if (webhook.matchConditions?.length) {
    const environment = admissionEnvironment({ params: false, authorizer: true }, compatibleMinor)
    validateMatchCondition(errors, `${path}.matchConditions`, webhook.matchConditions, environment)
  }
  validateReview(errors, `${path}.admissionReviewVersions`, webhook.admissionReviewVersions ?? [], anyReviews)
}

function validateReview(errors: FieldErrors, path: string, versions: readonly string[], anyReviews: boolean): void {
  if (versions.length === 0) {
    errors.required(path, 'must specify one of v1, v1beta1')
    return
  }
  const repeated = repeatedIndexes(versions)
  for (const [i, version] of versions.entries()) {
    if (repeated.has(i)) errors.invalid(`${path}[${i}]`, version, 'duplicate version')
    if (!isLabel1035(version)) errors.invalid(`${path}[${i}]`, version, 'must be a DNS-1035 label, such as "v1"')
  }
  if (!anyReviews && !versions.some((version) => knownReviews.has(version)))
    errors.invalid(path, versions, 'must include at least one of v1, v1beta1')
}

/** Validates the clientConfig of an admission or conversion webhook. */
export function validateClientConfig(errors: FieldErrors, path: string, config: WebhookClientConfig | undefined): void {
  const { url, service } = config ?? {}
  if ((url === undefined) === (service === undefined)) {
    errors.required(path, 'exactly one of url or service is required')
    return
  }
  if (url !== undefined) validateUrl(errors, `${path}.url`, url)
  if (!service) return
  // Upstream swaps these two paths.
  if (!service.namespace) errors.required(`${path}.service.name`)
  if (!service.name) errors.required(`${path}.service.namespace`)
  const { port = 443, path: at } = service
  if (port < 1 || port > 65_535) errors.invalid(`${path}.service.port`, port, 'port is not valid: must be between 1 and 65535, inclusive')
  if (at !== undefined) validateServicePath(errors, `${path}.service.path`, at)
}

const urlParts = /^(?:([A-Za-z][A-Za-z0-9+.-]*):)?(?:\/\/([^/?#]*))?[^?#]*(?:\?([^#]*))?(?:#(.*))?$/

/** Each error quotes the invalid part rather than the whole URL. */
function validateUrl(errors: FieldErrors, path: string, url: string): void {
  const form = '; desired format: https://host[/path]'
  const error = urlError(url)
  if (error !== undefined) {
    errors.required(path, `url must be a valid URL: ${error}${form}`)
    return
  }
  const [, scheme = '', authority = '', query = '', fragment = ''] = urlParts.exec(url) ?? []
  const at = authority.lastIndexOf('@')
  const host = authority.slice(at + 1)
  if (scheme.toLowerCase() !== 'https') errors.invalid(path, scheme.toLowerCase(), `'https' is the only allowed URL scheme${form}`)
  if (host === '') errors.invalid(path, host, `host must be specified${form}`)
  if (at >= 0) errors.invalid(path, authority.slice(0, at), 'user information is not permitted in the URL')
  if (fragment !== '') errors.invalid(path, fragment, 'fragments are not permitted in the URL')
  if (query !== '') errors.invalid(path, query, 'query parameters are not permitted in the URL')
}

function validateServicePath(errors: FieldErrors, path: string, text: string): void {
  if (text === '/' || text === '') return
  if (!text.startsWith('/')) errors.invalid(path, text, 'must start with a /')
  else if (/[?#\s]/.test(text)) errors.invalid(path, text, 'must be a valid URL path')
  const segments = text.replace(/^\//, '').replace(/\/$/, '').split('/')
  for (const segment of segments) {
    if (segment === '') errors.invalid(path, text, 'segment may not be empty')
    else if (!isSubdomain(segment)) errors.invalid(path, text, `segment ${JSON.stringify(segment)} is not a DNS subdomain`)
  }
}

type Configuration = ValidatingWebhookConfiguration | MutatingWebhookConfiguration

const strict: Leniency = { anyEffects: false, anyReviews: false, sameNames: false }

function leniencyOf({ webhooks = [] }: Configuration): Leniency {
  const names = webhooks.map(({ name }) => name)
  return {
    anyEffects: webhooks.some(({ sideEffects }) => !harmless.has(sideEffects)),
    anyReviews: webhooks.some(({ admissionReviewVersions }) => !admissionReviewVersions?.some((version) => knownReviews.has(version))),
    sameNames: new Set(names).size < names.length,
  }
}

export const webhookConfigurationRules: KindRules<Configuration> = {
  warnings: reservedNameWarnings,
  create: (errors, { webhooks = [] }) => validateWebhooks(errors, webhooks, strict),
  update(errors, { webhooks = [] }, old) {
    if (!sameJson(webhooks, old.webhooks ?? [])) validateWebhooks(errors, webhooks, leniencyOf(old))
  },
}
