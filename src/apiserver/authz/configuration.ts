/** Parses an AuthorizationConfiguration (KEP-3221), which defines a chain of authorizers with any number of webhooks. */
import type { FieldErrors } from '../../api/validation/field-errors.js'
import { isSubdomain } from '../../api/validation/names.js'
import { type ConfigKind, readConfigFile } from '../config-file/config-file.js'
import { durationMs, flag, list, object, optional, type Reader, text, type ValueOf } from '../config-file/shape.js'
import { compileCondition, type Condition } from './webhook/access-review.js'

const onUnlessFalse: Reader<boolean> = { shape: flag.shape, decode: (value) => value !== false }

const webhook = object({
  authorizedTTL: durationMs(5 * 60_000),
  cacheAuthorizedRequests: onUnlessFalse,
  unauthorizedTTL: durationMs(30_000),
  cacheUnauthorizedRequests: onUnlessFalse,
  timeout: durationMs(0),
  subjectAccessReviewVersion: text,
  matchConditionSubjectAccessReviewVersion: text,
  failurePolicy: text,
  connectionInfo: object({ type: text, kubeConfigFile: optional(text) }),
  matchConditions: list(object({ expression: text })),
})

const shape = object({ authorizers: list(object({ type: text, name: text, webhook: optional(webhook) })) })

export type AuthorizationConfiguration = ValueOf<typeof shape>
export type WebhookConfiguration = ValueOf<typeof webhook>

const types = ['AlwaysAllow', 'AlwaysDeny', 'ABAC', 'Webhook', 'RBAC', 'Node']
const timeoutMsMax = 30_000
const conditionsMax = 64

const kind: ConfigKind<AuthorizationConfiguration> = {
  apiVersions: ['apiserver.config.k8s.io/v1', 'apiserver.config.k8s.io/v1beta1', 'apiserver.config.k8s.io/v1alpha1'],
  kind: 'AuthorizationConfiguration',
  read: shape,
  validate({ authorizers }, errors) {
    if (authorizers.length === 0) errors.required('authorizers', 'at least one authorization mode must be defined')
    const seenTypes = new Set<string>()
    const names = new Set<string>()
    for (const [index, one] of authorizers.entries()) {
      const at = `authorizers[${index}]`
      errors.word(`${at}.type`, one.type, new Set(types))
      if (one.type !== 'Webhook' && seenTypes.has(one.type)) errors.duplicate(`${at}.type`, one.type)
      seenTypes.add(one.type)
      if (one.name === '') errors.required(`${at}.name`)
      else if (names.has(one.name)) errors.duplicate(`${at}.name`, one.name)
      else if (!isSubdomain(one.name))
        errors.invalid(`${at}.name`, one.name, 'authorizer name is invalid: it must be a lowercase RFC 1123 subdomain')
      names.add(one.name)
      if (one.type === 'Webhook' && !one.webhook) errors.required(`${at}.webhook`, 'required when type=Webhook')
      else if (one.type !== 'Webhook' && one.webhook) errors.invalid(`${at}.webhook`, 'non-null', 'may only be specified when type=Webhook')
      else if (one.webhook) validateWebhook(errors, `${at}.webhook`, one.webhook)
    }
  },
}

/** Throws a QuorateError if the file is invalid. */
export function readAuthorizationConfiguration(textOfFile: string, source: string): AuthorizationConfiguration {
  return readConfigFile(textOfFile, source, kind)
}

function validateWebhook(errors: FieldErrors, path: string, given: WebhookConfiguration): void {
  const {
    timeout,
    authorizedTTL,
    unauthorizedTTL,
    connectionInfo,
    matchConditions,
    matchConditionSubjectAccessReviewVersion: version,
  } = given
  if (timeout === 0) errors.required(`${path}.timeout`)
  else if (timeout < 0 || timeout > timeoutMsMax) errors.invalid(`${path}.timeout`, `${timeout}ms`, 'must be > 0s and <= 30s')
  for (const [name, ms] of Object.entries({ authorizedTTL, unauthorizedTTL }))
    if (ms <= 0) errors.invalid(`${path}.${name}`, `${ms}ms`, 'must be > 0s')
  errors.word(`${path}.subjectAccessReviewVersion`, given.subjectAccessReviewVersion, new Set(['v1', 'v1beta1']))
  if (version !== '' || matchConditions.length > 0)
    errors.word(`${path}.matchConditionSubjectAccessReviewVersion`, version, new Set(['v1']))
  errors.word(`${path}.failurePolicy`, given.failurePolicy, new Set(['NoOpinion', 'Deny']))
  // InClusterConfig is not supported, because the API server would call itself.
  errors.word(`${path}.connectionInfo.type`, connectionInfo.type, new Set(['KubeConfigFile']))
  const file = connectionInfo.kubeConfigFile ?? ''
  if (file === '') errors.required(`${path}.connectionInfo.kubeConfigFile`)
  else if (!file.startsWith('/')) errors.invalid(`${path}.connectionInfo.kubeConfigFile`, file, 'must be an absolute path')
  if (matchConditions.length > conditionsMax) return errors.tooMany(`${path}.matchConditions`, matchConditions.length, conditionsMax)
  const seen = new Set<string>()
  for (const [index, { expression }] of matchConditions.entries()) {
    const at = `${path}.matchConditions[${index}].expression`
    const compiled = expression.trim() === '' ? undefined : compileCondition(expression)
    if (!compiled) errors.required(at)
    else if (seen.has(expression)) errors.duplicate(at, expression)
    else if ('error' in compiled) errors.invalid(at, expression, compiled.error)
    seen.add(expression)
  }
}

/** Compiles the match conditions of a validated configuration. */
export function conditionsOf({ matchConditions }: WebhookConfiguration): Condition[] {
  return matchConditions.flatMap(({ expression }) => {
    const compiled = compileCondition(expression)
    return 'condition' in compiled ? [compiled.condition] : []
  })
}
