/**
 * The scheduler's cache of nodes and their pods. It includes assumed pods, whose binding the watch has not confirmed yet, so that later
 * cycles account for their resources. An assumed pod never expires, because its node would be overcommitted while the watch lags.
 */
import type { Node, Pod } from '../../api/types/core-v1.js'
import { NodeTable } from './node-table.js'
import { PodIndex } from './pod-index.js'
import { PodInfo } from './pod-info.js'
import type { NamespaceLabels } from './pod-term.js'

interface CachedPod {
  readonly info: PodInfo
  readonly slot: number
  /** The time at which an assumed pod's binding succeeded, or Infinity while it is in flight. Undefined for a confirmed pod. */
  readonly boundAtMs: number | undefined
}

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

  /** Records that the binding succeeded. */
  finishBinding(key: string, nowMs: number): void {
    const held = this.#pods.get(key)
    if (held?.boundAtMs === undefined) return
    this.#pods.set(key, { ...held, boundAtMs: nowMs })
  }

  /** Removes an assumed pod after a failed binding. A pod that the watch has confirmed stays. */
  forgetPod(key: string): void {
    const held = this.#pods.get(key)
    if (held?.boundAtMs !== undefined) this.#drop(held)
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
    return assumed.filter(({ boundAtMs = Infinity }) => boundAtMs <= atMs).map(({ info }) => info)
  }

  #hold(info: PodInfo, node: string, boundAtMs: number | undefined): void {
    const slot = this.nodes.slotFor(node)
    this.nodes.place(slot, info)
    this.index.add(slot, info)
    this.#pods.set(info.key, { info, slot, boundAtMs })
    if (boundAtMs !== undefined) this.#assumed.add(info.key)
  }

  #drop({ info, slot }: CachedPod): void {
    this.nodes.displace(slot, info)
    this.index.remove(slot, info)
    this.#pods.delete(info.key)
    this.#assumed.delete(info.key)
    this.nodes.freeIfEmpty(slot)
  }
}
