import type { Batch, Entry, Store, StoreEvent } from '../store.js'
import { type Decrypted, type Transformer, UnreadableValueError } from './transformer.js'

export interface EncryptionOptions {
  /** Returns the transformer for a key or prefix, or undefined for values that are not API objects. It is called for every operation. */
  transformerOf(key: string): Transformer | undefined
  /** Returns the stored key, including --etcd-prefix. It is authenticated together with the value. */
  pathOf(key: string): string
}

/** Wraps a store to encrypt values on write and decrypt them on read. A value that no provider can decrypt causes UnreadableValueError. */
export function encryptedStore(store: Store, { transformerOf, pathOf }: EncryptionOptions): Store {
  const opened = <E extends Entry>(transformer: Transformer, entry: E): E | Promise<E> => {
    const { key, value } = entry
    const refuse = (cause: unknown) => new UnreadableValueError(entry, cause instanceof Error ? cause.message : String(cause), { cause })
    const shown = (found: Decrypted): E => ({ ...entry, value: found.value })
    try {
      const found = transformer.decrypt(value, pathOf(key))
      if (!(found instanceof Promise)) return shown(found)
      return found.then(shown, (error: unknown) => {
        throw refuse(error)
      })
    } catch (error) {
      throw refuse(error)
    }
  }
  const openedEntry = (transformer: Transformer, entry: Entry | undefined) => entry && opened(transformer, entry)
  async function* watch(prefix: string, options: { from: number; signal: AbortSignal }): AsyncGenerator<Batch> {
    for await (const batch of store.watch(prefix, options)) {
      const transformer = transformerOf(prefix)
      const open = (event: StoreEvent) => (event.type === 'put' && transformer ? opened(transformer, event) : event)
      yield batch.events.length === 0 ? batch : { revision: batch.revision, events: await settled(batch.events.map(open)) }
    }
  }
  return {
    async get(key, options) {
      const transformer = transformerOf(key)
      const entry = await store.get(key, options)
      return transformer ? openedEntry(transformer, entry) : entry
    },
    async range(prefix, options) {
      const transformer = transformerOf(prefix)
      const found = await store.range(prefix, options)
      if (!transformer) return found
      return { ...found, entries: await settled(found.entries.map((entry) => opened(transformer, entry))) }
    },
    async commit(change) {
      const transformer = transformerOf(change.key)
      if (!transformer) return store.commit(change)
      const value = change.value && transformer.encrypt(change.value, pathOf(change.key))
      const result = await store.commit({ ...change, ...(value ? { value } : {}) })
      return result.ok ? result : { ...result, current: await openedEntry(transformer, result.current) }
    },
    async isStale(key) {
      const entry = await store.get(key)
      return entry ? ((await transformerOf(key)?.decrypt(entry.value, pathOf(key)))?.isStale ?? false) : false
    },
    watch,
    revision: () => store.revision(),
    requestProgress: () => store.requestProgress(),
    compact: (revision) => store.compact(revision),
    grantLease: (ttlSeconds) => store.grantLease(ttlSeconds),
    revokeLease: (id) => store.revokeLease(id),
    ping: (signal) => store.ping(signal),
    sizeBytes: () => store.sizeBytes(),
    close: () => store.close(),
  }
}

/** Like Promise.all, but returns synchronously if no item is a promise. */
function settled<T>(all: readonly (T | Promise<T>)[]): readonly T[] | Promise<readonly T[]> {
  return all.some((one) => one instanceof Promise) ? Promise.all(all.map(async (one) => one)) : (all as readonly T[])
}
