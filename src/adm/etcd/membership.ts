/** Adds a control plane node's etcd member to the cluster, and removes it. */
import type { Pod } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { retry } from '../../base/poll.js'
import { scaledDuration, slowMachineHint } from '../../base/timeout-scale.js'
import type { Client, ListOptions } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { EtcdMember, EtcdMembers } from '../../storage/etcd/members.js'

const clientUrlsAnnotation = 'kubeadm.kubernetes.io/etcd.advertise-client-urls'
const retryMs = 200
/** Longer than an election, and than etcd takes to consider a new member healthy. */
const changeTimeoutMs = 8_000

interface EndpointOptions extends Pick<ListOptions, 'resourceVersion' | 'signal'> {
  /** Omits the member on this node. */
  readonly exceptNode?: string
}

/** Returns the client URLs of the members, from the annotations of their static pods. */
export async function memberEndpoints(client: Client, { exceptNode, ...options }: EndpointOptions = {}): Promise<string[]> {
  const { items } = await client
    .resource<Pod>(resources.pods)
    .list({ ...options, namespace: 'kube-system', labelSelector: 'component=etcd,tier=control-plane' })
  return items
    .filter(({ spec }) => exceptNode === undefined || spec?.nodeName !== exceptNode)
    .flatMap(({ metadata }) => metadata.annotations?.[clientUrlsAnnotation]?.split(',') ?? [])
}

/**
 * Adds a learner with this peer URL, or finds the one from an earlier attempt, and returns it with the other members. Retries until the
 * timeout, because etcd rejects membership changes for five seconds after a member connects, and while a member is down.
 */
export async function addMember(
  members: EtcdMembers,
  peerUrl: string,
  { timeout, clock }: { timeout: string; clock: Clock },
): Promise<{ own: EtcdMember; others: EtcdMember[] }> {
  const add = async (): Promise<{ own: EtcdMember; others: EtcdMember[] }> => {
    // Another node can join between two attempts, and the new member starts only if --initial-cluster lists all members.
    const all = await members.list()
    const existing = all.find(({ peerUrls }) => peerUrls.includes(peerUrl))
    const others = all.filter((member) => member !== existing)
    if (existing) return { own: existing, others }
    const unnamed = others.find(({ name }) => name === '')
    if (unnamed)
      throw new QuorateError('Failed', `cannot add an etcd member, because the member at ${unnamed.peerUrls[0]} has not started`, {
        remedy: 'Finish the join on that host, or remove its member with "quorate etcd member remove".',
      })
    return { own: await members.addLearner(peerUrl), others }
  }
  return retryUntilTimeout(add, clock, parseDurationMs(timeout) ?? 0)
}

/** Promotes a learner once it has caught up. Throws QuorateError MemberNotPromoted after the timeout, such as "2m0s". */
export async function promoteMember(members: EtcdMembers, id: string, timeout: string, clock: Clock): Promise<void> {
  await promoteLearner(members, id, clock, parseDurationMs(timeout) ?? 0).catch((error: unknown) => {
    throw new QuorateError(
      'MemberNotPromoted',
      `the etcd member on this host did not catch up with the leader within ${scaledDuration(timeout)}: ${messageOf(error)}`,
      {
        remedy: `Check its log in /var/log/pods/kube-system_etcd-*, and check that the other members can reach this host on port 2380. ${slowMachineHint}`,
        cause: error,
      },
    )
  })
}

/** Makes a member a voter, unless an earlier attempt has. Throws etcd's last error. */
export async function promoteLearner(members: EtcdMembers, id: string, clock: Clock, timeoutMs = changeTimeoutMs): Promise<void> {
  const promote = async (): Promise<void> => {
    const member = (await members.list()).find((each) => each.id === id)
    if (!member || member.isLearner) await members.promote(id)
  }
  await retryUntilTimeout(promote, clock, timeoutMs)
}

/** Removes a member. It may be the one that handles the request, so a lost response is no failure. */
export async function removeMember(members: EtcdMembers, id: string, clock: Clock, timeoutMs = changeTimeoutMs): Promise<void> {
  const remove = async (): Promise<void> => {
    if ((await members.list()).some((each) => each.id === id)) await members.remove(id)
  }
  await retryUntilTimeout(remove, clock, timeoutMs)
}

/**
 * Retries until success or the timeout, because etcd rejects a membership change for a few seconds after the previous one.
 * An attempt that has timed out may have been applied, so another one always follows to find out.
 */
function retryUntilTimeout<T>(act: () => Promise<T>, clock: Clock, timeoutMs: number): Promise<T> {
  return retry({ clock, timeoutMs, intervalMs: retryMs, callsMin: 2 }, act)
}
