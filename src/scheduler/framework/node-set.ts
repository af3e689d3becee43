import type { NodeStatus } from './status.js'

/** The nodes that are still feasible for a pod, and the rejections of the others. Each filter removes nodes from the set. */
export class NodeSet {
  /** The first `count` entries are the slots of the feasible nodes. */
  readonly list: Int32Array
  count = 0
  /** The rejections by slot, shared by all sets of one cycle. */
  readonly statuses: (NodeStatus | undefined)[]
  /** The first error that a filter returned. */
  error: NodeStatus | undefined

  constructor(capacity: number, statuses: (NodeStatus | undefined)[] = []) {
    this.list = new Int32Array(capacity)
    this.statuses = statuses
  }

  /** Resets the set to one node. */
  only(slot: number): this {
    this.list[0] = slot
    this.count = 1
    this.statuses[slot] = undefined
    return this
  }

  add(slot: number): void {
    this.list[this.count++] = slot
  }

  /** Keeps the nodes for which `test` returns no status. */
  keep(test: (slot: number) => NodeStatus | undefined): void {
    const { list, statuses, count } = this
    let kept = 0
    for (let i = 0; i < count; i++) {
      const slot = list[i] as number
      const status = test(slot)
      if (status === undefined) list[kept++] = slot
      else {
        statuses[slot] = status
        if (status.code === 'error') this.error ??= status
      }
    }
    this.count = kept
  }
}
