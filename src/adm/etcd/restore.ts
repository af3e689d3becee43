/**
 * Restores a snapshot on one member's host, as a single-member cluster that serves immediately. The other members then join as new ones
 * (`rejoin`). Hosts therefore never need to agree on a snapshot, and an old member that returns is rejected.
 */
import { QuorateError } from '../../base/errors.js'
import {
  type History,
  historyOf,
  isSameHistory,
  mergeHistories,
  type StoredView,
  withRecordedMembers,
} from '../../storage/etcd/fence/history.js'
import { assertSnapshotOf, type SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import { clusterStateOf } from './cluster-state.js'
import { type Finding, seenText, splitError, unclearError } from './current-cluster.js'
import { reportName, viewsOf } from './health/report.js'
import { assertNoneServes, confirmLost, type ConsentOptions, dataToReplace, ownViews, silentHosts } from './lost-hosts.js'
import type { MemberHost } from './member-host.js'
import { removeMember } from './membership.js'
import { noteText, parseNote } from './note.js'
import { withMembers, workingUrls } from './operations.js'
import { responds } from './survey.js'
import {
  announceFence,
  assertNotRetired,
  fencedUrls,
  historyToRecord,
  originalOf,
  separateOwnCluster,
  stageNewCluster,
  startNewCluster,
  surveyCluster,
} from './takeover.js'
import { isServing, respondsAt } from './verdict.js'

/** After the leader is removed, the next request can still go to it and hang until its own timeout. This leaves time to repeat it. */
const removalTimeoutMs = 30_000

export interface RestoreOptions extends ConsentOptions {
  readonly file: string
  /** Restores even if the cluster has or may have quorum, which discards all writes since the snapshot. */
  readonly force: boolean
  /** Set to false for a copy of a member's database (member/snap/db), which has no checksum. */
  readonly checkDigest: boolean
}

export interface Restored {
  readonly revision: number
  /** The client URLs of the members that have yet to rejoin. */
  readonly toRejoin: readonly string[]
}

interface Checked {
  readonly found: Finding
  readonly history: History
  readonly lost: readonly string[]
}

interface Snapshot {
  readonly info: SnapshotInfo
  readonly digest: string
  readonly view: StoredView
}

/**
 * Throws before changing anything if the file is not a snapshot, or if the cluster may have quorum and `force` is not set. `afterStart` is
 * the last step of the restore. If an interrupted run has already replaced the data, this one keeps that data, which may have new writes.
 */
export async function restoreCluster(host: MemberHost, options: RestoreOptions, afterStart?: () => Promise<void>): Promise<Restored> {
  const read = await host.readSnapshot(options.file, options)
  assertSnapshotOf('etcd', read.info, options.file)
  const snapshot = { ...read, view: withRecordedMembers(read.view) }
  const note = parseNote(host.unfinishedNote())
  const isInterrupted = note?.kind === 'restore' && note.digest === snapshot.digest
  const history = await (isInterrupted ? resume(host, snapshot, options, note.history) : replaceData(host, snapshot, options))
  await startNewCluster(host, history, afterStart)
  return { revision: snapshot.info.revision, toRejoin: fencedUrls(history, host) }
}

async function resume(host: MemberHost, snapshot: Snapshot, options: RestoreOptions, noted: History | undefined): Promise<History> {
  const history = noted ?? historyOf(snapshot.view)
  // While this member was stopped, the others may have regained quorum.
  if (!(await responds(host.clientUrl, host.survey))) {
    const { found, servers } = await surveyCluster(host, history.formerEndpoints, options.file)
    assertReplaceable(host, found, snapshot, options)
    if (!options.force) assertNoneServes(servers, [...dataToReplace(found), snapshot.view], found)
  }
  host.print(
    'Resuming an interrupted restore of this snapshot. Writes made since then are kept. To discard them, restore again with --force',
  )
  return history
}

async function replaceData(host: MemberHost, snapshot: Snapshot, options: RestoreOptions): Promise<History> {
  const { info, digest, view } = snapshot
  const first = await checkCluster(host, snapshot, options)
  const original = originalOf(view, first.found).map(reportName)
  if (original.length > 0) host.print(`The snapshot's cluster keeps running on ${original.join(', ')}. This host gets a separate copy`)
  announceFence(host, first.history, first.found)
  return host.withStaging(async () => {
    host.print(`Restoring revision ${info.revision} to ${host.dataDir}`)
    await stageNewCluster(host, options.file, info.revision, first.history)
    // Unpacking takes time, in which the cluster can regain quorum.
    const { found, history } = await checkCluster(host, snapshot, { ...options, lost: first.lost }, first.history)
    if (!isSameHistory(history, first.history)) announceFence(host, history, found)
    await removeOthers(host, found)
    await host.commit(noteText({ kind: 'restore', digest, history }))
    return history
  })
}

/** Throws unless this host may replace the cluster. Returns what the restore replaces, and the hosts that are confirmed as lost. */
async function checkCluster(host: MemberHost, snapshot: Snapshot, options: RestoreOptions, earlier?: History): Promise<Checked> {
  const { view } = snapshot
  const { found, servers } = await surveyCluster(host, historyOf(view).formerEndpoints, options.file)
  assertReplaceable(host, found, snapshot, options)
  const history = historyToRecord(host, found, view, earlier)
  // --force gives up the cluster of this host. It says nothing about another one that only the snapshot names.
  const givenUp = options.force ? ownMemberUrls(host, found) : []
  const urls = fencedUrls(history, host).filter((url) => !givenUp.includes(url))
  if (!options.force || urls.length > 0) assertNoneServes(servers, options.force ? [view] : [...dataToReplace(found), view], found)
  return { found, history, lost: await confirmLost(silentHosts(urls, found, [...ownViews(found), view]), options) }
}

/** Returns the current and former members of the cluster that this host serves, or else of any that it belongs to. */
function ownMemberUrls(host: MemberHost, found: Finding): readonly string[] {
  const own = found.clusters.find((cluster) => isServing(cluster) && respondsAt(cluster, [host.clientUrl]))
  return (own ? mergeHistories(viewsOf(own.reports).map(historyOf)) : historyToRecord(host, found)).formerEndpoints
}

/** --force settles whether the cluster has a quorum, but not which of two clusters the user means. */
function assertReplaceable(host: MemberHost, found: Finding, { info }: Snapshot, { force }: RestoreOptions): void {
  const separate = separateOwnCluster(found, host)
  if ((found.kind === 'unclear' && found.doubt === 'split') || (found.kind === 'current' && separate)) throw splitError(found)
  assertNotRetired(found, host)
  if (force) return
  if (found.kind === 'current' || separate)
    throw new QuorateError(
      'ClusterAlive',
      `etcd still has quorum, and restoring the snapshot would discard all writes after revision ${info.revision}${seenText(found)}`,
      {
        remedy:
          'Nothing was changed. To repair only this member, run "quorate etcd rejoin". To test a backup, use "quorate etcd snapshot test". To restore the snapshot anyway, and fence the other members, pass --force.',
      },
    )
  if (found.kind === 'unclear') {
    const { code, message, remedy } = unclearError(found)
    throw new QuorateError(code === 'NodeFenced' ? 'ClusterAlive' : code, message, { remedy: `${remedy} To restore anyway, pass --force.` })
  }
}

/**
 * Stops the other members of a running cluster, because other API servers than Quorate's ignore the fence. That needs this member's vote,
 * and its data then holds every write. Without it, only the fence stops the others.
 */
async function removeOthers({ survey, clientUrl, print }: MemberHost, found: Finding): Promise<void> {
  if (found.kind !== 'current') return
  const { members } = clusterStateOf(found.cluster, found)
  const own = members.find(({ endpoints }) => endpoints.includes(clientUrl))
  if (!own || workingUrls([own]).length === 0) return
  // etcd rejects a change that would leave unhealthy members in the majority.
  const others = members.filter((each) => each !== own).toSorted((a, b) => Number(a.healthy) - Number(b.healthy))
  await withMembers(workingUrls(members), survey, async (client) => {
    for (const { member } of others) {
      print(`Removing ${member.name || 'an unstarted member'} from the current etcd cluster to stop it`)
      await removeMember(client, member.id, survey.clock, removalTimeoutMs)
    }
  })
}
