import type { Cell } from './cell.js'
import type { Attribute } from './filter.js'
import { OrderedSlots, type Slot } from './ordered-slots.js'

const noSlots = new OrderedSlots()

/** Groups slots by the value of one label or field. */
export class CellIndex {
  readonly #attribute: Attribute
  readonly #byValue = new Map<string, OrderedSlots>()

  constructor(attribute: Attribute, slots: Iterable<Slot>) {
    this.#attribute = attribute
    for (const slot of slots) this.update(slot, undefined, slot.cell)
  }

  /** Returns the slots that have the value. The caller must not change them. */
  get(value: string): OrderedSlots {
    return this.#byValue.get(value) ?? noSlots
  }

  /** `old` is undefined for a new slot, and `cell` for a deleted one. */
  update(slot: Slot, old: Cell | undefined, cell: Cell | undefined): void {
    const from = old && this.#attribute.read(old)
    const to = cell && this.#attribute.read(cell)
    if (from === to) return
    if (from !== undefined) this.#remove(slot, from)
    if (to !== undefined) this.#add(slot, to)
  }

  #add(slot: Slot, value: string): void {
    let slots = this.#byValue.get(value)
    if (!slots) this.#byValue.set(value, (slots = new OrderedSlots()))
    slots.add(slot)
  }

  #remove(slot: Slot, value: string): void {
    const slots = this.get(value)
    slots.remove(slot)
    if (slots.size === 0) this.#byValue.delete(value)
  }
}
