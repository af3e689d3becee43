/** Finds the mutating webhooks that a new pod passes through, and whether they have a server at that moment. */
import type { AdmissionRequest } from '../../apiserver/admission/admission.js'
import type { AdmissionDeps } from '../../apiserver/admission/plugin.js'
import { PolicyRun } from '../../apiserver/admission/policies/policy-run.js'
import { VersionedObjects } from '../../apiserver/admission/policies/versioned-objects.js'
import { shouldCallHook } from '../../apiserver/admission/webhooks/dispatch.js'
import { failureOf } from '../../apiserver/admission/webhooks/stand-in.js'
import { type MatchedHook, WebhookSource } from '../../apiserver/admission/webhooks/webhook-source.js'
import { missingInputOf } from '../../copy/policies/expressions.js'

/** The names of the webhooks that match a request. */
export interface WebhookStates {
  readonly up: string[]
  readonly down: string[]
}

const configurations = { group: 'admissionregistration.k8s.io', version: 'v1', resource: 'mutatingwebhookconfigurations' }

export class MutatingWebhooks {
  readonly #deps: AdmissionDeps
  readonly #source: WebhookSource
  readonly #run: PolicyRun

  constructor(deps: AdmissionDeps) {
    this.#deps = deps
    this.#source = new WebhookSource(deps, configurations)
    this.#run = new PolicyRun(deps)
  }

  async statesFor(request: AdmissionRequest): Promise<WebhookStates> {
    const states: WebhookStates = { up: [], down: [] }
    for (const matched of this.#source.matching(request)) {
      if (!(await this.#mayMatch(matched, request))) continue
      const { name, clientConfig } = matched.hook.webhook
      if (await failureOf(clientConfig, this.#deps.access)) states.down.push(name)
      else states.up.push(name)
    }
    return states
  }

  #mayMatch(matched: MatchedHook, request: AdmissionRequest): Promise<boolean> {
    const { webhook, matcher } = matched.hook
    const conditions = webhook.matchConditions?.map(({ expression }) => expression) ?? []
    if (conditions.length === 0 || missingInputOf(conditions)) return this.#run.selects(matcher, request)
    return shouldCallHook(matched, request, { admission: this.#deps, run: this.#run, objects: new VersionedObjects(request) })
  }
}
