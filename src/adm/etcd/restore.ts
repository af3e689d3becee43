/**
 * Restores a snapshot on one member's host, as a single-member cluster that serves immediately. The other members then join as new ones
 * (`rejoin`). Hosts therefore never need to agree on a snapshot, and an old member that returns is rejected.
 */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { QuorateError } from '../../base/errors.js'
import { lastLine, restoreTool } from '../../storage/etcd/snapshot/restore-tool.js'
import { assertSnapshotOf, readSnapshot, type SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import type { EtcdMember } from '../../storage/etcd/members.js'
import { clusterStateOf, type EtcdClusterState, hexId } from './cluster-state.js'
import { type MemberMachine, memberSettings, setDataAside, startMember, stopMember } from './member-machine.js'
import { retryUntilTimeout } from './membership.js'
import { changeMembers } from './operations.js'
import { surveyMembers } from './survey.js'

const run = promisify(execFile)
/** After the leader is removed, the next request can still go to it and hang until its own timeout. This leaves time to repeat it. */
const removalTimeoutMs = 30_000

export interface RestoreOptions {
  readonly file: string
  /** Restores even if the cluster has quorum, which discards all writes since the snapshot. */
  readonly force: boolean
  /** Set to false for a copy of a member's database (member/snap/db), which has no checksum. */
  readonly checkDigest: boolean
}

/** Throws before changing anything if the file is not a snapshot, or if the cluster has quorum and `force` is not set. */
export async function restoreCluster(machine: MemberMachine, options: RestoreOptions): Promise<SnapshotInfo> {
  const { say, files, member } = machine
  const info = readSnapshot(options.file, options)
  assertSnapshotOf('etcd', info, options.file)
  const tool = restoreTool()
  const state = await runningCluster(machine)
  if (state && state.quorum.margin >= 0 && !options.force)
    throw new QuorateError(
      'ClusterAlive',
      `etcd still has quorum, and restoring the snapshot would discard all writes after revision ${info.revision}`,
      {
        remedy: 'To restore the snapshot anyway, pass --force.',
      },
    )
  // Otherwise, the other members would keep running as a separate cluster.
  if (state && state.quorum.margin >= 0) await removeOthers(machine, state)
  say('[restore] Stopping the etcd member and any control plane components on this host')
  await stopMember(machine)
  const { name, peerUrl, dataDir } = memberSettings(member)
  const aside = setDataAside(machine)
  const restored = join(files.locate(dataDir), `restored-${process.pid}`)
  try {
    say(`[restore] Restoring revision ${info.revision} to ${dataDir}`)
    const cluster = [`--name=${name}`, `--initial-cluster=${name}=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`]
    // A unique token makes the restored cluster reject members of the old one.
    const token = `--initial-cluster-token=restored-${randomBytes(8).toString('hex')}`
    const unchecked = options.checkDigest ? [] : ['--skip-hash-check=true']
    const args = ['snapshot', 'restore', options.file, ...cluster, token, `--data-dir=${restored}`, ...unchecked, ...tool.flags]
    await run(tool.program, args, { env: { ...process.env, ETCDCTL_API: '3' } })
    renameSync(join(restored, 'member'), join(files.locate(dataDir), 'member'))
  } catch (error) {
    aside.undo()
    await machine.service.start()
    throw new QuorateError(
      'RestoreFailed',
      `"${tool.program} snapshot restore" failed, so the previous data was put back: ${lastLine(error)}`,
      {
        cause: error,
      },
    )
  } finally {
    rmSync(restored, { recursive: true, force: true })
  }
  if (aside.path) say(`[restore] Moved the previous etcd data to ${aside.path}`)
  say('[restore] Starting the etcd member')
  await startMember(machine)
  return info
}

async function runningCluster({ survey }: MemberMachine): Promise<EtcdClusterState | undefined> {
  return surveyMembers(survey).then(clusterStateOf, () => undefined)
}

/** Removes unhealthy members first, because etcd rejects a change that would leave them in the majority. */
async function removeOthers({ survey, member, say, clock }: MemberMachine, state: EtcdClusterState): Promise<void> {
  const { peerUrl } = memberSettings(member)
  const lives = ({ id }: EtcdMember) => state.members.some((each) => each.healthy && each.id === hexId(id))
  await changeMembers(survey, async (members, known) => {
    const others = known.filter(({ peerUrls }) => !peerUrls.includes(peerUrl))
    for (const { id, name } of others.toSorted((a, b) => Number(lives(a)) - Number(lives(b)))) {
      say(`[restore] Removing ${name || 'an unstarted member'} from the current etcd cluster to stop it`)
      // The removed member may be the one that handles the request, so the response can be lost.
      const remove = async () => ((await members.list()).some((each) => each.id === id) ? members.remove(id) : undefined)
      await retryUntilTimeout(remove, clock, removalTimeoutMs)
    }
  })
}
