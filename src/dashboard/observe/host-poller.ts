/** Polls the hosts of a local cluster. The probes run independently, so a host that hangs does not delay the results of the others. */
import type { Node } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { ClusterMonitor } from '../../local/cluster.js'
import type { ClusterProbes, MemberReport } from '../../local/status/probes.js'
import type { ComponentView, Power } from '../model.js'

/** The latest results. A node that is not running, or whose first result has not arrived, has no entry in the maps. */
export interface HostReadings extends Pick<ClusterProbes, 'nodes' | 'processes' | 'storeKind' | 'members'> {
  readonly powerOf: (nodeOrProcess: string) => Power
  readonly reports: ReadonlyMap<string, MemberReport>
  readonly serving: ReadonlyMap<string, boolean>
  readonly components: ReadonlyMap<string, readonly ComponentView[]>
  /** The names of the components of a control plane node. */
  readonly componentNames: readonly string[]
  /** Undefined if the cluster has no load balancer. */
  readonly dropped: readonly string[] | undefined
  /** The running nodes that have the virtual IP on an interface. */
  readonly holders: readonly string[]
  /** False until every running host has been probed once. */
  readonly isComplete: boolean
}

export class HostPoller {
  /** The result of the last poll. */
  readings: HostReadings | undefined
  /** The reason why the cluster's state cannot be read. */
  error: string | undefined
  readonly #monitor: ClusterMonitor
  readonly #clock: Clock
  readonly #reports = new Latest<MemberReport>()
  readonly #serving = new Latest<boolean>()
  readonly #holding = new Latest<boolean>()
  readonly #components = new Latest<readonly ComponentView[]>()
  #probedAtMs = Number.NEGATIVE_INFINITY
  #nextPollAtMs = Number.NEGATIVE_INFINITY
  #isComplete = false

  constructor(monitor: ClusterMonitor, clock: Clock) {
    this.#monitor = monitor
    this.#clock = clock
  }

  /** Reads the power states and starts the probes that are due. It never rejects. */
  async poll(objects?: readonly Node[]): Promise<void> {
    const startedAtMs = this.#clock.monotonic()
    if (startedAtMs < this.#nextPollAtMs) return
    try {
      this.readings = this.#read(await this.#monitor.probes(), objects)
      this.error = undefined
    } catch (error) {
      this.readings = undefined
      this.error = messageOf(error)
    }
    // Reading the power states from a container engine runs a program, which is too costly for every picture.
    this.#nextPollAtMs = startedAtMs + Math.min(this.#monitor.intervalMs, 10 * (this.#clock.monotonic() - startedAtMs))
  }

  #read(hosts: ClusterProbes, objects: readonly Node[] | undefined): HostReadings {
    const { processes, storeKind, members } = hosts
    const nodes = [...hosts.nodes, ...(hosts.kwokNodes?.(objects) ?? [])]
    const power = new Map<string, Power>()
    for (const { name, pid, paused } of processes) power.set(name, pid === undefined ? 'off' : paused ? 'paused' : 'on')
    for (const { name, machine, paused } of nodes) power.set(name, paused ? 'paused' : machine)
    const isOn = (name: string): boolean => power.get(name) === 'on'
    const controlPlanes = nodes.filter(({ name, role }) => role === 'control-plane' && isOn(name)).map(({ name }) => name)
    const isDue = this.#clock.monotonic() - this.#probedAtMs >= this.#monitor.intervalMs
    if (isDue) this.#probedAtMs = this.#clock.monotonic()
    const areKnown = [
      this.#reports.refresh(members.filter(isOn), isDue, (name) => hosts.member(name)),
      this.#serving.refresh(controlPlanes, isDue, (node) => hosts.isServing(node)),
      this.#holding.refresh(controlPlanes, isDue, async (node) => (await hosts.hasVirtualIp?.(node)) === true),
      this.#components.refresh(controlPlanes, isDue, (node) => hosts.components(node)),
    ]
    this.#isComplete ||= areKnown.every(Boolean)
    return {
      nodes,
      processes,
      storeKind,
      members,
      powerOf: (name) => power.get(name) ?? 'off',
      reports: this.#reports.values,
      serving: this.#serving.values,
      components: this.#components.values,
      componentNames: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', ...(storeKind === 'stacked' ? ['etcd'] : [])],
      dropped: this.#monitor.balancer?.dropped(),
      holders: controlPlanes.filter((node) => this.#holding.values.get(node)),
      isComplete: this.#isComplete,
    }
  }
}

/** Keeps the latest result of one probe for each name, with at most one request in flight for each. */
class Latest<T> {
  readonly values = new Map<string, T>()
  readonly #inFlight = new Map<string, Promise<T>>()

  /** Forgets all other names, and returns whether each of these names has a result. */
  refresh(names: readonly string[], isDue: boolean, probe: (name: string) => Promise<T>): boolean {
    for (const known of [this.values, this.#inFlight]) for (const name of known.keys()) if (!names.includes(name)) known.delete(name)
    for (const name of isDue ? names : []) if (!this.#inFlight.has(name)) this.#start(name, probe(name))
    return names.every((name) => this.values.has(name))
  }

  #start(name: string, request: Promise<T>): void {
    this.#inFlight.set(name, request)
    void request.then((value) => {
      if (this.#inFlight.get(name) !== request) return
      this.#inFlight.delete(name)
      this.values.set(name, value)
    })
  }
}
