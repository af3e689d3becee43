/** Authorizes requests by sending SubjectAccessReviews to a webhook. Decisions are cached, and identical concurrent checks share a call. */
import { LRUCache } from 'lru-cache'
import { CelError } from '../../../api/cel/values.js'
import type { SubjectAccessReviewSpec, SubjectAccessReviewStatus } from '../../../api/types/authorization-v1.js'
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Authorizer, Decision } from '../authorizer.js'
import { type Condition, reviewSpec } from './access-review.js'

export interface WebhookAuthorizerOptions {
  readonly name: string
  readonly version: 'v1' | 'v1beta1'
  /** The cache TTL for allowed requests. Zero disables caching. */
  readonly authorizedMs: number
  readonly unauthorizedMs: number
  readonly failurePolicy: 'NoOpinion' | 'Deny'
  readonly conditions: readonly Condition[]
  readonly clock: Clock
  /** Posts a SubjectAccessReview and returns the response body. */
  ask(body: string): Promise<string>
  /** Called with the result of each webhook evaluation. */
  evaluated(result: 'success' | 'error'): void
}

const cacheSizeMax = 8192
/** Longer keys are not cached, because the client controls their length. */
const keyLengthMax = 10_000
const triesMax = 5
const firstRetryMs = 500

const skipped: Decision = { outcome: 'no opinion', reason: '' }

export function webhookAuthorizer(options: WebhookAuthorizerOptions): Authorizer {
  const { name, conditions, clock, failurePolicy } = options
  const cache = new LRUCache<string, { readonly decision: Decision; readonly untilMs: number }>({ max: cacheSizeMax })
  const inFlight = new Map<string, Promise<Decision>>()
  const failed = (error: string): Decision => ({ outcome: failurePolicy === 'Deny' ? 'deny' : 'no opinion', reason: '', error })
  const ask = async (key: string, spec: SubjectAccessReviewSpec): Promise<Decision> => {
    try {
      const status = await sendReview(spec, options)
      options.evaluated('success')
      const decision = decisionOf(status)
      const ms = decision.outcome === 'allow' ? options.authorizedMs : options.unauthorizedMs
      if (ms > 0 && key.length <= keyLengthMax) cache.set(key, { decision, untilMs: clock.monotonic() + ms })
      return decision
    } catch (error) {
      options.evaluated('error')
      return failed(`webhook authorizer ${JSON.stringify(name)}: ${messageOf(error)}`)
    } finally {
      inFlight.delete(key)
    }
  }
  return {
    name,
    authorize(attributes) {
      const spec = reviewSpec(attributes)
      const outcome = matchesConditions(conditions, spec)
      if (outcome instanceof CelError) return failurePolicy === 'Deny' ? failed(outcome.message) : skipped
      if (!outcome) return skipped
      const key = JSON.stringify(spec)
      const known = cache.get(key)
      if (known && known.untilMs > clock.monotonic()) return known.decision
      let pending = inFlight.get(key)
      if (!pending) inFlight.set(key, (pending = ask(key, spec)))
      return pending
    },
    rulesFor: () => ({
      resourceRules: [],
      nonResourceRules: [],
      incomplete: true,
      evaluationError: 'webhook authorizer does not support user rule resolution',
    }),
  }
}

/** Evaluates the match conditions. A false condition takes precedence over an error. */
function matchesConditions(conditions: readonly Condition[], spec: SubjectAccessReviewSpec): boolean | CelError {
  let error: CelError | undefined
  for (const condition of conditions) {
    const value = condition(spec)
    if (value === false) return false
    if (value !== true) error ??= value
  }
  return error ?? true
}

async function sendReview(
  spec: SubjectAccessReviewSpec,
  { version, ask, clock }: WebhookAuthorizerOptions,
): Promise<SubjectAccessReviewStatus> {
  // v1beta1 calls the field `group`.
  const { groups, ...rest } = spec
  const sent = version === 'v1' ? spec : { ...rest, ...(groups ? { group: groups } : {}) }
  const body = JSON.stringify({ kind: 'SubjectAccessReview', apiVersion: `authorization.k8s.io/${version}`, metadata: {}, spec: sent })
  let waitMs = firstRetryMs
  for (let tries = 1; ; tries++) {
    try {
      const { status } = JSON.parse(await ask(body)) as { status?: SubjectAccessReviewStatus }
      if (!status) throw new Error('the response has no status')
      return status
    } catch (error) {
      if (tries >= triesMax) throw error
      await clock.sleep(waitMs)
      waitMs *= 1.5
    }
  }
}

function decisionOf({ allowed, denied, reason = '' }: SubjectAccessReviewStatus): Decision {
  if (denied && allowed) return { outcome: 'deny', reason, error: 'webhook subject access review returned both allow and deny response' }
  return { outcome: denied ? 'deny' : allowed ? 'allow' : 'no opinion', reason }
}
