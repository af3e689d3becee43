/**
 * Reads the data directory of a member that serves no client. Its database (member/snap/db) can lag its write-ahead log, so a private etcd
 * replays a copy as a cluster of one. The directory itself is only read, and its member may be running.
 */
import { join } from 'node:path'
import type { Clock } from '../../../base/clock.js'
import { remove } from '../../../base/node/files.js'
import type { MemberClient } from '../../../storage/etcd/member-client.js'
import { copyMember } from './copy-member.js'
import { withPrivateEtcd } from './private-etcd.js'

export interface ReplayOptions {
  readonly dataDir: string
  /** A new directory for the copy. It is removed afterward. */
  readonly workDir: string
  /** The etcd binary that the member runs. */
  readonly program: string
  readonly clock: Clock
}

/** Calls `use` with a client of the replayed copy, which has the member's ID, cluster ID and alarms. */
export async function withReplay<T>(options: ReplayOptions, use: (client: MemberClient) => Promise<T>): Promise<T> {
  const { dataDir, workDir } = options
  try {
    await copyMember(join(dataDir, 'member'), join(workDir, 'data/member'))
    return await withPrivateEtcd({ ...options, forceNewCluster: true }, use)
  } finally {
    remove(workDir)
  }
}
