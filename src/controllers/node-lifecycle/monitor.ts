/**
 * Periodically checks the health of every node, queues unhealthy nodes for tainting, and marks their pods as not ready. Heartbeat times are
 * held in memory, so a new leader gives every node a full grace period.
 */
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { Node, NodeCondition, Pod } from '../../api/types/core-v1.js'
import { nodeLeaseNamespace } from '../../api/well-known.js'
import { messageOf } from '../../base/errors.js'
import { shuffled } from '../../base/random.js'
import { resources } from '../../client/resources.js'
import { concurrently } from '../common/concurrently.js'
import { podsOnNode } from '../common/pods-by-node.js'
import type { Outcome, View } from '../controller.js'
import { EvictionQueue } from './eviction-queue.js'
import { type GracePeriods, evaluateNodeHealth, type NodeHealth, type Now, readyOf, type HealthEvaluation } from './health.js'
import { markNotReady } from './lost-pods.js'
import { hasTaint, noExecuteChange, writeTaints } from './taints.js'
import { disruptionStep, type EvictionRates, isExcludedFromDisruption, type ZoneState, zoneOf } from './zones.js'
import { retried, warning } from '../../base/warning.js'

export interface NodeLifecycleOptions extends EvictionRates {
  /** --node-monitor-period */
  readonly monitorPeriodMs: number
  readonly grace: GracePeriods
  /** Stands in for the heartbeats of simulated nodes that send none. */
  readonly isNodeRunning?: ((name: string) => boolean) | undefined
}

export const nodeLifecycleDefaults: NodeLifecycleOptions = {
  monitorPeriodMs: 5_000,
  grace: { monitorMs: 50_000, startupMs: 60_000 },
  rate: 0.1,
  secondaryRate: 0.01,
  unhealthyThreshold: 0.55,
  largeClusterSize: 50,
}

/** The queue key that triggers the NoExecute tainting pass. */
export const evictKey = 'evict'
/** The maximum number of concurrent writes. */
const writersMax = 8
const triesMax = 5

/** The monitor's memory of one node. Every pass visits every node, so it has all that a pass needs of an unchanged one. */
interface KnownNode {
  node: Node
  /** Undefined if the node does not count for the health of any zone. */
  zone: string | undefined
  health?: NodeHealth
  /** The Ready condition after the last pass. */
  ready?: NodeCondition | undefined
  /** True if marking the node's pods as not ready must be retried. */
  isUnmarked?: boolean
  /** The version of the Node that last needed no work. */
  settled?: Node | undefined
}

interface EvaluatedNode {
  readonly known: KnownNode
  readonly node: Node
  readonly evaluation: HealthEvaluation
}

export class Monitor {
  readonly #options: NodeLifecycleOptions
  readonly #known = new Map<string, KnownNode>()
  readonly #queues = new Map<string, EvictionQueue>()
  #states: ReadonlyMap<string, ZoneState> = new Map()
  /** The cached versions of nodes that have been tainted since. Queuing one again would use up a turn of the rate limit. */
  readonly #outdated = new WeakSet<Node>()
  #isMonitoring = false

  constructor(options: NodeLifecycleOptions) {
    this.#options = options
  }

  async monitorNodeHealth(view: View): Promise<Outcome> {
    this.#isMonitoring = true
    try {
      await this.#checkNodes(view.lister<Node>(resources.nodes).list(), view)
    } finally {
      this.#isMonitoring = false
    }
    view.enqueue(evictKey)
    return { requeueAfterMs: this.#options.monitorPeriodMs }
  }

  async #checkNodes(nodes: readonly Node[], view: View): Promise<void> {
    const all = await this.#syncKnownNodes(nodes, view)
    const now = { wallMs: view.clock.now(), monotonicMs: view.clock.monotonic() }
    const busy: EvaluatedNode[] = []
    for (const known of all) {
      if (this.#isStillHealthy(known, now)) continue
      const seen = { known, node: known.node, evaluation: this.#evaluate(known, view, now) }
      known.settled = this.#needsWork(seen) ? undefined : known.node
      if (known.settled) remember(seen)
      else busy.push(seen)
    }
    // The phases of real heartbeats put the nodes that fail together into a random order.
    const ordered = this.#options.isNodeRunning ? shuffled(busy, view.random) : busy
    await concurrently(ordered, writersMax, (seen) => this.#updateNode(seen, view, now))
    await this.#handleDisruption(all, view)
  }

  /** Returns the record of each node, and handles the nodes that were added or removed since the last pass. */
  async #syncKnownNodes(nodes: readonly Node[], view: View): Promise<KnownNode[]> {
    const fresh: Node[] = []
    const all = nodes.map((node): KnownNode => {
      const { name = '', uid } = node.metadata
      const known = this.#known.get(name)
      if (known?.node === node) return known
      const current = { node, zone: isExcludedFromDisruption(node) ? undefined : zoneOf(node) }
      if (known && known.node.metadata.uid === uid) return Object.assign(known, current)
      this.#forget(name)
      this.#known.set(name, current)
      fresh.push(node)
      return current
    })
    if (this.#known.size > all.length) this.#forgetAllBut(new Set(all), view)
    for (const node of fresh) {
      const { name } = node.metadata
      this.#recordEvent(view, node, 'RegisteredNode', `Node ${name} event: Registered Node ${name} in Controller`)
    }
    // Keep the existing taints of unhealthy nodes, so that their pods' tolerationSeconds do not restart.
    const healthy = fresh.filter((node) => (readyOf(node)?.status ?? 'True') === 'True')
    await concurrently(healthy, writersMax, (node) => this.#guard(view, node, () => this.#markNodeAsReachable(node, view)))
    return all
  }

  #forgetAllBut(present: ReadonlySet<KnownNode>, view: View): void {
    for (const [name, known] of this.#known) {
      if (present.has(known)) continue
      this.#recordEvent(view, known.node, 'RemovingNode', `Node ${name} event: Removing Node ${name} from Controller`)
      this.#forget(name)
    }
  }

  #forget(name: string): void {
    for (const queue of this.#queues.values()) queue.remove(name)
    this.#known.delete(name)
  }

  /** Records the heartbeat of a simulated node that sends none. Returns true if the node has not changed since it was last found healthy. */
  #isStillHealthy({ node, health, ready, settled }: KnownNode, now: Now): boolean {
    if (!health || !this.#options.isNodeRunning?.(node.metadata.name ?? '')) return false
    health.probedMs = now.monotonicMs
    return settled === node && ready?.status === 'True'
  }

  #evaluate({ node, health }: KnownNode, view: View, now: Now, liveLease?: Lease): HealthEvaluation {
    const lease = liveLease ?? view.lister<Lease>(resources.leases).get(`${nodeLeaseNamespace}/${node.metadata.name}`)
    return evaluateNodeHealth(node, lease, health, this.#options.grace, now)
  }

  /** Returns false for a node that is still healthy, or still lost and already handled, so that those allocate no promise. */
  #needsWork({ known, node, evaluation: { conditions, observed, current } }: EvaluatedNode): boolean {
    if (conditions || known.isUnmarked) return true
    if (current === undefined) return false
    const { add, remove } = noExecuteChange(current.status)
    if (remove.some((taint) => hasTaint(node, taint))) return true
    if (current.status === 'True') return false
    const state = this.#queueOf(known.zone ?? zoneOf(node)).stateOf(node.metadata.name ?? '')
    const isHandled = state === 'waiting' || (state === 'processed' && add.every((taint) => hasTaint(node, taint)))
    return observed.status === 'True' || !isHandled
  }

  async #updateNode(seen: EvaluatedNode, view: View, now: Now): Promise<void> {
    await this.#guard(view, seen.node, async () => {
      const updated = seen.evaluation.conditions ? await this.#writeConditions(seen, view, now) : seen
      const { node, evaluation } = updated
      remember(updated)
      if (!evaluation.current) return
      // Mark the pods first, because only this pass sees the transition from Ready.
      await this.#markPods(updated, view)
      await this.#processTaintBaseEviction(node, evaluation.current.status, view)
    })
  }

  /** Writes the Unknown conditions. After a conflict, it evaluates the node again, because the node may have reported. */
  async #writeConditions(seen: EvaluatedNode, view: View, now: Now): Promise<EvaluatedNode> {
    const nodes = view.client.resource<Node>(resources.nodes)
    const { known } = seen
    let { node } = seen
    // Under load, the cache can lag behind a node that renews its Lease in time.
    const lease = await ignoreNotFound(view.client.resource(resources.leases).get(nodeLeaseNamespace, node.metadata.name ?? ''))
    let evaluation = this.#evaluate(known, view, now, lease)
    for (let tries = 1; evaluation.conditions; tries++) {
      try {
        const written = await nodes.updateStatus({ ...node, status: { ...node.status, conditions: evaluation.conditions } })
        return { known, node: written, evaluation }
      } catch (error) {
        if (!hasReason(error, 'Conflict') || tries === triesMax) throw error
        node = await nodes.get('', node.metadata.name ?? '')
        evaluation = this.#evaluate({ ...known, node }, view, now, lease)
      }
    }
    return { known, node, evaluation }
  }

  /** Updates the NoExecute taint from the Ready condition. Swapping and removing it are immediate. Adding it is rate-limited per zone. */
  async #processTaintBaseEviction(node: Node, ready: string, view: View): Promise<void> {
    const { name = '' } = node.metadata
    if (ready === 'True') return this.#markNodeAsReachable(node, view)
    const change = noExecuteChange(ready)
    if (change.remove.some((taint) => hasTaint(node, taint))) return writeTaints(view, node, change)
    const queue = this.#queueOf(zoneOf(node))
    if (!this.#outdated.has(node) && !change.add.every((taint) => hasTaint(node, taint))) queue.remove(name)
    queue.add(name)
  }

  async #markNodeAsReachable(node: Node, view: View): Promise<void> {
    this.#queueOf(zoneOf(node)).remove(node.metadata.name ?? '')
    await writeTaints(view, node, noExecuteChange('True'))
  }

  #queueOf(zone: string): EvictionQueue {
    let queue = this.#queues.get(zone)
    if (!queue) this.#queues.set(zone, (queue = new EvictionQueue(this.#options.rate)))
    return queue
  }

  /** Adds the NoExecute taint to queued nodes, as far as the rate limits allow. */
  async doNoExecuteTaintingPass(view: View): Promise<Outcome | void> {
    // The running monitor pass may pause evictions. It enqueues this key again when it finishes.
    if (this.#isMonitoring) return undefined
    const waits: number[] = []
    for (const queue of this.#queues.values()) {
      const nowMs = view.clock.monotonic()
      for (let name = queue.take(nowMs); name !== undefined; name = queue.take(nowMs)) {
        const node = view.lister<Node>(resources.nodes).get(name)
        const ready = this.#lastReady(node)
        if (!node || !ready || ready === 'True') continue
        this.#outdated.add(node)
        try {
          await writeTaints(view, node, noExecuteChange(ready))
        } catch (error) {
          view.logger.warn(warning('Failed to update the taints of a node', retried), { node: name, error: messageOf(error) })
          queue.retry(name)
        }
      }
      const wait = queue.waitMs(nowMs)
      if (wait !== undefined) waits.push(wait)
    }
    return waits.length > 0 ? { requeueAfterMs: Math.min(...waits) } : undefined
  }

  async #markPods({ known, node, evaluation: { observed, current } }: EvaluatedNode, view: View): Promise<void> {
    const { name = '' } = node.metadata
    const isLost = current?.status !== 'True' && observed.status === 'True'
    if (isLost) this.#recordEvent(view, node, 'NodeNotReady', `Node ${name} status is now: NodeNotReady`)
    known.isUnmarked = isLost || (known.isUnmarked === true && observed.status !== 'True')
    if (!known.isUnmarked) return
    await concurrently(podsOnNode(view, name), writersMax, (pod) => markNotReady(pod, view))
    known.isUnmarked = false
  }

  /** Updates the disruption state and eviction rate of each zone. */
  async #handleDisruption(all: readonly KnownNode[], view: View): Promise<void> {
    const conditions = new Map<string, (NodeCondition | undefined)[]>()
    for (const { zone, health, ready } of all) {
      if (zone === undefined || !health) continue
      const list = conditions.get(zone)
      if (list) list.push(ready)
      else conditions.set(zone, [ready])
    }
    const step = disruptionStep(this.#states, conditions, this.#options)
    this.#states = step.states
    const nowMs = view.clock.monotonic()
    for (const [zone, rate] of step.rates) this.#queueOf(zone).setRate(rate, nowMs)
    if (step.turn === 'everything-down') {
      view.logger.info('No node is ready, pausing pod evictions')
      await concurrently(all, writersMax, ({ node }) => this.#guard(view, node, () => this.#markNodeAsReachable(node, view)))
    }
    // Restart every node's grace period, because heartbeats may not have been visible during the outage.
    if (step.turn === 'back') for (const { health } of all) if (health) health.probedMs = nowMs
  }

  isLost({ spec }: Pod, view: View): boolean {
    const ready = this.#lastReady(view.lister<Node>(resources.nodes).get(spec?.nodeName ?? ''))
    return ready !== undefined && ready !== 'True'
  }

  /** Returns the status of the Ready condition after the last pass, unless that pass saw an earlier node of the same name. */
  #lastReady(node: Node | undefined): string | undefined {
    const known = this.#known.get(node?.metadata.name ?? '')
    return known?.node.metadata.uid === node?.metadata.uid ? known?.ready?.status : undefined
  }

  /** Marks a pod as not ready if it was bound to a node that is already unhealthy. */
  async markPod(key: string, view: View): Promise<void> {
    const pod = view.lister<Pod>(resources.pods).get(key)
    if (pod && this.isLost(pod, view)) await markNotReady(pod, view)
  }

  /** Logs errors, so that one node cannot block the others. The next pass retries. */
  async #guard(view: View, node: Node, work: () => Promise<void>): Promise<void> {
    try {
      await work()
    } catch (error) {
      if (hasReason(error, 'NotFound')) return
      view.logger.warn(warning('Failed to update a node or its pods', retried), { node: node.metadata.name, error: messageOf(error) })
    }
  }

  #recordEvent(view: View, node: Node, reason: string, message: string): void {
    view.events.event({ ...node, apiVersion: 'v1', kind: 'Node' }, 'Normal', reason, message)
  }
}

function remember({ known, evaluation }: EvaluatedNode): void {
  known.health = evaluation.health
  known.ready = evaluation.current
}
