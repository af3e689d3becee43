/** An informer's indexed cache. The arrays that `list` and `by` return are reused until their contents change. */
import { keyOf, type KubeObject } from '../../api/object.js'
import type { Lister } from '../informer.js'

/** A map of objects that caches the array of its values. */
class Bucket<T> {
  readonly objects = new Map<string, T>()
  #array: readonly T[] | undefined

  set(key: string, object: T): void {
    this.objects.set(key, object)
    this.#array = undefined
  }

  delete(key: string): void {
    this.objects.delete(key)
    this.#array = undefined
  }

  all(): readonly T[] {
    return (this.#array ??= [...this.objects.values()])
  }
}

type Values<T> = (object: T) => readonly string[]

class Index<T extends KubeObject> {
  readonly #values: Values<T>
  readonly #buckets = new Map<string, Bucket<T>>()

  constructor(values: Values<T>) {
    this.#values = values
  }

  by(value: string): readonly T[] {
    return this.#buckets.get(value)?.all() ?? []
  }

  countBy(value: string): number {
    return this.#buckets.get(value)?.objects.size ?? 0
  }

  add(key: string, object: T): void {
    for (const value of this.#values(object)) {
      let bucket = this.#buckets.get(value)
      if (!bucket) this.#buckets.set(value, (bucket = new Bucket()))
      bucket.set(key, object)
    }
  }

  remove(key: string, object: T): void {
    for (const value of this.#values(object)) {
      const bucket = this.#buckets.get(value)
      bucket?.delete(key)
      if (bucket?.objects.size === 0) this.#buckets.delete(value)
    }
  }
}

export class ObjectStore<T extends KubeObject> implements Lister<T> {
  readonly #all = new Bucket<T>()
  readonly #byNamespace = new Index<T>((object) => (object.metadata.namespace ? [object.metadata.namespace] : []))
  readonly #indexes = new Map<string, Index<T>>()

  get(key: string): T | undefined {
    return this.#all.objects.get(key)
  }

  list(namespace?: string): readonly T[] {
    return namespace ? this.#byNamespace.by(namespace) : this.#all.all()
  }

  by(index: string, value: string): readonly T[] {
    return this.#index(index).by(value)
  }

  countBy(index: string, value: string): number {
    return this.#index(index).countBy(value)
  }

  /** Ignores a duplicate name, because several users of a shared informer add the same index. */
  addIndex(name: string, values: Values<T>): void {
    if (this.#indexes.has(name)) return
    const index = new Index<T>(values)
    for (const [key, object] of this.#all.objects) index.add(key, object)
    this.#indexes.set(name, index)
  }

  /** Returns the previous object with the same key. */
  set(object: T): T | undefined {
    const key = keyOf(object)
    const old = this.#all.objects.get(key)
    this.#all.set(key, object)
    this.#byNamespace.add(key, object)
    for (const index of this.#indexes.values()) {
      if (old) index.remove(key, old)
      index.add(key, object)
    }
    return old
  }

  delete(key: string): T | undefined {
    const old = this.#all.objects.get(key)
    if (!old) return undefined
    this.#all.delete(key)
    this.#byNamespace.remove(key, old)
    for (const index of this.#indexes.values()) index.remove(key, old)
    return old
  }

  keys(): IterableIterator<string> {
    return this.#all.objects.keys()
  }

  #index(name: string): Index<T> {
    const found = this.#indexes.get(name)
    if (!found) throw new Error(`assertion failed: no index "${name}"`)
    return found
  }
}
