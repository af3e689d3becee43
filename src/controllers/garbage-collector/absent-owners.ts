import type { Identity } from './node.js'

const remembered = 500

/**
 * Caches owners that are known not to exist, to save a live read for each dependent. UIDs are never reused, so entries cannot become stale.
 * The oldest entries are evicted first.
 */
export class AbsentOwners {
  readonly #keys = new Set<string>()

  add(owner: Identity): void {
    const key = keyOf(owner)
    this.#keys.delete(key)
    this.#keys.add(key)
    if (this.#keys.size > remembered) this.#keys.delete(this.#keys.values().next().value as string)
  }

  has(owner: Identity): boolean {
    return this.#keys.has(keyOf(owner))
  }
}

function keyOf({ apiVersion, kind, namespace, name, uid }: Identity): string {
  return [uid, apiVersion, kind, namespace, name].join('\0')
}
