/** Watches the cluster's Services and EndpointSlices and the proxy's Node, and passes their changes to the sync of each address family. */
import type { IpFamily } from '../api/ip.js'
import { type KubeObject, keyOf } from '../api/object.js'
import type { Node, Service } from '../api/types/core-v1.js'
import type { EndpointSlice } from '../api/types/discovery-v1.js'
import type { Client } from '../client/client.js'
import type { Informer } from '../client/informer.js'
import { informerFactory } from '../client/informers/informers.js'
import { resources } from '../client/resources.js'
import { type CanConnect, DnsProbes, dnsServiceKey } from './dns-probes.js'
import { FamilySync, type SyncSettings, type SyncSource } from './family-sync.js'
import type { ServiceHealth } from './health/service-health.js'
import { rulesetOptions, topologyOf } from './node-view.js'
import { type PendingChanges, serviceKeyOf } from './pending-changes.js'
import { runBy, type StartProgram } from './program.js'
import { type StartedAhead, startedAhead } from './started-ahead.js'

export interface ProxierOptions extends SyncSettings {
  readonly client: Client
  readonly families: readonly IpFamily[]
  readonly start: StartProgram
  readonly canConnect: CanConnect
  readonly serviceHealth: ServiceHealth
}

/** Excludes headless Services and Services of another proxy (KEP-2447) from the watches. */
const labelSelector = '!service.kubernetes.io/headless,!service.kubernetes.io/service-proxy-name'

export class Proxier {
  readonly #options: ProxierOptions
  readonly #ending = new AbortController()
  readonly #services: Informer<Service>
  readonly #slices: Informer<EndpointSlice>
  readonly #nodes: Informer<Node>
  readonly #startedMs: number
  readonly #nft: StartedAhead
  readonly #dnsProbes: DnsProbes
  readonly #syncs: readonly FamilySync[]
  #healthUpdates: Promise<unknown> = Promise.resolve()
  /** Resolves once the rules have been written for the first time. */
  readonly ready: Promise<unknown>

  constructor(options: ProxierOptions) {
    this.#options = options
    const { client, clock, random, logger, nodeName, serviceHealth } = options
    this.#startedMs = clock.now()
    this.#nft = startedAhead(options.start, 'nft', ['-f', '-'])
    const factory = informerFactory({ client, clock, random, logger, signal: this.#ending.signal, transform: slim })
    this.#services = factory.informer<Service>(resources.services, { labelSelector })
    this.#slices = factory.informer<EndpointSlice>(resources.endpointSlices, { labelSelector })
    this.#nodes = factory.informer<Node>(resources.nodes, { fieldSelector: `metadata.name=${nodeName}` })
    this.#slices.addIndex('service', (slice) => [serviceKeyOf(slice) ?? ''])
    this.#dnsProbes = new DnsProbes({
      clock,
      logger,
      signal: this.#ending.signal,
      canConnect: options.canConnect,
      slices: () => this.#slices.lister.by('service', dnsServiceKey),
      onChange: () => this.#changed((pending) => pending.addAll([dnsServiceKey])),
    })
    const source: SyncSource = {
      run: runBy(options.start),
      nft: this.#nft,
      node: () => this.node,
      services: () => this.#services.lister.list(),
      service: (key) => this.#services.lister.get(key),
      slices: (key) => this.#slicesOf(key),
      written: (keys) => this.#inTurn(() => this.#syncServiceHealth(keys)),
      idle: () => this.#inTurn(() => serviceHealth.retry()),
    }
    this.#syncs = options.families.map((family) => new FamilySync(family, options, source))
    this.ready = Promise.all(this.#syncs.map(({ ready }) => ready))
    this.#listen()
    factory.start()
    void factory.synced().then(
      () => this.#begin(),
      () => undefined,
    )
  }

  get node(): Node | undefined {
    return this.#nodes.lister.get(this.#options.nodeName)
  }

  async stop(): Promise<void> {
    this.#ending.abort()
    await Promise.all(this.#syncs.map((sync) => sync.stop()))
    await this.#nft.close()
  }

  #listen(): void {
    const { metrics } = this.#options
    const service = (object: Service) => {
      metrics.servicesTotal.inc()
      this.#changed((pending) => pending.addService(object))
    }
    const slice = (object: EndpointSlice, old?: EndpointSlice) => {
      metrics.endpointsTotal.inc()
      this.#changed((pending) => pending.addSlice(object, old, this.#startedMs))
    }
    this.#services.addHandler({ onAdd: service, onUpdate: service, onDelete: service })
    this.#slices.addHandler({ onAdd: (each) => slice(each), onUpdate: slice, onDelete: (each) => slice(each) })
    this.#nodes.addHandler({
      onAdd: (node) => this.#nodeChanged(node, undefined),
      onUpdate: (node, old) => this.#nodeChanged(node, old),
      // Only the health check reacts to the deletion.
      onDelete: () => this.#options.health.syncNode(undefined),
    })
  }

  #begin(): void {
    if (this.#ending.signal.aborted) return
    for (const sync of this.#syncs) sync.start()
    void this.#dnsProbes.run()
  }

  #changed(note: (pending: PendingChanges) => void): void {
    for (const sync of this.#syncs) {
      note(sync.pending)
      sync.request()
    }
  }

  #nodeChanged(node: Node, old: Node | undefined): void {
    const { rules, nodeName, health } = this.#options
    health.syncNode(node)
    const differs = (of: (node: Node | undefined) => unknown) => JSON.stringify(of(node)) !== JSON.stringify(of(old))
    for (const sync of this.#syncs) if (differs((each) => rulesetOptions(sync.family, rules, each))) sync.requestReplacement()
    if (differs((each) => topologyOf(nodeName, each)))
      this.#changed((pending) => pending.addAll(Array.from(this.#services.lister.list(), keyOf)))
  }

  #slicesOf(key: string): readonly EndpointSlice[] {
    const slices = this.#slices.lister.by('service', key)
    return key === dnsServiceKey ? slices.map((slice) => this.#dnsProbes.reachable(slice)) : slices
  }

  /** The families share the health check servers, and must not open the same port concurrently. */
  #inTurn(update: () => Promise<void>): Promise<void> {
    const done = this.#healthUpdates.then(update)
    this.#healthUpdates = done.catch(() => undefined)
    return done
  }

  async #syncServiceHealth(keys: Iterable<string>): Promise<void> {
    for (const key of keys) {
      const spec = this.#services.lister.get(key)?.spec
      const port = spec?.type === 'LoadBalancer' && spec.externalTrafficPolicy === 'Local' ? (spec.healthCheckNodePort ?? 0) : 0
      const local = Math.max(...this.#syncs.map(({ localEndpoints }) => localEndpoints.get(key) ?? 0))
      await this.#options.serviceHealth.sync(key, port, local)
    }
  }
}

/** Drops managedFields, which are large and of no use to a proxy. */
function slim({ metadata }: KubeObject): void {
  delete metadata.managedFields
}
