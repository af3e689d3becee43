/**
 * Runs the checks that come before a request is served: authentication, impersonation, API Priority and Fairness, and authorization. The
 * chain also applies the request timeout and records audit events and request metrics.
 */
import type { Cancel, Clock } from '../base/clock.js'
import { Deadlines } from '../base/deadlines.js'
import { parseDurationMs } from '../base/duration.js'
import type { Metrics } from '../base/metrics.js'
import {
  badRequest,
  hasReason,
  internalError,
  serviceUnavailable,
  StatusError,
  timeout,
  unauthorized,
  unknownPath,
  unknownResource,
  UnknownPathError,
  wrongMethod,
} from '../api/status.js'
import type { Aggregation } from './aggregation/aggregation.js'
import type { Auditor } from './audit/auditor.js'
import type { RequestAudit } from './audit/request-audit.js'
import { asksToImpersonate, impersonate } from './authn/impersonation.js'
import { anonymous, type Authenticator, type UserInfo } from './authn/authenticator.js'
import type { Attributes, Authorizer, Decision } from './authz/authorizer.js'
import { forbiddenRequest } from './authz/forbidden.js'
import { needsLatestCrds } from './crd/crd-paths.js'
import { unconfirmedPath } from './crd/latest-crds.js'
import type { Admitted, FlowControl, Classification } from './flowcontrol/flow-control.js'
import { type ApiRequest, type Headers, type Responder, sizeOf } from './handler.js'
import type { NonResources } from './non-resources.js'
import { type RequestInfo, requestInfo } from './request-info.js'
import type { RestRequest } from './rest/context.js'
import { countWait, RequestMetrics, type Waits } from './request-metrics.js'
import type { ServedResource } from './registry/resource.js'
import type { Resources } from './resources.js'

export interface FilterChainDeps {
  readonly aggregation: Aggregation
  readonly authenticator: Authenticator
  /** The only paths that allow anonymous access. Defaults to all paths. */
  readonly anonymousPaths?: ReadonlySet<string>
  readonly authorizer: Authorizer
  readonly flowControl: FlowControl
  readonly resources: Resources
  readonly nonResources: NonResources
  readonly clock: Clock
  /** The clock for the timer that all request timeouts share. Heartbeats keep that timer pending even in an idle cluster. */
  readonly routineClock: Clock
  readonly metrics: Metrics
  readonly requestTimeoutMs: number
  /** Returns false during startup, until CRDs and aggregated APIs are loaded. */
  knowsAllPaths(): boolean
  /** Resolves to true when all established CRDs are served, or to false if the store does not respond in time. */
  awaitLatestCrds(): Promise<boolean>
  /** Is set only if there is an audit policy. */
  readonly auditor?: Auditor
  serve(request: Omit<RestRequest, 'pacer'>): Promise<void>
  readonly onResponse?: ((response: SentResponse) => void) | undefined
}

export interface SentResponse {
  readonly request: ApiRequest
  readonly info: RequestInfo
  /** Undefined if the request was not authenticated. */
  readonly user: UserInfo | undefined
  readonly status: number
  /** Undefined for a stream. */
  readonly body: readonly Uint8Array[] | undefined
}

/** The user of the API server's loopback client. */
const ownUser = 'system:apiserver'
const interactive = new Set(['exec', 'attach', 'portforward'])
const selectingVerbs = new Set(['list', 'watch', 'deletecollection'])
const longRunning = new Set(['log', 'exec', 'attach', 'portforward', 'proxy'])

/** The state of one request in the filter chain. */
interface Exchange {
  readonly request: ApiRequest
  readonly once: RespondOnce
  readonly info: RequestInfo
  /** Is undefined if the path does not name a served resource. */
  served: ServedResource | undefined
  /** Is undefined if auditing is disabled. */
  readonly audit: RequestAudit | undefined
  /** The arrival time on the monotonic clock. */
  readonly arrivedMs: number
  readonly waits: Waits
}

export class FilterChain {
  readonly #deps: FilterChainDeps
  readonly #measures: RequestMetrics
  readonly #deadlines: Deadlines

  constructor(deps: FilterChainDeps) {
    this.#deps = deps
    const { metrics, flowControl, resources } = deps
    this.#measures = new RequestMetrics(metrics, deps.clock)
    resources.onChange(() => this.#measures.retain((resource) => resources.find(resource) !== undefined))
    this.#deadlines = new Deadlines(deps.routineClock, deps.requestTimeoutMs)
    metrics.gaugeOf('apiserver_current_inflight_requests', 'Number of requests in progress, by request kind.', ['request_kind'], () => [
      [['mutating'], flowControl.counts.mutating],
      [['readOnly'], flowControl.counts.readOnly],
    ])
  }

  /** Serves a request. Errors go to `respondWithError` with the wrapped responder, so that they are measured and audited too. */
  async run(request: ApiRequest, plain: Responder, respondWithError: (responder: Responder, error: unknown) => void): Promise<void> {
    const info = requestInfo(request.method, request.path, request.query)
    const served = this.#resourceOf(info)
    const audit = this.#deps.auditor?.begin(request, info)
    const once: RespondOnce = new RespondOnce(audit ? audit.watched(plain) : plain, (status, body) => {
      this.#measures.record(this.#measured(exchange), status, body && sizeOf(body))
      this.#deps.onResponse?.({ request, info, user: once.user, status, body })
    })
    const exchange: Exchange = { request, once, info, served, audit, arrivedMs: this.#deps.clock.monotonic(), waits: { totalMs: 0 } }
    try {
      await this.#run(exchange)
    } catch (error) {
      // After a timeout, the response has already been sent.
      if (!once.answered) respondWithError(once, error instanceof UnknownPathError && !this.#deps.knowsAllPaths() ? tooEarly() : error)
    }
  }

  stop(): void {
    this.#deadlines.close()
  }

  async #run(exchange: Exchange): Promise<void> {
    const { request, once, info, served, audit } = exchange
    const { authenticator, anonymousPaths, flowControl } = this.#deps
    const authenticated = request.user ?? authenticator.authenticate(request.credentials)
    const real = (authenticated instanceof Promise ? await authenticated : authenticated) ?? undefined
    if (!real || (real === anonymous && anonymousPaths?.has(request.path) === false)) throw unauthorized()
    if (audit && !(await audit.received(real, attributesOf(real, info, request)))) throw internalError('failed to store audit event')
    const isWatch = info.verb === 'watch'
    const isLongRunning = isWatch || longRunning.has(info.subresource)
    const cancel = isLongRunning ? undefined : this.#limitTime(exchange)
    const warnings: string[] = []
    let admitted: Admitted | undefined
    try {
      const impersonated = request.user ? undefined : this.#impersonated(request, real, info)
      const user = impersonated ? await impersonated : real
      once.user = user
      if (user !== real) audit?.impersonated(user)
      if ((isWatch || !isLongRunning) && !request.isNested) {
        once.place = flowControl.classify({ request, info, user, stored: served?.stored.cacher })
        const entering = once.place.enter()
        admitted = entering instanceof Promise ? await countWait(exchange.waits, this.#deps.clock, entering) : entering
        // The request timed out in the queue.
        if (once.answered) return
      }
      const attributes = attributesOf(user, info, request)
      const pending = this.#authorize(attributes, audit)
      if (pending) await pending
      // A WebSocket begins with a GET, but needs the same `create` verb as SPDY (KEP-4006).
      if (info.verb === 'get' && interactive.has(info.subresource)) await this.#authorize({ ...attributes, verb: 'create' })
      await this.#serve(exchange, user, warnings)
    } catch (error) {
      if (!(error instanceof StatusError)) throw error
      error.warnings = warnings
      const isRejectedByFlowControl = once.place && !admitted && !once.answered
      if (isRejectedByFlowControl) this.#measures.recordTermination(this.#measured(exchange), error.code)
      throw error
    } finally {
      cancel?.()
      admitted?.leave()
    }
  }

  /** Returns the request as the metrics count it. A request that outlives its CRD must not bring back the deleted series. */
  #measured(exchange: Exchange): Exchange {
    const info = exchange.served?.info
    return info?.typeId === 'custom' && !this.#deps.resources.find(info) ? { ...exchange, served: undefined } : exchange
  }

  #limitTime(exchange: Exchange): Cancel {
    const { request, once } = exchange
    const { clock, requestTimeoutMs } = this.#deps
    const ms = timeoutOf(request, requestTimeoutMs)
    const fail = (): void => {
      if (!once.answered) this.#measures.recordTermination(this.#measured(exchange), 504)
      once.fail(timeout('request did not complete within the allotted timeout'))
    }
    return ms < requestTimeoutMs ? clock.timer(ms, fail) : this.#deadlines.add(fail)
  }

  #authorize(attributes: Attributes, audit?: RequestAudit): Promise<void> | undefined {
    const enforce = ({ outcome, reason, error }: Decision) => {
      audit?.annotate('authorization.k8s.io/decision', outcome === 'allow' ? 'allow' : 'forbid')
      audit?.annotate('authorization.k8s.io/reason', reason)
      if (outcome === 'allow') return
      // An authorizer that failed might have allowed the request, so respond with 500 instead of 403.
      throw error === undefined ? forbiddenRequest(attributes, reason) : internalError(error)
    }
    const asked = this.#deps.authorizer.authorize(attributes)
    if (asked instanceof Promise) return asked.then(enforce)
    enforce(asked)
    return undefined
  }

  /** Returns the impersonated user, or undefined if the request does not impersonate. */
  #impersonated(request: ApiRequest, real: UserInfo, info: RequestInfo): Promise<UserInfo> | undefined {
    const names = request.credentials.headerNames
    if (!names) return undefined
    const headers = { values: (name: string) => request.headerValues(name), names: () => names.call(request.credentials) }
    if (!asksToImpersonate(headers)) return undefined
    return impersonate(real, headers, { request: attributesOf(real, info, request), authorizer: this.#deps.authorizer })
  }

  #resourceOf(info: RequestInfo): ServedResource | undefined {
    return info.isResource ? this.#deps.resources.find(info) : undefined
  }

  #serve(exchange: Exchange, user: UserInfo, warnings: string[]): Promise<void> {
    const { request, once, info, served } = exchange
    const elsewhere = this.#deps.aggregation.serve(request, once, info, user)
    if (elsewhere) return elsewhere
    const waitsForCrds = needsLatestCrds(info, served) && this.#deps.knowsAllPaths()
    return waitsForCrds ? this.#routeByLatestCrds(exchange, user, warnings) : this.#route(exchange, user, warnings)
  }

  /** Without the store, discovery lists the resources that the server knows. */
  async #routeByLatestCrds(exchange: Exchange, user: UserInfo, warnings: string[]): Promise<void> {
    const isLatest = await this.#deps.awaitLatestCrds()
    exchange.served = this.#resourceOf(exchange.info)
    try {
      await this.#route(exchange, user, warnings)
    } catch (error) {
      throw !isLatest && hasReason(error, 'NotFound') ? unconfirmedPath() : error
    }
  }

  #route({ request, once: responder, info, served, audit, waits }: Exchange, user: UserInfo, warnings: string[]): Promise<void> {
    if (!info.isResource) return this.#deps.nonResources.serve(request, responder)
    if (!served || this.#isOff(served, user) || (info.namespace !== '' && !served.info.namespaced && info.resource !== 'namespaces'))
      throw this.#unknown(info)
    // Without a namespace, a namespaced resource supports only list and watch.
    if (served.info.namespaced && info.namespace === '' && info.verb !== 'list' && info.verb !== 'watch')
      throw served.info.typeId === 'custom' || info.name !== '' ? this.#unknown(info) : wrongMethod()
    const isAbandoned = (): boolean => responder.hasTimedOut || (request.isAborted ?? request.signal.aborted)
    return this.#deps.serve({ served, info, request, responder, user, warnings, waits, isAbandoned, annotate: audit?.annotate })
  }

  #isOff({ info }: ServedResource, user: UserInfo): boolean {
    return this.#deps.resources.isHidden(info) && user.name !== ownUser
  }

  /** Returns the 404 error for an unknown resource. As upstream, only a built-in group responds with a Status body. */
  #unknown({ group }: RequestInfo): Error {
    const isBuiltin = this.#deps.resources.infos().some((info) => info.group === group && info.typeId !== 'custom')
    return isBuiltin ? unknownResource() : unknownPath()
  }
}

/** Replaces 404 during startup, which a controller would take to mean that its CRD was deleted. */
const tooEarly = () => serviceUnavailable('the request has been made before all known HTTP paths have been installed, please try again', 5)

type Count = (status: number, body?: readonly Uint8Array[]) => void

/** Sends and records only the first response, because a handler can finish after the timeout has responded. */
class RespondOnce implements Responder {
  readonly #responder: Responder
  readonly #count: Count
  readonly takeOver?: NonNullable<Responder['takeOver']>
  answered = false
  hasTimedOut = false
  /** Set once the request is classified. */
  place: Classification | undefined
  user: UserInfo | undefined

  constructor(responder: Responder, count: Count) {
    this.#responder = responder
    this.#count = count
    const { takeOver } = responder
    if (!takeOver) return
    this.takeOver = () => {
      this.#markResponded(101)
      return takeOver()
    }
  }

  #markResponded(status: number, body?: readonly Uint8Array[]): void {
    this.answered = true
    this.#count(status, body)
  }

  respond(status: number, headers: Headers, chunks: readonly Uint8Array[]): void {
    if (this.answered) return
    this.#markResponded(status, chunks)
    this.#responder.respond(status, this.place?.marked(headers) ?? headers, chunks)
  }

  stream(status: number, headers: Headers): ReturnType<Responder['stream']> {
    this.#markResponded(status)
    return this.#responder.stream(status, this.place?.marked(headers) ?? headers)
  }

  fail(error: ReturnType<typeof timeout>): void {
    this.hasTimedOut = true
    const text = new TextEncoder().encode(`${JSON.stringify(error.status)}\n`)
    // No Retry-After: the request may still take effect, and clients would send it a second time.
    this.respond(error.code, { 'content-type': 'application/json' }, [text])
  }
}

function attributesOf(user: UserInfo, info: RequestInfo, request: ApiRequest): Attributes {
  if (!info.isResource) return { user, verb: info.verb, path: info.path }
  const { group, version, resource, subresource, namespace, name } = info
  // Other verbs and subresources ignore selectors, so an authorizer must not allow them because of one.
  if (!selectingVerbs.has(info.verb) || subresource !== '')
    return { user, verb: info.verb, resource: { group, version, resource, subresource, namespace, name } }
  const fieldSelector = request.query.get('fieldSelector') || undefined
  const labelSelector = request.query.get('labelSelector') || undefined
  return { user, verb: info.verb, resource: { group, version, resource, subresource, namespace, name, fieldSelector, labelSelector } }
}

/**
 * Returns the request's timeout. ?timeout= can only shorten the server's limit, and zero is ignored. Throws BadRequest if it is invalid.
 */
function timeoutOf(request: ApiRequest, most: number): number {
  const text = request.query.get('timeout')
  if (!text) return most
  const ms = parseDurationMs(text)
  if (ms === undefined) throw badRequest(`invalid timeout specified in the request URL - time: invalid duration ${JSON.stringify(text)}`)
  return ms > 0 ? Math.min(most, ms) : most
}
