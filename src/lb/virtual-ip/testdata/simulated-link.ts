/** Simulates control plane nodes on one link: their kernels' addresses and ARP entries, and the health of their API servers. */
import { silentLogger } from '../../../base/logger.js'
import { type Random, seededRandom } from '../../../base/random.js'
import type { VirtualClock } from '../../../base/virtual-clock.js'
import type { Client, Transport } from '../../../client/client.js'
import { restClient } from '../../../client/rest-client.js'
import { answer } from '../../../client/testdata/faulty-transport.js'
import type { LinkAddress } from '../address.js'
import { bestHealth, type Health } from '../health.js'
import type { Verdict } from '../new-client.js'
import { holdVirtualIp, type VirtualIp } from '../virtual-ip.js'
import { defaultTimes } from './default-times.js'

export interface SimulatedHost {
  readonly name: string
  health: Health
  /** Whether the host exchanges no IP packets with its peers, or not even ARP requests. Clients still reach it. */
  cut?: 'ip' | 'arp' | undefined
  /** A wrong clock fails new connections in both directions, the server's certificates only incoming ones, and the client's outgoing ones. */
  broken?: 'clock' | 'server' | 'client' | undefined
  /** Whether only this host accepts its own client certificate, and accepts no other. */
  hasOwnCa?: boolean
  expiresAtMs: number
  heard?: string | undefined
  process?: VirtualIp
}

export class SimulatedLink {
  readonly hosts: SimulatedHost[] = []
  writes: 'working' | 'rejected' | 'slow' = 'working'
  /** The time that a ready API server needs for a health check. */
  latencyMs = 5
  /** The delay of each of the holder's decisions, as on a host that is short of CPU time. */
  stallMs = 0
  /** The host in the clients' ARP caches, and the number of times that it changed. */
  announced: SimulatedHost | undefined
  moves = 0
  readonly #clock: VirtualClock
  readonly #api: Transport
  readonly #random: Random

  constructor(clock: VirtualClock, api: Transport, seed: number) {
    this.#clock = clock
    this.#api = api
    this.#random = seededRandom(seed)
  }

  holders(): SimulatedHost[] {
    return this.hosts.filter(({ expiresAtMs }) => expiresAtMs > this.#clock.monotonic())
  }

  /** Returns the host that receives the clients' connections. */
  reached(): SimulatedHost | undefined {
    return this.holders().find((host) => host === this.announced)
  }

  add(name: string): SimulatedHost {
    const host: SimulatedHost = { name, health: 'ready', expiresAtMs: 0 }
    this.hosts.push(host)
    return host
  }

  start(host: SimulatedHost): SimulatedHost {
    host.process = holdVirtualIp({
      ...defaultTimes,
      clock: this.#clock,
      random: this.#random,
      logger: silentLogger,
      client: this.clientOf(host),
      identity: host.name,
      isAlone: () => this.hosts.length === 1,
      address: this.addressOf(host),
      newClientChecks: {
        own: () => this.#connect(host, () => host),
        holder: () => this.#connect(host, () => this.#occupant(host)),
      },
      checks: {
        own: () => this.#check(host, () => host),
        holder: () => this.#check(host, () => this.#occupant(host)),
        peers: async () => bestHealth(await Promise.all(this.hosts.filter((each) => each !== host).map((peer) => this.#check(host, () => peer)))),
      },
    })
    return host
  }

  async freeze(host: SimulatedHost): Promise<void> {
    host.health = 'silent'
    await host.process?.stop({ crash: true })
  }

  async kill(host: SimulatedHost): Promise<void> {
    await this.freeze(host)
    host.expiresAtMs = 0
  }

  clientOf(host: SimulatedHost): Client {
    return restClient({
      request: async (request) => {
        const isWrite = request.method !== 'GET'
        if (isWrite && this.writes === 'slow') await this.#clock.sleep(3_000, request.signal)
        const fails = host.health !== 'ready' || (isWrite && this.writes === 'rejected')
        return fails ? answer(500, { kind: 'Status', code: 500 }) : this.#api.request(request)
      },
      stream: (request) => this.#api.stream(request),
      close: async () => undefined,
    })
  }

  addressOf(host: SimulatedHost): LinkAddress {
    return {
      mac: host.name,
      findLink: async () => undefined,
      isAssigned: async () => this.holders().includes(host),
      hold: async (seconds) => void (host.expiresAtMs = this.#clock.monotonic() + seconds * 1000),
      drop: async () => void (host.expiresAtMs = 0),
      listen: async () => void (host.heard = undefined),
      announce: async () => {
        if (this.announced !== host) this.moves++
        this.announced = host
        for (const peer of this.#neighbors(host)) peer.heard ??= host.name
      },
      heard: async () => {
        if (this.stallMs > 0) await this.#clock.sleep(this.stallMs)
        const { heard } = host
        host.heard = undefined
        return heard
      },
      findOccupant: async () => {
        const first = this.#neighbors(host).find((peer) => this.holders().includes(peer))
        await this.#clock.sleep(100)
        return (first ?? this.#occupant(host))?.name
      },
    }
  }

  #neighbors(host: SimulatedHost): SimulatedHost[] {
    return this.hosts.filter((peer) => peer !== host && peer.cut !== 'arp' && host.cut !== 'arp')
  }

  #occupant(host: SimulatedHost): SimulatedHost | undefined {
    const holders = this.#neighbors(host).filter((peer) => this.holders().includes(peer))
    return holders.find((peer) => peer === this.announced) ?? holders[0]
  }

  async #connect(from: SimulatedHost, target: () => SimulatedHost | undefined): Promise<Verdict> {
    const to = target()
    if (!to || to.health === 'silent' || (from !== to && (from.cut || to.cut))) {
      await this.#clock.sleep(4_000)
      return 'unknown'
    }
    await this.#clock.sleep(this.latencyMs)
    const clientFails = from.broken === 'clock' || from.broken === 'client'
    const serverFails = to.broken === 'clock' || to.broken === 'server' || to.health === 'down'
    const isForeign = from !== to && (from.hasOwnCa || to.hasOwnCa)
    return clientFails || serverFails || isForeign ? 'rejected' : 'accepted'
  }

  /** Like TCP, a check without a response tries again after growing delays. */
  async #check(from: SimulatedHost, target: () => SimulatedHost | undefined): Promise<Health> {
    for (const waitMs of [1_000, 2_000, 1_000]) {
      const to = target()
      if (to && to.health !== 'silent' && (from === to || !(from.cut || to.cut))) {
        await this.#clock.sleep(to.health === 'unready' ? 2_000 : this.latencyMs)
        return to.health
      }
      await this.#clock.sleep(waitMs)
    }
    return 'silent'
  }
}
