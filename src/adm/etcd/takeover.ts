/** The decisions that `restore` and `recover` share: whether this host may replace a cluster, and which hosts that fences. */
import { messageOf, QuorateError } from '../../base/errors.js'
import { recoveryOf, watchedUrls } from '../../storage/etcd/fence/cluster-views.js'
import { type History, historyOf, isSameHistory, mergeHistories, type StoredView } from '../../storage/etcd/fence/history.js'
import { recoveryKey } from '../../storage/etcd/fence/records.js'
import { type Finding, findCurrentCluster, type FoundCluster, hostsOf, seenText } from './current-cluster.js'
import { viewsOf } from './health/report.js'
import { ownViews } from './lost-hosts.js'
import type { MemberHost } from './member-host.js'
import { parseNote } from './note.js'
import { type Member, type ServingApi, withMember } from './survey.js'
import { isServing, respondsAt, sharesMembers } from './verdict.js'

/** Queries etcd's members and the API servers together, because each of them can take its whole timeout. */
export async function surveyCluster(
  { survey }: MemberHost,
  moreUrls: readonly string[] = [],
  snapshotFile?: string,
): Promise<{ found: Finding; servers: ServingApi[] }> {
  // The search for API servers starts first. It reads whole databases, which must not use up the timeouts of the members.
  const [servers = [], found] = await Promise.all([survey.host?.servingApis(moreUrls, snapshotFile), findCurrentCluster(survey, moreUrls)])
  return { found, servers }
}

/** Returns the cluster that this host's member serves, if that is not the current one and is not fenced. */
export function separateOwnCluster({ clusters, cluster: current }: Finding, { clientUrl }: MemberHost): FoundCluster | undefined {
  return clusters.find((each) => each !== current && !each.replacement && isServing(each) && respondsAt(each, [clientUrl]))
}

/** Throws QuorateError ClusterAlive if the current cluster would never notice a new cluster on this host, so that both would serve. */
export function assertNotRetired(found: Finding, { clientUrl }: MemberHost): void {
  const { cluster, scope } = found
  if (!cluster || cluster.replacement || watchedUrls(viewsOf(cluster.reports)).includes(clientUrl)) return
  // A member that was cut off can lack a host that joined later.
  if (!isServing(cluster) && cluster.reports.some((report) => sharesMembers(report, scope.stored))) return
  throw new QuorateError(
    'ClusterAlive',
    `this host is no longer a member of the etcd cluster on ${hostsOf(cluster).join(', ')}${seenText(found)}`,
    {
      remedy: 'Nothing was changed. Run the command on the host of a current member. To test a backup, use "quorate etcd snapshot test".',
    },
  )
}

/**
 * Returns the clusters and members that a new cluster on this host replaces. `snapshot` is the data that it will have, and `earlier` the
 * result of an earlier check.
 */
export function historyToRecord(host: MemberHost, found: Finding, snapshot?: StoredView, earlier?: History): History {
  const own = ownViews(found)
  const history = mergeHistories([
    { replaced: [], formerEndpoints: [host.clientUrl], voters: 1 },
    ...own.map(historyOf),
    ...[earlier, parseNote(host.unfinishedNote())?.history, snapshot && inheritedFrom(snapshot, own, found)].flatMap((each) => each ?? []),
  ])
  const bystanders = viewsOf(found.bystanders)
  return {
    ...history,
    replaced: history.replaced.filter((id) => !bystanders.some(({ clusterId }) => clusterId === id)),
    formerEndpoints: history.formerEndpoints.filter((endpoint) => !bystanders.some(({ url }) => url === endpoint)),
  }
}

/** A snapshot's members are the former ones only if this host was among them, and if no more recent source knows that cluster. */
function inheritedFrom(snapshot: StoredView, own: readonly StoredView[], found: Finding): History {
  const history = historyOf(snapshot)
  const isKnown = own.some(({ kubernetesUid }) => kubernetesUid === snapshot.kubernetesUid) || originalOf(snapshot, found).length > 0
  const isOwn = history.formerEndpoints.some((url) => url === found.scope.ownUrl)
  return isOwn && !isKnown ? history : { replaced: history.replaced, formerEndpoints: [], voters: 0 }
}

/** Returns the running members of the cluster that a snapshot was taken from, if that cluster has nothing to do with this host. */
export function originalOf({ kubernetesUid }: StoredView, { bystanders }: Finding): Finding['bystanders'] {
  return bystanders.filter(({ lineage }) => lineage?.kubernetesUid === kubernetesUid)
}

/** Returns the client URLs of the other hosts that a new cluster with this history fences. */
export function fencedUrls({ formerEndpoints }: History, { clientUrl }: MemberHost): string[] {
  return formerEndpoints.filter((url) => url !== clientUrl).toSorted()
}

/** Returns a member's name and address, or only its address if no list has it. */
export function hostName(url: string, { clusters, scope }: Finding): string {
  const members = [...clusters, ...(scope.stored ? [scope.stored] : [])].flatMap(({ members }) => members)
  const name = members.find(({ clientUrls }) => clientUrls.includes(url))?.name
  const { hostname } = new URL(url)
  return name ? `${name} (${hostname})` : hostname
}

export function announceFence(host: MemberHost, history: History, found: Finding): void {
  const names = fencedUrls(history, host).map((url) => hostName(url, found))
  host.print(names.length > 0 ? `These hosts will be fenced until they rejoin: ${names.join(', ')}` : 'No other host will be fenced')
}

/** The history is stored before the swap, so that the new cluster fences the old one even if this command is interrupted. */
export function stageNewCluster(host: MemberHost, snapshot: string, lastRevision: number, history: History): Promise<void> {
  // `startNewCluster` tries again, and reports a failure.
  return host.stage(snapshot, lastRevision, (client) => storeHistory(client, history, host).catch(() => undefined))
}

/** Starts the member with the committed data, and runs `afterStart`. It is safe to repeat. */
export function startNewCluster(host: MemberHost, history: History, afterStart: (() => Promise<void>) | undefined): Promise<void> {
  // The data lacks the history if it could not be tried, and the last check can have changed it.
  const record = (): Promise<void> =>
    withMember(host.clientUrl, host.survey, (client) => storeHistory(client, history, host)).catch((cause: unknown) => {
      throw new QuorateError(
        'RestoreFailed',
        `etcd runs with the new data, but cannot record which cluster it replaces: ${messageOf(cause)}`,
        {
          remedy: 'Keep the old members turned off. Run "quorate etcd status" to find the cause, fix it, and run this command again.',
          cause,
        },
      )
    })
  return host.start({ required: record, last: afterStart })
}

async function storeHistory(client: Member, history: History, { survey }: MemberHost): Promise<void> {
  const view = await client.view()
  const stored = recoveryOf([view])
  if (stored && !stored.isUnconfirmed && isSameHistory(stored, history)) return
  await client.store({ key: recoveryKey, record: { clusterId: view.clusterId, timeMs: survey.clock.now(), ...history } })
}
