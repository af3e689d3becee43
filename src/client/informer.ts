import type { KubeObject } from '../api/object.js'

/** Reads from an informer's cache. Objects are shared: never change one, copy it first. */
export interface Lister<T extends KubeObject> {
  /** By "namespace/name" (or "name"). */
  get(key: string): T | undefined
  /** All, or those of one namespace (an index, not a scan). */
  list(namespace?: string): readonly T[]
  /** Objects whose index function gave `value`. Throws when no such index was added. */
  by(index: string, value: string): readonly T[]
}

export interface InformerHandler<T extends KubeObject> {
  /** `initial`: from the first list. */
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
  /** Must be called before the factory starts, or it indexes what is there at once. */
  addIndex(name: string, values: (object: T) => readonly string[]): void
  /** A handler added late is told of every object that is already there. The returned function removes it. */
  addHandler(handler: InformerHandler<T>): () => void
  /** True once the first list has been delivered to the handlers. */
  readonly synced: boolean
  /** Calls back once `synced` is true; at once when it is already. */
  whenSynced(fn: () => void): void
  /** Of the last event or bookmark. */
  readonly resourceVersion: string
}
