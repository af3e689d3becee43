/**
 * Recovers from a lost quorum on one member's host. It saves the most recent survivor and restores that snapshot. Running the member
 * itself with --force-new-cluster would keep the cluster ID and reuse revisions, so neither old members nor watchers would notice.
 */
import { join } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import { type History, mergeHistories } from '../../storage/etcd/fence/history.js'
import { rejoinCommand, type Replacement } from '../../storage/etcd/fence/records.js'
import { type Finding, type FoundCluster, unclearError, yieldedError } from './current-cluster.js'
import { hasLeader, reportName } from './health/report.js'
import {
  assertNoneServes,
  confirmLost,
  type ConsentOptions,
  dataToReplace,
  lostFlag,
  ownViews,
  type SilentHost,
  silentHosts,
} from './lost-hosts.js'
import type { MemberHost } from './member-host.js'
import { noteText, parseNote, type Recovery } from './note.js'
import { saveNewest } from './survivor-snapshot.js'
import { responds } from './survey.js'
import {
  announceFence,
  assertNotRetired,
  fencedUrls,
  historyToRecord,
  separateOwnCluster,
  stageNewCluster,
  startNewCluster,
  surveyCluster,
} from './takeover.js'
import { fencedAtEndpoints, respondsAt } from './verdict.js'

export type { Recovery }

export interface RecoverOptions extends ConsentOptions {
  /** Runs the checks, chooses the survivor and tries its data, but changes nothing. */
  readonly dryRun: boolean
}

interface Plan {
  readonly recovery: Recovery
  readonly history: History
}

/** Throws QuorateError ClusterAlive, before it changes anything, if it finds a quorum. `afterStart` is the last step. */
export async function recoverCluster(host: MemberHost, options: RecoverOptions, afterStart?: () => Promise<void>): Promise<Recovery> {
  const { recovery, history } = (await interruptedRecovery(host)) ?? (await replaceWithNewest(host, options))
  if (!options.dryRun) await startNewCluster(host, history, afterStart)
  return recovery
}

async function replaceWithNewest(host: MemberHost, options: RecoverOptions): Promise<Plan> {
  const { dryRun } = options
  const { print, survey, directory } = host
  print('Checking that no etcd member has quorum')
  const found = await checkQuorumLost(host)
  for (const { error } of found.silent) print(`No response from ${error}`)
  const history = historyToRecord(host, found)
  announceFence(host, history, found)
  const silentIn = (finding: Finding): SilentHost[] =>
    silentHosts(fencedUrls(historyToRecord(host, finding), host), finding, ownViews(finding))
  const silent = silentIn(found)
  const lost = dryRun ? [] : await confirmLost(silent, options)
  if (dryRun && silent.length > 0) print(`Without --dry-run, confirm that the silent hosts are lost with ${lostFlag(silent)}`)
  return host.withStaging(async (dir) => {
    const file = join(dir, 'survivor.db')
    print('Reading the data of the survivors')
    const survivors = { survey, directories: [directory], running: found.cluster?.reports ?? [], fencedError: alreadyRecovered }
    const { member, revision } = await saveNewest(file, survivors, print)
    const plan = { recovery: { member, revision, toRejoin: fencedUrls(history, host), resumed: false }, history }
    await stageNewCluster(host, file, revision, history)
    if (dryRun) return plan
    // Those steps take time, in which a failed host can return.
    await confirmLost(silentIn(await checkQuorumLost(host)), { ...options, lost })
    await host.commit(noteText({ kind: 'recover', ...plan }))
    return plan
  })
}

async function interruptedRecovery(host: MemberHost): Promise<Plan | undefined> {
  const note = parseNote(host.unfinishedNote())
  if (note?.kind !== 'recover') return undefined
  const { toRejoin } = note.recovery
  // While this member was stopped, the others may have regained quorum or been recovered.
  if (!(await responds(host.clientUrl, host.survey))) await checkQuorumLost(host, toRejoin)
  host.print('Found an interrupted recovery. Writes made since then are kept')
  const history =
    note.history ?? mergeHistories([{ replaced: [], formerEndpoints: [host.clientUrl, ...toRejoin], voters: toRejoin.length + 1 }])
  return { recovery: { ...note.recovery, resumed: true }, history }
}

async function checkQuorumLost(host: MemberHost, moreUrls?: readonly string[]): Promise<Finding> {
  const { found, servers } = await surveyCluster(host, moreUrls)
  const replacement = fencedAtEndpoints(found)[0]?.replacement ?? found.cluster?.replacement
  if (replacement) throw alreadyRecovered(replacement)
  const separate = separateOwnCluster(found, host)
  assertQuorumLost(found, (serving) =>
    respondsAt(serving, [host.clientUrl])
      ? 'Nothing was changed. Run "quorate etcd status" to check the members.'
      : `Nothing was changed. If this host's member cannot return to that cluster, run "${rejoinCommand({ endpoint: serving.reports[0]?.url ?? '' })}".`,
  )
  if (separate)
    throw hasQuorumError(separate, 'Nothing was changed. This host lacks the data of the other members. Recover on one of them.')
  assertNotRetired(found, host)
  assertNoneServes(servers, dataToReplace(found), found)
  return found
}

/** Throws unless the finding shows that quorum is lost. The code is ClusterAlive if a cluster has a leader, or can elect one. */
export function assertQuorumLost(found: Finding, remedy: (serving: FoundCluster) => string): void {
  if (found.kind === 'current') throw hasQuorumError(found.cluster, remedy(found.cluster))
  if (found.kind === 'unclear') throw unclearError(found)
}

function hasQuorumError({ reports }: FoundCluster, remedy: string): QuorateError {
  const [led] = reports.filter(hasLeader).map((report) => `${reportName(report)} at ${report.url}`)
  return new QuorateError('ClusterAlive', `etcd has quorum: ${led} has a leader`, { remedy })
}

/** The successor may only be unreachable from here, and a second recovery would discard its writes. */
function alreadyRecovered(replacement: Replacement): QuorateError {
  if (replacement.hasYielded) return yieldedError(replacement)
  return new QuorateError('ClusterAlive', `this etcd cluster has already been recovered at ${replacement.endpoint}`, {
    remedy: `Nothing was changed. To join that cluster, run "${rejoinCommand(replacement)}". If its data is lost, see "Lifting a fence" in docs/hosts/fencing.md.`,
  })
}
