/**
 * Sends requests as a client without retries would, and derives from them whether the API is down. It sends one at a time. Writes of one
 * object wait for each other, so overlapping ones would time out in their own queue while the API serves all other clients.
 */
import { type Clock, microTimestamp } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { within } from '../../base/within.js'
import type { Client, TransportRequest, TransportResponse } from '../../client/client.js'
import type { ApiView, ProbeSample } from '../model.js'
import { responseError } from './response-error.js'

const leaseName = 'quorate-dashboard-probe'
const leasePath = `/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${leaseName}`
const timeoutMs = 3_000
const slowMs = 500
const keptMs = 65_000

export interface ApiProbeOptions {
  readonly client: Client
  readonly clock: Clock
  /** Only a cluster of `quorate up` is written to. */
  readonly mayWrite: boolean
  onSample(sample: ProbeSample): void
  onRecovery(): void
}

export class ApiProbe {
  view: ApiView
  samples: readonly ProbeSample[] = []
  readonly #options: ApiProbeOptions
  readonly #closing = new AbortController()
  /** Reading an object needs the store, so it reveals a lost quorum. `/readyz` is the fallback if the user lacks permission to read it. */
  #readPath = '/api/v1/namespaces/kube-system'
  readonly #running: Promise<void>
  /** The start of the first request that has failed since the last response. */
  #failingSinceMs: number | undefined

  constructor(options: ApiProbeOptions) {
    this.#options = options
    this.view = { state: 'connecting', sinceMs: options.clock.now() }
    this.#running = this.#run()
  }

  async close(): Promise<void> {
    const { client, mayWrite } = this.#options
    this.#closing.abort()
    if (mayWrite && this.view.state === 'available') {
      // A write that is still in flight would create the Lease again.
      await this.#running
      await this.#send({ method: 'DELETE', path: leasePath })
    }
    await client.close()
  }

  async #run(): Promise<void> {
    const { clock, mayWrite } = this.#options
    const { signal } = this.#closing
    while (!signal.aborted) {
      const nextAtMs = clock.monotonic() + (mayWrite ? 400 : 1_000)
      await this.#probe()
      await clock.sleep(Math.max(0, nextAtMs - clock.monotonic()), signal).catch(() => undefined)
    }
  }

  async #probe(): Promise<void> {
    const { clock, onSample } = this.#options
    const atMs = clock.now()
    const request = this.#request(atMs)
    const result = await this.#send(request)
    if (this.#closing.signal.aborted) return
    const status = typeof result === 'string' ? undefined : result.status
    if (status === 403 && request.method === 'GET' && request.path !== '/readyz') {
      this.#readPath = '/readyz'
      return
    }
    const error = typeof result === 'string' ? result : result.status < 300 ? undefined : responseError(result)
    const tookMs = clock.now() - atMs
    const sample: ProbeSample = { atMs, tookMs, outcome: error ? 'failed' : tookMs >= slowMs ? 'slow' : 'ok', error }
    this.samples = [...this.samples.filter((each) => each.atMs > atMs - keptMs), sample]
    // A server that rejects the request is still available, unless it rejects the credentials.
    if (status !== undefined && status < 500 && status !== 401) this.#answered()
    else this.#failed(atMs, error ?? '')
    onSample(sample)
  }

  /** Returns the response or the error's text. A request that times out is canceled, even if it is still connecting. */
  async #send(request: TransportRequest): Promise<TransportResponse | string> {
    const { client, clock } = this.#options
    const abandoned = new AbortController()
    try {
      const response = client.raw({ ...request, timeoutMs, signal: abandoned.signal })
      return await within(clock, timeoutMs, response, `no response within ${timeoutMs / 1000} s`)
    } catch (error) {
      abandoned.abort(error)
      return messageOf(error)
    }
  }

  #request(nowMs: number): TransportRequest {
    if (!this.#options.mayWrite) return { method: 'GET', path: this.#readPath }
    const lease = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: leaseName },
      spec: { renewTime: microTimestamp(nowMs) },
    }
    return {
      method: 'PATCH',
      path: `${leasePath}?fieldManager=quorate-dashboard&force=true`,
      headers: { 'content-type': 'application/apply-patch+yaml' },
      body: new TextEncoder().encode(JSON.stringify(lease)),
    }
  }

  #answered(): void {
    this.#failingSinceMs = undefined
    if (this.view.state === 'available') return
    this.view = { state: 'available', sinceMs: this.#options.clock.now() }
    this.#options.onRecovery()
  }

  /** One failed request is normal in a failover. */
  #failed(atMs: number, error: string): void {
    if (this.#failingSinceMs === undefined) this.#failingSinceMs = atMs
    else this.view = { state: 'down', sinceMs: this.#failingSinceMs, error }
  }
}
