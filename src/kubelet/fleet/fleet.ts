import type { Cancel, Clock } from '../../base/clock.js'
import type { ComponentDeps } from '../../base/component.js'
import { keyOf, type KubeObject } from '../../api/object.js'
import { internalIps } from '../../api/node-addresses.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { isKwokNode } from '../../api/simulation.js'
import type { Client } from '../../client/client.js'
import type { EventRecorder } from '../../client/event-recorder.js'
import { eventRecorder } from '../../client/event-recorder/recorder.js'
import { compactObjects } from '../../client/informers/compact.js'
import { type InformerFactory, informerFactory } from '../../client/informers/informers.js'
import { resources } from '../../client/resources.js'
import { TokenBucket } from '../../client/token-bucket.js'
import { NodeStatusManager } from '../nodes/node-status-manager.js'
import { NodeRecord } from '../nodes/node-record.js'
import { podIpsIn } from '../pods/adoption.js'
import { isTerminalPhase } from '../pods/containers.js'
import { jsonEqual } from '../pods/equal.js'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { References } from '../volumes/references.js'
import { PodWorkers } from '../worker/pod-workers.js'
import { endWrites, WriteQueue } from '../write-queue.js'
import { type AdmissionSettings, FleetAdmission } from './admission.js'
import { type CopySource, readCopySource, unknownSource } from './copy-source.js'
import { describeFake, describeNode, type FleetIdentity, type FleetNode, type KwokPower } from './fleet-node.js'
import { AttachedVolumes } from './attached-volumes.js'
import { ignoredKwokReason, ignoredKwokSettings } from './kwok-settings.js'
import { MemoryPressure } from './memory-pressure.js'
import { NodeAddresses } from './node-addresses.js'
import { NodeChanges } from './node-changes.js'

/**
 * Simulates thousands of kubelets in one process, with shared watches and timers. It runs the configured nodes and, like kwok, every Node
 * with the annotation `kwok.x-k8s.io/node: fake`.
 */
export interface FleetOptions extends ComponentDeps, AdmissionSettings {
  readonly client: Client
  /** Renews the Leases, so that they do not wait behind the pod writes of `client`. Defaults to `client`. */
  readonly leaseClient?: Client
  /** The informers of another component in this process. By default, the fleet has its own. */
  readonly informers?: InformerFactory | undefined
  readonly identity: Omit<FleetIdentity, 'runtimeVersion'>
  readonly version: string
  readonly nodes: readonly FleetNode[]
  /** The kwok nodes that are killed or paused from the start. */
  readonly kwokNodes?: readonly KwokPower[]
  /** How long pods on a new node wait for its podCIDR before they get an address from a shared fallback range. */
  readonly podCidrWaitMs?: number
  /** The time that a container takes to start. */
  readonly startDelayMs?: number
  /** The maximum restart backoff. Defaults to five minutes. */
  readonly restartMsMax?: number | undefined
  /** The duration of the nodes' Leases. */
  readonly leaseSeconds?: number
  /** How often a node reports an unchanged status. */
  readonly reportMs?: number
  /** The domain in the FQDN of a pod. */
  readonly clusterDomain?: string
  /**
   * Set in a copy, which lacks its source's Secrets and settings. With 'recorded', pods are excused the references and sysctls that the
   * copy's record lists. With 'unchecked', they are excused all.
   */
  readonly copy?: 'recorded' | 'unchecked' | undefined
  /** Times the heartbeats of the nodes. Defaults to `clock`. */
  readonly heartbeatClock?: Clock | undefined
}

export interface Fleet {
  /** Resolves when every node given is registered. */
  readonly ready: Promise<void>
  readonly runtime: SimRuntime
  readonly workers: PodWorkers
  readonly keeper: NodeStatusManager
  /** Replaces the configured nodes, and applies their changed fields. Omitted nodes are no longer simulated, but their Node objects remain. */
  setNodes(nodes: readonly FleetNode[]): void
  /** Returns the last observed Node of this name. */
  node(name: string): Node | undefined
  /** Kills, pauses or starts a Node with kwok's annotation, even before it is observed. The cost depends only on the node's own pods. */
  setKwokPower(power: KwokPower): void
  stop(): Promise<void>
}

const podWritesMax = 64
/** The Leases of 5,000 nodes expire below 125 renewals a second. This many in flight keep that rate up to a latency of 1.6 seconds. */
export const leaseWritesMax = 200
/** Each container start records three events, which would dominate the writes when thousands of pods start. */
const eventAllowance = { perSecond: 10, burst: 200 }

export function startFleet(options: FleetOptions): Fleet {
  return new RunningFleet(options)
}

class RunningFleet implements Fleet {
  readonly ready: Promise<void>
  readonly runtime: SimRuntime
  readonly workers: PodWorkers
  readonly keeper: NodeStatusManager
  readonly #options: FleetOptions
  readonly #identity: FleetIdentity
  readonly #ending = new AbortController()
  readonly #writes: WriteQueue
  readonly #leaseWrites: WriteQueue
  readonly #recorder: EventRecorder
  readonly #kwokWarnings: TokenBucket
  readonly #addresses: NodeAddresses
  readonly #admission: FleetAdmission
  readonly #changes: NodeChanges
  readonly #nodes
  readonly #pods
  /** The nodes of the configuration, as last set. */
  #wanted: ReadonlyMap<string, FleetNode>
  /** The UIDs of the kwok nodes that are killed or paused. */
  readonly #halted = new Set<string>()
  /** The nodes that were powered off, by name or, for a kwok node, by UID. Their containers have terminated when they come back. */
  readonly #wereOff = new Set<string>()
  /** The timers of the wait for a podCIDR, by node name. */
  readonly #networkWaits = new Map<string, Cancel>()
  /** The eviction loops of the running nodes that have a memory threshold, by node name. */
  readonly #pressures = new Map<string, MemoryPressure>()
  #source: CopySource | undefined
  #registering: () => void = () => undefined

  constructor(options: FleetOptions) {
    const { clock, logger, random, client, version, identity } = options
    this.#options = options
    this.#identity = { ...identity, runtimeVersion: `sim://${version}` }
    this.#addresses = new NodeAddresses(identity.ipFamilies, (ip) => this.#nodes.lister.by('ip', ip))
    this.#wanted = new Map(options.nodes.map((node) => [node.name, node]))
    this.#source = options.copy && unknownSource
    this.#admission = new FleetAdmission(options, (name) => this.#wanted.get(name)?.allowedUnsafeSysctls)
    this.runtime = new SimRuntime({
      clock,
      version,
      connect: () => client,
      permissive: options.permissive,
      clusterDomain: options.clusterDomain,
      startDelayMs: options.startDelayMs,
      // As in kwok, the podCIDR does not limit the pods of a user-created Node.
      mayOverflow: (name) => this.keeper.get(name)?.registers === false,
    })
    this.#writes = new WriteQueue({ clock, logger, inFlightMax: podWritesMax })
    this.#leaseWrites = new WriteQueue({ clock, logger, inFlightMax: leaseWritesMax })
    this.#changes = new NodeChanges(client.resource<Node>(resources.nodes), this.#writes)
    const { signal } = this.#ending
    const informers = options.informers ?? informerFactory({ client, clock, logger, random, signal, transform: compactObjects() })
    const recorder = eventRecorder({ ...options, signal, component: 'kubelet' })
    this.#recorder = recorder
    this.#kwokWarnings = new TokenBucket(eventAllowance, clock.now())
    this.workers = new PodWorkers({
      clock,
      logger,
      runtime: this.runtime,
      writes: this.#writes,
      finalStatus: 'when-kept' as const,
      pods: client.resource<Pod>(resources.pods),
      eventAllowance,
      restartMsMax: options.restartMsMax,
      references: new References(client, {
        permissive: options.permissive,
        isOnKwokNode: ({ spec }) => this.keeper.get(spec?.nodeName ?? '')?.registers === false,
        isUsedInSource: options.copy && ((need, pod) => this.#source?.uses(need, pod) === true),
      }),
      recorder,
      admissionCheck: (pod) => this.#admission.failure(pod, this.node(pod.spec?.nodeName ?? ''), this.#source?.sysctls),
      areVolumesReady: (pod) => volumes.areReady(pod),
      onForget: ({ uid, pod }) => {
        const restored = this.#pods.lister.get(keyOf(pod))
        if (restored?.metadata.uid === uid) this.#podSeen(restored)
      },
    })
    this.keeper = new NodeStatusManager({
      clock: options.heartbeatClock ?? clock,
      logger,
      random,
      client,
      recorder,
      writes: this.#writes,
      leaseWrites: this.#leaseWrites,
      leaseClient: options.leaseClient,
      leaseSeconds: options.leaseSeconds,
      reportMs: options.reportMs,
      onRegistered: ({ name }) => {
        this.#takePods(name)
        this.#registering()
      },
    })
    this.#nodes = informers.informer<Node>(resources.nodes)
    this.#nodes.addIndex('ip', internalIps)
    this.#pods = informers.informer<Pod>(resources.pods, options.informers ? {} : { fieldSelector: 'spec.nodeName!=' })
    this.#pods.addIndex('node', (pod) => (pod.spec?.nodeName ? [pod.spec.nodeName] : []))
    for (const power of options.kwokNodes ?? []) this.setKwokPower(power)
    const volumes: AttachedVolumes = new AttachedVolumes({
      client,
      informers,
      writes: this.#writes,
      nodes: this.#nodes,
      pods: this.#pods,
      isRunning: (name) => this.keeper.get(name) !== undefined,
      wake: (uid) => this.workers.wake(uid),
    })
    this.ready = this.#begin(informers)
    this.ready.catch(() => undefined)
  }

  async #begin(informers: { start(): void; synced(): Promise<void> }): Promise<void> {
    if (this.#options.copy === 'recorded') this.#source = await readCopySource(this.#options.client, this.#options, this.#ending.signal)
    this.#nodes.addHandler({
      onAdd: (node) => this.#nodeSeen(node),
      onUpdate: (node, old) => this.#nodeSeen(node, old),
      onDelete: (node) => this.#nodeGone(node),
      onRelist: (relist) => this.keeper.relisted(this.#nodes.lister, relist),
    })
    this.#pods.addHandler({
      onAdd: (pod) => this.#podSeen(pod),
      onUpdate: (pod, old) => this.#podSeen(pod, old),
      onDelete: ({ metadata: { uid = '' } }) => {
        this.runtime.reserveAddresses(uid, [])
        this.workers.deleted(uid)
      },
      onRelist: () => this.workers.relisted(this.#pods.lister),
    })
    informers.start()
    await informers.synced()
    this.setNodes(this.#options.nodes)
    await new Promise<void>((resolve) => {
      this.#registering = () => {
        for (const record of this.keeper.records()) if (record.registers && !record.registered) return
        resolve()
      }
      this.#registering()
    })
  }

  setNodes(nodes: readonly FleetNode[]): void {
    this.#wanted = new Map(nodes.map((node) => [node.name, node]))
    for (const { name, registers } of [...this.keeper.records()])
      if (registers && (!this.#wanted.has(name) || this.#wanted.get(name)?.stopped)) this.#drop(name)
    for (const [name, pressure] of this.#pressures) {
      const node = this.#wanted.get(name)
      if (!node?.stopped && node?.evictionHard?.['memory.available'] === pressure.threshold) continue
      pressure.stop()
      this.#pressures.delete(name)
    }
    for (const { name, ip } of nodes) if (ip) this.#addresses.claim(name, ip.split(','))
    for (const node of nodes) {
      if (node.stopped) this.#wereOff.add(node.name)
      else this.#run({ ...describeNode(node, this.#identity, this.#addresses), ...this.#conditionsOf(node) })
    }
  }

  #conditionsOf({ name, evictionHard }: FleetNode): Pick<NodeRecord['description'], 'conditions'> {
    const threshold = evictionHard?.['memory.available']
    if (threshold === undefined) return {}
    const { runtime, workers, keeper } = this
    const pressure = this.#pressures.get(name) ?? new MemoryPressure(name, threshold, { ...this.#options, runtime, workers, keeper })
    this.#pressures.set(name, pressure)
    return { conditions: pressure.conditions }
  }

  #run(description: NodeRecord['description']): void {
    const { name } = description
    const record = this.keeper.get(name)
    if (record?.registers && jsonEqual(record.description, description)) return
    this.#changes.described(description)
    if (!record?.registers) return this.#host(name, description, true)
    record.description = description
    this.keeper.stateChanged(name)
  }

  node(name: string): Node | undefined {
    return this.#nodes.lister.get(name)
  }

  setKwokPower({ name, uid, state }: KwokPower): void {
    if (state === 'running') this.#halted.delete(uid)
    else this.#halted.add(uid)
    if (state === 'killed') this.#wereOff.add(uid)
    const node = this.node(name)
    if (node) this.#nodeSeen(node, node)
  }

  #host(name: string, description: NodeRecord['description'], registers: boolean): void {
    const { clock, podCidrWaitMs = 0 } = this.#options
    this.#drop(name)
    const record = new NodeRecord(description, {
      registers,
      recordsEvents: registers,
      checksReferences: registers || !(this.#options.permissive || this.#options.copy === 'unchecked'),
      rebooted: this.#wereOff.delete(registers ? name : (this.node(name)?.metadata.uid ?? '')),
      now: () => clock.now(),
      networkDueMs: registers ? clock.now() + podCidrWaitMs : 0,
    })
    this.keeper.add(record, this.#nodes.lister.get(name))
    this.#takePods(name)
    if (registers && podCidrWaitMs > 0)
      this.#networkWaits.set(
        name,
        clock.timer(podCidrWaitMs + 1, () => this.#wakePods(record)),
      )
  }

  #takePods(name: string): void {
    for (const pod of this.#pods.lister.by('node', name)) this.#podSeen(pod)
  }

  #drop(name: string): void {
    this.#networkWaits.get(name)?.()
    this.#networkWaits.delete(name)
    if (this.keeper.remove(name)) void this.workers.dropHost(name)
  }

  #nodeSeen(node: Node, old?: Node): void {
    this.#warnOfKwok('Node', node, old)
    this.runtime.reserveAddresses(node.metadata.uid ?? '', internalIps(node))
    const name = node.metadata.name ?? ''
    const record = this.keeper.get(name)
    const fake = isKwokNode(node) && !this.#wanted.has(name) && !this.#halted.has(node.metadata.uid ?? '')
    if (!record) {
      if (fake) this.#host(name, describeFake(node, this.#identity, this.#addresses), false)
      return
    }
    if (!record.registers && !fake) return this.#drop(name)
    const hadNetwork = record.node?.spec?.podCIDR !== undefined
    this.keeper.observed(node)
    if (!hadNetwork && node.spec?.podCIDR !== undefined) this.#wakePods(record)
  }

  #nodeGone(node: Node): void {
    const name = node.metadata.name ?? ''
    this.runtime.reserveAddresses(node.metadata.uid ?? '', [])
    if (this.keeper.get(name)?.registers) return this.keeper.deleted(name)
    this.#drop(name)
    this.#addresses.release(name)
  }

  #podSeen(pod: Pod, old?: Pod): void {
    const record = this.keeper.get(pod.spec?.nodeName ?? '')
    const keepsAddress = !record?.registered && !isTerminalPhase(pod.status?.phase)
    this.runtime.reserveAddresses(pod.metadata.uid ?? '', keepsAddress ? podIpsIn(pod.status) : [])
    // Admission needs the Node.
    if (!record?.registered) return
    this.#warnOfKwok('Pod', pod, old)
    this.workers.observed(pod, record)
    this.#pressures.get(record.name)?.observed(pod)
  }

  #warnOfKwok(kind: 'Node' | 'Pod', object: KubeObject, old: KubeObject | undefined): void {
    for (const message of ignoredKwokSettings(kind, object, old))
      if (this.#kwokWarnings.allow(this.#options.clock.now()))
        this.#recorder.event({ apiVersion: 'v1', kind, metadata: object.metadata }, 'Warning', ignoredKwokReason, message)
  }

  #wakePods(record: NodeRecord): void {
    for (const pod of this.#pods.lister.by('node', record.name)) this.workers.wake(pod.metadata.uid ?? '')
  }

  async stop(): Promise<void> {
    this.#ending.abort(new Error('the fleet has been stopped'))
    for (const cancel of this.#networkWaits.values()) cancel()
    for (const pressure of this.#pressures.values()) pressure.stop()
    this.workers.stop()
    this.keeper.stop()
    this.runtime.stop()
    await endWrites(this.#options.clock, [this.#writes, this.#leaseWrites])
  }
}
