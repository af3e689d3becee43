/**
 * Lifts the fence of a replaced etcd cluster, and fences its successor instead. The successor stops first, so the two never serve together.
 * It changes no other data, so the same command on the other side undoes it.
 */
import { messageOf, QuorateError } from '../../base/errors.js'
import { clusterIn, endpointOf, reinstatementOf, roundOf, storedReplacement } from '../../storage/etcd/fence/cluster-views.js'
import { fenceNoticeMs } from '../../storage/etcd/fence/fence.js'
import type { MemberView } from '../../storage/etcd/fence/member-view.js'
import { boundedList, type KeyedRecord, reinstatementKey, replacementKey } from '../../storage/etcd/fence/records.js'
import { viewOf } from './contacts.js'
import { type Finding, findCurrentCluster, type FoundCluster, hostsOf, seenText, unreachableError } from './current-cluster.js'
import { activeAlarms } from './health/health.js'
import { hasLeader, hexId } from './health/report.js'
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

export async function liftFence(survey: SurveyOptions, options: UnfenceOptions): Promise<Unfenced> {
  const found = await findCurrentCluster(survey)
  const cluster = namedCluster(found, survey)
  const { clusterId } = cluster.latest
  const views = found.clusters.flatMap(({ reports }) => reports).flatMap((report) => viewOf(report) ?? [])
  const own = clusterIn(views, clusterId)
  const result = { clusterId: hexId(clusterId), endpoint: endpointOf(own[0] as MemberView) }
  if (!cluster.replacement) return { ...result, lifted: false, toRejoin: [] }
  assertWritable(cluster, found)

  const successors = successorsOf(cluster, found)
  const round = 1 + Math.max(...views.map((view) => Math.max(roundOf([view]), storedReplacement([view])?.round ?? 0)))
  const running = found.clusters.filter((each) => each !== cluster && (successors.has(each.latest.clusterId) || each === found.cluster))
  const unfenced = running.filter((each) => !storedReplacement(clusterIn(views, each.latest.clusterId)))
  const silent = [...successors].filter(([id]) => clusterIn(views, id).length === 0).map(([, endpoint]) => endpoint)
  const obstacles = [
    ...silent.map((endpoint) => `the cluster at ${endpoint} does not respond`),
    ...unfenced.filter((each) => !isServing(each)).map((each) => `the cluster on ${hostsOf(each).join(', ')} has no quorum`),
  ]
  for (const obstacle of obstacles) passOnlyWithForce(obstacle, options)

  for (const other of unfenced.filter(isServing)) {
    options.print(`Fencing ${hostsOf(other).join(', ')}. Their data is kept`)
    const record = { clusterId: other.latest.clusterId, successorId: clusterId, endpoint: result.endpoint, round }
    await store(other, { key: replacementKey, record }, survey).catch((error: unknown) =>
      passOnlyWithForce(`the cluster on ${hostsOf(other).join(', ')} cannot store the fence: ${messageOf(error)}`, options),
    )
  }
  if (running.length > 0) {
    options.print('Waiting until their API servers have stopped serving')
    await survey.clock.sleep(fenceNoticeMs())
  }

  const ids = [...successors.keys(), ...running.map(({ latest }) => latest.clusterId), ...(reinstatementOf(own)?.replaced ?? [])]
  await store(cluster, { key: reinstatementKey, record: { clusterId, round, replaced: boundedList(ids) } }, survey).catch(
    (cause: unknown) => {
      throw new QuorateError('EtcdRefused', `cannot lift the fence: ${messageOf(cause)}`, {
        remedy: 'Both clusters may now be fenced. Run the command again, or run it on the other cluster to return to that one.',
        cause,
      })
    },
  )
  const toRejoin = [...running.flatMap(({ members }) => members).flatMap(({ clientUrls }) => clientUrls.slice(0, 1)), ...silent]
  return { ...result, lifted: true, toRejoin: [...new Set(toRejoin)].toSorted() }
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

/** Returns the clusters that replaced a cluster, directly or in turn, with an endpoint for each ID. */
function successorsOf(cluster: FoundCluster, { clusters }: Finding): Map<string, string> {
  const successors = new Map<string, string>()
  let next = cluster.replacement
  while (next && next.successorId !== cluster.latest.clusterId && !successors.has(next.successorId)) {
    const { successorId, endpoint } = next
    successors.set(successorId, endpoint)
    next = clusters.find(({ latest }) => latest.clusterId === successorId)?.replacement
  }
  return successors
}

function passOnlyWithForce(obstacle: string, { force, print }: UnfenceOptions): void {
  if (force) return print(`WARNING: ${obstacle}. Keep its hosts turned off until they rejoin`)
  throw new QuorateError('ClusterAlive', `cannot fence the other etcd cluster, which may still be serving: ${obstacle}`, {
    remedy: 'Start its hosts, or heal the network. If they are lost or turned off, pass --force.',
  })
}

function store({ reports }: FoundCluster, record: KeyedRecord, survey: SurveyOptions): Promise<void> {
  // A learner has no view, and rejects writes.
  const url = reports.find((report) => hasLeader(report) && report.lineage)?.url ?? ''
  return withMember(url, survey, (client) => client.store(record))
}
