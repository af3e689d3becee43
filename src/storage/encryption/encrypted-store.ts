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
  const decryptEntry = <E extends Entry>(transformer: Transformer, entry: E): E | Promise<E> => {
    const { key, value } = entry
    const unreadable = (cause: unknown) =>
      new UnreadableValueError(entry, cause instanceof Error ? cause.message : String(cause), { cause })
    const withValue = (found: Decrypted): E => ({ ...entry, value: found.value })
    try {
      const found = transformer.decrypt(value, pathOf(key))
      if (!(found instanceof Promise)) return withValue(found)
      return found.then(withValue, (error: unknown) => {
        throw unreadable(error)
      })
    } catch (error) {
      throw unreadable(error)
    }
  }
  const decryptIfPresent = (transformer: Transformer, entry: Entry | undefined) => entry && decryptEntry(transformer, entry)
  async function* watch(prefix: string, options: { from: number; signal: AbortSignal }): AsyncGenerator<Batch> {
    for await (const batch of store.watch(prefix, options)) {
      const transformer = transformerOf(prefix)
      const open = (event: StoreEvent) => (event.type === 'put' && transformer ? decryptEntry(transformer, event) : event)
      yield batch.events.length === 0 ? batch : { revision: batch.revision, events: await settled(batch.events.map(open)) }
    }
  }
  return {
    async get(key, options) {
      const transformer = transformerOf(key)
      const entry = await store.get(key, options)
      return transformer ? decryptIfPresent(transformer, entry) : entry
    },
    async range(prefix, options) {
      const transformer = transformerOf(prefix)
      const found = await store.range(prefix, options)
      if (!transformer) return found
      return { ...found, entries: await settled(found.entries.map((entry) => decryptEntry(transformer, entry))) }
    },
    async commit(change) {
      const transformer = transformerOf(change.key)
      if (!transformer) return store.commit(change)
      const value = change.value && transformer.encrypt(change.value, pathOf(change.key))
      const result = await store.commit({ ...change, ...(value ? { value } : {}) })
      return result.ok ? result : { ...result, current: await decryptIfPresent(transformer, result.current) }
    },
    async isStale(key) {
      const entry = await store.get(key)
      return entry ? ((await transformerOf(key)?.decrypt(entry.value, pathOf(key)))?.isStale ?? false) : false
    },
    watch,
    revision: () => store.revision(),
    requestProgress: (prefix) => store.requestProgress(prefix),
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
