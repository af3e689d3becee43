/** Silence does not show that hosts are lost. `restore` and `recover` also need a cluster without a working API, and the hosts' names. */
import { QuorateError } from '../../base/errors.js'
import { withoutBrackets } from '../../base/host-port.js'
import { sh } from '../../base/shell-word.js'
import type { StoredView } from '../../storage/etcd/fence/history.js'
import type { EtcdMember } from '../../storage/etcd/members.js'
import { type Finding, seenText } from './current-cluster.js'
import { viewsOf } from './health/report.js'
import type { ServingApi } from './survey.js'

export interface ConsentOptions {
  /** The names or addresses of the hosts that the operator has declared lost. */
  readonly lost: readonly string[]
  /** Asks the operator, and returns the names in the response. It is undefined if there is no terminal. */
  readonly askForLost?: ((hosts: readonly SilentHost[]) => Promise<readonly string[]>) | undefined
}

export interface SilentHost {
  readonly name: string
  readonly address: string
}

/** Returns the hosts among `urls` that these lists have as members, and whose member does not respond. */
export function silentHosts(urls: readonly string[], { silent }: Finding, lists: readonly Pick<StoredView, 'members'>[]): SilentHost[] {
  const members = lists.flatMap(({ members }) => members)
  const responds = ({ clientUrls }: EtcdMember): boolean =>
    clientUrls.some((url) => urls.includes(url) && !silent.some((report) => report.url === url))
  const hosts = urls.flatMap((url) => {
    const member = members.find(({ clientUrls }) => clientUrls.includes(url))
    return member && !responds(member) ? { name: member.name, address: withoutBrackets(new URL(url).hostname) } : []
  })
  return hosts.filter((host) => hosts.find(({ name }) => name === host.name) === host)
}

/** Returns what this host and the members that respond know about their cluster. */
export function ownViews({ clusters, scope }: Finding): StoredView[] {
  return [...clusters.flatMap(({ reports }) => viewsOf(reports)), ...(scope.stored ? [scope.stored] : [])]
}

/** Returns this host's data, and that of the cluster without a quorum. */
export function dataToReplace({ cluster, scope }: Finding): StoredView[] {
  return [...viewsOf(cluster?.reports ?? []), ...(scope.stored ? [scope.stored] : [])]
}

/** Throws QuorateError ClusterAlive if one of these API servers can belong to a cluster with this data. */
export function assertNoneServes(servers: readonly ServingApi[], data: readonly StoredView[], found: Finding): void {
  const uids = data.flatMap(({ kubernetesUid }) => kubernetesUid ?? [])
  const server = servers.find(({ kubernetesUid }) => kubernetesUid === undefined || uids.length === 0 || uids.includes(kubernetesUid))
  if (!server) return
  throw new QuorateError(
    'ClusterAlive',
    `the API server at ${server.url} still serves, so etcd has a quorum that this host cannot reach${seenText(found)}`,
    {
      remedy:
        'Nothing was changed. Check the network and the firewall between this host and the etcd ports of the others. "quorate doctor" can find the cause. If that server belongs to a test copy, stop it.',
    },
  )
}

/** Returns the names that are confirmed now. Throws QuorateError NotConfirmed unless they include all these hosts. */
export async function confirmLost(hosts: readonly SilentHost[], { lost, askForLost }: ConsentOptions): Promise<readonly string[]> {
  const missingFrom = (names: readonly string[]): SilentHost[] =>
    hosts.filter(({ name, address }) => !names.includes(name) && !names.includes(address))
  const confirmed = missingFrom(lost).length > 0 && askForLost ? [...lost, ...(await askForLost(missingFrom(lost)))] : lost
  const missing = missingFrom(confirmed).map(({ name, address }) => `${name} (${address})`)
  if (missing.length === 0) return confirmed
  throw new QuorateError('NotConfirmed', `cannot tell whether these hosts are lost, or only cut off from this one: ${missing.join(', ')}`, {
    remedy: `Nothing was changed. If they still run, their latest writes would be left behind. Check from another machine that they are down, and then add ${lostFlag(hosts)}.`,
  })
}

/** Returns the flag that confirms the loss of these hosts. */
export function lostFlag(hosts: readonly Pick<SilentHost, 'name'>[]): string {
  return sh`--lost ${hosts.map(({ name }) => name).join(',')}`
}
