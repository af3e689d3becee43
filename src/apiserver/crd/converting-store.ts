/**
 * Presents the stored objects of a custom resource in one of its versions. Objects that are stored in another version are converted as
 * they are read. Writers convert before they commit, with `roundTrip`.
 */
import { cloneJson } from '../../api/clone-json.js'
import { parseJson } from '../../api/codec/exact-json.js'
import type { UnknownObject } from '../../api/object.js'
import { internalError } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import type { Batch, Entry, Store, StoreEvent } from '../../storage/store.js'
import { decodeStored, encodeForStore } from '../cacher/cell.js'
import type { ConversionWebhook } from '../registry/resource.js'
import type { Converter } from './conversion-webhook.js'

/** The maximum number of objects in one ConversionReview. */
const objectsMax = 500

export interface ConvertingStoreOptions {
  readonly store: Store
  readonly convert: Converter
  /** `seen` is the apiVersion that readers get, and `stored` is the storage version. */
  readonly seen: string
  readonly stored: string
  /** Removes the fields that a version's schema does not define. */
  readonly prune: (object: UnknownObject, apiVersion: string) => UnknownObject
  /** Prunes and defaults a stored object with the current schema of its version. */
  readonly complete: (object: UnknownObject) => UnknownObject
  /** Collects the values that were converted on read. */
  readonly converted: WeakSet<Uint8Array>
}

export function convertingStore(options: ConvertingStoreOptions): Store {
  const { store, seen, stored } = options
  const shown = async <T extends { readonly value: Uint8Array }>(entries: readonly T[]) => {
    const all = await convertEach(entries, seen, options)
    for (const [i, { value }] of all.entries()) if (value !== entries[i]?.value) options.converted.add(value)
    return all
  }
  return {
    async get(key, read) {
      const entry = await store.get(key, read)
      return entry && (await shown([entry]))[0]
    },
    async range(prefix, read) {
      const found = await store.range(prefix, read)
      return { ...found, entries: await shown<Entry>(found.entries) }
    },
    commit: (change) => store.commit(change),
    async *watch(prefix, from): AsyncIterable<Batch> {
      for await (const batch of store.watch(prefix, from)) {
        const puts = batch.events.filter((event) => event.type === 'put')
        const converted = (await shown(puts)).values()
        const events = batch.events.map((event): StoreEvent => (event.type === 'put' ? (converted.next().value ?? event) : event))
        yield { ...batch, events }
      }
    },
    /** An object in an old storage version is stale, so that a no-op update migrates it. */
    async isStale(key) {
      if (await store.isStale?.(key)) return true
      const entry = await store.get(key)
      return entry !== undefined && !isOf(entry.value, stored)
    },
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

/** Returns the conversions that a write needs. */
export function webhookConversions({ store, convert, seen, stored, prune, complete }: ConvertingStoreOptions): ConversionWebhook {
  const convertOne = async (object: UnknownObject, apiVersion: string): Promise<UnknownObject> =>
    object.apiVersion === apiVersion ? object : ((await convert([object], apiVersion))[0] as UnknownObject)
  return {
    convert: convertOne,
    async roundTrip(object) {
      const inStorage = complete(await convertOne(cloneJson(object), stored))
      return { stored: inStorage, read: seen === stored ? inStorage : prune(await convertOne(cloneJson(inStorage), seen), seen) }
    },
    async readStored(key) {
      const entry = await store.get(key)
      return entry && complete(decodeStored(entry.value, entry.revision))
    },
  }
}

async function convertEach<T extends { readonly value: Uint8Array }>(
  entries: readonly T[],
  apiVersion: string,
  { convert, prune, complete }: ConvertingStoreOptions,
): Promise<T[]> {
  const all = [...entries]
  const others = all.flatMap(({ value }, index) => (isOf(value, apiVersion) ? [] : [{ index, object: decode(value) }]))
  for (let at = 0; at < others.length; at += objectsMax) {
    const some = others.slice(at, at + objectsMax)
    const converted = await convert(
      some.map(({ object }) => complete(object)),
      apiVersion,
    ).catch((error: unknown) => {
      throw internalError(messageOf(error))
    })
    for (const [i, { index }] of some.entries())
      all[index] = { ...(all[index] as T), value: encodeForStore(prune(converted[i] as UnknownObject, apiVersion)) }
  }
  return all
}

const decoder = new TextDecoder()
/** This many bytes are enough for the leading kind and apiVersion. */
const headBytes = 512

function isOf(value: Uint8Array, apiVersion: string): boolean {
  const head = /^\{"kind":"[^"]*","apiVersion":"([^"]*)"/.exec(decoder.decode(value.subarray(0, headBytes)))
  return (head ? head[1] : decode(value).apiVersion) === apiVersion
}

const decode = (value: Uint8Array) => parseJson(decoder.decode(value)) as UnknownObject
