import type { Cell } from './cell.js'
import { CellIndex } from './cell-index.js'
import type { Attribute, Filter } from './filter.js'
import { type KeyRange, OrderedSlots, type Slot } from './ordered-slots.js'

/** Testing this many cells is faster than keeping an index up to date. */
const scannedMax = 128
/** Every index slows down writes, and clients can select by any label. Additional labels are therefore found by a scan. */
const labelIndexesMax = 8

/** Cells by key, in key order, and by the labels and fields that lists have selected. */
export class SortedCells {
  readonly #byKey = new Map<string, Slot>()
  #all = new OrderedSlots()
  readonly #indexes = new Map<string, CellIndex>()
  #labelIndexCount = 0
  #bytes = 0
  /** The calls of `dropUnusedForms` since the last `select`. */
  #idleCalls = Number.POSITIVE_INFINITY

  /** The total size of the cells' JSON. */
  get bytes(): number {
    return this.#bytes
  }

  get size(): number {
    return this.#byKey.size
  }

  get(key: string): Cell | undefined {
    return this.#byKey.get(key)?.cell
  }

  /** Inserts a cell and returns the one that it replaces. */
  set(cell: Cell): Cell | undefined {
    let slot = this.#byKey.get(cell.key)
    const old = slot?.cell
    if (slot) slot.cell = cell
    else {
      slot = { key: cell.key, cell }
      this.#byKey.set(cell.key, slot)
      this.#all.add(slot)
    }
    this.#account(slot, old, cell)
    return old
  }

  delete(key: string): Cell | undefined {
    const slot = this.#byKey.get(key)
    if (!slot) return undefined
    this.#byKey.delete(key)
    this.#all.remove(slot)
    this.#account(slot, slot.cell, undefined)
    return slot.cell
  }

  #account(slot: Slot, old: Cell | undefined, cell: Cell | undefined): void {
    this.#bytes += (cell?.bytes.length ?? 0) - (old?.bytes.length ?? 0)
    for (const index of this.#indexes.values()) index.update(slot, old, cell)
  }

  replace(cells: readonly Cell[]): void {
    this.#byKey.clear()
    this.#all = new OrderedSlots()
    this.#indexes.clear()
    this.#labelIndexCount = 0
    this.#bytes = 0
    for (const cell of cells) this.set(cell)
  }

  /** Returns the cells whose key starts with `prefix`, in order. */
  range(prefix: string): Cell[] {
    return this.#all.take({ prefix })
  }

  count(range: KeyRange): number {
    return this.#all.count(range)
  }

  /** Returns the first `limit` cells that match the filter and whose key is greater than `after`, in order. */
  select(filter: Filter, after = '', limit?: number): Cell[] {
    this.#idleCalls = 0
    const range = { prefix: filter.prefix, after }
    return this.#candidates(filter, range).take(range, filter.matches, limit)
  }

  /** Call this at intervals. After a whole interval without a list, it drops the other formats that lists have kept on the cells. */
  dropUnusedForms(): void {
    if (++this.#idleCalls !== 2) return
    for (const { cell } of this.#byKey.values()) cell.forms &&= undefined
  }

  /** Returns slots that include all matches, and few others. */
  #candidates({ equalities }: Filter, range: KeyRange): OrderedSlots {
    let fewest = this.#all
    for (const { attribute, value } of equalities) {
      const count = fewest.count(range)
      if (count <= scannedMax && !this.#indexes.has(attribute.name)) continue
      const slots = this.#indexOf(attribute)?.get(value)
      if (slots && slots.count(range) < count) fewest = slots
    }
    return fewest
  }

  #indexOf(attribute: Attribute): CellIndex | undefined {
    const known = this.#indexes.get(attribute.name)
    if (known || (attribute.isLabel && this.#labelIndexCount >= labelIndexesMax)) return known
    if (attribute.isLabel) this.#labelIndexCount++
    const index = new CellIndex(attribute, this.#byKey.values())
    this.#indexes.set(attribute.name, index)
    return index
  }
}
