import type { Cell } from './cell.js'

/** A block is split when it grows beyond this size, so an insertion or deletion moves at most this many pointers. */
const blockSizeMax = 512

/** The index of a block, and an index in that block. */
type Position = readonly [block: number, at: number]

/** Cells by key and in key order. Finding a cell is a hash lookup. */
export class SortedCells {
  readonly #byKey = new Map<string, Cell>()
  /** No block is empty. */
  #blocks: Cell[][] = []
  /** The block of each key. A search by key would read dozens of strings from memory, which is slow in a large cache. */
  readonly #blockOf = new Map<string, Cell[]>()
  #bytes = 0

  /** The total size of the cells' JSON. */
  get bytes(): number {
    return this.#bytes
  }

  get size(): number {
    return this.#byKey.size
  }

  get(key: string): Cell | undefined {
    return this.#byKey.get(key)
  }

  /** Inserts a cell and returns the one that it replaces. */
  set(cell: Cell): Cell | undefined {
    const old = this.#byKey.get(cell.key)
    this.#byKey.set(cell.key, cell)
    this.#bytes += cell.bytes.length - (old?.bytes.length ?? 0)
    const block = this.#blockOf.get(cell.key)
    if (old && block) block[block.indexOf(old)] = cell
    else this.#insert(cell)
    return old
  }

  #insert(cell: Cell): void {
    const [index, at] = this.#position(cell.key)
    const block = this.#blocks[index]
    if (!block) return this.#addBlock(0, [cell])
    block.splice(at, 0, cell)
    this.#blockOf.set(cell.key, block)
    if (block.length > blockSizeMax) this.#addBlock(index + 1, block.splice(blockSizeMax / 2))
  }

  #addBlock(index: number, block: Cell[]): void {
    this.#blocks.splice(index, 0, block)
    for (const { key } of block) this.#blockOf.set(key, block)
  }

  delete(key: string): Cell | undefined {
    const old = this.#byKey.get(key)
    if (!old) return undefined
    this.#byKey.delete(key)
    this.#blockOf.delete(key)
    this.#bytes -= old.bytes.length
    const [index, at] = this.#position(key)
    const block = this.#blocks[index] as Cell[]
    if (block.length === 1) this.#blocks.splice(index, 1)
    else block.splice(at, 1)
    return old
  }

  /** Returns the cells whose key starts with `prefix` and is greater than `after`, in order. */
  range(prefix: string, after = ''): readonly Cell[] {
    const [first, start] = this.#position(after > prefix ? `${after}\0` : prefix)
    const [last, end] = this.#end(prefix)
    if (first > last) return []
    const head = this.#blocks[first] ?? []
    if (first === last) return head.slice(start, end)
    return head.slice(start).concat(...this.#blocks.slice(first + 1, last), (this.#blocks[last] as Cell[]).slice(0, end))
  }

  /** The last cell whose key starts with `prefix`. */
  last(prefix: string): Cell | undefined {
    const [index, end] = this.#end(prefix)
    const cell = end > 0 ? this.#blocks[index]?.[end - 1] : this.#blocks[index - 1]?.at(-1)
    return cell?.key.startsWith(prefix) ? cell : undefined
  }

  /** Replaces all cells. `cells` must be sorted by key. */
  replace(cells: readonly Cell[]): void {
    this.#byKey.clear()
    this.#blockOf.clear()
    for (const cell of cells) this.#byKey.set(cell.key, cell)
    this.#bytes = cells.reduce((sum, { bytes }) => sum + bytes.length, 0)
    this.#blocks = []
    for (let at = 0; at < cells.length; at += blockSizeMax) this.#addBlock(this.#blocks.length, cells.slice(at, at + blockSizeMax))
  }

  /** Returns the position after the last cell whose key starts with `prefix`. */
  #end(prefix: string): Position {
    if (prefix !== '') return this.#position(`${prefix}\uffff`)
    return [Math.max(0, this.#blocks.length - 1), this.#blocks.at(-1)?.length ?? 0]
  }

  /** Returns the position of the first cell whose key is not before `key`, or the end of the last block. */
  #position(key: string): Position {
    const blocks = this.#blocks
    let low = 0
    let high = blocks.length - 1
    while (low < high) {
      const middle = (low + high) >> 1
      const block = blocks[middle] as Cell[]
      if ((block[block.length - 1] as Cell).key < key) low = middle + 1
      else high = middle
    }
    return [low, lowerBound(blocks[low] ?? [], key)]
  }
}

function lowerBound(cells: readonly Cell[], key: string): number {
  let low = 0
  let high = cells.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((cells[middle] as Cell).key < key) low = middle + 1
    else high = middle
  }
  return low
}
