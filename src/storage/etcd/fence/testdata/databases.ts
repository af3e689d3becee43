/**
 * Snapshots that etcd 3.4 saved, of the member "a" at https://a:2379. Both have the kube-system namespace and two versions of a fence.
 * "joining" also lists a learner that has not started, and "pair" a second member "b" at https://b:2379.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliDecompressSync } from 'node:zlib'

export function storedDatabase(name: 'joining' | 'pair'): Buffer {
  return brotliDecompressSync(readFileSync(join(import.meta.dirname, `${name}.db.br`)))
}
