/**
 * Evaluates CEL admission expressions for one request, with shared variables and a shared cost budget. CEL is synchronous, so an
 * asynchronous authorizer check interrupts the evaluation, which restarts when the decision arrives.
 */
import type { Program } from '../../../api/cel/environment.js'
import { namespaceSchema, requestSchema } from '../../../api/cel/kubernetes/admission.js'
import {
  authorizerValue,
  type CheckedAttributes,
  type CheckedDecision,
  type Decide,
  PendingDecision,
  requestResourceValue,
} from '../../../api/cel/kubernetes/authorizer.js'
import { perCallCostLimit } from '../../../api/cel/kubernetes/environment.js'
import { dynamicValue } from '../../../api/cel/kubernetes/json-values.js'
import { CelError, type CelValue } from '../../../api/cel/values.js'
import type { UnknownObject } from '../../../api/object.js'
import type { Namespace } from '../../../api/types/core-v1.js'
import { messageOf } from '../../../base/errors.js'
import type { Attributes, Authorizer, Decision } from '../../authz/authorizer.js'
import type { AdmissionRequest } from '../admission.js'
import type { RequestView } from './request-views.js'
import type { ViewedObjects } from './versioned-objects.js'

export interface EvaluationInput extends ViewedObjects {
  readonly request: AdmissionRequest
  readonly view: RequestView
  readonly namespace: Namespace | undefined
  readonly authorizer: Authorizer
}

/** The state that all expressions share for one request. */
export class AdmissionEvaluation {
  readonly #input: EvaluationInput
  readonly #decisions = new Map<string, CheckedDecision>()
  readonly #values: Readonly<Record<string, CelValue>>
  /** The remaining cost budget. Evaluation stops when it is negative. */
  budget: number

  constructor(seen: EvaluationInput, budget: number) {
    this.#input = seen
    this.budget = budget
    const { request, view, namespace } = seen
    const decide: Decide = (attributes) => this.#decide(attributes)
    const { group, resource } = request.resource
    this.#values = {
      object: dynamicValue(seen.object),
      oldObject: dynamicValue(seen.oldObject),
      request: requestSchema.adapt(requestOf(request, view)),
      namespaceObject: namespace ? namespaceSchema.adapt(namespaceOf(namespace)) : null,
      authorizer: authorizerValue(decide),
      'authorizer.requestResource': requestResourceValue(decide, {
        group,
        resource,
        subresource: request.subresource,
        namespace: request.namespace,
        name: request.name,
      }),
    }
  }

  /** Returns the CEL variables, including `params`. */
  values(params: UnknownObject | undefined): Readonly<Record<string, CelValue>> {
    return { ...this.#values, params: dynamicValue(params) }
  }

  evaluate(program: Program, values: Readonly<Record<string, CelValue>>): CelValue {
    if (this.budget < 0) return new CelError('the expression was not evaluated because the cost budget is exhausted')
    const { value, cost } = program.evaluate(values, perCallCostLimit)
    this.budget -= cost
    return this.budget < 0
      ? // words-ok: Kubernetes returns this message.
        new CelError('validation failed due to running out of cost budget, no further validation rules will be run')
      : value
  }

  /** Runs `work`, and restarts it after each asynchronous authorization decision. */
  async whole<T>(work: () => T): Promise<T> {
    for (;;) {
      const { budget } = this
      try {
        return work()
      } catch (error) {
        if (!(error instanceof PendingDecision)) throw error
        this.budget = budget
        const decision = await error.decision.catch((failure: unknown) => ({ allowed: false, reason: '', error: messageOf(failure) }))
        this.#decisions.set(JSON.stringify(error.attributes), decision)
      }
    }
  }

  #decide(attributes: CheckedAttributes): CheckedDecision | Promise<CheckedDecision> {
    const known = this.#decisions.size > 0 ? this.#decisions.get(JSON.stringify(attributes)) : undefined
    if (known) return known
    const { authorizer, request } = this.#input
    const answer = authorizer.authorize(attributesOf(attributes, request))
    const shown = ({ outcome, reason, error }: Decision): CheckedDecision => ({
      allowed: outcome === 'allow',
      reason,
      ...(error === undefined ? {} : { error }),
    })
    return answer instanceof Promise ? answer.then(shown) : shown(answer)
  }
}

function attributesOf({ verb, path, resource, serviceAccount }: CheckedAttributes, { user }: AdmissionRequest): Attributes {
  const asked = serviceAccount
    ? {
        name: `system:serviceaccount:${serviceAccount.namespace}:${serviceAccount.name}`,
        groups: ['system:serviceaccounts', `system:serviceaccounts:${serviceAccount.namespace}`, 'system:authenticated'],
      }
    : user
  return { user: asked, verb, ...(resource ? { resource: { ...resource, version: '*' } } : {}), ...(path === undefined ? {} : { path }) }
}

function requestOf(request: AdmissionRequest, { resource, kind }: RequestView): Readonly<Record<string, unknown>> {
  const { user, subresource, name, namespace, operation, dryRun, options } = request
  return {
    kind,
    resource,
    requestKind: request.kind,
    requestResource: request.resource,
    ...(subresource ? { subResource: subresource, requestSubResource: subresource } : {}),
    name: request.ofCollection ? '' : name,
    namespace,
    operation,
    dryRun,
    options,
    userInfo: {
      username: user.name,
      ...(user.uid === undefined ? {} : { uid: user.uid }),
      groups: user.groups,
      ...(user.extra ? { extra: user.extra } : {}),
    },
  }
}

function namespaceOf({ metadata, spec, status }: Namespace): Readonly<Record<string, unknown>> {
  const { uid, ...rest } = metadata
  return { metadata: { ...rest, UID: uid }, spec: spec ?? {}, status: status ?? {} }
}
