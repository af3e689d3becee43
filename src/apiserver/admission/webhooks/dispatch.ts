/** Matches one webhook against a request (KEP-3716), calls it, and applies its failurePolicy. */
import { badRequest, internalError } from '../../../api/status.js'
import { messageOf } from '../../../base/errors.js'
import { callWebhook, SkippedWebhook } from '../../webhooks/call-webhook.js'
import type { AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, admissionForbidden } from '../plugin.js'
import { AdmissionEvaluation } from '../policies/evaluation.js'
import { evaluateConditions, matchConditionsBudget } from '../policies/match-conditions.js'
import type { PolicyRun } from '../policies/policy-run.js'
import type { RequestView } from '../policies/request-views.js'
import type { VersionedObjects, ViewedObjects } from '../policies/versioned-objects.js'
import type { WebhookCaller } from './caller.js'
import { InvalidReviewResponse, readReviewResponse, denialOf, type ReviewResponse, reviewOf, reviewVersion } from './review.js'
import { callStandIn } from './stand-in.js'
import { needsResponses, uncalledWarning, uncalledWebhook } from './uncalled.js'
import type { MatchedHook } from './webhook-source.js'

export interface DispatchDeps {
  readonly admission: AdmissionDeps
  readonly run: PolicyRun
  readonly call: WebhookCaller
  readonly objects: VersionedObjects
}

/** A failed conversion fails the request, whatever the webhook's failurePolicy is. */
function objectsIn(view: RequestView, objects: VersionedObjects): Promise<ViewedObjects> {
  return objects.in(view).catch((error: unknown) => {
    throw internalError(messageOf(error))
  })
}

/** Returns true if the selectors and matchConditions match. A condition error throws unless the failurePolicy is Ignore. */
export async function shouldCallHook(
  { hook, view }: MatchedHook,
  request: AdmissionRequest,
  { admission, run, objects }: Omit<DispatchDeps, 'call'>,
): Promise<boolean> {
  const { webhook, matcher, conditions } = hook
  if (!(await run.selects(matcher, request))) return false
  const viewed = await objectsIn(view, objects)
  const compiled = conditions()
  if (compiled.length === 0) return true
  const namespace = await run.namespace(request)
  const seen = { request, view, namespace, authorizer: admission.authorizer, ...viewed }
  const evaluation = new AdmissionEvaluation(seen, matchConditionsBudget)
  const outcome = await evaluation.whole(() => evaluateConditions(compiled, evaluation, evaluation.values(undefined)))
  if ('matches' in outcome) return outcome.matches
  if (webhook.failurePolicy === 'Ignore') return false
  throw admissionForbidden(request, outcome.error)
}

const timeoutSecondsDefault = 10

/** Identifies a webhook call in the keys of audit annotations. */
export interface Call {
  readonly phase: 'mutation' | 'validating'
  readonly round: number
  readonly index: number
}

/** Calls the webhook. Returns undefined for an ignored failure, and throws for a denial or any other failure. */
export async function callHook(
  { hook, view }: MatchedHook,
  request: AdmissionRequest,
  deps: DispatchDeps,
  { phase, round, index }: Call,
): Promise<ReviewResponse | undefined> {
  const { webhook } = hook
  if (request.dryRun && webhook.sideEffects !== 'None' && webhook.sideEffects !== 'NoneOnDryRun')
    throw badRequest(`admission webhook ${JSON.stringify(webhook.name)} does not support dry run`)
  const { clientConfig, timeoutSeconds = timeoutSecondsDefault } = webhook
  const viewed = await objectsIn(view, deps.objects)
  let answer: ReviewResponse
  try {
    const version = reviewVersion(webhook.admissionReviewVersions)
    if (!version) throw new Error('webhook does not accept known AdmissionReview versions (v1, v1beta1)')
    const uid = deps.admission.random.uuid()
    const address = { ...clientConfig, query: `timeout=${timeoutSeconds}s` }
    if (hook.hasStandIn) answer = await callStandIn(address, deps.admission.access)
    else {
      const review = reviewOf(version, uid, request, view, viewed)
      const text = await callWebhook(address, review, timeoutSeconds, { ...deps.admission, call: deps.call })
      answer = readReviewResponse({ version, uid, mutates: phase === 'mutation' }, text)
    }
  } catch (error) {
    const isSkipped = error instanceof SkippedWebhook
    if (isSkipped) request.warn(`the permissive cluster skipped webhook ${JSON.stringify(webhook.name)}: ${error.message}`)
    if (isSkipped || webhook.failurePolicy === 'Ignore') {
      request.annotate?.(`failed-open.${phase}.webhook.admission.k8s.io/round_${round}_index_${index}`, webhook.name)
      return undefined
    }
    const why = error instanceof InvalidReviewResponse ? error.message : `failed to call webhook: ${messageOf(error)}`
    throw internalError(`failed calling webhook ${JSON.stringify(webhook.name)}: ${why}`)
  }
  if (hook.hasStandIn) {
    if (needsResponses(request.user, deps.admission)) throw uncalledWebhook(request, hook, 'the request')
    if (deps.admission.simulated?.isPermissive) request.warn(uncalledWarning(hook))
  }
  // A header cannot contain control characters.
  for (const warning of answer.warnings) if (!/\p{Cc}/u.test(warning)) request.warn(warning)
  for (const [key, value] of Object.entries(answer.auditAnnotations)) request.annotate?.(`${webhook.name}/${key}`, String(value))
  if (!answer.allowed) throw denialOf(webhook.name, answer.status)
  return answer
}
