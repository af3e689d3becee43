/**
 * Assembles the API server from its parts and handles its requests. It does not depend on a transport: it takes a request and writes the
 * response as bytes. The code in http/ serves it over the network, and tests and components in the same process call it directly.
 */
import type { ResourceInfo } from '../api/kinds.js'
import type { Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import { joinHostPort } from '../base/host-port.js'
import type { Logger } from '../base/logger.js'
import { Metrics } from '../base/metrics.js'
import type { Random } from '../base/random.js'
import { within } from '../base/within.js'
import { hasReason, internalError, StatusError, serviceUnavailable, timeout } from '../api/status.js'
import type { Client, Transport } from '../client/client.js'
import { queueMetrics, requestMetrics } from '../client/client-metrics.js'
import { restClient } from '../client/rest-client.js'
import { UnreadableValueError } from '../storage/encryption/transformer.js'
import { type Store, StoreUnavailableError } from '../storage/store.js'
import type { ServerAccess } from './access.js'
import { measuredAuthenticator, measuredAuthorizer } from './access-metrics.js'
import { permissiveSimulation } from '../api/simulation.js'
import { scaled } from '../base/timeout-scale.js'
import { SimulatedBackends, type SimulationOptions } from './simulated-backends.js'
import { Aggregation } from './aggregation/aggregation.js'
import type { RemoteServers } from './aggregation/remote-server.js'
import { Auditor, type AuditOptions } from './audit/auditor.js'
import type { AdmissionChoice } from './admission/plugins.js'
import type { WebhookCaller } from './admission/webhooks/caller.js'
import type { UserInfo } from './authn/authenticator.js'
import type { Decision } from './authz/authorizer.js'
import { openIdDocuments } from './authn/service-account/discovery.js'
import type { AuthenticationInfo } from './bootstrap/authentication-info.js'
import type { PostStartHook } from './bootstrap/post-start-hook.js'
import type { ServerAddress } from './bootstrap/server-endpoints.js'
import { addBuiltinResources, type CacherDeps } from './builtin-resources.js'
import { type Cacher, CacheStoppedError } from './cacher/cacher.js'
import { Freshness } from './cacher/freshness.js'
import { CustomResources, definitions } from './crd/custom-resources.js'
import { followingCrdUpdates } from './crd/follow-updates.js'
import { latestCrds } from './crd/latest-crds.js'
import {
  type AllocationOptions,
  type AuthenticationOptions,
  type AuthorizerChoice,
  choicesOf,
  defaultAdmission,
  defaultAllocators,
  defaultAuthenticators,
  defaultAuthorizers,
  defaultStrategies,
  postStartHooks,
  virtualResources,
} from './defaults.js'
import { sharedLeases } from './event-leases.js'
import { FaultInjector, type Serve } from './faults/injector.js'
import { FilterChain, type SentResponse } from './filter-chain.js'
import { fencedHealth, respondFenced, type ServingFence } from './lifecycle/fenced.js'
import { rejectDuringShutdown } from './lifecycle/reject-during-shutdown.js'
import { flowControlOf } from './flowcontrol/flow-control-of.js'
import type { FlowControl } from './flowcontrol/flow-control.js'
import type { ApiRequest, Responder } from './handler.js'
import { Health, sharedCheck } from './health.js'
import { type Caller, inProcessTransport } from './in-process-transport.js'
import { zPages } from './diagnostics/z-pages.js'
import { NonResources } from './non-resources.js'
import { AdmissionChain } from './registry/admission-chain.js'
import { type Compression, OpenApi } from './openapi.js'
import { Pacer } from './registry/pacer.js'
import { ObjectStore } from './registry/object-store.js'
import type { RestRequest } from './rest/context.js'
import { type Connector, dispatch } from './rest/dispatch.js'
import { respondStatus } from './rest/respond.js'
import { Resources } from './resources.js'
import { serverAccess } from './server-access.js'
import { type ComponentProbes, componentStatuses } from './virtual/component-statuses.js'
import type { FallbackApi } from './aggregation/fallback-api.js'
import { withMlDsaGates } from './registry/certificates/ml-dsa-gates.js'
import { forbidPrivileged } from './registry/core/privileged-containers.js'
import { cacheSyncStep, checkNamesOf } from './bootstrap/startup-checks.js'
import { retried, warning } from '../base/warning.js'

export interface ApiServerOptions {
  readonly store: Store
  /** Stops the server from serving a store that has been replaced. */
  readonly fence?: ServingFence
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Runs a function after the pending work in the event loop, typically with setImmediate. */
  readonly defer: (fn: () => void) => void
  readonly authentication: AuthenticationOptions
  /** --authorization-mode */
  readonly authorizationModes?: readonly string[]
  /** Replaces `authorizationModes` with named authorizers (--authorization-config), which can include external ones. */
  readonly authorizers?: readonly AuthorizerChoice[]
  readonly admission?: AdmissionChoice
  readonly allocation: AllocationOptions
  readonly limits: {
    readonly maxRequestsInFlight: number
    readonly maxMutatingRequestsInFlight: number
    readonly maxRequestBytes: number
    readonly requestTimeoutMs: number
    /** The minimum duration of a watch without timeoutSeconds (--min-request-timeout). Defaults to 1800. */
    readonly minRequestTimeoutSeconds?: number
    /** --enable-priority-and-fairness; default true. */
    readonly priorityAndFairness?: boolean
  }
  /** Selects the built-in resources that clients see (--runtime-config). Defaults to all. */
  readonly isServed?: (info: ResourceInfo) => boolean
  /** --disable-pod-subresources */
  readonly disabledPodSubresources?: readonly string[]
  /** Returns whether a feature gate is enabled (--feature-gates). Without it, every gate has its default. */
  readonly isEnabled?: (gate: string) => boolean
  /** How long after startup /livez ignores unfinished post-start hooks (--livez-grace-period). */
  readonly livezGraceMs?: number
  /** The server's advertised address. */
  readonly self: ServerAddress
  readonly reconcileEndpoints?: boolean
  readonly identity?: { readonly name: string; readonly hostname: string }
  /** See `ServerAccess.routingHost`. */
  readonly routingHost?: string | undefined
  readonly authenticationInfo?: AuthenticationInfo
  readonly eventTtlSeconds?: number
  /** Is set if the store is etcd, which limits the size of objects itself. Other stores get etcd's default limit. */
  readonly storeLimitsSize?: boolean | undefined
  readonly isRaisedForJson?: Store['isRaisedForJson']
  /** If false, validation rejects privileged containers. Defaults to true. */
  readonly allowPrivileged?: boolean
  /** The reported version, such as "v1.36.0+quorate.0.1.0". */
  readonly gitVersion: string
  readonly platform: string
  /** The flag values for /flagz. A server without a command line does not serve that path. */
  readonly flags?: Readonly<Record<string, string>>
  /** The metrics registry. Defaults to a new one. */
  readonly metrics?: Metrics
  /** Compresses the cached OpenAPI documents. */
  readonly compression?: Compression
  /** Serves pods/log, exec and the like. */
  readonly connect?: (access: ServerAccess) => Connector
  /** Reaches aggregated API servers; without it their groups are not served. */
  readonly aggregate?: (access: ServerAccess) => RemoteServers
  /** Returns the APIs that the server provides until an APIService claims them. */
  readonly fallbackApis?: (access: ServerAccess) => readonly FallbackApi[]
  /** Calls admission and conversion webhooks. If it is undefined, no webhook is called. */
  readonly webhooks?: WebhookCaller
  /** Configures the handling of webhooks and aggregated APIs whose pods are simulated. */
  readonly simulation?: SimulationOptions
  /** The checks behind `kubectl get componentstatuses`. Defaults to none. */
  readonly componentProbes?: ComponentProbes
  /** Enables audit logging. */
  readonly audit?: AuditOptions
  /** Serves the FaultRule resource and applies its rules. */
  readonly faults?: boolean
  /** Wraps the handler of every authorized request for a resource. */
  readonly intercept?: ((rest: RestRequest, serve: Serve) => Promise<void>) | undefined
  readonly onResponse?: ((response: SentResponse) => void) | undefined
  /** Times the periodic work that no client has asked for, so that a test cluster can skip it while it is idle. Defaults to `clock`. */
  readonly routineClock?: Clock
}

/** How long a successful store check is cached. Each load balancer and probe polls every second. */
const storeCheckHoldsMs = 900

const apiserverUser: UserInfo = { name: 'system:apiserver', groups: ['system:masters', 'system:authenticated'] }

export class ApiServer {
  readonly access: ServerAccess
  readonly resources: Resources
  readonly health = new Health()
  readonly metrics: Metrics
  readonly cacherDeps: CacherDeps
  readonly objects: ObjectStore
  readonly faults: FaultInjector | undefined
  /** Replaces the authorizer chain. Throws a QuorateError for a mode that was not enabled at startup. */
  readonly setAuthorizers: (choices: readonly AuthorizerChoice[]) => void
  readonly #options: ApiServerOptions
  readonly #chain: FilterChain
  readonly #hooks: PostStartHook[]
  /** The hooks that register additional paths, for CRDs and aggregated APIs. */
  readonly #pathHooks: readonly PostStartHook[]
  readonly #abort = new AbortController()
  /** The retry delay that all startup tasks share while they wait for the store. */
  #pause: Promise<void> | undefined
  readonly #synced: () => Promise<void>
  readonly #stopAuthorization: () => void
  /** The finished steps of startup: the cache sync and the hooks. */
  readonly #stepsDone = new Set<string>()
  readonly #flowControl: FlowControl
  #retiring: Promise<void> | undefined
  #rejectsRequests = false
  #stopping = false

  constructor(options: ApiServerOptions) {
    this.#options = options
    this.resources = new Resources(options.isServed)
    this.metrics = options.metrics ?? new Metrics()
    const { store, clock, random, logger, defer, limits, intercept, routineClock = clock } = options
    this.cacherDeps = { store, freshness: new Freshness(store), clock: routineClock, logger, defer }
    const serverAddress = joinHostPort(options.self.ip, options.self.port)
    const loopback = requestMetrics(this.metrics, clock)(this.transport(apiserverUser), serverAddress)
    let client: Client | undefined
    const access = serverAccess(
      this.resources,
      () => (client ??= restClient(loopback, { userAgent: 'kube-apiserver' })),
      options.routingHost,
    )
    this.access = access
    const deps = { access, clock, random }
    const allocators = defaultAllocators(deps, store, options.allocation)
    const strategies = withMlDsaGates(defaultStrategies(deps, allocators, options.eventTtlSeconds), options.isEnabled)
    addBuiltinResources(
      this.resources,
      options.allowPrivileged === false ? forbidPrivileged(strategies) : strategies,
      this.cacherDeps,
      options.disabledPodSubresources,
    )
    // The parts below must follow the resources, because they use their listers immediately.
    const authentication = defaultAuthenticators(options.authentication, { ...deps, metrics: this.metrics, logger })
    const authorization = defaultAuthorizers(options.authorizers ?? choicesOf(options.authorizationModes ?? ['AlwaysAllow']), {
      access,
      decided: decisionCounter(this.metrics),
    })
    this.setAuthorizers = (choices) => authorization.replace(choices)
    const { authorizer } = authorization
    const simulated = new SimulatedBackends(access, options.simulation)
    // Every user can read /readyz, so this is how `quorate doctor` learns that such webhooks reject nothing.
    if (options.simulation?.permissive) this.health.add({ name: permissiveSimulation, check: () => undefined }, 'readyz')
    const admission = new AdmissionChain(
      defaultAdmission(
        { ...deps, authorizer, simulated, resources: this.resources, ...(options.webhooks ? { webhooks: options.webhooks } : {}) },
        authorization.rbac,
        options.admission,
      ),
    )
    this.objects = new ObjectStore({
      clock,
      random,
      admission,
      leaseFor: sharedLeases(store, clock),
      storeLimitsSize: options.storeLimitsSize,
      isRaisedForJson: options.isRaisedForJson,
    })
    const virtual = virtualResources(deps, authentication, authorizer)
    const watchSecondsMin = limits.minRequestTimeoutSeconds ?? 1800
    const rest = {
      objects: this.objects,
      store,
      clock,
      routineClock,
      random,
      defer,
      authorizer,
      watchSecondsMin,
    }
    const connect = options.connect?.(this.access)
    const observed = new Map([['/componentstatuses', componentStatuses(options.componentProbes ?? {}, clock)]])
    const dispatched = { rest, virtual, observed, ...(connect ? { connect } : {}) }
    const { issuers: [issuer = ''] = [], jwksUri = `https://${serverAddress}/openid/v1/jwks` } =
      options.authentication.serviceAccounts ?? {}
    const flow = flowControlOf({ access, clock, routineClock, random, logger, metrics: this.metrics }, limits)
    this.#flowControl = flow.control
    const aggregation = new Aggregation(
      { access, clock, logger, simulated, metrics: this.metrics },
      options.aggregate?.(access),
      options.authentication.requestHeader,
      options.fallbackApis?.(access),
    )
    const clientAs = (user: UserInfo): Client => restClient(this.transportOf({ user, isNested: true }), { userAgent: 'competing-writer' })
    const faults = options.faults ? new FaultInjector({ access, clock, random, logger, clientAs, resources: this.resources }) : undefined
    this.faults = faults
    const awaitLatestCrds = latestCrds({
      clock,
      refresh: async () => this.resources.find(definitions)?.stored.cacher.fresh(),
      serveCached: () => custom.serveCached(),
    })
    const handle = followingCrdUpdates(this.resources, awaitLatestCrds, (request) => dispatch(request, dispatched))
    const withFaults: Serve = faults ? (request) => faults.serve(request, handle) : handle
    const serve: Serve = intercept ? (request) => intercept(request, withFaults) : withFaults
    this.#chain = new FilterChain({
      aggregation,
      authenticator: measuredAuthenticator(authentication.authenticator, this.metrics, clock),
      ...(options.authentication.anonymousPaths ? { anonymousPaths: options.authentication.anonymousPaths } : {}),
      authorizer: measuredAuthorizer(authorizer, this.metrics, clock),
      flowControl: flow.control,
      resources: this.resources,
      clock,
      routineClock,
      metrics: this.metrics,
      requestTimeoutMs: limits.requestTimeoutMs,
      knowsAllPaths: () => this.#pathHooks.every(({ name }) => this.#stepsDone.has(name)),
      awaitLatestCrds,
      ...(options.audit ? { auditor: new Auditor(options.audit, { clock, random, metrics: this.metrics }) } : {}),
      serve: (request) => serve(Object.assign(request, { pacer: new Pacer(rest) })),
      onResponse: options.onResponse,
      nonResources: new NonResources({
        resources: this.resources,
        health: this.health,
        metrics: this.metrics,
        gitVersion: options.gitVersion,
        platform: options.platform,
        openApi: new OpenApi({
          remotes: aggregation.remotes,
          resources: this.resources,
          gitVersion: options.gitVersion,
          ...(options.compression ? { compression: options.compression } : {}),
        }),
        pages: flow.pages,
        zPages: zPages({
          component: 'apiserver',
          clock: options.clock,
          flags: options.flags,
          version: options.gitVersion,
          paths: ['/healthz', '/livez', '/metrics', '/readyz', '/version'],
        }),
        remotes: aggregation.remotes,
        serverAddress,
        buildDate: '2026-01-01T00:00:00Z',
        openId: openIdDocuments(issuer, jwksUri, authentication.keys),
      }),
    })
    // All caches must sync before the server is ready, because a check against an empty cache would not be enforced.
    this.#synced = async () => void (await Promise.all([authorization.synced(), access.synced()]))
    this.#stopAuthorization = () => authorization.stop()
    const call = options.webhooks ?? (() => Promise.reject(new Error('this API server is not configured to call webhooks')))
    const custom: CustomResources = new CustomResources({
      ...deps,
      call,
      simulated,
      resources: this.resources,
      cacherDeps: this.cacherDeps,
      logger,
      observeQueue: queueMetrics(this.metrics, clock),
    })
    this.#pathHooks = [custom.hook(), ...aggregation.hooks]
    this.#hooks = [
      ...this.#pathHooks,
      ...flow.hooks,
      ...(faults ? [faults.hook()] : []),
      ...postStartHooks({
        access: this.access,
        store,
        clock: routineClock,
        logger,
        serviceCidrs: options.allocation.serviceCidrs,
        self: options.self,
        ...allocators,
        authenticationInfo: options.authenticationInfo ?? {},
        ...(options.reconcileEndpoints === undefined ? {} : { reconcileEndpoints: options.reconcileEndpoints }),
        ...(options.identity && options.isEnabled?.('APIServerIdentity') !== false ? { identity: options.identity } : {}),
      }),
    ]
    this.#addHealthChecks()
    this.#addMetrics()
    options.fence?.onChange(() => {
      if (options.fence?.reason !== undefined) void this.finish()
    })
  }

  /** Runs the post-start hooks; resolves when the server is ready. Rejects with the first hook that fails. */
  async start(): Promise<void> {
    await this.#retryUntilStoreReady(this.#synced)
    this.#stepsDone.add(cacheSyncStep)
    await Promise.all(
      this.#hooks.map(async (hook) => {
        await this.#retryUntilStoreReady(() => hook.start(this.#abort.signal))
        this.#stepsDone.add(hook.name)
      }),
    )
    // The authorizers must see the default roles before the first requests arrive.
    await this.catchUp()
  }

  /** Resolves when the server's caches, and so its authorizers and admission plugins, have seen every acknowledged write. */
  async catchUp(): Promise<void> {
    // A cache that replaces a stopped one starts from the store, so it needs no wait.
    const ignoreStopped = (error: unknown): void => {
      if (!(error instanceof CacheStoppedError)) throw error
    }
    await Promise.all(this.#cachers().map((cacher) => this.#retryUntilStoreReady(() => cacher.fresh().catch(ignoreStopped))))
  }

  /** A starting server waits for a store that is unavailable. It also waits for an unreadable object, so that a client can delete it. */
  async #retryUntilStoreReady(work: () => Promise<void>): Promise<void> {
    const { clock, logger } = this.#options
    for (;;) {
      try {
        return await work()
      } catch (error) {
        const isUnreadable = error instanceof UnreadableValueError
        if (this.#abort.signal.aborted || !(isUnreadable || storeReasons.some((reason) => hasReason(statusOf(error), reason)))) throw error
        if (!this.#pause) {
          logger.warn(warning(isUnreadable ? unreadableAdvice : 'Waiting for the store to become available', retried), {
            error: messageOf(error),
          })
          this.#pause = clock.sleep(storeRetryMs, this.#abort.signal).finally(() => (this.#pause = undefined))
        }
        await this.#pause
      }
    }
  }

  handle(request: ApiRequest, responder: Responder): void {
    const { fence } = this.#options
    const pending = fence?.pending()
    if (pending) return void pending.then(() => this.handle(request, responder))
    if (fence?.reason !== undefined) return respondFenced(request, responder, fence.reason)
    if (this.#rejectsRequests && rejectDuringShutdown(request, responder)) return
    void this.#chain.run(request, responder, (measured, error) => this.#respondError(request, measured, error))
  }

  /** Returns the status code of a health path, for probes from the same process. */
  async healthStatus(path: string): Promise<number> {
    const { fence } = this.#options
    await fence?.pending()
    const answer = fence?.reason === undefined ? await this.health.answer(path) : fencedHealth(path, fence.reason)
    return answer?.status ?? 404
  }

  /** Returns an in-process transport that acts as the given user. */
  transport(user: UserInfo): Transport {
    return this.transportOf({ user })
  }

  /** Returns an in-process transport for any caller, including one that must authenticate. */
  transportOf(caller: Caller | (() => Caller)): Transport {
    return inProcessTransport((request, responder) => this.handle(request, responder), caller, this.#options.limits)
  }

  /** Begins the shutdown. /readyz fails and the hooks release their leases, but requests are still served. */
  retire(): Promise<void> {
    this.#retiring ??= Promise.allSettled(this.#hooks.map(async (hook) => hook.stop?.())).then(() => undefined)
    return this.#retiring
  }

  /** Starts rejecting new requests with 429, so that clients retry on another server. */
  rejectNewRequests(): void {
    this.#rejectsRequests = true
  }

  /** Ends every watch; resolves when no other request is under way. */
  finish(): Promise<void> {
    for (const cacher of this.#cachers()) cacher.endWatches()
    return this.#flowControl.idle()
  }

  /** Stops the server. The hooks first release their leases, unless `crash` is set. */
  async stop(how: { crash?: boolean } = {}): Promise<void> {
    if (this.#stopping) return
    this.#stopping = true
    if (!how.crash) await this.retire()
    this.#abort.abort()
    this.#stopAuthorization()
    for (const { stored } of this.resources.all()) stored.cacher.stop()
    this.#chain.stop()
  }

  #respondError(request: ApiRequest, responder: Responder, error: unknown): void {
    // A client in this process would otherwise keep waiting for the response.
    if (request.signal.aborted) return request.disconnect()
    const status = this.#stepsDone.has(cacheSyncStep) ? statusOf(error) : statusBeforeSync(error)
    if (status.code >= 500 && !(error instanceof StatusError))
      this.#options.logger.error('Request failed', { method: request.method, path: request.path, error: messageOf(error) })
    respondStatus(responder, status, request.credentials.header('accept'))
  }

  #addHealthChecks(): void {
    const { store, clock, livezGraceMs = 0 } = this.#options
    const startedAtMs = clock.monotonic()
    this.health.add({ name: 'ping', check: () => undefined }, 'healthz', 'livez', 'readyz')
    this.health.add({ name: 'log', check: () => undefined }, 'healthz', 'livez', 'readyz')
    this.health.add(
      { name: 'etcd', check: sharedCheck(clock, storeCheckHoldsMs, () => within(clock, scaled(2_000), store.ping())) },
      'healthz',
      'livez',
      'readyz',
    )
    for (const step of [cacheSyncStep, ...this.#hooks.map(({ name }) => name)]) {
      const check = () => {
        if (!this.#stepsDone.has(step)) throw new Error('not finished')
      }
      const live = () => {
        if (clock.monotonic() - startedAtMs >= livezGraceMs) check()
      }
      if (step === cacheSyncStep) this.health.add({ name: 'informer-sync', check }, 'readyz')
      for (const name of checkNamesOf(step)) {
        this.health.add({ name, check }, 'healthz', 'readyz')
        this.health.add({ name, check: live }, 'livez')
      }
    }
    const check = () => {
      if (this.#retiring || this.#stopping) throw new Error('process is shutting down')
    }
    this.health.add({ name: 'shutdown', check }, 'readyz')
  }

  /** Returns the watch caches that have started. */
  #cachers(): Cacher[] {
    return [...new Set([...this.resources.all()].map(({ stored }) => stored.cacher))].filter((cacher) => cacher.started)
  }

  #addMetrics(): void {
    const cachers = () => [...new Set([...this.resources.all()].map(({ stored }) => stored))].filter(({ cacher }) => cacher.started)
    this.metrics.gaugeOf('apiserver_storage_objects', 'Number of stored objects.', ['resource'], () =>
      cachers().map(({ info, cacher }) => [[info.group ? `${info.resource}.${info.group}` : info.resource], cacher.size]),
    )
    const watches = ['component', 'group', 'resource', 'scope', 'subresource', 'verb', 'version']
    this.metrics.gaugeOf('apiserver_longrunning_requests', 'Number of open watches.', watches, () =>
      cachers().map(({ info, cacher }) => [['apiserver', info.group, info.resource, '', '', 'WATCH', info.version], cacher.watcherCount]),
    )
    this.metrics.gaugeOf('apiserver_watch_shards_total', 'Number of open watches with a shard selector.', ['group', 'resource'], () =>
      cachers()
        .filter(({ cacher }) => cacher.shardedWatcherCount > 0)
        .map(({ info, cacher }) => [[info.group, info.resource], cacher.shardedWatcherCount]),
    )
    this.metrics.gaugeOf(
      'apiserver_watch_cache_resource_version',
      'Current resource version of the watch cache, by resource.',
      ['group', 'resource'],
      () => cachers().map(({ info, cacher }) => [[info.group, info.resource], cacher.revision]),
    )
  }
}

function decisionCounter(metrics: Metrics): (choice: AuthorizerChoice) => (decision: Decision) => void {
  const help = 'Number of requests that an authorizer allowed or denied, by authorizer.'
  const decisions = metrics.counter('apiserver_authorization_decisions_total', help, ['decision', 'name', 'type'])
  return ({ name, type }) => {
    const [allowed, denied] = [decisions.of(['allowed', name, type]), decisions.of(['denied', name, type])]
    return ({ outcome }) => (outcome === 'allow' ? allowed() : denied())
  }
}

/** The Status reasons for an unavailable or slow store. */
const storeReasons = ['ServiceUnavailable', 'Timeout'] as const
const storeRetryMs = 500
/** etcd's error for a write while the alarm NOSPACE is active. People and the doctor search for these words. */
const noSpace = 'etcdserver: mvcc: database space exceeded'
const unreadableAdvice =
  'Cannot decrypt a stored object. Restore its key, or delete it with the option ignoreStoreReadErrorWithClusterBreakingPotential'

/** Roles, service accounts and bootstrap tokens come from the store. Before they are loaded, a denial says nothing about the client. */
function statusBeforeSync(error: unknown): StatusError {
  const status = statusOf(error)
  if (status.code !== 401 && status.code !== 403) return status
  return serviceUnavailable('the API server is starting and has not loaded its data from the store yet')
}

/** Converts any error to a StatusError. An unexpected error becomes an InternalError with its message. */
function statusOf(error: unknown): StatusError {
  if (error instanceof StatusError) return error
  if (!(error instanceof StoreUnavailableError)) return internalError(messageOf(error))
  if (error.unknownOutcome) return timeout(`the store did not respond: ${error.message}`)
  if (error.message.includes(noSpace)) return serviceUnavailable(`the store is full and rejects writes: ${noSpace}`)
  return serviceUnavailable(`the store cannot be reached: ${error.message}`)
}
