/** The ruleset of one IP family. It also tracks the destinations that need conntrack cleanup, and the counts for metrics. */
import type { IpFamily } from '../api/ip.js'
import type { Service } from '../api/types/core-v1.js'
import type { EndpointSlice } from '../api/types/discovery-v1.js'
import type { NodeTopology } from './model/categorize.js'
import { type Frontend, type ProxiedService, proxiedService } from './model/frontend.js'
import type { AffinityEntries } from './nftables/affinity-entries.js'
import { Ruleset, type RulesetOptions } from './nftables/ruleset.js'

export class FamilyRules {
  readonly family: IpFamily
  readonly #ruleset: Ruleset
  readonly #noLocalEndpoints = { internal: new Set<string>(), external: new Set<string>() }
  /** Endpoints of UDP frontends that have changed in a way that may leave stale connections behind. */
  #live = new Map<string, ReadonlySet<string>>()

  constructor(options: RulesetOptions) {
    this.family = options.family
    this.#ruleset = new Ruleset(options)
  }

  /** Returns how many ready endpoints the Service has on this node. */
  put(key: string, service: Service | undefined, slices: readonly EndpointSlice[], node: NodeTopology): number {
    const now = proxiedService(service, slices, this.family, node)
    const old = this.#ruleset.put(key, now)
    this.#trackNoLocalEndpoints(key, now)
    this.#noteLive(old, now)
    return now.localEndpoints
  }

  transaction(): string {
    return this.#ruleset.transaction()
  }

  replacement(remembered: AffinityEntries): Iterable<string> {
    return this.#ruleset.replacement(remembered)
  }

  /** Returns and clears the destinations to check for stale conntrack entries after a sync. */
  takeLive(): ReadonlyMap<string, ReadonlySet<string>> {
    const live = this.#live
    this.#live = new Map()
    return live
  }

  /** Counts the Services with a Local traffic policy whose endpoints are all on other nodes. */
  countNoLocalEndpoints(policy: 'internal' | 'external'): number {
    return this.#noLocalEndpoints[policy].size
  }

  #trackNoLocalEndpoints(key: string, { frontends }: ProxiedService): void {
    const lacks = { internal: false, external: false }
    for (const { refuse, outside } of frontends) if (refuse === 'drop') lacks[outside ? 'external' : 'internal'] = true
    for (const policy of ['internal', 'external'] as const) {
      if (lacks[policy]) this.#noLocalEndpoints[policy].add(key)
      else this.#noLocalEndpoints[policy].delete(key)
    }
  }

  #noteLive(old: ProxiedService, now: ProxiedService): void {
    const before = udpEndpoints(old.frontends)
    const after = udpEndpoints(now.frontends)
    for (const [destination, endpoints] of before) {
      const next = after.get(destination) ?? new Set()
      if (endpoints.size === 0 || [...endpoints].some((address) => !next.has(address))) this.#live.set(destination, next)
    }
    for (const [destination, endpoints] of after) if (!before.has(destination)) this.#live.set(destination, endpoints)
  }
}

function udpEndpoints(frontends: readonly Frontend[]): Map<string, Set<string>> {
  const found = new Map<string, Set<string>>()
  for (const { port, destination, endpoints, outside = [] } of frontends)
    if (port.protocol === 'udp') found.set(destination, new Set([...endpoints, ...outside].map(({ address }) => address)))
  return found
}
