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

interface EvaluatedNode {
  readonly node: Node
  readonly evaluation: HealthEvaluation
}

export class Monitor {
  readonly #options: NodeLifecycleOptions
  readonly #known = new Map<string, Node>()
  readonly #health = new Map<string, NodeHealth>()
  /** Each node's Ready condition after the last monitor pass. */
  readonly #ready = new Map<string, NodeCondition | undefined>()
  readonly #queues = new Map<string, EvictionQueue>()
  #states: ReadonlyMap<string, ZoneState> = new Map()
  /** The nodes for which marking the pods as not ready must be retried. */
  readonly #unmarked = new Set<string>()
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
    await this.#syncKnownNodes(nodes, view)
    const now = { wallMs: view.clock.now(), monotonicMs: view.clock.monotonic() }
    const busy: EvaluatedNode[] = []
    for (const node of nodes) {
      if (this.#isStillHealthy(node, now)) continue
      const seen = { node, evaluation: this.#evaluate(node, view, now) }
      if (this.#needsWork(seen)) busy.push(seen)
      else this.#remember(seen)
    }
    // The phases of real heartbeats put the nodes that fail together into a random order.
    const ordered = this.#options.isNodeRunning ? shuffled(busy, view.random) : busy
    await concurrently(ordered, writersMax, (seen) => this.#updateNode(seen, view, now))
    await this.#handleDisruption(nodes, view)
  }

  /** Handles the nodes that were added or removed since the last pass. */
  async #syncKnownNodes(nodes: readonly Node[], view: View): Promise<void> {
    const present = new Set<string>()
    const fresh: Node[] = []
    for (const node of nodes) {
      const { name = '', uid } = node.metadata
      present.add(name)
      if (this.#known.get(name)?.metadata.uid === uid) {
        this.#known.set(name, node)
        continue
      }
      if (this.#known.has(name)) this.#forget(name)
      this.#known.set(name, node)
      fresh.push(node)
    }
    for (const [name, node] of this.#known) {
      if (present.has(name)) continue
      this.#recordEvent(view, node, 'RemovingNode', `Node ${name} event: Removing Node ${name} from Controller`)
      this.#forget(name)
    }
    for (const node of fresh) {
      const { name } = node.metadata
      this.#recordEvent(view, node, 'RegisteredNode', `Node ${name} event: Registered Node ${name} in Controller`)
    }
    // Keep the existing taints of unhealthy nodes, so that their pods' tolerationSeconds do not restart.
    const healthy = fresh.filter((node) => (readyOf(node)?.status ?? 'True') === 'True')
    await concurrently(healthy, writersMax, (node) => this.#guard(view, node, () => this.#markNodeAsReachable(node, view)))
  }

  #forget(name: string): void {
    for (const queue of this.#queues.values()) queue.remove(name)
    for (const map of [this.#known, this.#health, this.#ready]) map.delete(name)
    this.#unmarked.delete(name)
  }

  /** Records the heartbeat of a simulated node that sends none. Returns true if the node has not changed since it was last found healthy. */
  #isStillHealthy(node: Node, now: Now): boolean {
    const { name = '' } = node.metadata
    const health = this.#options.isNodeRunning?.(name) && this.#health.get(name)
    if (!health) return false
    health.probedMs = now.monotonicMs
    const ready = this.#ready.get(name)
    return ready?.status === 'True' && ready === readyOf(node) && !node.spec?.taints && !this.#unmarked.has(name)
  }

  #evaluate(node: Node, view: View, now: Now, liveLease?: Lease): HealthEvaluation {
    const { name = '' } = node.metadata
    const lease = liveLease ?? view.lister<Lease>(resources.leases).get(`${nodeLeaseNamespace}/${name}`)
    return evaluateNodeHealth(node, lease, this.#health.get(name), this.#options.grace, now)
  }

  #remember({ node, evaluation }: EvaluatedNode): void {
    const { name = '' } = node.metadata
    this.#health.set(name, evaluation.health)
    this.#ready.set(name, evaluation.current)
  }

  /** Returns false for a node that is still healthy, so that the common case allocates no promise. */
  #needsWork({ node, evaluation }: EvaluatedNode): boolean {
    if (evaluation.conditions || this.#unmarked.has(node.metadata.name ?? '')) return true
    if (evaluation.current === undefined) return false
    return evaluation.current.status !== 'True' || noExecuteChange('True').remove.some((taint) => hasTaint(node, taint))
  }

  async #updateNode(seen: EvaluatedNode, view: View, now: Now): Promise<void> {
    await this.#guard(view, seen.node, async () => {
      const { node, evaluation } = seen.evaluation.conditions ? await this.#writeConditions(seen, view, now) : seen
      this.#remember({ node, evaluation })
      if (!evaluation.current) return
      // Mark the pods first, because only this pass sees the transition from Ready.
      await this.#markPods(node, evaluation, view)
      await this.#processTaintBaseEviction(node, evaluation.current.status, view)
    })
  }

  /** Writes the Unknown conditions. After a conflict, it evaluates the node again, because the node may have reported. */
  async #writeConditions(seen: EvaluatedNode, view: View, now: Now): Promise<EvaluatedNode> {
    const nodes = view.client.resource<Node>(resources.nodes)
    let { node } = seen
    // Under load, the cache can lag behind a node that renews its Lease in time.
    const lease = await ignoreNotFound(view.client.resource(resources.leases).get(nodeLeaseNamespace, node.metadata.name ?? ''))
    let evaluation = this.#evaluate(node, view, now, lease)
    for (let tries = 1; evaluation.conditions; tries++) {
      try {
        const written = await nodes.updateStatus({ ...node, status: { ...node.status, conditions: evaluation.conditions } })
        return { node: written, evaluation }
      } catch (error) {
        if (!hasReason(error, 'Conflict') || tries === triesMax) throw error
        node = await nodes.get('', node.metadata.name ?? '')
        evaluation = this.#evaluate(node, view, now, lease)
      }
    }
    return { node, evaluation }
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
        const ready = this.#ready.get(name)?.status
        if (!node || !ready || ready === 'True') continue
        this.#outdated.add(node)
        try {
          await writeTaints(view, node, noExecuteChange(ready))
        } catch (error) {
          view.logger.warn('Failed to update the taints of a node', { node: name, error: messageOf(error) })
          queue.retry(name)
        }
      }
      const wait = queue.waitMs(nowMs)
      if (wait !== undefined) waits.push(wait)
    }
    return waits.length > 0 ? { requeueAfterMs: Math.min(...waits) } : undefined
  }

  async #markPods(node: Node, { observed, current }: HealthEvaluation, view: View): Promise<void> {
    const { name = '' } = node.metadata
    const isLost = current?.status !== 'True' && observed.status === 'True'
    if (isLost) this.#recordEvent(view, node, 'NodeNotReady', `Node ${name} status is now: NodeNotReady`)
    else if (!this.#unmarked.has(name) || observed.status === 'True') return void this.#unmarked.delete(name)
    this.#unmarked.add(name)
    await concurrently(podsOnNode(view, name), writersMax, (pod) => markNotReady(pod, view))
    this.#unmarked.delete(name)
  }

  /** Updates the disruption state and eviction rate of each zone. */
  async #handleDisruption(nodes: readonly Node[], view: View): Promise<void> {
    const conditions = new Map<string, (NodeCondition | undefined)[]>()
    for (const node of nodes) {
      const { name = '' } = node.metadata
      if (isExcludedFromDisruption(node) || !this.#health.has(name)) continue
      const zone = zoneOf(node)
      const list = conditions.get(zone)
      if (list) list.push(this.#ready.get(name))
      else conditions.set(zone, [this.#ready.get(name)])
    }
    const step = disruptionStep(this.#states, conditions, this.#options)
    this.#states = step.states
    const nowMs = view.clock.monotonic()
    for (const [zone, rate] of step.rates) this.#queueOf(zone).setRate(rate, nowMs)
    if (step.turn === 'everything-down') {
      view.logger.info('No node is ready, pausing pod evictions')
      await concurrently(nodes, writersMax, (node) => this.#guard(view, node, () => this.#markNodeAsReachable(node, view)))
    }
    // Restart every node's grace period, because heartbeats may not have been visible during the outage.
    if (step.turn === 'back') for (const health of this.#health.values()) health.probedMs = nowMs
  }

  isLost({ spec }: Pod): boolean {
    const ready = spec?.nodeName ? this.#ready.get(spec.nodeName) : undefined
    return ready !== undefined && ready.status !== 'True'
  }

  /** Marks a pod as not ready if it was bound to a node that is already unhealthy. */
  async markPod(key: string, view: View): Promise<void> {
    const pod = view.lister<Pod>(resources.pods).get(key)
    if (pod && this.isLost(pod) && view.lister<Node>(resources.nodes).get(pod.spec?.nodeName ?? '')) await markNotReady(pod, view)
  }

  /** Logs errors, so that one node cannot block the others. The next pass retries. */
  async #guard(view: View, node: Node, work: () => Promise<void>): Promise<void> {
    try {
      await work()
    } catch (error) {
      if (hasReason(error, 'NotFound')) return
      view.logger.warn('Failed to update a node or its pods', { node: node.metadata.name, error: messageOf(error) })
    }
  }

  #recordEvent(view: View, node: Node, reason: string, message: string): void {
    view.events.event({ ...node, apiVersion: 'v1', kind: 'Node' }, 'Normal', reason, message)
  }
}
