/** Reads a snapshot file of etcd or the embedded store. As with etcdctl, the file holds the database followed by its SHA-256. */
import { statSync } from 'node:fs'
import { QuorateError } from '../../../base/errors.js'
import { isEmbeddedFile, verifySnapshot } from '../../embedded/restore.js'
import { BoltFile } from './bolt-file.js'
import { assertDigest } from './digest.js'

export interface SnapshotInfo {
  /** The kind of store that the snapshot was taken from, and can be restored to. */
  readonly store: 'etcd' | 'embedded'
  readonly sizeBytes: number
  /** The last revision that it holds. */
  readonly revision: number
  /** The number of stored key versions, including history. */
  readonly totalKeys: number
  /** The voting members of the cluster that it was taken from. */
  readonly members: readonly SnapshotMember[]
}

export interface SnapshotMember {
  readonly name: string
  readonly peerUrls: readonly string[]
}

/**
 * Throws QuorateError SnapshotUnusable for an invalid, truncated or modified file. Turn `checkDigest` off for a copy of a member's data
 * file, which has no checksum.
 */
export function readSnapshot(path: string, { checkDigest = true }: { checkDigest?: boolean } = {}): SnapshotInfo {
  const sizeBytes = statSync(path, { throwIfNoEntry: false })?.size
  if (sizeBytes === undefined) throw new QuorateError('SnapshotUnusable', `the snapshot file ${path} does not exist`)
  if (isEmbeddedFile(path)) {
    const { revision, totalKeys } = verifySnapshot(path, { checkDigest })
    return { store: 'embedded', sizeBytes, revision, totalKeys, members: [] }
  }
  const file = new BoltFile(path)
  try {
    if (checkDigest) assertDigest(path)
    let totalKeys = 0
    let last: Buffer | undefined
    for (const { key } of file.entries('key')) {
      totalKeys++
      last = key
    }
    const revision = last ? Number(last.readBigInt64BE(0)) : 0
    return { store: 'etcd', sizeBytes, revision, totalKeys, members: [...file.entries('members')].flatMap(({ value }) => memberOf(value)) }
  } finally {
    file.close()
  }
}

/** Throws QuorateError SnapshotUnusable unless a snapshot was taken from this kind of store. */
export function assertSnapshotOf(store: SnapshotInfo['store'], info: SnapshotInfo, path: string): void {
  const names = { etcd: 'etcd', embedded: 'the embedded store' }
  if (info.store !== store)
    throw new QuorateError('SnapshotUnusable', `${path} is a snapshot of ${names[info.store]}, and cannot be restored to ${names[store]}`, {
      remedy: `Restore it to a cluster that uses ${names[info.store]}.`,
    })
}

/** etcd keeps its members as JSON. */
function memberOf(value: Buffer): SnapshotMember[] {
  const { name = '', peerURLs = [], isLearner = false } = JSON.parse(value.toString()) as Record<string, unknown>
  return typeof name === 'string' && Array.isArray(peerURLs) && isLearner !== true ? [{ name, peerUrls: peerURLs.map(String) }] : []
}

/** Returns the client URLs of the members in a database, or none if it is unreadable. */
export function storedClientUrls(path: string): string[] {
  let file: BoltFile | undefined
  try {
    file = new BoltFile(path)
    return [...file.entries('members')].flatMap(({ value }) => (JSON.parse(value.toString()) as { clientURLs?: string[] }).clientURLs ?? [])
  } catch {
    return []
  } finally {
    file?.close()
  }
}
