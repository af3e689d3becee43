/** Finds a few of etcd's keys in its data file, which can have gigabytes. */
import { keyValue } from '../rpc.js'
import type { BoltFile } from './bolt-file.js'

/** Yields every stored version of the keys that start with one of the prefixes, oldest first. A deletion has an empty value. */
export function* versionsOfKeys(file: BoltFile, prefixes: readonly string[]): Generator<{ key: string; value: Uint8Array }> {
  for (const entry of file.entries('key')) {
    // A search is much faster than decoding every object.
    if (!prefixes.some((prefix) => entry.value.includes(prefix))) continue
    const decoded = keyValue.decode(entry.value)
    const key = Buffer.from(decoded.key).toString()
    if (prefixes.some((prefix) => key.startsWith(prefix))) yield { key, value: decoded.value }
  }
}
