/**
 * Defines the interface of a scheduler plugin. The extension points and their order follow the Kubernetes scheduling framework (KEP-624),
 * but a plugin filters or scores a whole set of nodes in one call. A plugin that does not apply to a pod reports that once, from
 * `preFilter` or `score`, and does no work for each node.
 *
 * A scheduling cycle is synchronous: the extension points from `preEnqueue` to `reserve` never wait. Only `preBind` and the binding are
 * asynchronous. If an extender is called between filtering and scoring, the snapshot stays unchanged until the cycle ends.
 */
import type { Cache } from '../cache/cache.js'
import type { NodeTable } from '../cache/node-table.js'
import type { PodIndex } from '../cache/pod-index.js'
import type { PodInfo } from '../cache/pod-info.js'
import type { NamespaceLabels } from '../cache/pod-term.js'
import type { ClusterEvent, EventKind, Hint } from './events.js'
import type { NodeSet } from './node-set.js'
import type { NodeStatus } from './status.js'

/** The cluster at the moment of a cycle. */
export interface Snapshot {
  readonly nodes: NodeTable
  readonly index: PodIndex
  readonly namespaceLabels: NamespaceLabels
  readonly cache: Cache
}

/** The state of one cycle, made by `preFilter`. */
export interface Filter {
  /** Restricts the search to these slots. */
  readonly only?: ReadonlySet<number>
  /** Removes infeasible nodes from the set. It can be omitted if `only` is the sole restriction. */
  filter?(nodes: NodeSet): void
  /**
   * Updates the filter's state for a simulated pod on the node. The node table already includes the change. `removePod` does the reverse.
   */
  addPod?(pod: PodInfo, slot: number): void
  removePod?(pod: PodInfo, slot: number): void
}

export const skip = 'skip'

/** Why a pod found no node. */
export interface Rejection {
  /** Set if a PreFilter plugin rejected the pod for all nodes. */
  readonly preFilter?: NodeStatus
  readonly statuses: readonly (NodeStatus | undefined)[]
}

export interface PostFilterNote {
  /** The text to append to the pod's failure message. */
  readonly message: string
  /** Whether to skip the remaining PostFilter plugins and preemption because of an error. */
  readonly isLast: boolean
}

export interface Plugin {
  readonly name: string
  /** The queueing hints, by event, for pods that this plugin rejected. */
  readonly events?: ReadonlyMap<EventKind, Hint>
  /** Returns a status to keep the pod out of the active queue. */
  preEnqueue?(pod: PodInfo): NodeStatus | undefined
  /** Returns the filter for this cycle, `skip`, or a status that rejects the pod on every node. */
  preFilter?(pod: PodInfo, snapshot: Snapshot): Filter | NodeStatus | typeof skip
  /** Runs when no node fits, to make the pod schedulable in a later cycle. */
  postFilter?(pod: PodInfo, rejection: Rejection): PostFilterNote | undefined
  /** Writes a score from 0 to 100 into `into` for each slot in `nodes`. Returns false if the plugin has no preference. */
  score?(pod: PodInfo, nodes: Int32Array, snapshot: Snapshot, into: Float64Array): boolean
  /** Reserves resources on the chosen node. Returning a status rejects the pod and undoes all reservations. */
  reserve?(pod: PodInfo, slot: number, snapshot: Snapshot): NodeStatus | undefined
  unreserve?(pod: PodInfo, node: string): void
  /** Does the work that must precede the binding, and rejects if the pod cannot be bound. Returns undefined if there is no work. */
  preBind?(pod: PodInfo, node: string, signal: AbortSignal): Promise<void> | undefined
}

export const scoreMax = 100

/** Scales scores so that the largest is 100, like upstream's DefaultNormalizeScore. With `reverse`, the largest becomes 0. */
export function normalize(scores: Float64Array, count: number, reverse = false): void {
  let max = 0
  for (let i = 0; i < count; i++) if ((scores[i] as number) > max) max = scores[i] as number
  if (max === 0) {
    if (reverse) scores.fill(scoreMax, 0, count)
    return
  }
  for (let i = 0; i < count; i++) {
    const score = Math.floor((scoreMax * (scores[i] as number)) / max)
    scores[i] = reverse ? scoreMax - score : score
  }
}

/** Builds a plugin's map of queueing hints. */
export function hints(of: Partial<Record<EventKind, Hint>>): ReadonlyMap<EventKind, Hint> {
  return new Map(Object.entries(of) as [EventKind, Hint][])
}

export const always: Hint = () => true
export type { ClusterEvent, EventKind, Hint }
