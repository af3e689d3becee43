/** Saves and tests the snapshot of a backup, with the code of `quorate etcd snapshot save` and `test`. */
import { dirname } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import { untilAborted } from '../../base/until-aborted.js'
import type { SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import { clusterStateOf, type EtcdClusterState } from '../etcd/cluster-state.js'
import { findAfterElection, seenText } from '../etcd/current-cluster.js'
import { canTryEtcd } from '../etcd/programs/programs.js'
import { trySnapshot } from '../etcd/programs/try-snapshot.js'
import { saveSnapshot } from '../etcd/save.js'
import type { SurveyOptions } from '../etcd/survey.js'
import { fencedAtEndpoints } from '../etcd/verdict.js'
import type { TaskContext } from '../timers/task.js'

/** Describes the etcd cluster. Throws unless it has a quorum and the API servers use it, because its data could be outdated. */
export async function servingEtcd(survey: SurveyOptions): Promise<EtcdClusterState> {
  const found = await findAfterElection(survey)
  if (fencedAtEndpoints(found).length > 0) throw unfit(`this node's etcd cluster is fenced${seenText(found)}`)
  if (found.kind !== 'current') throw unfit(`no single etcd cluster has a quorum${seenText(found)}`)
  const state = clusterStateOf(found.cluster, found)
  if (state.alarms.some(({ alarm }) => alarm === 'CORRUPT')) throw unfit('etcd has a CORRUPT alarm')
  return state
}

/** Throws if the cluster that `before` describes did not serve until the snapshot was complete. */
export async function saveServing(
  file: string,
  survey: SurveyOptions,
  before: EtcdClusterState,
  signal: AbortSignal,
): Promise<SnapshotInfo> {
  const saved = await untilAborted(saveSnapshot(file, survey), signal)
  const after = await servingEtcd(survey)
  if (!saved.hasQuorum || after.clusterId !== before.clusterId) throw unfit('etcd lost its quorum or was restored during the snapshot')
  return saved
}

/** Returns the version of the etcd that started the snapshot, or undefined if this host lacks the programs for the cluster's version. */
export async function testSnapshot(
  file: string,
  { members }: EtcdClusterState,
  { clock, signal }: TaskContext,
): Promise<string | undefined> {
  if (!canTryEtcd(members.flatMap(({ version }) => version ?? []))) return undefined
  // The free space of this directory has been checked, and the next run removes whatever a killed one leaves there.
  return (await trySnapshot({ file, checkDigest: true, scratchParent: dirname(file), clock, signal })).etcdVersion
}

function unfit(why: string): QuorateError {
  return new QuorateError('BackupFailed', `cannot take a backup, because ${why}`, { remedy: 'Run "quorate doctor" to find the cause.' })
}
