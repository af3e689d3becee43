/** Finds the current etcd cluster. Every command that reads or changes etcd's data or members starts here. */
import { QuorateError } from '../../base/errors.js'
import { poll } from '../../base/poll.js'
import { votersOf } from '../../storage/etcd/fence/cluster-views.js'
import { historyOf } from '../../storage/etcd/fence/history.js'
import { rejoinCommand, type Replacement } from '../../storage/etcd/fence/records.js'
import { type Contact, confirmLeaders, contactMembers } from './contacts.js'
import type { EtcdCluster } from './health/clusters.js'
import { hexId, reportName } from './health/report.js'
import { yieldedAdvice, yieldedText } from './health/text.js'
import type { SurveyOptions } from './survey.js'
import { fencedAtEndpoints, isServing, isUntrusted, runningVoters, type Verdict, verdictOf } from './verdict.js'

export type Finding = Verdict<Contact>
export type FoundCluster = EtcdCluster<Contact>

const electionTimeoutMs = 10_000

/**
 * Asks every member that a source names: the endpoints, `moreUrls`, the members that respond, and this host's data, flags and API. It
 * changes nothing, and never rejects.
 */
export async function findCurrentCluster(survey: SurveyOptions, moreUrls: readonly string[] = []): Promise<Finding> {
  const { access, host, isExplicit } = survey
  const ownUrl = host?.clientUrl
  let contacts = await contactMembers([...access.endpoints, ...(ownUrl ? [ownUrl] : []), ...moreUrls], survey)
  const ownList = contacts.find(({ url }) => url === ownUrl)?.status?.members ?? []
  const stored = ownList.length === 0 ? host?.storedView() : undefined
  // A first member that has lost its data also lists only itself.
  if (host && ownList.length < 2) {
    const urls = [...(stored ? historyOf(stored).formerEndpoints : []), ...(await host.otherUrls())]
    contacts = await contactMembers(urls, survey, contacts)
  }
  return verdictOf(await confirmLeaders(contacts, survey), { endpoints: access.endpoints, isExplicit, ownUrl, stored })
}

/** Like `findCurrentCluster`, but lets an election finish. A member that has just joined or left can cause one. */
export function findAfterElection(survey: SurveyOptions): Promise<Finding> {
  const polling = { clock: survey.clock, timeoutMs: electionTimeoutMs, intervalMs: 500 }
  return poll(
    polling,
    () => findCurrentCluster(survey),
    (found) => found.kind !== 'unclear' || found.doubt !== 'electing',
  )
}

/** Returns the cluster for a command to act on, with or without a quorum. Throws if none responds, or if it is unclear which one it is. */
export function clusterToUse(found: Finding, survey: SurveyOptions): FoundCluster {
  if (survey.wantsFenced) {
    const [fenced] = fencedAtEndpoints(found)
    if (fenced) return fenced
    throw new QuorateError('BadUsage', `no fenced etcd member responds at ${found.scope.endpoints.join(', ')}`, {
      remedy: 'Omit --fenced, or run the command on a fenced host. "quorate etcd status" names them.',
    })
  }
  if (isAmbiguous(found)) throw unclearError(found)
  if (found.cluster && found.cluster.members.length > 0) return found.cluster
  throw unreachableError(found, survey)
}

/** Returns whether the doubt is about which cluster is the current one, and not only about its quorum. */
export function isAmbiguous(found: Finding): found is Finding & { kind: 'unclear' } {
  return found.kind === 'unclear' && (found.doubt === 'split' || found.doubt === 'fenced')
}

export function unreachableError({ silent, clusters }: Finding, { localError }: SurveyOptions): QuorateError {
  const errors = [...silent.map(({ error }) => error), ...clusters.map(clusterText), localError?.()].filter(Boolean)
  return new QuorateError('EtcdUnreachable', `no etcd member is reachable:\n  ${errors.join('\n  ')}`, {
    remedy:
      'Check that etcd is running (see docs/hosts/etcd.md). To try other members, pass --endpoints https://HOST:2379. To use other certificates, pass --cacert, --cert and --key.',
  })
}

/** Says why a command cannot act, and what it saw. */
export function unclearError(found: Finding & { kind: 'unclear' }): QuorateError {
  const { doubt, cluster, silent } = found
  if (doubt === 'split') return splitError(found)
  if (cluster?.replacement) return fencedError(cluster.replacement, found)
  if (cluster && doubt === 'electing')
    return new QuorateError(
      'ClusterAlive',
      `${runningVoters(cluster)} of ${votersOf(cluster).length} etcd members are running, which is enough for quorum${seenText(found)}`,
      { remedy: 'Wait for them to elect a leader. If they do not, check the connections between their peer ports.' },
    )
  return new QuorateError('EtcdUnreachable', `cannot check whether a running etcd member has quorum: ${silent.find(isUntrusted)?.error}`, {
    remedy: 'Run "quorate doctor" to check the certificates. If that member is no longer needed, stop it.',
  })
}

export function splitError(found: Finding): QuorateError {
  return new QuorateError('ClustersDiffer', `cannot decide which of several etcd clusters is the current one${seenText(found)}`, {
    remedy:
      'Nothing was changed. Choose a cluster. On each host of the others, run "quorate etcd rejoin --endpoints URL" with the URL of a member that you keep, or stop etcd there. To test a backup, use "quorate etcd snapshot test".',
  })
}

function fencedError(replacement: Replacement, found: Finding): QuorateError {
  const { endpoint, hasYielded } = replacement
  if (hasYielded) return yieldedError(replacement, seenText(found))
  return new QuorateError('NodeFenced', `this etcd cluster is fenced, because the one at ${endpoint} has replaced it${seenText(found)}`, {
    remedy: `To use the other cluster, make sure that it runs, and pass --endpoints ${endpoint}. To join it, run "${rejoinCommand(replacement)}". To keep the fenced data instead, see "quorate etcd unfence --help".`,
  })
}

/** Returns the error for a restored member that gave way to a cluster with a quorum. `seen` is the end of the message. */
export function yieldedError({ endpoint }: Replacement, seen = ''): QuorateError {
  return new QuorateError('NodeFenced', `this etcd member is fenced, because ${yieldedText(endpoint)}${seen}`, {
    remedy: `Nothing was changed. ${yieldedAdvice(endpoint)}`,
  })
}

/** Lists the clusters and the silent members, for the end of an error message. */
export function seenText({ clusters, silent }: Finding): string {
  return `:\n  ${[...clusters.map(clusterText), ...silent.map(({ error }) => `no response from ${error}`)].join('\n  ')}`
}

function clusterText(cluster: FoundCluster): string {
  const state = `${isServing(cluster) ? 'has a' : 'has no'} leader${cluster.replacement ? ', and is fenced' : ''}`
  return `the cluster ${hexId(cluster.latest.clusterId)} on ${hostsOf(cluster).join(', ')} ${state}`
}

/** Returns the names of the members that respond. */
export function hostsOf({ reports }: FoundCluster): string[] {
  return [...new Set(reports.map(reportName))].toSorted()
}
