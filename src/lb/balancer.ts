/**
 * A TCP load balancer for the API servers. It passes TLS through without terminating it, and follows these rules:
 * - A new connection goes to the healthy backend with the fewest connections. If that backend refuses the connection or closes it without
 *   sending data, the next backend is tried immediately.
 * - A backend that is shutting down receives no new connections. It closes its existing ones after it has finished their requests.
 * - If a backend fails its health checks while another passes them, its connections are closed so that clients do not wait for a server
 *   that hangs. This happens sooner if the host is down. A busy host still responds to a TCP handshake, and a host that is down does not.
 * - If no backend is healthy, every backend is tried and no connections are closed. A faulty health check must not take the cluster down.
 */
import { connect, createServer, type Server, type Socket } from 'node:net'
import type { Clock } from '../base/clock.js'
import { answersTcp } from '../base/node/tcp-answer.js'
import type { Logger } from '../base/logger.js'
import { scaled } from '../base/timeout-scale.js'
import { warning } from '../base/warning.js'
import { firstAnswer } from './first-answer.js'

export interface Backend {
  /** The name in logs and metrics. */
  readonly name: string
  readonly host: string
  readonly port: number
}

/** A 'leaving' backend finishes its requests but accepts no new connections. */
export type BackendHealth = 'ready' | 'leaving' | 'failing'

export interface BalancerOptions {
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  readonly backends: readonly Backend[]
  /** Checks a backend's health. A timeout counts as 'failing', and any other rejection as 'leaving'. */
  readonly healthOf: (backend: Backend, signal: AbortSignal) => Promise<BackendHealth>
  /** Returns whether the backend's host is reachable. Defaults to a TCP probe. */
  readonly isReachable?: (backend: Backend) => Promise<boolean>
  readonly clock: Clock
  readonly logger: Logger
  readonly limits?: Partial<BalancerLimits>
}

export interface BalancerLimits {
  readonly connectionsMax: number
  readonly connectTimeoutMs: number
  readonly checkEveryMs: number
  /** The first check interval for an unhealthy backend. It doubles up to `checkEveryMs`. */
  readonly recheckMs: number
  /** How long a client waits for a backend to accept its connection. It covers the startup of a cluster. */
  readonly backendWaitMs: number
  readonly checkTimeoutMs: number
  /** A health check that takes longer triggers a probe of the host. */
  readonly probeAfterMs: number
  /**
   * This many consecutive failed checks make a backend unhealthy. A reported shutdown does so immediately. One successful check makes it
   * healthy again.
   */
  readonly checksToFall: number
}

export interface Balancer {
  readonly port: number
  /** Replaces the backends. A removed backend gets no new connections, but keeps its existing ones. */
  setBackends(backends: readonly Backend[]): void
  /** Returns whether each backend receives new connections, by name. */
  health(): Readonly<Record<string, boolean>>
  close(): Promise<void>
}

/** The log messages from which the dashboard learns which backends are in use. */
export const balancerMessages = {
  started: 'Balancing connections',
  dropped: 'API server is out of service',
  recovered: 'API server is healthy again',
} as const

const defaults: BalancerLimits = {
  connectionsMax: 10_000,
  connectTimeoutMs: 1_000,
  checkEveryMs: 1_000,
  recheckMs: 100,
  backendWaitMs: 3_000,
  checkTimeoutMs: 2_000,
  probeAfterMs: 500,
  checksToFall: 2,
}

class Target {
  readonly backend: Backend
  readonly connections = new Set<Socket>()
  healthy = true
  /** True for a former backend that is tracked until its connections have closed. */
  removed = false
  /** `badChecks` counts consecutive checks with any result other than 'ready'. `failedChecks` counts only 'failing' results. */
  badChecks = 0
  failedChecks = 0
  /** When the first of the failed checks ended, and when a check succeeded last. */
  failingSinceMs = 0
  lastHealthyAtMs = Number.NEGATIVE_INFINITY

  constructor(backend: Backend) {
    this.backend = backend
  }
}

const retryMs = 50
/** The host probe allows for one TCP retransmission, which takes a second. */
const probeTimeoutMs = 1_200

export async function startBalancer(options: BalancerOptions): Promise<Balancer> {
  const limits = {
    ...defaults,
    connectTimeoutMs: scaled(defaults.connectTimeoutMs),
    checkTimeoutMs: scaled(defaults.checkTimeoutMs),
    ...options.limits,
  }
  const targets: Target[] = []
  const ending = new AbortController()
  const setBackends = (backends: readonly Backend[]) => {
    const wanted = new Map(backends.map((backend) => [addressOf(backend), backend]))
    for (const target of targets) target.removed = !wanted.delete(addressOf(target.backend))
    for (const backend of wanted.values()) {
      const target = new Target(backend)
      targets.push(target)
      void watchHealth(target, { targets, limits, options, signal: ending.signal }).then(() => targets.splice(targets.indexOf(target), 1))
    }
  }
  const clients = new Set<Socket>()
  const server = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true }, (client) => {
    if (clients.size >= limits.connectionsMax) {
      client.destroy()
      return
    }
    clients.add(client)
    client.once('close', () => clients.delete(client))
    client.on('error', () => client.destroy())
    void serve(client, { targets, limits, options })
  })
  await listening(server, options)
  setBackends(options.backends)
  const address = server.address()
  return {
    port: typeof address === 'object' && address ? address.port : options.port,
    setBackends,
    health: () => Object.fromEntries(targets.filter(({ removed }) => !removed).map(({ backend, healthy }) => [backend.name, healthy])),
    async close() {
      ending.abort(new Error('stopped'))
      const closed = new Promise<void>((resolve) => server.close(() => resolve()))
      for (const client of clients) client.destroy()
      await closed
    },
  }
}

function addressOf({ host, port }: Backend): string {
  return `${host} ${port}`
}

interface Serving {
  readonly targets: readonly Target[]
  readonly limits: BalancerLimits
  readonly options: BalancerOptions
}

/** Connects a client to the first backend that accepts the connection. */
async function serve(client: Socket, { targets, limits, options }: Serving): Promise<void> {
  const { clock, logger } = options
  const deadline = clock.monotonic() + limits.backendWaitMs
  const sent: Buffer[] = []
  for (;;) {
    for (const target of inOrder(targets)) {
      if (client.destroyed) return
      const upstream = await open(target.backend, limits.connectTimeoutMs, clock)
      if (client.destroyed) return void upstream?.destroy()
      if (upstream) {
        target.connections.add(upstream)
        upstream.once('close', () => target.connections.delete(upstream))
        if (await firstAnswer(client, upstream, sent)) return join(client, upstream)
        upstream.destroy()
      }
      if (target.healthy) markUnhealthy(target, 'a connection to it failed', logger)
    }
    if (clock.monotonic() >= deadline) break
    await clock.sleep(retryMs)
  }
  logger.error('Cannot connect to any API server')
  client.destroy()
}

/** Sorts healthy backends first, and then by the fewest connections. */
function inOrder(targets: readonly Target[]): Target[] {
  const open = targets.filter(({ removed }) => !removed)
  return open.toSorted((a, b) => Number(b.healthy) - Number(a.healthy) || a.connections.size - b.connections.size)
}

function open({ host, port }: Backend, timeoutMs: number, clock: Clock): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true })
    const cancel = clock.timer(timeoutMs, () => finish(undefined))
    const finish = (opened: Socket | undefined) => {
      cancel()
      if (!opened) socket.destroy()
      resolve(opened)
    }
    socket.once('connect', () => finish(socket))
    // The listener stays for the life of the socket, because an unhandled error would crash the process.
    socket.on('error', () => finish(undefined))
  })
}

function join(client: Socket, upstream: Socket): void {
  if (client.destroyed) {
    upstream.destroy()
    return
  }
  // Flush the backend's last bytes to the client before closing.
  upstream.once('close', () => client.destroySoon())
  client.once('close', () => upstream.destroy())
  client.pipe(upstream)
  upstream.pipe(client)
}

interface Watching extends Serving {
  readonly signal: AbortSignal
}

async function watchHealth(target: Target, { targets, limits, options, signal }: Watching): Promise<void> {
  const { clock, logger } = options
  while (!signal.aborted && !(target.removed && target.connections.size === 0)) {
    const startedAtMs = clock.monotonic()
    const health = await checkBackend(target.backend, limits, options)
    if (signal.aborted) return
    if (health === 'ready') onPassedCheck(target, options)
    else {
      target.badChecks++
      if (health === 'leaving') onLeaving(target, logger)
      else if (health === 'gone') onUnreachable(target, targets, { startedAtMs, logger })
      else onFailedCheck(target, { targets, limits, options })
    }
    const againMs = limits.recheckMs * 2 ** Math.min(Math.max(0, target.badChecks - 1), 10)
    const waitMs = target.healthy ? clock.roughly(limits.checkEveryMs) : Math.min(limits.checkEveryMs, againMs)
    await clock.sleep(waitMs, signal).catch(() => undefined)
  }
}

function onPassedCheck(target: Target, { clock, logger }: BalancerOptions): void {
  target.badChecks = 0
  target.failedChecks = 0
  target.lastHealthyAtMs = clock.monotonic()
  if (!target.healthy) logger.info(balancerMessages.recovered, { server: target.backend.name })
  target.healthy = true
}

function onLeaving(target: Target, logger: Logger): void {
  target.failedChecks = 0
  if (target.healthy) markUnhealthy(target, 'it is not accepting new connections', logger)
}

function onFailedCheck(target: Target, { targets, limits, options }: Serving): void {
  if (++target.failedChecks === 1) target.failingSinceMs = options.clock.monotonic()
  if (target.failedChecks < limits.checksToFall) return
  if (target.healthy) markUnhealthy(target, 'it failed its health checks', options.logger)
  // If all backends fail together, they share a cause such as a lost etcd quorum. Keep the connections, so that clients get the error.
  if (targets.some((other) => other.lastHealthyAtMs > target.failingSinceMs))
    for (const connection of target.connections) connection.destroy()
}

/** An unreachable host is not caused by a shared dependency, so its connections are closed if any backend passed a check meanwhile. */
function onUnreachable(target: Target, targets: readonly Target[], { startedAtMs, logger }: { startedAtMs: number; logger: Logger }): void {
  if (target.healthy) markUnhealthy(target, 'its host is unreachable', logger)
  if (targets.some((other) => other.lastHealthyAtMs > startedAtMs)) for (const connection of target.connections) connection.destroy()
}

function markUnhealthy(target: Target, why: string, logger: Logger): void {
  target.healthy = false
  logger.warn(warning(balancerMessages.dropped, { changesNoResult: 'connections go to the other API servers until it passes a check' }), {
    server: target.backend.name,
    why,
  })
}

async function checkBackend(
  backend: Backend,
  { checkTimeoutMs, probeAfterMs }: BalancerLimits,
  { healthOf, clock, isReachable = (each) => answersTcp(each, probeTimeoutMs, clock) }: BalancerOptions,
): Promise<BackendHealth | 'gone'> {
  const ending = new AbortController()
  let outcome: 'failing' | 'gone' = 'failing'
  const cancelTimeout = clock.timer(checkTimeoutMs, () => ending.abort(new Error(`no response within ${checkTimeoutMs} ms`)))
  const probeHost = async () => {
    if (await isReachable(backend)) return
    outcome = 'gone'
    ending.abort(new Error('its host is unreachable'))
  }
  const cancelProbe = clock.timer(probeAfterMs, () => void probeHost())
  try {
    return await healthOf(backend, ending.signal)
  } catch {
    // A connection error means that the server is draining or has exited. In both cases, its existing connections need no action.
    return ending.signal.aborted ? outcome : 'leaving'
  } finally {
    cancelTimeout()
    cancelProbe()
  }
}

function listening(server: Server, { host, port }: BalancerOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen(port, host, () => {
      server.off('error', reject)
      resolve()
    })
  })
}
