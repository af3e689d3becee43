/**
 * Reads etcd's data file, a bbolt database of format version 2, one page at a time. The file must not change while it is read, so use a
 * snapshot or another copy.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { QuorateError } from '../../../base/errors.js'

export interface BoltEntry {
  readonly key: Buffer
  readonly value: Buffer
}

const magic = 0xed0cdaed
const formatVersion = 2
const pageHeaderBytes = 16
const elementBytes = 16
const bucketHeaderBytes = 16
const branchPage = 0x01
const leafPage = 0x02
/** The flag of a leaf element whose value is a bucket. */
const isBucket = 0x01
/** A deeper tree must be corrupt, because three levels already hold 2^16 pages. */
const depthMax = 32
const pageBytesMax = 2 ** 30

export class BoltFile {
  readonly #file: number
  readonly #path: string
  readonly #pageBytes: number
  readonly #root: number
  readonly #metaPage: number

  /** Throws QuorateError SnapshotUnusable if the file is not a bbolt database. */
  constructor(path: string) {
    this.#path = path
    this.#file = openSync(path, 'r')
    try {
      const head = this.#read(0, 4096)
      this.#pageBytes = head.readUInt32LE(pageHeaderBytes + 8)
      if (this.#pageBytes < 512 || this.#pageBytes > 2 ** 20) throw this.#invalidDatabase('its page size is invalid')
      const metas = [0, 1].flatMap((page) => this.#meta(page))
      const latest = metas.toSorted((a, b) => (a.transaction < b.transaction ? 1 : -1))[0]
      if (!latest) throw this.#invalidDatabase('it does not start with a valid bbolt meta page')
      this.#root = latest.root
      this.#metaPage = latest.page
    } catch (error) {
      closeSync(this.#file)
      throw error
    }
  }

  /** Yields the entries of a top-level bucket in key order. Yields nothing if the bucket does not exist. */
  *entries(bucket: string): Generator<BoltEntry> {
    for (const { key, value, flags } of this.#walk(this.#page(this.#root), 0)) {
      if (!(flags & isBucket) || key.toString() !== bucket) continue
      if (value.length < bucketHeaderBytes) throw this.#invalidDatabase('a bucket has no header')
      const root = Number(value.readBigUInt64LE(0))
      // A small bucket is stored inline.
      const page = root === 0 ? value.subarray(bucketHeaderBytes) : this.#page(root)
      for (const entry of this.#walk(page, 0)) if (!(entry.flags & isBucket)) yield entry
    }
  }

  /** The entries of the root bucket. Each value is a bucket's header, followed by its page if the bucket is inline. */
  buckets(): BoltEntry[] {
    return [...this.#walk(this.#page(this.#root), 0)]
  }

  /** The current meta page. */
  metaPage(): Buffer {
    return this.#read(this.#metaPage * this.#pageBytes, this.#pageBytes)
  }

  /** Throws QuorateError SnapshotUnusable if the file ends before the last page that the database has allocated. */
  assertComplete(): void {
    const pages = Number(this.metaPage().readBigUInt64LE(pageHeaderBytes + 40))
    if (fstatSync(this.#file).size < pages * this.#pageBytes) throw this.#invalidDatabase('it is truncated')
  }

  close(): void {
    closeSync(this.#file)
  }

  *#walk(page: Buffer, depth: number, visited: Set<number> = new Set()): Generator<BoltEntry & { flags: number }> {
    if (depth > depthMax) throw this.#invalidDatabase('its page tree is too deep')
    if (page.length < pageHeaderBytes) throw this.#invalidDatabase('a page has no header')
    const [kind, count] = [page.readUInt16LE(8), page.readUInt16LE(10)]
    if (kind !== branchPage && kind !== leafPage)
      throw this.#invalidDatabase(`expected a branch or leaf page, but found a page of type ${kind}`)
    if (pageHeaderBytes + count * elementBytes > page.length) throw this.#invalidDatabase('a page has more entries than it can hold')
    for (let index = 0; index < count; index++) {
      const at = pageHeaderBytes + index * elementBytes
      if (kind === branchPage) {
        const child = Number(page.readBigUInt64LE(at + 8))
        if (visited.has(child)) throw this.#invalidDatabase(`page ${child} is used twice`)
        visited.add(child)
        yield* this.#walk(this.#page(child), depth + 1, visited)
        continue
      }
      const keyAt = at + page.readUInt32LE(at + 4)
      const valueAt = keyAt + page.readUInt32LE(at + 8)
      const end = valueAt + page.readUInt32LE(at + 12)
      if (end > page.length) throw this.#invalidDatabase('an entry is longer than its page')
      yield { flags: page.readUInt32LE(at), key: page.subarray(keyAt, valueAt), value: page.subarray(valueAt, end) }
    }
  }

  #meta(page: number): { page: number; root: number; transaction: bigint }[] {
    const bytes = this.#read(page * this.#pageBytes, pageHeaderBytes + 64).subarray(pageHeaderBytes)
    if (bytes.readUInt32LE(0) !== magic || bytes.readUInt32LE(4) !== formatVersion) return []
    return [{ page, root: Number(bytes.readBigUInt64LE(16)), transaction: bytes.readBigUInt64LE(48) }]
  }

  /** Reads a page and its overflow pages. */
  #page(id: number): Buffer {
    const at = id * this.#pageBytes
    const more = this.#read(at, pageHeaderBytes).readUInt32LE(12)
    const bytes = (more + 1) * this.#pageBytes
    if (bytes > pageBytesMax) throw this.#invalidDatabase('a page is too long')
    return this.#read(at, bytes)
  }

  #read(at: number, length: number): Buffer {
    // The length comes from the file, so check it before allocating.
    if (at + length > fstatSync(this.#file).size) throw this.#invalidDatabase('it is truncated')
    const bytes = Buffer.alloc(length)
    if (readSync(this.#file, bytes, 0, length, at) < length) throw this.#invalidDatabase('it is truncated')
    return bytes
  }

  #invalidDatabase(what: string): QuorateError {
    return new QuorateError('SnapshotUnusable', `${this.#path} is not a valid etcd database: ${what}`, {
      remedy: 'Specify a file created by "quorate etcd snapshot save" or "etcdctl snapshot save".',
    })
  }
}
