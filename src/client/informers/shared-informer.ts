/**
 * Holds the cache of one resource and its event handlers. A reflector supplies the changes. Handlers are called synchronously and in order,
 * after the cache is updated. A handler that throws is logged and stays registered.
 */
import { keyOf, type KubeObject } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { WatchEvent } from '../client.js'
import type { Informer, InformerHandler, Lister } from '../informer.js'
import { ObjectStore } from './store.js'

/** A batch of this size takes a few milliseconds. */
const objectsPerStep = 500

export class SharedInformer<T extends KubeObject> implements Informer<T> {
  readonly #store = new ObjectStore<T>()
  readonly #handlers = new Set<InformerHandler<T>>()
  readonly #logger: Logger
  readonly #transform: ((object: KubeObject) => void) | undefined
  readonly #waiting: (() => void)[] = []
  /** Handlers that were added during `replace`. They are notified when the cache is complete. */
  #late: Set<InformerHandler<T>> | undefined
  #synced = false
  #resourceVersion = ''

  constructor(logger: Logger, transform?: (object: KubeObject) => void) {
    this.#logger = logger
    this.#transform = transform
  }

  get lister(): Lister<T> {
    return this.#store
  }

  get synced(): boolean {
    return this.#synced
  }

  get resourceVersion(): string {
    return this.#resourceVersion
  }

  addIndex(name: string, values: (object: T) => readonly string[]): void {
    this.#store.addIndex(name, values)
  }

  countBy(index: string, value: string): number {
    return this.#store.countBy(index, value)
  }

  addHandler(handler: InformerHandler<T>): () => void {
    // The wrapper lets the same handler be added twice.
    const entry: InformerHandler<T> = {
      onAdd: (object, initial) => handler.onAdd?.(object, initial),
      onUpdate: (object, old) => handler.onUpdate?.(object, old),
      onDelete: (object) => handler.onDelete?.(object),
      onRelist: (relist) => handler.onRelist?.(relist),
    }
    if (this.#late) this.#late.add(entry)
    else this.#replayTo(entry)
    return () => {
      this.#late?.delete(entry)
      this.#handlers.delete(entry)
    }
  }

  #replayTo(handler: InformerHandler<T>): void {
    for (const object of this.#store.list()) this.#call(() => handler.onAdd?.(object, true))
    this.#handlers.add(handler)
  }

  /** Calls back once the first list has been delivered. */
  whenSynced(fn: () => void): void {
    if (this.#synced) fn()
    else this.#waiting.push(fn)
  }

  /**
   * Replaces the cache with the result of a list, and treats missing objects as deleted. It yields between batches so that other work can
   * run. Handlers are notified after the cache is complete.
   */
  *replace(objects: Iterable<T>, resourceVersion: string, requestedAtMs = 0): Generator<void, void> {
    const initial = !this.#synced
    const previousVersion = this.#resourceVersion
    let isRestore = Number(resourceVersion) < Number(previousVersion)
    const late = new Set<InformerHandler<T>>()
    this.#late = late
    const changes: [object: T | undefined, old: T | undefined][] = []
    const gone = new Set(this.#store.keys())
    let count = 0
    for (const object of objects) {
      this.#transform?.(object)
      gone.delete(keyOf(object))
      const old = this.#store.set(object)
      // A store that was restored reuses versions, so equal versions do not imply equal objects.
      if (!sameJson(old, object)) changes.push([object, old])
      isRestore ||= isRestored(object, old, previousVersion)
      if (++count % objectsPerStep === 0) yield
    }
    for (const key of gone) changes.push([undefined, this.#store.delete(key)])
    this.#resourceVersion = resourceVersion
    const handlers = [...this.#handlers]
    this.#late = undefined
    for (const handler of late) this.#replayTo(handler)
    if (!initial) for (const handler of handlers) this.#call(() => handler.onRelist?.({ previousVersion, requestedAtMs, isRestore }))
    for (const [object, old] of changes) {
      this.#notify(object, old, { initial, to: handlers.filter((handler) => this.#handlers.has(handler)) })
      if (++count % objectsPerStep === 0) yield
    }
    if (!initial) return
    this.#synced = true
    for (const fn of this.#waiting.splice(0)) fn()
  }

  apply(event: WatchEvent<T>): void {
    const { type, object } = event
    this.#resourceVersion = object.metadata.resourceVersion ?? this.#resourceVersion
    if (type === 'BOOKMARK') return
    this.#transform?.(object)
    if (type !== 'DELETED') return this.#notify(object, this.#store.set(object), { initial: false, to: this.#handlers })
    // The event carries the object's final state, with the version of its deletion.
    if (this.#store.delete(keyOf(object))) this.#notify(undefined, object, { initial: false, to: this.#handlers })
  }

  /** A changed UID means that the watch missed a deletion, so handlers get a delete and an add. */
  #notify(object: T | undefined, old: T | undefined, { initial, to }: { initial: boolean; to: Iterable<InformerHandler<T>> }): void {
    const isUpdate = object && old && old.metadata.uid === object.metadata.uid
    for (const handler of to) {
      if (isUpdate) this.#call(() => handler.onUpdate?.(object, old))
      else {
        if (old) this.#call(() => handler.onDelete?.(old))
        if (object) this.#call(() => handler.onAdd?.(object, initial))
      }
    }
  }

  #call(fn: () => void): void {
    try {
      fn()
    } catch (error) {
      this.#logger.error('An informer handler failed', { error: messageOf(error) })
    }
  }
}

/** The cache has seen every change up to `cacheVersion`, so only a restore can bring an unknown version that is not after it. */
function isRestored({ metadata }: KubeObject, old: KubeObject | undefined, cacheVersion: string): boolean {
  const version = Number(metadata.resourceVersion)
  return metadata.resourceVersion !== old?.metadata.resourceVersion && version > 0 && version <= Number(cacheVersion)
}
