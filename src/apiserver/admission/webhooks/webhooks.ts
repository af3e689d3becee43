/**
 * Implements ValidatingAdmissionWebhook and MutatingAdmissionWebhook. Validating webhooks run concurrently. Mutating webhooks run in order,
 * and those with `reinvocationPolicy: IfNeeded` can run a second time.
 */
import { parseJson } from '../../../api/codec/exact-json.js'
import type { JsonValue } from '../../../api/object.js'
import { jsonPatch } from '../../../api/patch/json-patch.js'
import { sameJson } from '../../../api/same-json.js'
import { internalError, StatusError, unexplained } from '../../../api/status.js'
import { messageOf } from '../../../base/errors.js'
import { countWait } from '../../request-metrics.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import type { AdmissionDeps } from '../plugin.js'
import { isExempt } from '../policies/matching.js'
import { PolicyRun } from '../policies/policy-run.js'
import { ConvertBackError, VersionedObjects } from '../policies/versioned-objects.js'
import { type Mutator, runMutators } from '../reinvocation.js'
import type { WebhookCaller } from './caller.js'
import { callHook, type Call, type DispatchDeps, shouldCallHook } from './dispatch.js'
import { failureOf } from './stand-in.js'
import { needsResponses, podRequestAfter, uncalledWebhook } from './uncalled.js'
import { type MatchedHook, WebhookSource } from './webhook-source.js'
import { withoutLoneSurrogates } from '../../../api/codec/json-text.js'

const group = { group: 'admissionregistration.k8s.io', version: 'v1' }

export function validatingAdmissionWebhook(admission: AdmissionDeps, call: WebhookCaller): AdmissionPlugin {
  const source = new WebhookSource(admission, { ...group, resource: 'validatingwebhookconfigurations' })
  const run = new PolicyRun(admission)
  return {
    name: 'ValidatingAdmissionWebhook',
    handles: (_, resource) => !isExempt(resource),
    validate: (request) =>
      afterCheckOfPods(request, source, { admission, run }, () => {
        const matched = source.matching(request)
        if (matched.length === 0) return undefined
        return validate(matched, request, { admission, call, run, objects: new VersionedObjects(request) })
      }),
  }
}

/** In a copy, a client must not get past a webhook for pods by letting a controller create them. Other clusters only run `next`. */
function afterCheckOfPods(
  request: AdmissionRequest,
  source: WebhookSource,
  { admission, run }: Pick<DispatchDeps, 'admission' | 'run'>,
  next: () => void | Promise<void>,
): void | Promise<void> {
  const ofPod = source.hasStandIns() && needsResponses(request.user, admission) && podRequestAfter(request)
  if (!ofPod) return next()
  const check = async (): Promise<void> => {
    const deps = { admission, run, objects: new VersionedObjects(ofPod) }
    for (const matched of source.matching(ofPod)) {
      const { hook } = matched
      // If the webhook is down, its failurePolicy applies to each pod, as in the source.
      if (!hook.hasStandIn || (await failureOf(hook.webhook.clientConfig, admission.access))) continue
      // A condition can fail on a field that the template lacks and the pod will have.
      if (await shouldCallHook(matched, ofPod, deps).catch(() => true)) throw uncalledWebhook(request, hook, 'its pods')
    }
  }
  return check().then(next)
}

async function validate(matched: readonly MatchedHook[], request: AdmissionRequest, deps: DispatchDeps): Promise<void> {
  const asked: MatchedHook[] = []
  for (const each of matched) if (await shouldCallHook(each, request, deps)) asked.push(each)
  const calls = asked.map((each, index) => callHook(each, request, deps, { phase: 'validating', round: 0, index }))
  const outcomes = await countWait(request.waits, deps.admission.clock, Promise.allSettled(calls))
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
}

export function mutatingAdmissionWebhook(admission: AdmissionDeps, call: WebhookCaller): AdmissionPlugin {
  const source = new WebhookSource(admission, { ...group, resource: 'mutatingwebhookconfigurations' })
  const run = new PolicyRun(admission)
  return {
    name: 'MutatingAdmissionWebhook',
    handles: (_, resource) => !isExempt(resource),
    mutate: (request, reinvocation) =>
      afterCheckOfPods(request, source, { admission, run }, () => {
        const matched = source.matching(request)
        if (matched.length === 0) return undefined
        const deps = { admission, call, run, objects: new VersionedObjects(request) }
        const { round } = reinvocation
        const mutators = matched.map((each, index) => mutatorOf(each, request, deps, { phase: 'mutation', round, index }))
        return runMutators(request, reinvocation, mutators)
      }),
  }
}

function mutatorOf(matched: MatchedHook, request: AdmissionRequest, deps: DispatchDeps, call: Call): Mutator {
  const { configuration, webhook } = matched.hook
  return {
    id: `webhook/${configuration}/${webhook.name}`,
    reinvocationPolicy: webhook.reinvocationPolicy,
    async invoke() {
      if (!(await shouldCallHook(matched, request, deps))) return false
      await change(matched, request, deps, call)
      return true
    },
  }
}

async function change(matched: MatchedHook, request: AdmissionRequest, deps: DispatchDeps, call: Call): Promise<void> {
  const answer = await countWait(request.waits, deps.admission.clock, callHook(matched, request, deps, call))
  if (!answer || !request.object) return
  const { view, hook } = matched
  const who = { configuration: hook.configuration, webhook: hook.webhook.name }
  const note = (key: string, value: object, from?: 'Request') =>
    request.annotate?.(
      `${key}.webhook.admission.k8s.io/round_${call.round}_index_${call.index}`,
      JSON.stringify({ ...who, ...value }),
      from,
    )
  if (answer.patch === undefined) return note('mutation', { mutated: false })
  try {
    const patch = parseJson(withoutLoneSurrogates(answer.patch)) as JsonValue
    const shown = (await deps.objects.in(view)).object as unknown as JsonValue
    const next = jsonPatch(shown, patch)
    const mutated = !sameJson(next, shown)
    // Even a patch that changes nothing brings in the defaults of the webhook's version.
    await deps.objects.replace(view, next)
    note('mutation', { mutated })
    note('patch', { patch, patchType: 'JSONPatch' }, 'Request')
  } catch (error) {
    if (error instanceof StatusError) throw error
    if (error instanceof ConvertBackError) throw unexplained(500, error.message)
    throw internalError(messageOf(error))
  }
}
