import type { IpFamily } from '../../api/ip.js'
import type { Node, Service } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { resources } from '../../client/resources.js'
import type { View } from '../controller.js'
import { withHints } from './hints.js'
import type { SliceChanges } from './slices.js'
import { type Shares, withTopologyHints, zoneShares } from './topology.js'

const annotations = ['service.kubernetes.io/topology-mode', 'service.kubernetes.io/topology-aware-hints']

interface Routing {
  readonly service: Service
  readonly family: IpFamily
  readonly changes: SliceChanges
  readonly unchanged: readonly EndpointSlice[]
}

/** Decides which hints a Service's slices get. The topology annotation takes precedence over trafficDistribution. */
export class TopologyRouting {
  readonly #view: View
  #shares: { readonly value: Shares | undefined } | undefined
  /** For each Service that requests topology aware routing, whether the last sync enabled hints. */
  readonly #isOn = new Map<string, boolean>()

  constructor(view: View) {
    this.#view = view
  }

  /** Invalidates the zone shares, and returns the Services whose hints depend on them. */
  nodesChanged(): Iterable<string> {
    this.#shares = undefined
    return this.#isOn.keys()
  }

  hinted(key: string, { service, family, changes, unchanged }: Routing): SliceChanges {
    if (!requestsTopologyHints(service)) {
      if (this.#isOn.get(key)) this.#recordEvent(key, service, family, 'The Service no longer requests topology aware routing')
      this.forget(key)
      return withHints(changes, unchanged, service.spec?.trafficDistribution)
    }
    this.#shares ??= { value: zoneShares(this.#view.lister<Node>(resources.nodes).list()) }
    const routed = withTopologyHints(changes, unchanged, this.#shares.value)
    this.#recordEvent(key, service, family, routed.off)
    return routed.changes
  }

  forget(key: string): void {
    this.#isOn.delete(key)
  }

  /** Records one event when hints are enabled. While they are disabled, it records one on every sync, to show that the problem persists. */
  #recordEvent(key: string, service: Service, family: IpFamily, off: string | undefined): void {
    const isOn = off === undefined
    const wasOn = this.#isOn.get(key)
    this.#isOn.set(key, isOn)
    if (isOn && wasOn) return
    const about = { ...service, apiVersion: 'v1', kind: 'Service' }
    if (isOn)
      this.#view.events.event(
        about,
        'Normal',
        'TopologyAwareHintsEnabled',
        `Topology aware hints are enabled for the endpoints of this Service (${family})`,
      )
    else this.#view.events.event(about, 'Warning', 'TopologyAwareHintsDisabled', `${off} (${family})`)
  }
}

function requestsTopologyHints({ metadata }: Service): boolean {
  return annotations.some((name) => ['auto', 'Auto'].includes(metadata.annotations?.[name] ?? ''))
}
