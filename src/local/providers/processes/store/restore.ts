/** Replaces the data of a `quorate up` cluster by a snapshot. */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { renameSync } from '../../../../base/node/busy-files.js'
import { runProgram } from '../../../../base/node/run-program.js'
import { QuorateError } from '../../../../base/errors.js'
import { makeDirectory, remove, syncDirectory } from '../../../../base/node/files.js'
import { restoreDirectory, verifySnapshot } from '../../../../storage/embedded/restore.js'
import { copyWithRevision } from '../../../../storage/etcd/snapshot/raise-revision.js'
import { lastLine, restoreTool } from '../../../../storage/etcd/snapshot/restore-tool.js'
import { restoredRevision } from '../../../../storage/etcd/snapshot/restored-revision.js'
import { type LocalContext, withClusterLock } from '../../../context.js'
import { entriesOf } from '../../../home/entries.js'
import { stopCluster } from '../down.js'
import { type ProcessCluster, openProcessCluster } from '../process-cluster.js'
import { etcdDirectory } from './cluster-etcd.js'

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
export function restoreStore(context: LocalContext, name: string, snapshot: SnapshotToRestore): Promise<RestoreReport> {
  return withClusterLock(context, name, async () => {
    const cluster = openProcessCluster(context, name)
    if (cluster.state.store !== 'embedded') {
      const replacedEarlier = finishRestore(cluster)
      const { revision, replaced } = await restoreMembers(context, cluster, snapshot)
      return { revision, replaced: [...replacedEarlier, ...replaced] }
    }
    await stopCluster(cluster)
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

/** Builds the new data of every member, and calls `confirm`, before it stops anything. Call `finishRestore` first. */
export async function restoreMembers(
  context: LocalContext,
  cluster: ProcessCluster,
  snapshot: Omit<SnapshotToRestore, 'checkDigest'>,
  confirm?: () => Promise<unknown>,
): Promise<RestoreReport> {
  const program = restoreTool(etcdDirectory(context, cluster.state))
  const members = membersOf(cluster)
  const nowMs = context.clock.now()
  const revision = restoredRevision(snapshot.lastRevision, nowMs)
  const staging = join(cluster.paths.dir, `${stagingPrefix}${process.pid}`)
  const common = [
    `--initial-cluster=${members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',')}`,
    // A new cluster ID keeps members with the old data from joining.
    `--initial-cluster-token=restored-${randomBytes(8).toString('hex')}`,
    '--skip-hash-check=true',
  ]
  try {
    makeDirectory(staging)
    const file = join(staging, 'snapshot.db')
    copyWithRevision(snapshot.file, file, revision)
    for (const { name, peerUrl } of members) {
      const own = [`--name=${name}`, `--initial-advertise-peer-urls=${peerUrl}`, `--data-dir=${join(staging, name)}`]
      const env = { ...process.env, ETCDCTL_API: '3' }
      await runProgram(program, ['snapshot', 'restore', file, ...own, ...common], { env }).catch((error: unknown) => {
        throw new QuorateError('RestoreFailed', `${program} snapshot restore failed: ${lastLine(error)}`, {
          remedy: 'The cluster was not changed.',
          cause: error,
        })
      })
    }
    const suffix = new Date(nowMs).toISOString().replaceAll(/[:.]/g, '-')
    await confirm?.()
    // A graceful stop would resume the paused members, which could then acknowledge writes that the new data lacks.
    for (const { name } of members) if (cluster.processes.isPaused(name)) await cluster.processes.kill(name)
    await stopCluster(cluster)
    renameSync(staging, join(cluster.paths.dir, committedPrefix + suffix))
    syncDirectory(cluster.paths.dir)
    return { revision, replaced: finishRestore(cluster) }
  } finally {
    remove(staging)
  }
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
