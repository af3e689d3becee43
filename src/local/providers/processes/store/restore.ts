/** Replaces the data of a `quorate up` cluster by a snapshot. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { findEtcdPrograms } from '../../../../adm/etcd/programs/programs.js'
import { unpackSnapshot } from '../../../../adm/etcd/programs/unpack.js'
import { fileTimestamp } from '../../../../base/clock.js'
import { renameSync } from '../../../../base/node/busy-files.js'
import { makeDirectory, remove, syncDirectory } from '../../../../base/node/files.js'
import { quorumOf } from '../../../../base/quorum.js'
import { warning, warningLine } from '../../../../base/warning.js'
import { restoreDirectory, verifySnapshot } from '../../../../storage/embedded/restore.js'
import { restoredRevision } from '../../../../storage/etcd/snapshot/restored-revision.js'
import type { Progress } from '../../../config/options.js'
import { type LocalContext, withClusterLock } from '../../../context.js'
import { entriesOf } from '../../../home/entries.js'
import { stopCluster } from '../down.js'
import { type ProcessCluster, openProcessCluster } from '../process-cluster.js'
import { ownEtcd } from './cluster-etcd.js'
import { checkEtcdOpens } from './etcd-check.js'

export interface SnapshotToRestore {
  /** A verified snapshot of the cluster's kind of store. */
  readonly file: string
  readonly checkDigest: boolean
  /** The highest revision that is known, of the snapshot or the cluster. */
  readonly lastRevision: number
}

export interface RestoreReport {
  /** The revision that the cluster continues from. */
  readonly revision: number
  /** The directories that hold the replaced data. */
  readonly replaced: readonly string[]
}

/** The members' new data is built in a directory with the first prefix. Renaming it to the second one commits the restore. */
export const stagingPrefix = '.restore-staged-'
const committedPrefix = '.restore-committed-'

/** Stops the cluster and restores its store. The cluster stays stopped. */
export function restoreStore(context: LocalContext, name: string, snapshot: SnapshotToRestore, progress: Progress): Promise<RestoreReport> {
  return withClusterLock(context, name, async () => {
    const cluster = openProcessCluster(context, name)
    if (cluster.state.store !== 'embedded') {
      const replacedEarlier = finishRestore(cluster)
      const { revision, replaced } = await restoreMembers(context, cluster, snapshot, { progress })
      return { revision, replaced: [...replacedEarlier, ...replaced] }
    }
    await stopCluster(context, cluster)
    // The file may be the store's own data.mdb, which changed as the store stopped.
    const verified = verifySnapshot(snapshot.file, snapshot)
    const { revision, replaced } = await restoreDirectory(cluster.paths.store, verified, context.clock.now())
    return { revision, replaced: replaced ? [replaced] : [] }
  })
}

/**
 * Gives every etcd member its data of a committed restore, and discards an uncommitted one. Call it with the cluster's lock before a member
 * starts, so that the members never run with a mix of old and new data. Returns the directories that hold the replaced data.
 */
export function finishRestore(cluster: ProcessCluster): string[] {
  const replaced: string[] = []
  for (const entry of entriesOf(cluster.paths.dir)) {
    const dir = join(cluster.paths.dir, entry)
    if (entry.startsWith(stagingPrefix)) remove(dir)
    if (!entry.startsWith(committedPrefix)) continue
    for (const { name, dataDir } of membersOf(cluster))
      replaced.push(...replaceData(dataDir, join(dir, name, 'member'), entry.slice(committedPrefix.length)))
    remove(dir)
  }
  return replaced
}

interface Member {
  readonly name: string
  readonly peerUrl: string
  readonly clientUrl: string
  readonly dataDir: string
}

/** Returns the etcd members of a cluster with stacked or external etcd. */
export function membersOf({ state, paths }: ProcessCluster): Member[] {
  const urls = (peer: number, client: number) => ({ peerUrl: `https://127.0.0.1:${peer}`, clientUrl: `https://127.0.0.1:${client}` })
  return state.store === 'external'
    ? state.etcdMembers.map(({ name, peerPort, clientPort }) => ({ name, ...urls(peerPort, clientPort), dataDir: join(paths.store, name) }))
    : state.controlPlanes.map(({ name, ports }) => ({
        name,
        ...urls(ports.etcdPeer, ports.etcdClient),
        dataDir: join(paths.node(name), 'var/lib/etcd'),
      }))
}

export interface RestoreMembersOptions {
  readonly progress: Progress
  /** Builds and tries the new data, but changes nothing. */
  readonly dryRun?: boolean
  /** Runs last before the cluster stops. It throws to cancel the restore. */
  readonly confirm?: () => Promise<unknown>
}

/** Builds and tries the new data of every member before it stops anything. Call `finishRestore` first. */
export async function restoreMembers(
  context: LocalContext,
  cluster: ProcessCluster,
  snapshot: Omit<SnapshotToRestore, 'checkDigest'>,
  { progress, dryRun, confirm }: RestoreMembersOptions,
): Promise<RestoreReport> {
  const { clock } = context
  const programs = findEtcdPrograms(ownEtcd(context, cluster.state))
  const nowMs = clock.now()
  const revision = restoredRevision(snapshot.lastRevision, nowMs)
  const staging = join(cluster.paths.dir, `${stagingPrefix}${process.pid}`)
  const members = membersOf(cluster).map(({ name, peerUrl }) => ({ name, peerUrl, dataDir: join(staging, name) }))
  try {
    const warn = (message: string): void =>
      progress.done(warningLine(warning(message, { changesNoResult: 'the next start tries the data, and the replaced data is kept' })))
    await unpackSnapshot({ programs, snapshot: snapshot.file, revision, members, workDir: staging, clock, warn })
    // The next start makes this check too, after it has downloaded the cluster's etcd again if that is missing.
    if (programs.etcd !== undefined || !cluster.state.etcdRelease)
      checkEtcdOpens(
        context,
        cluster,
        members.map(({ dataDir }) => dataDir),
      )
    if (dryRun) return { revision, replaced: [] }
    const suffix = fileTimestamp(nowMs)
    await confirm?.()
    // A graceful stop would resume the paused members, which could then acknowledge writes that the new data lacks.
    for (const { name } of members) if (cluster.processes.isPaused(name)) await cluster.processes.kill(name)
    await killWithoutQuorum(cluster)
    await stopCluster(context, cluster)
    renameSync(staging, join(cluster.paths.dir, committedPrefix + suffix))
    syncDirectory(cluster.paths.dir)
    return { revision, replaced: finishRestore(cluster) }
  } finally {
    remove(staging)
  }
}

/** If too few members run to accept a write, the components of the control plane could only time out on their last ones. */
async function killWithoutQuorum(cluster: ProcessCluster): Promise<void> {
  const { state, processes } = cluster
  const members = membersOf(cluster)
  if (members.filter(({ name }) => processes.running(name)).length >= quorumOf(members.length)) return
  await Promise.all(state.controlPlanes.map(({ name }) => processes.kill(name)))
}

/** Returns the directory that holds the member's old data, if it had any. */
function replaceData(dataDir: string, restored: string, suffix: string): string[] {
  const data = join(dataDir, 'member')
  const replaced = `${data}-until-${suffix}`
  if (existsSync(restored)) {
    makeDirectory(dataDir)
    if (existsSync(data)) renameSync(data, replaced)
    renameSync(restored, data)
    syncDirectory(dataDir)
  }
  return existsSync(replaced) ? [replaced] : []
}
