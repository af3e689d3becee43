/** Plans a DaemonSet's pod creations, deletions and rolling update steps. */
import { isReady } from '../../api/conditions.js'
import type { DaemonSet, DaemonSetStatus } from '../../api/types/apps-v1.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { scaledValue } from '../common/int-or-percent.js'
import { isPodAvailable } from '../../api/pods/pod-state.js'
import { isUpdated, oldestFirst } from './daemon-pods.js'
import type { Placement } from './nodes.js'

/** The inputs of one reconcile. */
export interface SyncSnapshot {
  readonly set: DaemonSet
  readonly nodes: readonly Node[]
  /** The pods by target node. See podsByNode. */
  readonly pods: ReadonlyMap<string, readonly Pod[]>
  readonly placement: (node: Node) => Placement
  /** The hash of the current template. */
  readonly hash: string
  readonly nowMs: number
}

export interface Steps {
  /** Nodes that get a new pod. */
  readonly create: readonly string[]
  readonly delete: readonly Pod[]
}

export interface Management extends Steps {
  /** The pods in `delete` that have succeeded or failed. */
  readonly ended: readonly Pod[]
}

/**
 * Plans one pod for each eligible node, and deletes finished or misplaced pods. `mayReplace` returns whether the backoff for a failed pod
 * has expired.
 */
export function manage(snapshot: SyncSnapshot, mayReplace: (pod: Pod, node: string) => boolean): Management {
  const create: string[] = []
  const toDelete: Pod[] = []
  const ended: Pod[] = []
  const known = new Set<string>()
  for (const node of snapshot.nodes) {
    const name = node.metadata.name ?? ''
    known.add(name)
    const { run, stay } = snapshot.placement(node)
    const nodePods = snapshot.pods.get(name)
    if (!nodePods) {
      if (run) create.push(name)
    } else if (!stay) {
      toDelete.push(...nodePods.filter((pod) => !pod.metadata.deletionTimestamp))
    } else {
      const present = nodePods.filter((pod) => !pod.metadata.deletionTimestamp)
      const finished = present.filter((pod) => pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed')
      ended.push(...finished.filter((pod) => pod.status?.phase === 'Succeeded' || mayReplace(pod, name)))
      const running = present.filter((pod) => !finished.includes(pod))
      if (surgeOf(snapshot.set, 1) === 0) toDelete.push(...oldestFirst(running).slice(1))
      else if (running.length === 0 && run) create.push(name)
      else toDelete.push(...beyondSurge(snapshot, running))
    }
  }
  // Delete unscheduled pods whose target node no longer exists.
  for (const [name, pods] of snapshot.pods) {
    if (!known.has(name)) toDelete.push(...pods.filter((pod) => !pod.spec?.nodeName && !pod.metadata.deletionTimestamp))
  }
  return { create, delete: [...ended, ...toDelete], ended }
}

/** Returns a node's excess pods. During a surge, a node keeps one ready old pod until its one new pod is available. */
function beyondSurge({ set, hash, nowMs }: SyncSnapshot, running: readonly Pod[]): Pod[] {
  if (running.length < 2) return []
  const sorted = oldestFirst(running)
  const fresh = sorted.find((pod) => isUpdated(set, pod, hash))
  const old = sorted.find((pod) => !isUpdated(set, pod, hash))
  const beyond = sorted.filter((pod) => pod !== fresh && pod !== old)
  if (fresh && old && (!isReady(old) || isPodAvailable(fresh, minReadySeconds(set), nowMs))) beyond.push(old)
  return beyond
}

const none: Steps = { create: [], delete: [] }

/** The next steps of a rolling update, within maxUnavailable or maxSurge. */
export function rollingUpdate(snapshot: SyncSnapshot): Steps {
  const { set, nodes, placement } = snapshot
  if (set.spec?.updateStrategy?.type === 'OnDelete') return none
  const wanted = new Set(nodes.filter((node) => placement(node).run).map((node) => node.metadata.name ?? ''))
  // Include eligible nodes without a pod, which count as unavailable, and ineligible nodes that still have one.
  const names = new Set([...snapshot.pods.keys(), ...wanted])
  const surge = surgeOf(set, wanted.size)
  return surge > 0 ? surgeSteps(snapshot, names, surge) : replaceSteps(snapshot, names, unavailableOf(set, wanted.size, surge))
}

/** Plans an update without surge. It deletes all unavailable old pods, and as many available ones as maxUnavailable allows. */
function replaceSteps(snapshot: SyncSnapshot, names: ReadonlySet<string>, maxUnavailable: number): Steps {
  let unavailable = 0
  const broken: Pod[] = []
  const candidates: Pod[] = []
  for (const name of names) {
    const { fresh, old, tooMany } = onNode(snapshot, name)
    if (tooMany || Boolean(fresh) === Boolean(old)) unavailable++
    else if (fresh) unavailable += available(snapshot, fresh) ? 0 : 1
    else if (old && available(snapshot, old)) candidates.push(old)
    else if (old) {
      broken.push(old)
      unavailable++
    }
  }
  return { create: [], delete: [...broken, ...candidates.slice(0, Math.max(0, maxUnavailable - unavailable))] }
}

/** Plans an update with surge. It creates the new pod first, and deletes the old one once the new one is available. */
function surgeSteps(snapshot: SyncSnapshot, names: ReadonlySet<string>, maxSurge: number): Steps {
  let surging = 0
  const immediate: string[] = []
  const candidates: string[] = []
  const done: Pod[] = []
  for (const name of names) {
    const { fresh, old, tooMany } = onNode(snapshot, name)
    if (tooMany) surging++
    else if (old && !fresh) {
      if (available(snapshot, old)) candidates.push(name)
      else immediate.push(name)
    } else if (old && fresh) {
      if (available(snapshot, fresh)) done.push(old)
      else surging++
    }
  }
  return { create: [...immediate, ...candidates.slice(0, Math.max(0, maxSurge - surging))], delete: done }
}

/** Returns the node's updated pod and old pod, or `tooMany` if it has several of either. */
function onNode({ set, pods, hash }: SyncSnapshot, name: string): { fresh?: Pod; old?: Pod; tooMany?: boolean } {
  let fresh: Pod | undefined
  let old: Pod | undefined
  for (const pod of pods.get(name) ?? []) {
    if (pod.metadata.deletionTimestamp) continue
    const isFresh = isUpdated(set, pod, hash)
    if (isFresh ? fresh : old) return { tooMany: true }
    if (isFresh) fresh = pod
    else old = pod
  }
  return { ...(fresh ? { fresh } : {}), ...(old ? { old } : {}) }
}

const minReadySeconds = (set: DaemonSet): number => set.spec?.minReadySeconds ?? 0
const available = (snapshot: SyncSnapshot, pod: Pod): boolean => isPodAvailable(pod, minReadySeconds(snapshot.set), snapshot.nowMs)

function surgeOf(set: DaemonSet, desired: number): number {
  const { type, rollingUpdate: rolling } = set.spec?.updateStrategy ?? {}
  return type === 'OnDelete' ? 0 : scaledValue(rolling?.maxSurge, desired, 'up')
}

/** Returns maxUnavailable. If both limits are 0, it returns 1 so that the rollout can progress. */
function unavailableOf(set: DaemonSet, desired: number, surge: number): number {
  const most = scaledValue(set.spec?.updateStrategy?.rollingUpdate?.maxUnavailable ?? 1, desired, 'up')
  return desired > 0 && most === 0 && surge === 0 ? 1 : most
}

/** Computes the status. observedGeneration advances only if `settled`, which means that the expectations are satisfied. */
export function daemonSetStatus(snapshot: SyncSnapshot, settled: boolean): DaemonSetStatus {
  const { set, nodes, pods, placement, hash } = snapshot
  const count = { desired: 0, current: 0, updated: 0, ready: 0, available: 0, misscheduled: 0 }
  for (const node of nodes) {
    const nodePods = pods.get(node.metadata.name ?? '')
    if (!placement(node).run) {
      if (nodePods) count.misscheduled++
      continue
    }
    count.desired++
    const [pod] = nodePods ? oldestFirst(nodePods) : []
    if (!pod) continue
    count.current++
    if (isReady(pod)) count.ready++
    if (available(snapshot, pod)) count.available++
    if (isUpdated(set, pod, hash)) count.updated++
  }
  const unavailable = count.desired - count.available
  const observedGeneration = settled ? set.metadata.generation : set.status?.observedGeneration
  return {
    currentNumberScheduled: count.current,
    numberMisscheduled: count.misscheduled,
    desiredNumberScheduled: count.desired,
    numberReady: count.ready,
    ...(observedGeneration === undefined ? {} : { observedGeneration }),
    ...(count.updated ? { updatedNumberScheduled: count.updated } : {}),
    ...(count.available ? { numberAvailable: count.available } : {}),
    ...(unavailable ? { numberUnavailable: unavailable } : {}),
    ...(set.status?.collisionCount === undefined ? {} : { collisionCount: set.status.collisionCount }),
    ...(set.status?.conditions ? { conditions: set.status.conditions } : {}),
  }
}
