/** Writes snapshot files, so that a file is either whole and verified, or unchanged. */
import { randomBytes } from 'node:crypto'
import { closeSync, fsyncSync, openSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { messageOf, QuorateError } from '../../base/errors.js'
import { renameSync, rmSync } from '../../base/node/busy-files.js'
import { syncDirectory } from '../../base/node/files.js'
import type { MemberClient } from '../../storage/etcd/member-client.js'
import { readSnapshot, type SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'

export function downloadSnapshot(path: string, member: Pick<MemberClient, 'snapshot'>): Promise<SnapshotInfo> {
  return writeSnapshotFile(path, (file) => member.snapshot((piece) => writeFileSync(file, piece)))
}

/** Replaces `path` with the snapshot that `write` writes to a file descriptor, but only if its checksum is right. */
export async function writeSnapshotFile(path: string, write: (file: number) => Promise<unknown>): Promise<SnapshotInfo> {
  // Saves to one path can overlap, also from several hosts, so each writes its own file. The last to finish wins.
  const partial = `${path}.${randomBytes(4).toString('hex')}.part`
  const file = openPartial(partial, path)
  try {
    try {
      await write(file)
      fsyncSync(file)
    } finally {
      closeSync(file)
    }
    const info = readSnapshot(partial)
    renameSync(partial, path)
    syncDirectory(dirname(path))
    return info
  } finally {
    rmSync(partial, { force: true })
  }
}

function openPartial(partial: string, path: string): number {
  try {
    return openSync(partial, 'wx', 0o600)
  } catch (error) {
    throw new QuorateError('FileUnwritable', `cannot write ${path}: ${messageOf(error)}`, {
      remedy: 'Specify a file in a writable directory.',
      cause: error,
    })
  }
}
