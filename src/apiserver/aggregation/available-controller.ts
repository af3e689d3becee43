/**
 * Maintains the Available condition of remote APIServices and caches their discovery data. Each API server runs its own checks, both
 * periodically and after changes.
 */
import { encodeOpenApiV2 } from '../../api/openapi/protobuf-v2.js'
import type { JsonSchema } from '../../api/openapi/type-schemas.js'
import type { APIService } from '../../api/types/apiregistration-v1.js'
import type { Service } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import type { APIResourceList } from '../../api/types/meta-v1.js'
import { hasReason, StatusError } from '../../api/status.js'
import { serviceNameLabel } from '../../api/well-known.js'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { fingerprint } from '../../base/fingerprint.js'
import type { Logger } from '../../base/logger.js'
import type { Counter, Metrics } from '../../base/metrics.js'
import { scaled } from '../../base/timeout-scale.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess, ServerLister } from '../access.js'
import type { PostStartHook } from '../bootstrap/post-start-hook.js'
import { type FailedCall, lacksCa, type SimulatedBackends } from '../simulated-backends.js'
import { partOf } from './document-part.js'
import { failedDiscovery, passed, checkService, skipped, type Availability, withAvailability } from './availability.js'
import type { RemoteDiscovery, RemoteApi, RemoteApis } from './remote-apis.js'
import { NoResponse, type RemoteServers } from './remote-server.js'
import { retried, warning } from '../../base/warning.js'

export const apiServices = { group: 'apiregistration.k8s.io', version: 'v1', resource: 'apiservices' }

export interface AvailableControllerDeps {
  readonly access: ServerAccess
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics: Metrics
  readonly remotes: RemoteApis
  readonly servers: RemoteServers
  readonly simulated: SimulatedBackends
}

const recheckMs = 30_000
const retryMs = { least: 500, most: 3_000 }
const changedMs = 50
const responseTimeoutMs = 5_000

export function availableController(deps: AvailableControllerDeps): PostStartHook {
  const controller = new AvailableController(deps)
  return { name: 'apiservice-status-remote-available-controller', start: (signal) => controller.start(signal) }
}

class AvailableController {
  readonly #deps: AvailableControllerDeps
  readonly #services: ServerLister<APIService>
  readonly #unavailable: Counter
  /** The timer for each APIService's next check, and its number of consecutive failures. */
  readonly #next = new Map<string, { cancel: Cancel; failures: number }>()
  /** These listers are created only when an APIService references a Service, because most clusters have none that does. */
  #backends: { readonly services: ServerLister<Service>; readonly slices: ServerLister<EndpointSlice> } | undefined
  #signal: AbortSignal | undefined

  constructor(deps: AvailableControllerDeps) {
    this.#deps = deps
    const { access, metrics, remotes } = deps
    this.#services = access.lister<APIService>(apiServices)
    this.#unavailable = metrics.counter(
      'aggregator_unavailable_apiservice_total',
      'Number of times that an APIService was marked unavailable, by name and reason.',
      ['name', 'reason'],
    )
    metrics.gaugeOf('aggregator_unavailable_apiservice', 'Whether the APIService is unavailable (1) or available (0).', ['name'], () => {
      const unavailable = new Set(remotes.all.filter(({ isAvailable }) => !isAvailable).map(({ name }) => name))
      return this.#services.list().map(({ metadata: { name = '' } }) => [[name], Number(unavailable.has(name))])
    })
  }

  async start(signal: AbortSignal): Promise<void> {
    this.#signal = signal
    signal.addEventListener('abort', () => this.#stop(), { once: true })
    await this.#services.synced()
    this.#services.onChange((name, service, old) => {
      this.#follow()
      if (service?.spec?.service) this.#scheduleCheck(name, changedMs)
      else if (old?.spec?.service) this.#forget(name)
    })
    this.#follow()
    for (const { name } of this.#deps.remotes.all) this.#scheduleCheck(name, 0)
  }

  #follow(): void {
    const { remotes, access } = this.#deps
    remotes.set(this.#services.list())
    if (this.#backends || remotes.all.length === 0) return
    const services = access.lister<Service>(resources.services)
    const slices = access.lister<EndpointSlice>(resources.endpointSlices)
    this.#backends = { services, slices }
    const changed = (namespace: string | undefined, name: string | undefined) => {
      for (const api of remotes.all)
        if (api.service.namespace === namespace && api.service.name === name) this.#scheduleCheck(api.name, changedMs)
    }
    services.onChange((_, service, old) => changed((service ?? old)?.metadata.namespace, (service ?? old)?.metadata.name))
    slices.onChange((_, slice, old) => changed((slice ?? old)?.metadata.namespace, serviceOf(slice ?? old)))
  }

  #scheduleCheck(name: string, afterMs: number): void {
    if (this.#signal?.aborted) return
    const known = this.#next.get(name)
    known?.cancel()
    const cancel = this.#deps.clock.timer(afterMs, () => void this.#check(name))
    this.#next.set(name, { cancel, failures: known?.failures ?? 0 })
  }

  async #check(name: string): Promise<void> {
    const api = this.#deps.remotes.all.find((each) => each.name === name)
    const service = this.#services.get(name)
    if (!api || !service) return this.#forget(name)
    const availability = await this.#probe(api).catch((error: unknown) => failedDiscovery(messageOf(error)))
    if (this.#signal?.aborted) return
    const isGood = (await this.#write(service, availability)) && availability === passed
    const known = this.#next.get(name)
    if (!known) return
    known.failures = isGood ? 0 : known.failures + 1
    this.#scheduleCheck(name, isGood ? recheckMs : Math.min(retryMs.most, retryMs.least * 2 ** Math.min(known.failures, 10)))
  }

  async #probe(api: RemoteApi): Promise<Availability> {
    const behind = this.#backends
    if (!behind) return failedDiscovery('the Service has not been checked yet')
    await Promise.all([behind.services.synced(), behind.slices.synced()])
    const { namespace, name } = api.service
    const slices = behind.slices.list(namespace).filter((slice) => serviceOf(slice) === name)
    const unavailable = checkService(api, behind.services.get(`${namespace}/${name}`), slices)
    if (unavailable) return this.#explained(api, unavailable, undefined)
    try {
      this.#deps.remotes.setDiscovery(api, await this.#discover(api))
      return passed
    } catch (error) {
      const availability = failedDiscovery(messageOf(error))
      if (error instanceof NoResponse) return this.#explained(api, availability, error.endpoint)
      // Only Services of type ClusterIP have had their endpoints checked above.
      return error instanceof StatusError ? this.#explained(api, availability, undefined) : availability
    }
  }

  async #explained(api: RemoteApi, availability: Availability, endpoint: FailedCall['endpoint']): Promise<Availability> {
    const { simulated, remotes } = this.#deps
    const call = { service: api.service, endpoint, error: availability.message, lacksCa: !api.insecure && lacksCa(api.authority) }
    const explained = await simulated.explain(call)
    if (!explained) return availability
    if (!explained.isSkipped) return { ...availability, message: `${availability.message}. ${explained.text}` }
    remotes.setDiscovery(api, { resources: [] })
    return skipped(explained.text)
  }

  async #discover(api: RemoteApi): Promise<RemoteDiscovery> {
    const { servers, remotes } = this.#deps
    const path = `apis/${api.group}/${api.version}`
    const list = (await servers.read(api, `/${path}`, scaled(responseTimeoutMs))) as Partial<APIResourceList>
    // Older servers have no OpenAPI v3, which is not an error.
    const index = (await servers.read(api, '/openapi/v3', scaled(responseTimeoutMs)).catch(() => ({}))) as {
      paths?: Record<string, { serverRelativeURL?: string }>
    }
    const openApiUrl = index.paths?.[path]?.serverRelativeURL
    const known = remotes.discoveryOf(api)
    // The URL has a hash of the content.
    const isSame = openApiUrl !== undefined && known?.openApiUrl === openApiUrl
    const documentPart = (isSame && known?.documentPart) || (await this.#documentPart(api).catch(() => undefined))
    return { resources: list.resources ?? [], ...(openApiUrl ? { openApiUrl } : {}), ...(documentPart ? { documentPart } : {}) }
  }

  async #documentPart(api: RemoteApi): Promise<RemoteDiscovery['documentPart']> {
    const part = partOf((await this.#deps.servers.read(api, '/openapi/v2', scaled(responseTimeoutMs))) as JsonSchema, api)
    // Throw now if this part cannot be encoded as protobuf, so that it cannot break the merged document.
    encodeOpenApiV2({ ...part })
    const text = JSON.stringify(part)
    return { hash: fingerprint(text), text }
  }

  /** Updates the Available condition. Returns false if the write must be retried. */
  async #write(service: APIService, availability: Availability): Promise<boolean> {
    const { access, clock, logger } = this.#deps
    const conditions = withAvailability(service, availability, clock.now())
    if (!conditions) return true
    const name = service.metadata.name ?? ''
    try {
      await access.client.resource<APIService>(apiServices).updateStatus({ ...service, status: { ...service.status, conditions } })
      if (availability.status === 'False') this.#unavailable.inc([name, availability.reason])
      logger.info('APIService availability changed', {
        name,
        available: availability.status,
        reason: availability.reason,
        message: availability.message,
      })
      return true
    } catch (error) {
      // Another API server may have updated the APIService, or it may have been deleted.
      if (!hasReason(error, 'Conflict') && !hasReason(error, 'NotFound'))
        logger.warn(warning('Failed to update the APIService status', retried), { name, error: messageOf(error) })
      return false
    }
  }

  #forget(name: string): void {
    this.#next.get(name)?.cancel()
    this.#next.delete(name)
    this.#unavailable.forget(([each]) => each === name)
  }

  #stop(): void {
    for (const name of [...this.#next.keys()]) this.#forget(name)
  }
}

function serviceOf(slice: EndpointSlice | undefined): string | undefined {
  return slice?.metadata.labels?.[serviceNameLabel]
}
