/**
 * The scheduler's cache of nodes and their pods. It includes assumed pods, whose binding the watch has not confirmed yet, so that later
 * cycles account for their resources. An assumed pod is removed if its binding fails or is never confirmed.
 */
import type { Node, Pod } from '../../api/types/core-v1.js'
import { NodeTable } from './node-table.js'
import { PodIndex } from './pod-index.js'
import { PodInfo } from './pod-info.js'
import type { NamespaceLabels } from './pod-term.js'

interface CachedPod {
  readonly info: PodInfo
  readonly slot: number
  /** The expiration time of an assumed pod, or Infinity while its binding is in flight. Undefined for a confirmed pod. */
  readonly assumedUntilMs: number | undefined
}

/** How long an assumed pod waits for the watch to confirm its binding. */
const assumedMsMax = 15 * 60_000

export class Cache {
  readonly nodes = new NodeTable()
  readonly index: PodIndex
  readonly #pods = new Map<string, CachedPod>()
  readonly #assumed = new Set<string>()

  constructor(labelsOf: NamespaceLabels) {
    this.index = new PodIndex(labelsOf, () => this.nodes.pods)
  }

  get podCount(): number {
    return this.#pods.size
  }

  get assumedCount(): number {
    return this.#assumed.size
  }

  setNode(node: Node): void {
    this.nodes.setNode(node)
  }

  removeNode(name: string): void {
    this.nodes.removeNode(name)
  }

  /** Adds or updates an assigned pod from the watch. This also confirms an assumed pod. */
  setPod(pod: Pod): void {
    const info = new PodInfo(pod)
    const held = this.#pods.get(info.key)
    if (held) this.#drop(held)
    this.#hold(info, info.nodeName, undefined)
  }

  removePod(key: string): void {
    const held = this.#pods.get(key)
    if (held) this.#drop(held)
  }

  /** Counts the pod as running on `node` before it is bound. */
  assumePod(info: PodInfo, node: string): void {
    this.#hold(info, node, Infinity)
  }

  /** Records that the binding succeeded, which starts the assumed pod's expiration. */
  finishBinding(key: string, nowMs: number): void {
    const held = this.#pods.get(key)
    if (held?.assumedUntilMs === undefined) return
    this.#pods.set(key, { ...held, assumedUntilMs: nowMs + assumedMsMax })
  }

  /** Removes an assumed pod after a failed binding. A pod that the watch has confirmed stays. */
  forgetPod(key: string): void {
    const held = this.#pods.get(key)
    if (held?.assumedUntilMs !== undefined) this.#drop(held)
  }

  isAssumed(key: string): boolean {
    return this.#assumed.has(key)
  }

  has(key: string): boolean {
    return this.#pods.has(key)
  }

  /** Returns the assumed pods whose binding had succeeded by that time. */
  boundBy(atMs: number): PodInfo[] {
    const assumed = [...this.#assumed].flatMap((key) => this.#pods.get(key) ?? [])
    return assumed.filter(({ assumedUntilMs = Infinity }) => assumedUntilMs <= atMs + assumedMsMax).map(({ info }) => info)
  }

  /** Removes and returns the assumed pods that have expired. */
  expire(nowMs: number): readonly PodInfo[] {
    const gone: PodInfo[] = []
    for (const key of this.#assumed) {
      const held = this.#pods.get(key)
      if (held?.assumedUntilMs === undefined || held.assumedUntilMs > nowMs) continue
      this.#drop(held)
      gone.push(held.info)
    }
    return gone
  }

  #hold(info: PodInfo, node: string, assumedUntilMs: number | undefined): void {
    const slot = this.nodes.slotFor(node)
    this.nodes.place(slot, info)
    this.index.add(slot, info)
    this.#pods.set(info.key, { info, slot, assumedUntilMs })
    if (assumedUntilMs !== undefined) this.#assumed.add(info.key)
  }

  #drop({ info, slot }: CachedPod): void {
    this.nodes.displace(slot, info)
    this.index.remove(slot, info)
    this.#pods.delete(info.key)
    this.#assumed.delete(info.key)
    this.nodes.freeIfEmpty(slot)
  }
}
