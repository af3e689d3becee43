/** Wraps a store and rewrites the prefix of its keys, so that several clusters can share one etcd (--etcd-prefix). */
import type { Batch, Entry, Store } from '../store.js'

export function underPrefix(store: Store, { from, to }: { from: string; to: string }): Store {
  const toStoredKey = (key: string) => (key.startsWith(from) ? to + key.slice(from.length) : key)
  const fromStoredKey = (key: string) => (key.startsWith(to) ? from + key.slice(to.length) : key)
  const entry = (found: Entry): Entry => ({ ...found, key: fromStoredKey(found.key) })
  async function* watch(prefix: string, options: { from: number; signal: AbortSignal }): AsyncGenerator<Batch> {
    for await (const { revision, events } of store.watch(toStoredKey(prefix), options))
      yield { revision, events: events.map((event) => ({ ...event, key: fromStoredKey(event.key) })) }
  }
  return {
    async get(key, options) {
      const found = await store.get(toStoredKey(key), options)
      return found && entry(found)
    },
    async range(prefix, { after, ...options } = {}) {
      const found = await store.range(toStoredKey(prefix), { ...options, ...(after === undefined ? {} : { after: toStoredKey(after) }) })
      return { ...found, entries: found.entries.map(entry) }
    },
    async commit(change) {
      const result = await store.commit({ ...change, key: toStoredKey(change.key) })
      return result.ok ? result : { ...result, current: result.current && entry(result.current) }
    },
    watch,
    limitsSize: store.limitsSize,
    isRaisedForJson: store.isRaisedForJson,
    revision: () => store.revision(),
    requestProgress: (prefix) => store.requestProgress(prefix && toStoredKey(prefix)),
    compact: (revision) => store.compact(revision),
    grantLease: (ttlSeconds) => store.grantLease(ttlSeconds),
    revokeLease: (id) => store.revokeLease(id),
    ping: (signal) => store.ping(signal),
    sizeBytes: () => store.sizeBytes(),
    close: () => store.close(),
  }
}
