import { lowerBound } from '../../base/lower-bound.js'
import type { Cell } from './cell.js'

/** Holds the current cell of one key. An update replaces the cell and leaves the slot where it is, so it needs no search. */
export interface Slot {
  readonly key: string
  cell: Cell
}

/** The keys that start with `prefix` and are greater than `after`. */
export interface KeyRange {
  readonly prefix: string
  readonly after?: string
}

/** A block is split when it grows beyond this size, so an insertion or deletion moves at most this many pointers. */
const blockSizeMax = 512

/** The index of a block, and an index in that block. */
type Position = readonly [block: number, at: number]

/** Slots in the order of their keys. */
export class OrderedSlots {
  /** No block is empty. */
  #blocks: Slot[][] = []
  #size = 0

  get size(): number {
    return this.#size
  }

  /** No other slot may have the same key. */
  add(slot: Slot): void {
    this.#size++
    const [index, at] = this.#position(slot.key)
    const block = this.#blocks[index]
    // Unlike `push`, a literal reserves no room for more. An index has many collections of one slot.
    if (!block) this.#blocks = [[slot]]
    else {
      block.splice(at, 0, slot)
      if (block.length > blockSizeMax) this.#blocks.splice(index + 1, 0, block.splice(blockSizeMax / 2))
    }
  }

  /** The slot must have been added. */
  remove(slot: Slot): void {
    this.#size--
    const [index, at] = this.#position(slot.key)
    const block = this.#blocks[index] as Slot[]
    if (block.length === 1) this.#blocks.splice(index, 1)
    else block.splice(at, 1)
  }

  /** Returns the first `limit` cells of the range that pass the test, in order. */
  take(range: KeyRange, test?: (cell: Cell) => boolean, limit = Number.POSITIVE_INFINITY): Cell[] {
    const [first, start] = this.#start(range)
    const [last, end] = this.#end(range)
    const cells: Cell[] = []
    for (let index = first; index <= last; index++) {
      const block = this.#blocks[index] ?? []
      const to = index === last ? end : block.length
      for (let at = index === first ? start : 0; at < to; at++) {
        const { cell } = block[at] as Slot
        if ((!test || test(cell)) && cells.push(cell) >= limit) return cells
      }
    }
    return cells
  }

  count(range: KeyRange): number {
    const [first, start] = this.#start(range)
    const [last, end] = this.#end(range)
    if (first > last) return 0
    let count = end - start
    for (let index = first; index < last; index++) count += (this.#blocks[index] as Slot[]).length
    return Math.max(count, 0)
  }

  #start({ prefix, after = '' }: KeyRange): Position {
    return this.#position(after > prefix ? `${after}\0` : prefix)
  }

  /** Returns the position after the last slot of the range. */
  #end({ prefix }: KeyRange): Position {
    if (prefix !== '') return this.#position(`${prefix}\uffff`)
    return [Math.max(0, this.#blocks.length - 1), this.#blocks.at(-1)?.length ?? 0]
  }

  /** Returns the position of the first slot whose key is not before `key`, or the end of the last block. */
  #position(key: string): Position {
    const blocks = this.#blocks
    let low = 0
    let high = blocks.length - 1
    while (low < high) {
      const middle = (low + high) >> 1
      const block = blocks[middle] as Slot[]
      if ((block[block.length - 1] as Slot).key < key) low = middle + 1
      else high = middle
    }
    return [low, lowerBound(blocks[low] ?? [], key)]
  }
}
