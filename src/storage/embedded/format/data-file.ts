/**
 * The contents of data.mdb: three LMDB databases.
 *
 *     records   revision (big-endian double) → record (record.ts)
 *     leases    lease ID → time to live in seconds, as JSON
 *     meta      "state" → DataState in an envelope (envelope.ts); "applied" → `olderReleaseGuard`
 *
 * In format 1, revisions are 32-bit integer keys, records have no checksum, and `meta` holds "applied" and "compacted" as JSON.
 */
import { crc32 } from 'node:zlib'
import type { RevisionRecord } from '../../engine/backend.js'
import type { LeaseId } from '../../store.js'
import { decodeEnvelope, encodeEnvelope } from './envelope.js'
import { type ByteSource, type Commit, LmdbReader, type Tree } from './lmdb-file.js'
import { storeIdBytes } from './log-file.js'
import { checkRevision, checksumOf, decodeRecord, withChecksum } from './record.js'
import { check, FormatError, formatVersion } from './version.js'

export const dataMagic = 'QUOR-MDB'
export const stateKey = 'state'
export const appliedKey = 'applied'
/**
 * Releases that write format 1 parse "applied" as JSON before they write anything. This value makes them exit, and it is short enough
 * for the parser's error to quote it whole.
 */
export const olderReleaseGuard = 'upgrade Quorate'

export interface DataState {
  /** Ties the log files to this data file. Random, in hexadecimal; empty in format 1. */
  readonly storeId: string
  /** The sequence number of the last log entry that the file contains. */
  readonly applied: number
  readonly compacted: number
  /** The XOR of the checksums of all records and leases. It reveals a missing or outdated one. */
  readonly digest: number
}

const stateBytes = storeIdBytes + 8 + 8 + 4

/** Returns the value of the "state" entry. */
export function encodeState({ storeId, applied, compacted, digest }: DataState): Buffer {
  const payload = Buffer.alloc(stateBytes)
  payload.write(storeId, 'hex')
  payload.writeDoubleBE(applied, storeIdBytes)
  payload.writeDoubleBE(compacted, storeIdBytes + 8)
  payload.writeInt32BE(digest, storeIdBytes + 16)
  return encodeEnvelope(dataMagic, payload)
}

function decodeState(bytes: Buffer): DataState {
  const payload = decodeEnvelope(dataMagic, bytes, stateBytes)
  return {
    storeId: payload.toString('hex', 0, storeIdBytes),
    applied: payload.readDoubleBE(storeIdBytes),
    compacted: payload.readDoubleBE(storeIdBytes + 8),
    digest: payload.readInt32BE(storeIdBytes + 16),
  }
}

/** Returns a revision's key in the `records` database. */
export function revisionKey(revision: number): Buffer {
  const key = Buffer.allocUnsafe(8)
  key.writeDoubleBE(revision)
  return key
}

/** Returns a lease's share of the digest. */
export function leaseChecksum(id: LeaseId, ttlSeconds: number): number {
  return crc32(`${id} ${ttlSeconds}`)
}

export interface DataContents {
  readonly version: number
  readonly state: DataState
  readonly leases: ReadonlyMap<LeaseId, number>
  /** In order of revision, without values. */
  readonly records: readonly RevisionRecord[]
  readonly recordBytes: number
  /** Set when the data is intact but LMDB's list of free pages is not: writing to the file would be unsafe. */
  readonly freePagesProblem?: string
}

/**
 * Verifies and reads one commit of a data file of any supported format. `onRecord` receives each record in the current format.
 * Throws FormatError or NewerFormatError.
 */
export function readDataFile(source: ByteSource, commit: Commit, onRecord?: (revision: number, bytes: Buffer) => void): DataContents {
  const reader = new LmdbReader(source, commit)
  const databases = reader.databases()
  const database = (name: string): Tree => {
    const tree = databases.get(name)
    check(tree, `it has no "${name}" database`)
    return tree
  }
  const meta = new Map<string, Buffer>()
  reader.entries(database('meta'), { hasIntegerKeys: false }, (key, value) => meta.set(key.toString('latin1'), value))
  const stored = meta.get(stateKey)
  const state = stored ? decodeState(stored) : stateOfV1(meta)
  check(!stored || meta.get(appliedKey)?.toString() === olderReleaseGuard, 'its "applied" entry is not valid')

  let digest = 0
  const leases = new Map<LeaseId, number>()
  reader.entries(database('leases'), { hasIntegerKeys: false }, (key, value) => {
    const [id, ttlSeconds] = [key.toString('latin1'), numberOf(value, 'a lease')]
    leases.set(id, ttlSeconds)
    digest ^= leaseChecksum(id, ttlSeconds)
  })

  const records: RevisionRecord[] = []
  let recordBytes = 0
  reader.entries(database('records'), { hasIntegerKeys: !stored }, (key, value) => {
    check(key.length === (stored ? 8 : 4), 'a record has an invalid revision')
    const revision = stored ? key.readDoubleBE() : key.readUInt32LE()
    checkRevision(revision)
    const bytes = stored ? value : withChecksum(value, revision)
    records.push({ revision, events: decodeRecord(bytes, revision, { withValues: false }) })
    recordBytes += bytes.length
    digest ^= checksumOf(bytes)
    onRecord?.(revision, bytes)
  })
  check(!stored || digest === state.digest, 'its records and leases do not match their overall checksum')
  return { version: stored ? formatVersion : 1, state, leases, records, recordBytes, freePagesProblem: freePagesProblem(reader) }
}

function stateOfV1(meta: ReadonlyMap<string, Buffer>): DataState {
  const [applied, compacted] = [meta.get(appliedKey), meta.get('compacted')]
  check(applied && meta.size === (compacted ? 2 : 1), 'its "meta" database is not valid')
  return {
    storeId: '',
    applied: numberOf(applied, 'the "applied" entry'),
    compacted: compacted ? numberOf(compacted, 'the "compacted" entry') : 0,
    digest: 0,
  }
}

function numberOf(value: Buffer, name: string): number {
  const text = value.toString('latin1')
  check(Number.isFinite(Number(text)) && String(Number(text)) === text, `${name} has an invalid value`)
  return Number(text)
}

function freePagesProblem(reader: LmdbReader): string | undefined {
  try {
    reader.checkFreePages()
    return undefined
  } catch (error) {
    if (error instanceof FormatError) return error.message
    throw error
  }
}
