import { findCondition } from '../../api/conditions.js'
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { Random } from '../../base/random.js'
import { hasReason, StatusError } from '../../api/status.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { Node, NodeStatus } from '../../api/types/core-v1.js'
import { nodeLeaseNamespace } from '../../api/well-known.js'
import type { Client, ResourceClient } from '../../client/client.js'
import type { EventRecorder } from '../../client/event-recorder.js'
import type { Lister, Relist } from '../../client/informer.js'
import { resources } from '../../client/resources.js'
import { parseResponse } from '../../client/rest-client.js'
import { defaultReportMs } from '../configuration/status-period.js'
import { TimerQueue } from '../timer-queue.js'
import type { WriteQueue } from '../write-queue.js'
import { adoptedStates, adoptedStatus } from './adopted-status.js'
import { advertisedResourcesPatch } from './advertised-resources.js'
import { defaultLeaseSeconds, leasePath, newLease, renewBody, renewPeriodMs, versionIn } from './lease-body.js'
import { annotationsOf, conditionsMatch, newNode, nodeStatusPatch, standardLabels, statusOfNode } from './node-object.js'
import type { NodeEvent, NodeRecord } from './node-record.js'

/**
 * Registers Nodes and sends their heartbeats. By default, it renews each Lease every ten seconds and reports the status every five minutes, or
 * immediately if another client overwrites the conditions or advertises a resource. A fleet's heartbeats are spread over time.
 */
export interface NodeStatusManagerOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly client: Client
  readonly writes: WriteQueue
  /** Heartbeats have their own queue, so that a burst of pod writes does not delay them. */
  readonly leaseWrites: WriteQueue
  /** The client for heartbeats. Defaults to `client`. */
  readonly leaseClient?: Client | undefined
  /** The nodeLeaseDurationSeconds setting. */
  readonly leaseSeconds?: number | undefined
  /** How often an unchanged status is reported. */
  readonly reportMs?: number | undefined
  readonly onRegistered?: (record: NodeRecord) => void
  /** Records node events. Lifecycle events are skipped in large fleets. */
  readonly recorder?: EventRecorder
}

const fewNodes = 10
const registrationFailed = 'Unable to register node with API server'
const heldEventsMax = 100
/** Many nodes renew their Leases in batches at this interval. A batch shares its system calls, its wake-ups and its sync of the store. */
const renewBatchMs = 250
const healthyReasons = ['NodeHasSufficientMemory', 'NodeHasNoDiskPressure', 'NodeHasSufficientPID', 'NodeReady']
const encoder = new TextEncoder()
const decoder = new TextDecoder()

export class NodeStatusManager {
  readonly #options: NodeStatusManagerOptions
  readonly #nodes: ResourceClient<Node>
  readonly #leaseClient: Client
  readonly #records = new Map<string, NodeRecord>()
  readonly #timers: TimerQueue<NodeRecord>

  constructor(options: NodeStatusManagerOptions) {
    this.#options = options
    this.#nodes = options.client.resource<Node>(resources.nodes)
    this.#leaseClient = options.leaseClient ?? options.client
    this.#timers = new TimerQueue(options.clock, (record) => this.#due(record))
  }

  get(name: string): NodeRecord | undefined {
    return this.#records.get(name)
  }

  records(): IterableIterator<NodeRecord> {
    return this.#records.values()
  }

  /** Starts to manage a node. `node` is its Node object, if that already exists. */
  add(record: NodeRecord, node: Node | undefined): void {
    this.#records.set(record.name, record)
    if (node) {
      record.registered = true
      this.observed(node)
    } else if (record.registers) this.#options.writes.put(`node/${record.name}`, registrationFailed, () => this.#register(record))
  }

  /** Stops managing a node. Its Node object is left unchanged. */
  remove(name: string): NodeRecord | undefined {
    const record = this.#records.get(name)
    if (!record) return undefined
    this.#records.delete(name)
    this.#timers.delete(record)
    this.#options.writes.drop(`node/${name}`)
    this.#options.leaseWrites.drop(name)
    return record
  }

  /** Handles an added or updated Node. */
  observed(node: Node): void {
    const record = this.#records.get(node.metadata.name ?? '')
    if (!record) return
    const first = record.node === undefined
    const wasCordoned = record.node?.spec?.unschedulable ?? false
    const isCordoned = node.spec?.unschedulable ?? false
    record.node = node
    for (const event of record.heldEvents.splice(0)) this.event(record, ...event)
    if (wasCordoned !== isCordoned) this.#recordStatusEvent(record, isCordoned ? 'NodeNotSchedulable' : 'NodeSchedulable')
    record.registered = true
    const { clock, random } = this.#options
    const nowMs = clock.now()
    if (first) {
      record.nextStatusMs = this.#needsStatus(record, node) ? nowMs : nowMs + this.#reportMs * (0.5 + random.next() / 2)
      // The status update counts as a heartbeat, so a fleet can spread its first renewals over a whole period.
      record.nextRenewMs = this.#batched(nowMs + this.#renewMs * random.next() * (this.#records.size > fewNodes ? 1 : 0))
      if (record.registers) this.#recordReboot(record, node)
    } else if (!isUpToDate(record, node)) this.#queueStatus(record)
    this.#schedule(record)
  }

  /** Handles the deletion of a Node. As upstream, only a kubelet restart registers it again. */
  deleted(name: string): void {
    const record = this.#records.get(name)
    if (!record) return
    record.node = undefined
    record.leaseVersion = undefined
    this.#timers.delete(record)
  }

  /** Compares every node with a new list, which lacks the node's earlier reports or its registration if the store has been restored. */
  relisted(nodes: Lister<Node>, relist: Relist): void {
    for (const record of this.#records.values()) {
      if (!record.node) continue
      const node = nodes.get(record.name)
      if (node && this.#needsStatus(record, node)) this.stateChanged(record.name)
      if (node) this.observed(node)
      else if (record.registers)
        this.#options.writes.put(`registration/${record.name}`, registrationFailed, () => this.#registerIfLost(record, relist))
    }
  }

  async #registerIfLost(record: NodeRecord, { isRestore, previousVersion }: Relist): Promise<void> {
    const wasDeleted = !isRestore && (await this.#existedAt(record.name, previousVersion))
    if (!wasDeleted && this.#records.get(record.name) === record) await this.#register(record)
  }

  /** A deleted Node is still in the store's history, and a Node that a restore lost is not. Returns false if that history is gone. */
  async #existedAt(name: string, resourceVersion: string): Promise<boolean> {
    try {
      const { items } = await this.#nodes.list({ fieldSelector: `metadata.name=${name}`, resourceVersion, resourceVersionMatch: 'Exact' })
      return items.length > 0
    } catch (error) {
      if (error instanceof StatusError && error.code === 410) return false
      throw error
    }
  }

  /** Reports the node's status immediately. */
  stateChanged(name: string): void {
    const record = this.#records.get(name)
    if (!record?.node) return
    record.nextStatusMs = this.#options.clock.now()
    this.#schedule(record)
  }

  /** Records an event about a node. `kubectl describe node` selects events by UID, so the event is held until the Node is known. */
  event(record: NodeRecord, ...event: NodeEvent): void {
    const { name, node, heldEvents } = record
    if (node) this.#options.recorder?.event({ apiVersion: 'v1', kind: 'Node', metadata: { name, uid: node.metadata.uid } }, ...event)
    else if (heldEvents.length < heldEventsMax) heldEvents.push(event)
  }

  stop(): void {
    this.#timers.stop()
  }

  #needsStatus(record: NodeRecord, node: Node): boolean {
    if (!isUpToDate(record, node)) return true
    const patch = nodeStatusPatch(node.status ?? {}, wantedStatus(record, node, this.#options.clock.now()))
    return Object.keys(patch).length > 1 || this.#missingMetadata(record, node) !== undefined
  }

  get #leaseSeconds(): number {
    return this.#options.leaseSeconds ?? defaultLeaseSeconds
  }

  get #reportMs(): number {
    return this.#options.reportMs ?? defaultReportMs
  }

  get #renewMs(): number {
    return renewPeriodMs(1, this.#leaseSeconds)
  }

  #schedule(record: NodeRecord): void {
    this.#timers.set(record, Math.min(record.nextRenewMs, record.nextStatusMs))
  }

  #due(record: NodeRecord): void {
    const nowMs = this.#options.clock.now()
    if (record.nextStatusMs <= nowMs) {
      record.nextStatusMs = nowMs + this.#reportMs
      record.isReportDue = true
      this.#queueStatus(record)
    }
    if (record.nextRenewMs <= nowMs) {
      // Schedule from the due time to preserve the spread. Missed renewals are not made up.
      record.nextRenewMs = this.#batched(Math.max(record.nextRenewMs + this.#gapMs(record), nowMs + this.#renewMs / 2))
      this.#options.leaseWrites.put(record.name, 'Failed to update lease', () => this.#renew(record))
    }
    this.#schedule(record)
  }

  /** The first renewals are spread over the shortest period. Half of the nodes then shorten one gap, which spreads them over a longer period too. */
  #gapMs({ leaseVersion }: NodeRecord): number {
    const periodMs = renewPeriodMs(this.#records.size, this.#leaseSeconds)
    return periodMs > this.#renewMs && leaseVersion === undefined && this.#options.random.next() < 0.5 ? periodMs / 2 : periodMs
  }

  #batched(atMs: number): number {
    return this.#records.size > fewNodes ? atMs - (atMs % renewBatchMs) : atMs
  }

  #queueStatus(record: NodeRecord): void {
    this.#options.writes.put(`node/${record.name}`, 'Error updating node status', async () => {
      const { node, isReportDue } = record
      // A write that was in flight when this one was queued may have corrected the status already.
      if (!isReportDue && node && isUpToDate(record, node)) return
      record.isReportDue = false
      try {
        await this.#syncNodeStatus(record)
      } catch (error) {
        record.isReportDue = true
        throw error
      }
    })
  }

  async #register(record: NodeRecord): Promise<void> {
    const { clock, logger } = this.#options
    const { name } = record
    let node: Node
    try {
      node = await this.#nodes.create(newNode(record.description, clock.now()))
      this.#logRegistration(logger, 'Successfully registered node', record)
    } catch (error) {
      if (!hasReason(error, 'AlreadyExists')) throw error
      node = await this.#nodes.get('', name)
      this.#logRegistration(logger, 'Node was previously registered', record)
    }
    if (this.#records.get(name) !== record) return
    if (!record.node) this.observed(node)
    this.#options.onRegistered?.(record)
  }

  /** Logs a registration. Large fleets log it at debug level and record no events. */
  #logRegistration(logger: Logger, message: string, record: NodeRecord): void {
    const node = record.name
    if (this.#records.size > fewNodes) return logger.debug(message, { node })
    logger.info(message, { node })
    this.event(record, 'Normal', 'Starting', 'Starting kubelet.')
    for (const reason of healthyReasons) this.#recordStatusEvent(record, reason)
  }

  #recordReboot(record: NodeRecord, { status }: Node): void {
    const { name, description } = record
    const { bootID } = description.info
    if (!status?.nodeInfo?.bootID || status.nodeInfo.bootID === bootID || this.#records.size > fewNodes) return
    this.event(record, 'Warning', 'Rebooted', `Node ${name} has been rebooted, boot id: ${bootID}`)
  }

  #recordStatusEvent(record: NodeRecord, reason: string): void {
    if (this.#records.size > fewNodes) return
    this.event(record, 'Normal', reason, `Node ${record.name} status is now: ${reason}`)
  }

  async #syncNodeStatus(record: NodeRecord): Promise<void> {
    const { node, name } = record
    if (!node) return
    const nowMs = this.#options.clock.now()
    const metadata = this.#missingMetadata(record, node)
    try {
      if (metadata && record.registers) await this.#nodes.patch('', name, { type: 'merge', body: { metadata } })
      const wanted = wantedStatus(record, node, nowMs)
      const status = nodeStatusPatch(node.status ?? {}, wanted)
      const advertised = advertisedResourcesPatch(record, node)
      if (advertised) status.allocatable = { ...wanted.allocatable, ...advertised }
      const body = { ...(metadata && !record.registers ? { metadata } : {}), status }
      const written = await this.#nodes.patch('', name, { type: 'strategic', body }, { subresource: 'status' })
      // The watch may have delivered a later change before this response arrived.
      const isOvertaken = record.node !== node && Number(record.node?.metadata.resourceVersion) > Number(written.metadata.resourceVersion)
      if (record.node && !isOvertaken) record.node = written
      const ready = readyOf(wanted)
      if (readyOf(node.status) !== ready) this.#recordStatusEvent(record, ready === 'True' ? 'NodeReady' : 'NodeNotReady')
    } catch (error) {
      if (!hasReason(error, 'NotFound')) throw error
    }
  }

  /** Returns the kubelet's labels and annotations that the Node lacks, if any. */
  #missingMetadata(record: NodeRecord, { metadata }: Node): object | undefined {
    const labels = record.registers
      ? lacking(metadata.labels, { ...standardLabels(record.description), ...record.description.labels })
      : undefined
    const annotations = lacking(metadata.annotations, annotationsOf(record.description))
    return labels || annotations ? { ...(labels ? { labels } : {}), ...(annotations ? { annotations } : {}) } : undefined
  }

  async #renew(record: NodeRecord): Promise<void> {
    const { node, name } = record
    if (!node) return
    if (record.leaseVersion === undefined) return this.#ensureLease(record, node)
    const { clock } = this.#options
    const response = await this.#leaseClient.raw({
      method: 'PUT',
      path: `${leasePath}/${name}`,
      headers: { accept: 'application/json', 'content-type': 'application/json' },
      body: encoder.encode(renewBody(name, node.metadata.uid ?? '', record.leaseVersion, this.#leaseSeconds, clock.now())),
    })
    if (response.status === 200) {
      record.leaseVersion = versionIn(decoder.decode(response.body))
      return
    }
    record.leaseVersion = undefined
    if (response.status === 404 || response.status === 409) return this.#ensureLease(record, node)
    parseResponse(response)
  }

  /** Creates or updates the Lease, and stores its resource version. */
  async #ensureLease(record: NodeRecord, node: Node): Promise<void> {
    const leases = this.#leaseClient.resource<Lease>(resources.leases)
    const lease = newLease(node, this.#leaseSeconds, this.#options.clock.now())
    try {
      record.leaseVersion = (await leases.create(lease)).metadata.resourceVersion
    } catch (error) {
      if (!hasReason(error, 'AlreadyExists')) throw error
      const old = await leases.get(nodeLeaseNamespace, record.name)
      const written = await leases.update({
        ...old,
        spec: { ...old.spec, ...lease.spec },
        metadata: { ...old.metadata, ownerReferences: lease.metadata.ownerReferences },
      })
      record.leaseVersion = written.metadata.resourceVersion
    }
  }
}

/** Returns false if the Node has a change that must not wait for the next periodic report. */
function isUpToDate(record: NodeRecord, node: Node): boolean {
  const states = record.registers ? record.description.conditions?.() : adoptedStates(node)
  return conditionsMatch(node, states) && advertisedResourcesPatch(record, node) === undefined
}

function readyOf(status: NodeStatus | undefined): string | undefined {
  return findCondition({ status }, 'Ready')?.status
}

function wantedStatus({ registers, description }: NodeRecord, node: Node, nowMs: number): NodeStatus {
  return registers ? statusOfNode(description, node.status, nowMs) : adoptedStatus(description, node, nowMs)
}

function lacking(
  has: Readonly<Record<string, string>> | undefined,
  wants: Readonly<Record<string, string>>,
): Record<string, string> | undefined {
  const missing = Object.entries(wants).filter(([key, value]) => has?.[key] !== value)
  return missing.length > 0 ? Object.fromEntries(missing) : undefined
}
