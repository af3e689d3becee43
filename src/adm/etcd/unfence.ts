/**
 * Lifts the fence of a replaced etcd cluster, and fences its successor instead. The successor stops first, so the two never serve together.
 * It changes no other data, so the same command on the other side undoes it.
 */
import { messageOf, QuorateError } from '../../base/errors.js'
import { warning, warningLine } from '../../base/warning.js'
import { endpointOf, reinstatementOf, roundOf, storedReplacement } from '../../storage/etcd/fence/cluster-views.js'
import { fenceNoticeMs } from '../../storage/etcd/fence/fence.js'
import type { StoredView } from '../../storage/etcd/fence/history.js'
import type { MemberView } from '../../storage/etcd/fence/member-view.js'
import { boundedList, type KeyedRecord, reinstatementKey, type Replacement, replacementKey } from '../../storage/etcd/fence/records.js'
import { type Finding, findCurrentCluster, type FoundCluster, hostsOf, seenText, unreachableError } from './current-cluster.js'
import { kubernetesUidOf } from './health/clusters.js'
import { activeAlarms } from './health/health.js'
import { hasLeader, hexId, viewsOf } from './health/report.js'
import { type SurveyOptions, withMember } from './survey.js'
import { isServing, respondsAt } from './verdict.js'

export interface UnfenceOptions {
  /** Lifts the fence even if the successor cannot be fenced now. */
  readonly force: boolean
  print(line: string): void
}

export interface Unfenced {
  /** False if the cluster was not fenced, so that nothing was changed. */
  readonly lifted: boolean
  /** Hexadecimal. */
  readonly clusterId: string
  /** A client URL of that cluster, for `rejoin`. */
  readonly endpoint: string
  /** The client URLs of the members that are now fenced, and have to rejoin. */
  readonly toRejoin: readonly string[]
}

/** The clusters that must give way. */
interface Rivals {
  readonly running: readonly FoundCluster[]
  /** The endpoints of the successors that do not respond, by their IDs. */
  readonly silent: ReadonlyMap<string, string>
}

export async function liftFence(survey: SurveyOptions, options: UnfenceOptions): Promise<Unfenced> {
  const found = await findCurrentCluster(survey)
  const cluster = namedCluster(found, survey)
  const { clusterId } = cluster.latest
  const views = viewsOf(cluster.reports)
  const endpoint = endpointOf(views[0] as MemberView)
  if (!cluster.replacement) return { lifted: false, clusterId: hexId(clusterId), endpoint, toRejoin: [] }
  assertWritable(cluster, found)

  const { running, silent } = rivalsOf(cluster, found)
  const round = 1 + Math.max(...[cluster, ...running].map(lastRoundOf))
  for (const url of silent.values()) passOnlyWithForce(`the cluster at ${url} does not respond`, options)
  await fenceAll(running, { successorId: clusterId, endpoint, round }, survey, options)

  const rejected = [...running.map(({ latest }) => latest.clusterId), ...silent.keys()]
  const replaced = boundedList([...rejected, ...(reinstatementOf(views)?.replaced ?? [])])
  await store(cluster, { key: reinstatementKey, record: { clusterId, round, replaced } }, survey).catch((cause: unknown) => {
    throw new QuorateError('EtcdRefused', `cannot lift the fence: ${messageOf(cause)}`, {
      remedy: 'Both clusters may now be fenced. Run the command again, or run it on the other cluster to return to that one.',
      cause,
    })
  })
  const members = running.flatMap((each) => each.members).flatMap(({ clientUrls }) => clientUrls[0] ?? [])
  const toRejoin = [...new Set([...members, ...silent.values()])].toSorted()
  return { lifted: true, clusterId: hexId(clusterId), endpoint, toRejoin }
}

/** Call it before a host rejoins `cluster`. A recovery that ran only on that host must not fence the cluster if its data ever returns. */
export async function withdrawRecovery(
  { recovery, replacement, members }: StoredView,
  cluster: FoundCluster,
  survey: SurveyOptions,
): Promise<void> {
  if (!recovery || recovery.isUnconfirmed || recovery.formerEndpoints.length < 2 || replacement || members.length > 1) return
  const views = viewsOf(cluster.reports)
  const { clusterId } = cluster.latest
  const rejected = reinstatementOf(views)?.replaced ?? []
  if ([clusterId, ...rejected].includes(recovery.clusterId)) return
  const record = { clusterId, round: roundOf(views) + 1, replaced: boundedList([recovery.clusterId, ...rejected]) }
  await store(cluster, { key: reinstatementKey, record }, survey)
}

/** With endpoints on both sides, each run would reverse the previous one. */
function namedCluster(found: Finding, survey: SurveyOptions): FoundCluster {
  const [cluster, other] = found.clusters.filter((each) => respondsAt(each, survey.access.endpoints))
  if (other)
    throw new QuorateError('ClustersDiffer', `the endpoints belong to different etcd clusters${seenText(found)}`, {
      remedy: 'Specify a member of the cluster to keep with --endpoints https://HOST:2379.',
    })
  if (cluster) return cluster
  throw unreachableError(found, survey)
}

/** The last step must not fail after the other cluster has been fenced. */
function assertWritable(cluster: FoundCluster, found: Finding): void {
  if (!isServing(cluster))
    throw new QuorateError('NoQuorum', `cannot lift the fence of an etcd cluster without quorum${seenText(found)}`, {
      remedy: 'Start its other members. If they are lost, see "Lifting a fence" in docs/hosts/fencing.md.',
    })
  const [alarm] = activeAlarms(cluster.reports)
  if (alarm)
    throw new QuorateError('EtcdRefused', `cannot lift the fence, because the fenced cluster has a ${alarm.alarm} alarm`, {
      remedy: 'To free its space, run "quorate etcd defrag --fenced" and "quorate etcd alarm disarm --fenced".',
    })
}

/** Returns the clusters that continue the same Kubernetes cluster, or have replaced one that does. */
function rivalsOf(cluster: FoundCluster, { clusters }: Finding): Rivals {
  const replacements = clusters.flatMap(({ reports, replacement }) => [replacement ?? [], storedReplacement(viewsOf(reports)) ?? []].flat())
  // A new cluster on the first member's host has the same ID as the old one.
  const isSuccessor = (other: FoundCluster, { successorId, endpoint }: Replacement): boolean =>
    other.latest.clusterId === successorId && (kubernetesUidOf(other) === kubernetesUidOf(cluster) || respondsAt(other, [endpoint]))
  const isRival = (other: FoundCluster): boolean =>
    kubernetesUidOf(other) === kubernetesUidOf(cluster) || replacements.some((each) => isSuccessor(other, each))
  const unseen = replacements.filter((each) => !clusters.some((other) => isSuccessor(other, each)))
  return {
    running: clusters.filter((other) => other.latest.clusterId !== cluster.latest.clusterId && isRival(other)),
    silent: new Map(unseen.map(({ successorId, endpoint }) => [successorId, endpoint])),
  }
}

/** A stored fence has the round of its successor, even while that is unreachable. */
function lastRoundOf({ reports }: FoundCluster): number {
  const views = viewsOf(reports)
  return Math.max(roundOf(views), storedReplacement(views)?.round ?? 0)
}

/** Returns when the API servers of these clusters have stopped serving. */
async function fenceAll(
  clusters: readonly FoundCluster[],
  successor: Omit<Replacement, 'clusterId'>,
  survey: SurveyOptions,
  options: UnfenceOptions,
): Promise<void> {
  const unfenced = clusters.filter(({ reports }) => !storedReplacement(viewsOf(reports)))
  // The rest of such a cluster can be serving behind a partition.
  for (const cluster of unfenced.filter((each) => !isServing(each)))
    passOnlyWithForce(`the cluster on ${hostsOf(cluster).join(', ')} has no quorum`, options)
  for (const cluster of unfenced.filter(isServing)) {
    const hosts = hostsOf(cluster).join(', ')
    options.print(`Fencing ${hosts}. The data there is kept`)
    await store(cluster, { key: replacementKey, record: { ...successor, clusterId: cluster.latest.clusterId } }, survey).catch(
      (error: unknown) => passOnlyWithForce(`the cluster on ${hosts} cannot store the fence: ${messageOf(error)}`, options),
    )
  }
  if (clusters.length === 0) return
  options.print("Waiting until the other cluster's API servers have stopped serving")
  await survey.clock.sleep(fenceNoticeMs())
}

function passOnlyWithForce(obstacle: string, { force, print }: UnfenceOptions): void {
  if (force) return print(warningLine(warning(`${obstacle}. Let its hosts rejoin as soon as they return`, { chosenWith: '--force' })))
  throw new QuorateError('ClusterAlive', `cannot fence the other etcd cluster, which may still be serving: ${obstacle}`, {
    remedy: 'Start its hosts, or heal the network. If they are lost or turned off, pass --force.',
  })
}

function store({ reports }: FoundCluster, record: KeyedRecord, survey: SurveyOptions): Promise<void> {
  // A learner has no lineage, and rejects writes.
  const url = reports.find((report) => hasLeader(report) && report.lineage)?.url ?? ''
  return withMember(url, survey, (client) => client.store(record))
}
