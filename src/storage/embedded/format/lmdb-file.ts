/**
 * Reads an LMDB file (data version 2, 64 bits, little-endian) without LMDB. The library maps the file into memory and trusts it, so a
 * truncated file or a wrong page number kills the process with a signal. This reader checks everything that the library will follow.
 * It throws FormatError, and it visits each page at most once.
 */
import { check, FormatError } from './version.js'

/** Random access to the bytes of a file. */
export interface ByteSource {
  readonly size: number
  /** The range is within `size`. */
  read(offset: number, length: number): Buffer
}

/** Returns a source for bytes in memory. */
export function bufferSource(bytes: Buffer): ByteSource {
  return { size: bytes.length, read: (offset, length) => bytes.subarray(offset, offset + length) }
}

/** The root of one B-tree (MDB_db). */
export interface Tree {
  readonly flags: number
  readonly depth: number
  readonly pages: number
  readonly entries: number
  readonly root: number
}

/** One committed state of the file (MDB_meta). */
export interface Commit {
  readonly pageBytes: number
  readonly transaction: number
  readonly lastPage: number
  readonly free: Tree
  readonly main: Tree
  /** False when the commit was written before its pages were synced. */
  readonly isSynced: boolean
}

type Visit = (key: Buffer, value: Buffer) => void

const magic = 0xbeefc0de
const dataVersion = 2
const pageHeadBytes = 24
const metaBytes = pageHeadBytes + 144
const treeBytes = 48
const nodeHeadBytes = 8
const overflowPointerBytes = 24
const depthMax = 32
const pageKind = { branch: 0x01, leaf: 0x02, overflow: 0x04, meta: 0x08 }
const nodeFlag = { overflow: 0x01, tree: 0x02 }
const integerKeys = 0x08
const notSynced = 0x1000
/** Open options that LMDB records in a meta page and that do not affect the layout. */
const harmlessFlags = 0x4000 | 0x0800 | 0x0400 | notSynced

/** Reports whether a file starts like an LMDB file. */
export function isLmdbFile(source: ByteSource): boolean {
  return source.size >= metaBytes && source.read(pageHeadBytes, 4).readUInt32LE() === magic
}

/** Returns the newest commit, preceded by the last synced one if a power cut may have left the newest incomplete. */
export function readCommits(source: ByteSource): Commit[] {
  check(source.size > 0, 'it is empty')
  check(
    isLmdbFile(source),
    source.size < metaBytes ? `it is truncated to ${source.size} bytes` : 'it does not start with an LMDB meta page',
  )
  const pageBytes = source.read(pageHeadBytes + 24, 4).readUInt32LE()
  check(pageBytes >= 512 && pageBytes <= 65536 && (pageBytes & (pageBytes - 1)) === 0, 'meta page 0 has an invalid page size')
  check(source.size >= 2 * pageBytes, `it is truncated to ${source.size} bytes`)
  const [even, odd] = [readMetaPage(source, 0, pageBytes), readMetaPage(source, 1, pageBytes)]
  const newest = even.transaction >= odd.transaction ? even : odd
  // LMDB selects a meta page by the parity of the transaction number. A compacted copy has 0 in meta page 0.
  const isInOrder = odd.transaction % 2 === 1 && (even.transaction === 0 || Math.abs(even.transaction - odd.transaction) === 1)
  check(isInOrder && newest.transaction < 2 ** 48, 'its meta pages have inconsistent transaction numbers')
  if (newest.isSynced) return [newest]
  // With `overlappingSync`, lmdb-js keeps a copy of the last synced meta page in the middle of page 0.
  const synced = commitOf(source.read(pageBytes / 2, metaBytes), pageBytes)
  return synced.transaction > 0 && synced.transaction < newest.transaction ? [synced, newest] : [newest]
}

function readMetaPage(source: ByteSource, index: number, pageBytes: number): Commit {
  const page = source.read(index * pageBytes, metaBytes)
  const isValid =
    uint64(page, 0) === index &&
    page.readUInt16LE(18) === pageKind.meta &&
    page.readUInt32LE(24) === magic &&
    page.readUInt32LE(28) === dataVersion &&
    page.readUInt32LE(48) === pageBytes &&
    (page.readUInt16LE(52) & ~harmlessFlags) === integerKeys
  check(isValid, `meta page ${index} is not valid`)
  return commitOf(page, pageBytes)
}

function commitOf(page: Buffer, pageBytes: number): Commit {
  return {
    pageBytes,
    free: { ...treeOf(page.subarray(48)), flags: integerKeys },
    main: treeOf(page.subarray(48 + treeBytes)),
    lastPage: uint64(page, 144),
    transaction: uint64(page, 152),
    isSynced: (page.readUInt16LE(52) & notSynced) === 0,
  }
}

function treeOf(bytes: Buffer): Tree {
  return {
    flags: bytes.readUInt16LE(4),
    depth: bytes.readUInt16LE(6),
    pages: uint64(bytes, 8) + uint64(bytes, 16) + uint64(bytes, 24),
    entries: uint64(bytes, 32),
    root: uint64(bytes, 40),
  }
}

/** Exact below 2^53. Larger values only occur in damaged files, and as the root of an empty tree. */
function uint64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at + 4) * 2 ** 32 + bytes.readUInt32LE(at)
}

const noPage = 2 ** 64

/** The state of a walk through one tree. */
interface Walk {
  readonly compare: (a: Buffer, b: Buffer) => number
  readonly nodeFlags: number
  readonly visit: Visit
  /** The last key seen in a leaf or branch. */
  last: Buffer | undefined
  /** A leaf's first key may equal the branch key that led to it. */
  lastIsBranch: boolean
  entries: number
}

/** Reads the trees of one commit. Each tree can be walked once. */
export class LmdbReader {
  readonly #source: ByteSource
  readonly #commit: Commit
  readonly #isUsed: Uint8Array
  #usedPages = 0

  constructor(source: ByteSource, commit: Commit) {
    this.#source = source
    this.#commit = commit
    this.#isUsed = new Uint8Array(Math.floor(source.size / commit.pageBytes))
  }

  /** Returns the named databases. */
  databases(): Map<string, Tree> {
    const trees = new Map<string, Tree>()
    check(this.#commit.main.flags === 0, 'its main database has invalid flags')
    this.#walk(this.#commit.main, nodeFlag.tree, (key, value) => {
      check(value.length === treeBytes && key.at(-1) === 0, 'its list of databases is malformed')
      trees.set(key.toString('latin1', 0, key.length - 1), treeOf(value))
    })
    return trees
  }

  /** Visits a database's entries in key order. */
  entries(tree: Tree, { hasIntegerKeys }: { hasIntegerKeys: boolean }, visit: Visit): void {
    check(tree.flags === (hasIntegerKeys ? integerKeys : 0), 'a database has invalid flags')
    this.#walk(tree, 0, visit)
  }

  /** Checks that every page is either in use or free. Call it after all databases have been walked. */
  checkFreePages(): void {
    const { free, lastPage } = this.#commit
    const runs: [first: number, count: number][] = []
    const usedBefore = this.#usedPages
    this.#walk(free, 0, (key, list) => {
      check(key.length === 8 && list.length >= 8 && 8 * (uint64(list, 0) + 1) <= list.length, 'its list of free pages is malformed')
      const end = 8 * uint64(list, 0)
      // An item is a page number, zero for nothing, or a negated run length followed by the run's first page.
      for (let at = 8; at <= end; at += 8) {
        const item = Number(list.readBigInt64LE(at))
        if (item > 0) runs.push([item, 1])
        if (item >= 0) continue
        at += 8
        check(at <= end, 'its list of free pages is malformed')
        runs.push([uint64(list, at), -item])
      }
    })
    check(this.#usedPages - usedBefore === free.pages, 'its list of free pages has the wrong size')
    let next = 2
    const skipUsed = () => {
      while (this.#isUsed[next]) next++
    }
    for (const [first, count] of runs.toSorted((a, b) => a[0] - b[0])) {
      skipUsed()
      check(first === next && !this.#isUsed.subarray(first, first + count).includes(1), `its list of free pages is wrong at page ${next}`)
      next += count
    }
    skipUsed()
    check(next === lastPage + 1, `its list of free pages is wrong at page ${next}`)
  }

  #walk(tree: Tree, nodeFlags: number, visit: Visit): void {
    const compare = tree.flags === integerKeys ? compareIntegers : (a: Buffer, b: Buffer) => a.compare(b)
    const walk: Walk = { compare, nodeFlags, visit, last: undefined, lastIsBranch: false, entries: 0 }
    check(tree.depth <= depthMax && (tree.depth === 0) === (tree.root === noPage), 'a database has an invalid depth')
    if (tree.depth > 0) this.#walkPage(tree.root, tree.depth, walk)
    check(walk.entries === tree.entries, `a database has ${walk.entries} entries instead of ${tree.entries}`)
  }

  #walkPage(number: number, depth: number, walk: Walk): void {
    const isLeaf = depth === 1
    const page = this.#readPages(number, 1, isLeaf ? pageKind.leaf : pageKind.branch)
    const [lower, upper] = [page.readUInt16LE(20), page.readUInt16LE(22)]
    if (lower === 0 || lower % 2 !== 0 || lower > upper || pageHeadBytes + upper > page.length) throw malformed(number)
    let nodeBytes = 0
    for (let index = 0; index < lower / 2; index++) {
      const at = pageHeadBytes + page.readUInt16LE(pageHeadBytes + 2 * index)
      if (at < pageHeadBytes + upper || at + nodeHeadBytes > page.length) throw malformed(number)
      const [size, flags] = [page.readUInt32LE(at), page.readUInt16LE(at + 4)]
      const valueAt = at + nodeHeadBytes + page.readUInt16LE(at + 6)
      const end = valueAt + (!isLeaf ? 0 : flags & nodeFlag.overflow ? overflowPointerBytes : size)
      if (end > page.length || (isLeaf && (flags & ~nodeFlag.overflow) !== walk.nodeFlags)) throw malformed(number)
      nodeBytes += end - at + ((end - at) % 2)
      const key = page.subarray(at + nodeHeadBytes, valueAt)
      // LMDB ignores the first key of a branch page.
      if (isLeaf || index > 0) {
        if (walk.last && walk.compare(key, walk.last) < (isLeaf && walk.lastIsBranch ? 0 : 1))
          throw new FormatError(`page ${number} has keys out of order`)
        walk.last = key
        walk.lastIsBranch = !isLeaf
      }
      if (isLeaf) {
        const value = page.subarray(valueAt, end)
        walk.entries++
        walk.visit(key, flags & nodeFlag.overflow ? this.#readOverflow(value, size) : value)
      } else this.#walkPage(flags * 2 ** 32 + size, depth - 1, walk)
    }
    if (pageHeadBytes + upper + nodeBytes !== page.length) throw malformed(number)
  }

  #readOverflow(pointer: Buffer, size: number): Buffer {
    const [number, count] = [uint64(pointer, 0), uint64(pointer, 16)]
    if (count === 0 || uint64(pointer, 8) > this.#commit.transaction) throw malformed(number)
    const pages = this.#readPages(number, count, pageKind.overflow)
    if (pages.readUInt32LE(20) !== count || pageHeadBytes + size > pages.length) throw malformed(number)
    return pages.subarray(pageHeadBytes, pageHeadBytes + size)
  }

  #readPages(number: number, count: number, kind: number): Buffer {
    const { pageBytes, lastPage, transaction } = this.#commit
    const end = number + count
    if (number < 2 || end > lastPage + 1) throw new FormatError(`it refers to page ${number}, which does not exist`)
    if (end > this.#isUsed.length) throw new FormatError(`it is truncated to ${this.#source.size} bytes: page ${end - 1} is missing`)
    for (let page = number; page < end; page++) {
      if (this.#isUsed[page]) throw new FormatError(`page ${page} is used twice`)
      this.#isUsed[page] = 1
    }
    this.#usedPages += count
    const pages = this.#source.read(number * pageBytes, count * pageBytes)
    // LMDB would treat a page of a later transaction as writable.
    if (uint64(pages, 0) !== number || uint64(pages, 8) > transaction || pages.readUInt16LE(18) !== kind) throw malformed(number)
    return pages
  }
}

function compareIntegers(a: Buffer, b: Buffer): number {
  if (a.length !== b.length) return -1
  for (let at = a.length - 1; at >= 0; at--) if (a[at] !== b[at]) return (a[at] as number) - (b[at] as number)
  return 0
}

function malformed(page: number): FormatError {
  return new FormatError(`page ${page} is malformed`)
}
