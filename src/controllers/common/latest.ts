import { keyOf, type KubeObject } from '../../api/object.js'
import type { Informer } from '../../client/informer.js'

/** Overlays a controller's own writes on an informer cache until the cache catches up with them. */
export class MutationCache<T extends KubeObject> {
  readonly #informer: Informer<T>
  readonly #written = new Map<string, T>()

  constructor(informer: Informer<T>) {
    this.#informer = informer
  }

  get(key: string): T | undefined {
    const cached = this.#informer.lister.get(key)
    const own = this.#written.get(key)
    if (!own) return cached
    const version = Number(own.metadata.resourceVersion)
    if (Number(this.#informer.resourceVersion) < version) return own
    this.#written.delete(key)
    return cached
  }

  /** Returns the cached object, or the newer version that this controller wrote. */
  of(cached: T): T {
    return this.get(keyOf(cached)) ?? cached
  }

  wrote(object: T): T {
    this.#written.set(keyOf(object), object)
    return object
  }

  forget(key: string): void {
    this.#written.delete(key)
  }
}
