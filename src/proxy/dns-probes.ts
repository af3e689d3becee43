/**
 * Keeps DNS queries away from a replica whose node has died. Kubernetes removes such an endpoint only after about 50 seconds, and a
 * resolver's retry follows the conntrack entry of its first query to the same replica. So the proxy connects to each ready replica of the
 * cluster DNS every second, and skips those that it cannot reach. Upstream's kube-proxy does not do this.
 *
 * If no replica can be reached, for example because a NetworkPolicy blocks the node, none is skipped.
 */
import { connect } from 'node:net'
import type { Endpoint, EndpointSlice } from '../api/types/discovery-v1.js'
import type { Clock } from '../base/clock.js'
import type { Logger } from '../base/logger.js'

export const dnsServiceKey = 'kube-system/kube-dns'

const periodMs = 1_000
const timeoutMs = 1_000
/** With more replicas, the loss of one affects few queries, and the cluster is so large that the probes of all its nodes add up. */
const replicasMax = 5

/** Resolves with whether a TCP connection can be opened in time. */
export type CanConnect = (host: string, port: number) => Promise<boolean>

export const canConnect: CanConnect = (host, port) =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: timeoutMs })
    socket.once('connect', () => {
      resolve(true)
      // A reset leaves no socket and no conntrack entry in TIME_WAIT.
      socket.resetAndDestroy()
    })
    socket.once('timeout', () => socket.destroy())
    socket.on('error', () => socket.destroy())
    socket.once('close', () => resolve(false))
  })

export interface DnsProbesOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly signal: AbortSignal
  readonly canConnect: CanConnect
  /** Returns the current EndpointSlices of the DNS Service. */
  slices(): readonly EndpointSlice[]
  /** Called when the set of unreachable replicas has changed. */
  onChange(): void
}

export class DnsProbes {
  readonly #options: DnsProbesOptions
  #unreachable: readonly string[] = []

  constructor(options: DnsProbesOptions) {
    this.#options = options
  }

  /** Probes until the signal is aborted. */
  async run(): Promise<void> {
    const { clock, logger, signal, slices, onChange } = this.#options
    while (!signal.aborted) {
      const unreachable = (await Promise.all(slices().map((slice) => this.#probe(slice)))).flat().sort()
      if (signal.aborted) return
      if (unreachable.join() !== this.#unreachable.join()) {
        this.#unreachable = unreachable
        logger.info('The set of unreachable DNS replicas changed', { unreachable: unreachable.join(',') })
        onChange()
      }
      await clock.sleep(clock.roughly(periodMs), signal).catch(() => undefined)
    }
  }

  /** Returns the slice without its unreachable replicas, unless that would leave no ready one. */
  reachable(slice: EndpointSlice): EndpointSlice {
    const endpoints = slice.endpoints?.filter((endpoint) => !this.#unreachable.includes(addressOf(endpoint))) ?? []
    return endpoints.some(isReady) ? { ...slice, endpoints } : slice
  }

  /** Returns the addresses that failed twice in a row. */
  async #probe({ addressType, ports, endpoints }: EndpointSlice): Promise<string[]> {
    const { canConnect } = this.#options
    const port = ports?.find(({ name }) => name === 'dns-tcp')?.port
    const addresses = endpoints?.filter(isReady).map(addressOf) ?? []
    if (!port || addressType === 'FQDN' || addresses.length < 2 || addresses.length > replicasMax) return []
    const answers = await Promise.all(addresses.map(async (address) => (await canConnect(address, port)) || canConnect(address, port)))
    return addresses.filter((_, index) => !answers[index])
  }
}

function isReady({ conditions }: Endpoint): boolean {
  return conditions?.ready ?? true
}

function addressOf({ addresses }: Endpoint): string {
  return addresses[0] ?? ''
}
