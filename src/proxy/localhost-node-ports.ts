/**
 * Serves TCP NodePorts on one loopback address in nftables mode. Like upstream, it forwards them in user space, because the kernel cannot
 * route ::1 to a pod, and routes 127.0.0.1 only with route_localnet.
 */
import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import type { IpFamily } from '../api/ip.js'
import type { Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import type { Logger } from '../base/logger.js'
import type { Random } from '../base/random.js'
import type { Endpoint } from './model/endpoint.js'
import type { Frontend } from './model/frontend.js'
import { loopbackAddresses } from './node-view.js'
import type { ProxyMetrics } from './proxy-metrics.js'

export interface LocalhostDeps {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Pick<ProxyMetrics, 'localhostListeners' | 'localhostFailures'>
}

interface Route {
  readonly nodePort: number
  readonly endpoints: readonly Endpoint[]
  readonly affinitySeconds: number | undefined
}

const connectTimeoutMs = 5_000

/** Returns the NodePorts that get a listener. A port without endpoints gets none, so its connections are refused. */
export function localhostRoutes(frontends: readonly Frontend[]): Route[] {
  return frontends
    .filter(({ kind, port }) => kind === 'nodeport' && port.protocol === 'tcp')
    .map(({ port, endpoints, outside }) => ({
      nodePort: port.nodePort,
      affinitySeconds: port.affinitySeconds,
      endpoints: outside ?? endpoints,
    }))
    .filter(({ endpoints }) => endpoints.length > 0)
}

export class LocalhostNodePorts {
  readonly #family: IpFamily
  readonly #deps: LocalhostDeps
  readonly #routesByService = new Map<string, readonly Route[]>()
  readonly #listeners = new Map<number, Listener>()

  constructor(family: IpFamily, deps: LocalhostDeps) {
    this.#family = family
    this.#deps = deps
  }

  /** Records the frontends of a Service for the next `sync`. */
  put(key: string, frontends: readonly Frontend[]): void {
    const routes = localhostRoutes(frontends)
    if (routes.length > 0) this.#routesByService.set(key, routes)
    else this.#routesByService.delete(key)
  }

  /** Opens and closes listeners, and retries the ports that could not be bound. Calls must not overlap. */
  async sync(): Promise<void> {
    const routes = new Map([...this.#routesByService.values()].flat().map((route) => [route.nodePort, route]))
    for (const [nodePort, listener] of this.#listeners) {
      if (routes.has(nodePort)) continue
      listener.close()
      this.#listeners.delete(nodePort)
    }
    for (const route of routes.values()) {
      const listener = this.#listeners.get(route.nodePort)
      if (listener) listener.route = route
      else await this.#open(route)
    }
    this.#deps.metrics.localhostListeners.set([this.#family], this.#listeners.size)
  }

  close(): void {
    for (const listener of this.#listeners.values()) listener.close()
    this.#listeners.clear()
  }

  async #open(route: Route): Promise<void> {
    const { logger, metrics } = this.#deps
    const listener = new Listener(route, this.#deps)
    try {
      await listener.listen(loopbackAddresses[this.#family])
      this.#listeners.set(route.nodePort, listener)
    } catch (error) {
      logger.error('Failed to serve a NodePort on localhost', { family: this.#family, port: route.nodePort, error: messageOf(error) })
      metrics.localhostFailures.inc([this.#family])
    }
  }
}

class Listener {
  route: Route
  readonly #deps: LocalhostDeps
  readonly #server: Server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#forward(client))
  readonly #sockets = new Set<Socket>()
  /** All clients have the same address, so session affinity needs only one entry. */
  #latest: { readonly address: string; readonly atMs: number } | undefined

  constructor(route: Route, deps: LocalhostDeps) {
    this.route = route
    this.#deps = deps
  }

  async listen(host: string): Promise<void> {
    const port = this.route.nodePort
    await once(this.#server.listen(port, host), 'listening')
    this.#server.on('error', (error) => this.#deps.logger.error('Failed to accept a connection', { port, error: messageOf(error) }))
  }

  close(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #forward(client: Socket): void {
    const { ip, port } = this.#pickEndpoint()
    const backend = connect({ host: ip, port, allowHalfOpen: true, noDelay: true })
    const abort = (): void => {
      client.destroy()
      backend.destroy()
    }
    const cancelTimeout = this.#deps.clock.timer(connectTimeoutMs, abort)
    backend.once('connect', cancelTimeout).once('close', cancelTimeout)
    for (const socket of [client, backend]) {
      this.#sockets.add(socket)
      socket.on('error', abort).once('close', () => this.#sockets.delete(socket))
    }
    client.pipe(backend).pipe(client)
  }

  #pickEndpoint(): Endpoint {
    const { clock, random } = this.#deps
    const { endpoints, affinitySeconds } = this.route
    const latest = this.#latest
    const atMs = clock.monotonic()
    const isSticky = latest && affinitySeconds !== undefined && atMs - latest.atMs <= affinitySeconds * 1000
    const pinned = isSticky ? endpoints.find(({ address }) => address === latest.address) : undefined
    const endpoint = pinned ?? (endpoints[Math.floor(random.next() * endpoints.length)] as Endpoint)
    this.#latest = { address: endpoint.address, atMs }
    return endpoint
  }
}
