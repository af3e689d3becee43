/** Replaces the data of a `quorate up` cluster by a snapshot. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { QuorateError } from '../../../../base/errors.js'
import { makeDirectory, remove, syncDirectory } from '../../../../base/node/files.js'
import { restoreDirectory, verifySnapshot } from '../../../../storage/embedded/restore.js'
import { copyWithRevision } from '../../../../storage/etcd/snapshot/raise-revision.js'
import { lastLine, restoreTool } from '../../../../storage/etcd/snapshot/restore-tool.js'
import { restoredRevision } from '../../../../storage/etcd/snapshot/restored-revision.js'
import { type LocalContext, withClusterLock } from '../../../context.js'
import { down } from '../down.js'
import { type ProcessCluster, openProcessCluster } from '../process-cluster.js'
import { processNames } from '../process-specs.js'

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

/** Stops the cluster and restores its store. The cluster stays stopped. */
export async function restoreStore(context: LocalContext, cluster: ProcessCluster, snapshot: SnapshotToRestore): Promise<RestoreReport> {
  if (cluster.state.store !== 'embedded') return restoreMembers(context, cluster, snapshot)
  return whileStopped(context, cluster, async () => {
    // The file may be the store's own data.mdb, which changed as the store stopped.
    const verified = verifySnapshot(snapshot.file, snapshot)
    const { revision, replaced } = await restoreDirectory(cluster.paths.store, verified, context.clock.now())
    return { revision, replaced: replaced ? [replaced] : [] }
  })
}

async function whileStopped<T>(context: LocalContext, { state: { name } }: ProcessCluster, work: () => Promise<T>): Promise<T> {
  await down(context, name)
  return withClusterLock(context, name, () => {
    const { state, processes } = openProcessCluster(context, name)
    if (processNames(state).some((each) => processes.running(each)))
      throw new QuorateError('ClusterBusy', `another command started cluster "${name}" during the restore`, {
        remedy: 'No data was changed. Run the restore again.',
      })
    return work()
  })
}

interface Member {
  readonly name: string
  readonly peerUrl: string
  readonly dataDir: string
}

function membersOf({ state, paths }: ProcessCluster): Member[] {
  const member = (name: string, port: number, dataDir: string) => ({ name, peerUrl: `https://127.0.0.1:${port}`, dataDir })
  return state.store === 'external'
    ? state.etcdMembers.map(({ name, peerPort }) => member(name, peerPort, join(paths.store, name)))
    : state.controlPlanes.map(({ name, ports }) => member(name, ports.etcdPeer, join(paths.node(name), 'var/lib/etcd')))
}

/** Builds the new data of every member before it stops anything. */
async function restoreMembers(context: LocalContext, cluster: ProcessCluster, snapshot: SnapshotToRestore): Promise<RestoreReport> {
  const { program } = restoreTool()
  const members = membersOf(cluster)
  const nowMs = context.clock.now()
  const revision = restoredRevision(snapshot.lastRevision, nowMs)
  const staging = join(cluster.paths.dir, `restore-${process.pid}`)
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
      await promisify(execFile)(program, ['snapshot', 'restore', file, ...own, ...common], { env }).catch((error: unknown) => {
        throw new QuorateError('RestoreFailed', `${program} snapshot restore failed: ${lastLine(error)}`, {
          remedy: 'The cluster was not changed.',
          cause: error,
        })
      })
    }
    const suffix = new Date(nowMs).toISOString().replaceAll(/[:.]/g, '-')
    const replaced = await whileStopped(context, cluster, async () =>
      members.flatMap(({ name, dataDir }) => replaceData(dataDir, join(staging, name, 'member'), suffix)),
    )
    return { revision, replaced }
  } finally {
    remove(staging)
  }
}

/** Returns the directory that holds the member's old data, if it had any. */
function replaceData(dataDir: string, restored: string, suffix: string): string[] {
  const data = join(dataDir, 'member')
  const replaced = existsSync(data) ? [`${data}-until-${suffix}`] : []
  makeDirectory(dataDir)
  for (const path of replaced) renameSync(data, path)
  renameSync(restored, data)
  syncDirectory(dataDir)
  return replaced
}
