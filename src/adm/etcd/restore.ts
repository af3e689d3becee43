/**
 * Brings a cluster back from a snapshot, on one machine that has a member. It becomes a cluster of one, which serves at once; the other
 * members come back as new ones (`rejoin`). So no two machines must agree on what is restored, and an old member that returns is a stranger.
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
import { type MemberMachine, memberPlace, setDataAside, startMember, stopMember } from './member-machine.js'
import { insist, removalTimeoutMs } from './membership.js'
import { changeMembers } from './operations.js'
import { surveyMembers } from './survey.js'

const run = promisify(execFile)

export interface RestoreOptions {
  readonly file: string
  /** Also when the cluster is alive: what was written since the snapshot is given up. */
  readonly force: boolean
  /** False: the file is a copy of a member's database (member/snap/db), which has no checksum. */
  readonly checkDigest: boolean
}

/** Throws before anything is changed when the file is no snapshot, and when the cluster is alive without `force`. */
export async function restoreCluster(machine: MemberMachine, options: RestoreOptions): Promise<SnapshotInfo> {
  const { say, files, member } = machine
  const info = readSnapshot(options.file, options)
  assertSnapshotOf('etcd', info, options.file)
  const tool = restoreTool()
  const state = await livingCluster(machine)
  if (state && state.quorum.margin >= 0 && !options.force)
    throw new QuorateError(
      'ClusterAlive',
      `etcd still has quorum, and restoring the snapshot would discard all writes after revision ${info.revision}`,
      {
        remedy: 'To restore the snapshot anyway, pass --force.',
      },
    )
  // Else they would go on beside the restored cluster, as one of their own.
  if (state && state.quorum.margin >= 0) await removeOthers(machine, state)
  say('[restore] Stopping the etcd member and any control plane components on this host')
  await stopMember(machine)
  const { name, peerUrl, dataDir } = memberPlace(member)
  const aside = setDataAside(machine)
  const restored = join(files.locate(dataDir), `restored-${process.pid}`)
  try {
    say(`[restore] Restoring revision ${info.revision} to ${dataDir}`)
    const cluster = [`--name=${name}`, `--initial-cluster=${name}=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`]
    // A name that no cluster has had: members of the old one are refused.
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

async function livingCluster({ survey }: MemberMachine): Promise<EtcdClusterState | undefined> {
  return surveyMembers(survey).then(clusterStateOf, () => undefined)
}

/** The dead ones first: etcd refuses a change that would leave more dead than living members. */
async function removeOthers({ survey, member, say, clock }: MemberMachine, state: EtcdClusterState): Promise<void> {
  const { peerUrl } = memberPlace(member)
  const lives = ({ id }: EtcdMember) => state.members.some((each) => each.healthy && each.id === hexId(id))
  await changeMembers(survey, async (members, known) => {
    const others = known.filter(({ peerUrls }) => !peerUrls.includes(peerUrl))
    for (const { id, name } of others.toSorted((a, b) => Number(lives(a)) - Number(lives(b)))) {
      say(`[restore] Removing ${name || 'an unstarted member'} from the current etcd cluster to stop it`)
      // The one that is asked may be the one that goes, and its answer with it.
      const remove = async () => ((await members.list()).some((each) => each.id === id) ? members.remove(id) : undefined)
      await insist(remove, clock, removalTimeoutMs)
    }
  })
}
