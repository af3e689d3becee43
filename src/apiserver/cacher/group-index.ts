import type { Cell } from './cell.js'
import type { Attribute, Filter } from './filter.js'

interface Indexed<Group> {
  readonly attribute: Attribute
  readonly byValue: Map<string, Set<Group>>
}

/**
 * Finds the watch groups that a change can concern. Every kubelet watches its own pods and each of their ConfigMaps, so testing all
 * filters would make each write cost as much as the cluster is large.
 */
export class GroupIndex<Group extends { readonly filter: Filter }> {
  /** The groups whose filter requires no value. */
  readonly #general = new Set<Group>()
  readonly #byAttribute = new Map<string, Indexed<Group>>()

  add(group: Group): void {
    const [equality] = group.filter.equalities
    if (!equality) return void this.#general.add(group)
    const { attribute, value } = equality
    const indexed: Indexed<Group> = this.#byAttribute.get(attribute.name) ?? { attribute, byValue: new Map() }
    this.#byAttribute.set(attribute.name, indexed)
    indexed.byValue.set(value, (indexed.byValue.get(value) ?? new Set()).add(group))
  }

  /** The group must have been added. */
  delete(group: Group): void {
    const [equality] = group.filter.equalities
    if (!equality) return void this.#general.delete(group)
    const { byValue } = this.#byAttribute.get(equality.attribute.name) as Indexed<Group>
    const groups = byValue.get(equality.value) as Set<Group>
    groups.delete(group)
    if (groups.size === 0) byValue.delete(equality.value)
    if (byValue.size === 0) this.#byAttribute.delete(equality.attribute.name)
  }

  /** Calls `visit` once with each group whose filter may match either cell. */
  forEachCandidate(old: Cell | undefined, cell: Cell | undefined, visit: (group: Group) => void): void {
    for (const group of this.#general) visit(group)
    for (const { attribute, byValue } of this.#byAttribute.values()) {
      const from = old && attribute.read(old)
      const to = cell && attribute.read(cell)
      if (from !== undefined) byValue.get(from)?.forEach(visit)
      if (to !== undefined && to !== from) byValue.get(to)?.forEach(visit)
    }
  }
}
