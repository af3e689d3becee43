/** Scrapes the resource usage of every kubelet once per --metric-resolution. */
import type { Node } from '../api/types/core-v1.js'
import { endpointOfNode } from '../apiserver/kubelet-connector/kubelet-endpoint.js'
import type { Cancel, Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import type { Logger } from '../base/logger.js'
import { scaled } from '../base/timeout-scale.js'
import { retried, warning } from '../base/warning.js'
import type { Client, Transport, TransportResponse } from '../client/client.js'
import { resources } from '../client/resources.js'
import { readPage, type UsageStore } from './usage.js'

export interface ScraperOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly client: Client
  readonly store: UsageStore
  /** The value of --metric-resolution. */
  readonly periodMs: number
  /** The value of --kubelet-preferred-address-types. */
  readonly addressTypes: readonly string[]
  /** Without it, kubelets are reached through the API server's proxy, for clusters whose node addresses are simulated. */
  connect?(host: string, port: number): Transport
}

const scrapeTimeoutMs = 10_000
export const resourcePage = '/metrics/resource'

/** Throws if the kubelet responded with an error. */
export function pageText({ status, body }: TransportResponse): string {
  const text = new TextDecoder().decode(body)
  if (status !== 200) throw new Error(`the kubelet returned HTTP ${status}: ${text.slice(0, 200)}`)
  return text
}

export class Scraper {
  readonly #options: ScraperOptions
  /** The transport to each kubelet, keyed by "HOST:PORT". */
  readonly #kubelets = new Map<string, Transport>()
  #cancel: Cancel = () => undefined
  #stopped = false

  constructor(options: ScraperOptions) {
    this.#options = options
  }

  start(): void {
    const { clock, logger, periodMs } = this.#options
    const beganMs = clock.monotonic()
    this.scrape()
      .catch((error: unknown) => logger.warn(warning('Failed to list nodes', retried), { error: messageOf(error) }))
      .finally(() => {
        if (!this.#stopped) this.#cancel = clock.timer(Math.max(0, periodMs - (clock.monotonic() - beganMs)), () => this.start())
      })
  }

  async scrape(): Promise<void> {
    const { client, store } = this.#options
    const { items } = await client.resource<Node>(resources.nodes).list()
    store.keep(new Set(items.map(({ metadata }) => metadata.name ?? '')))
    const used = new Set<string>()
    await Promise.all(items.map((node) => this.#scrapeNode(node, used)))
    for (const [address, transport] of this.#kubelets) {
      if (used.has(address)) continue
      this.#kubelets.delete(address)
      await transport.close()
    }
  }

  async #scrapeNode(node: Node, used: Set<string>): Promise<void> {
    const { clock, logger, store } = this.#options
    const { name = '' } = node.metadata
    try {
      const text = pageText(await this.#pageOf(node, name, used))
      store.record(name, readPage(text, clock.now()))
    } catch (error) {
      logger.warn(warning('Failed to scrape node', retried), { node: name, error: messageOf(error) })
    }
  }

  #pageOf(node: Node, name: string, used: Set<string>): Promise<TransportResponse> {
    const { client, addressTypes, connect } = this.#options
    const request = { method: 'GET' as const, path: resourcePage, timeoutMs: scaled(scrapeTimeoutMs) }
    if (!connect) return client.raw({ ...request, path: `/api/v1/nodes/${name}/proxy${request.path}` })
    const { host, port } = endpointOfNode(node, addressTypes)
    const address = `${host}:${port}`
    used.add(address)
    const transport = this.#kubelets.get(address) ?? connect(host, port)
    this.#kubelets.set(address, transport)
    return transport.request(request)
  }

  async stop(): Promise<void> {
    this.#stopped = true
    this.#cancel()
    await Promise.all([...this.#kubelets.values()].map((transport) => transport.close()))
  }
}
