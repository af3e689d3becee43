/** Snapshots of the embedded store: a data file followed by its SHA-256, the way etcd frames its own. */
import { copyFileSync, existsSync, linkSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileTimestamp } from '../../base/clock.js'
import { syncDirectory } from '../../base/node/files.js'
import { assertDigest, hasDigest } from '../etcd/snapshot/digest.js'
import { restoredRevision } from '../etcd/snapshot/restored-revision.js'
import { Changes } from './changes.js'
import { dataName, logNames, withFileErrors, withSource } from './data-files.js'
import { type DataContents, readDataFile } from './format/data-file.js'
import { type Commit, isLmdbFile, readCommits } from './format/lmdb-file.js'
import { inspectDirectory } from './inspect.js'
import { installFiles } from './install.js'
import { takeLock } from './lock.js'

export interface VerifiedSnapshot {
  readonly file: string
  readonly commit: Commit
  /** The last revision in the snapshot. */
  readonly revision: number
  /** The number of stored key versions, history included. */
  readonly totalKeys: number
}

export interface Restored {
  /** The revision that the store continues from. */
  readonly revision: number
  /** The directory that holds the replaced files, if there were any. */
  readonly replaced: string | undefined
}

/** Reports whether a file is a data file or a snapshot of the embedded store, as opposed to one of etcd. */
export function isEmbeddedFile(file: string): boolean {
  return withFileErrors(file, '', () => withSource(file, isLmdbFile), 'SnapshotUnusable')
}

/** Reports whether a file exists and is a complete snapshot. */
export function isSnapshotFile(file: string): boolean {
  return existsSync(file) && hasDigest(file)
}

/** `checkDigest: false` accepts a plain data.mdb. Throws QuorateError SnapshotUnusable or StoreFormatTooNew. */
export function verifySnapshot(file: string, { checkDigest = true }: { checkDigest?: boolean } = {}): VerifiedSnapshot {
  if (checkDigest) assertDigest(file)
  const read = () =>
    withSource(file, (source) => {
      const [commit] = readCommits(source) as [Commit]
      const data = readDataFile(source, commit)
      return { file, commit, revision: revisionOf(data), totalKeys: data.records.reduce((sum, { events }) => sum + events.length, 0) }
    })
  return withFileErrors(file, 'Use another snapshot.', read, 'SnapshotUnusable')
}

/** Replaces the contents of a data directory that no process has open. The replaced files are kept in a subdirectory. */
export async function restoreDirectory(dir: string, snapshot: VerifiedSnapshot, nowMs: number): Promise<Restored> {
  const lock = takeLock(dir)
  try {
    const names = [dataName, ...logNames].filter((name) => existsSync(join(dir, name)))
    const replaced = names.length > 0 ? join(dir, `replaced-${fileTimestamp(nowMs)}`) : undefined
    const beforeCommit = () => replaced && keepFiles(dir, names, replaced)
    return { revision: await installSnapshot(dir, snapshot, { nowMs, current: currentRevision(dir), beforeCommit }), replaced }
  } finally {
    lock.release()
  }
}

/** Makes a snapshot the contents of a locked directory, and returns the revision that the store continues from. */
export async function installSnapshot(
  dir: string,
  snapshot: VerifiedSnapshot,
  { nowMs, current = 0, beforeCommit }: { nowMs: number; current?: number; beforeCommit?: () => void },
): Promise<number> {
  const changes = new Changes()
  // The engine continues from the compacted revision, and rejects watches and reads from before it.
  changes.compacted = restoredRevision(Math.max(snapshot.revision, current), nowMs)
  await installFiles(dir, { source: snapshot, changes }, beforeCommit)
  return changes.compacted
}

function revisionOf({ records, state }: DataContents): number {
  return Math.max(1, state.compacted, records.at(-1)?.revision ?? 0)
}

/** Returns 0 when the directory cannot be read, which is often why it is being restored. */
function currentRevision(dir: string): number {
  try {
    const found = inspectDirectory(dir)
    return found ? Math.max(revisionOf(found.data), found.changes.compacted ?? 0, [...found.changes.records.keys()].at(-1) ?? 0) : 0
  } catch {
    return 0
  }
}

/** Links instead of moving, so that a crash never leaves the directory without a store. */
function keepFiles(dir: string, names: readonly string[], target: string): void {
  mkdirSync(target, { mode: 0o700 })
  for (const name of names) {
    try {
      linkSync(join(dir, name), join(target, name))
    } catch {
      copyFileSync(join(dir, name), join(target, name))
    }
  }
  syncDirectory(target)
  syncDirectory(dir)
}
