import type { KubeObject } from '../api/object.js'

/** Reads from an informer's cache. Objects are shared: never change one, copy it first. */
export interface Lister<T extends KubeObject> {
  /** Returns the object with the key "namespace/name", or "name" if it is cluster-scoped. */
  get(key: string): T | undefined
  /** Returns all objects, or uses an index to return those of one namespace. */
  list(namespace?: string): readonly T[]
  /** Returns the objects indexed under `value`. Throws if the index does not exist. */
  by(index: string, value: string): readonly T[]
}

export interface InformerHandler<T extends KubeObject> {
  /** `initial` is true for objects from the first list. */
  onAdd?(object: T, initial: boolean): void
  onUpdate?(object: T, old: T): void
  onDelete?(object: T): void
  /**
   * Called after each list but the first, when the cache holds the new state and before the differences are reported. That state is
   * authoritative even if it is older than a version that the handler has seen, and it can lack the handler's own earlier writes.
   */
  onRelist?(relist: Relist): void
}

export interface Relist {
  /** The version of the cache before the list. */
  readonly previousVersion: string
  /** When the list was requested, on the monotonic clock. It includes every write that had succeeded by then, unless the store lost it. */
  readonly requestedAtMs: number
  /** True if the list proves that the store went back in time. A restore that only removed objects looks like deletions. */
  readonly isRestore: boolean
}

/** A local copy of one resource, kept current by list and watch, shared by everyone in the process. */
export interface Informer<T extends KubeObject> {
  readonly lister: Lister<T>
  /** Adds an index, which also covers the objects that are already cached. */
  addIndex(name: string, values: (object: T) => readonly string[]): void
  /** Counts the objects indexed under `value`, in constant time. */
  countBy(index: string, value: string): number
  /** Adds a handler and calls its `onAdd` for every cached object. Returns a function that removes it. */
  addHandler(handler: InformerHandler<T>): () => void
  /** True once the first list has been delivered to the handlers. */
  readonly synced: boolean
  /** Calls `fn` when the informer has synced, or immediately if it already has. */
  whenSynced(fn: () => void): void
  /** The version of the last event or bookmark. */
  readonly resourceVersion: string
}
