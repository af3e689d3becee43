/**
 * Restores a snapshot on one member's host, as a single-member cluster that serves immediately. The other members then join as new ones
 * (`rejoin`). Hosts therefore never need to agree on a snapshot, and an old member that returns is rejected.
 */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { QuorateError } from '../../base/errors.js'
import { assertSnapshotOf, readSnapshot, type SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import type { EtcdMember } from '../../storage/etcd/members.js'
import { clusterStateOf, type EtcdClusterState, hexId } from './cluster-state.js'
import { type MemberMachine, memberSettings, withTag } from './member-machine.js'
import { retryUntilTimeout } from './membership.js'
import { changeMembers } from './operations.js'
import { commitData, stageData, startWithNewData, unfinishedNote, withStaging } from './replace-data.js'
import { surveyMembers } from './survey.js'

/** After the leader is removed, the next request can still go to it and hang until its own timeout. This leaves time to repeat it. */
const removalTimeoutMs = 30_000

export interface RestoreOptions {
  readonly file: string
  /** Restores even if the cluster has quorum, which discards all writes since the snapshot. */
  readonly force: boolean
  /** Set to false for a copy of a member's database (member/snap/db), which has no checksum. */
  readonly checkDigest: boolean
}

/**
 * Throws before changing anything if the file is not a snapshot, or if the cluster has quorum and `force` is not set. `afterStart` is the
 * last step of the restore. If an interrupted run has already replaced the data, this one keeps that data, which may have new writes.
 */
export async function restoreCluster(
  host: MemberMachine,
  options: RestoreOptions,
  afterStart?: () => Promise<void>,
): Promise<SnapshotInfo> {
  const machine = withTag(host, 'restore')
  const { print, member } = machine
  const info = readSnapshot(options.file, options)
  assertSnapshotOf('etcd', info, options.file)
  const { dataDir } = memberSettings(member)
  const digest = await digestOf(options.file)
  if (unfinishedNote(machine) === digest)
    print('Resuming an interrupted restore of this snapshot. Writes made since then are kept. To discard them, restore again with --force')
  else
    await withStaging(machine, async () => {
      await checkQuorum(machine, options, info)
      print(`Restoring revision ${info.revision} to ${dataDir}`)
      await stageData(machine, options.file, info.revision)
      // Unpacking takes time, in which the cluster can regain quorum.
      const running = await checkQuorum(machine, options, info)
      // Otherwise, the other members would keep running as a separate cluster.
      if (running) await removeOthers(machine, running)
      await commitData(machine, digest)
    })
  await startWithNewData(machine, { afterStart, snapshot: options.file })
  return info
}

async function digestOf(file: string): Promise<string> {
  const hash = createHash('sha256')
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer)
  return hash.digest('hex')
}

/** Returns the state of a cluster that has quorum, or throws if `force` is not set. Returns undefined if there is no quorum. */
async function checkQuorum({ survey }: MemberMachine, options: RestoreOptions, info: SnapshotInfo): Promise<EtcdClusterState | undefined> {
  const state = await surveyMembers(survey).then(clusterStateOf, () => undefined)
  if (!state || state.quorum.margin < 0) return undefined
  if (!options.force)
    throw new QuorateError(
      'ClusterAlive',
      `etcd still has quorum, and restoring the snapshot would discard all writes after revision ${info.revision}`,
      {
        remedy: 'To restore the snapshot anyway, pass --force.',
      },
    )
  return state
}

/** Removes unhealthy members first, because etcd rejects a change that would leave them in the majority. */
async function removeOthers({ survey, member, print, clock }: MemberMachine, state: EtcdClusterState): Promise<void> {
  const { peerUrl } = memberSettings(member)
  const lives = ({ id }: EtcdMember) => state.members.some((each) => each.healthy && each.id === hexId(id))
  await changeMembers(survey, async (members, known) => {
    const others = known.filter(({ peerUrls }) => !peerUrls.includes(peerUrl))
    for (const { id, name } of others.toSorted((a, b) => Number(lives(a)) - Number(lives(b)))) {
      print(`Removing ${name || 'an unstarted member'} from the current etcd cluster to stop it`)
      // The removed member may be the one that handles the request, so the response can be lost.
      const remove = async () => ((await members.list()).some((each) => each.id === id) ? members.remove(id) : undefined)
      await retryUntilTimeout(remove, clock, removalTimeoutMs)
    }
  })
}
