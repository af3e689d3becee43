/** Adds a control plane node's etcd member to the cluster, and removes it. */
import type { Pod } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { silentLogger } from '../../base/logger.js'
import { retry } from '../../base/poll.js'
import { scaledDuration, slowMachineHint } from '../../base/timeout-scale.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { type EtcdMembers, etcdMembers, type EtcdMember } from '../../storage/etcd/members.js'
import type { NodeFiles } from '../machine/node-files.js'
import { ownMember } from './own-member.js'

const clientUrlsAnnotation = 'kubeadm.kubernetes.io/etcd.advertise-client-urls'
const retryMs = 200
/** Slightly longer than etcd takes to consider a new member healthy. */
const removalTimeoutMs = 8_000

/** Returns the client URLs of the members, from the annotations of their static pods. It omits the member on `exceptNode`. */
export async function memberEndpoints(client: Client, exceptNode?: string): Promise<string[]> {
  const { items } = await client
    .resource<Pod>(resources.pods)
    .list({ namespace: 'kube-system', labelSelector: 'component=etcd,tier=control-plane' })
  return items
    .filter(({ spec }) => exceptNode === undefined || spec?.nodeName !== exceptNode)
    .flatMap(({ metadata }) => metadata.annotations?.[clientUrlsAnnotation]?.split(',') ?? [])
}

/** Connects with the health check client certificate, as kubeadm does. */
export function connectMembers(endpoints: readonly string[], files: NodeFiles, certificatesDir: string, clock: Clock): EtcdMembers {
  const read = (file: string) => {
    const text = files.read(`${certificatesDir}/etcd/${file}`)
    if (text === undefined) throw new QuorateError('CertificateMissing', `${certificatesDir}/etcd/${file} does not exist`)
    return text
  }
  const tls = { ca: read('ca.crt'), cert: read('healthcheck-client.crt'), key: read('healthcheck-client.key') }
  return etcdMembers({ endpoints, tls, clock, logger: silentLogger })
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
  // Without a reachable member, fail now instead of at the timeout.
  await members.list()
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
  const promote = async (): Promise<void> => {
    const member = (await members.list()).find((each) => each.id === id)
    if (!member || member.isLearner) await members.promote(id)
  }
  await retryUntilTimeout(promote, clock, parseDurationMs(timeout) ?? 0).catch((error: unknown) => {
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

/**
 * Removes the local member, which must be running, and returns the number of other members. The last member is never removed. Throws if the
 * other members are unreachable or would lose quorum (etcd's strict reconfiguration check).
 */
export async function leaveMembers(files: NodeFiles, certificatesDir: string, clock: Clock): Promise<number> {
  const member = ownMember(files)
  const [clientUrl = '', peerUrl = ''] = [member?.flag('advertise-client-urls'), member?.flag('initial-advertise-peer-urls')]
  const all = await withMembers([clientUrl], { files, certificatesDir, clock }, (members) => members.list())
  const own = all.find(({ peerUrls }) => peerUrls.includes(peerUrl))
  const others = all.filter((each) => each !== own)
  if (!own || others.length === 0) return others.length
  // The request goes to the other members, because a member that removes itself stops responding.
  await withMembers(
    others.flatMap(({ clientUrls }) => clientUrls),
    { files, certificatesDir, clock },
    (members) => retryUntilTimeout(() => members.remove(own.id), clock, removalTimeoutMs),
  )
  return others.length
}

async function withMembers<T>(
  endpoints: readonly string[],
  { files, certificatesDir, clock }: { files: NodeFiles; certificatesDir: string; clock: Clock },
  work: (members: EtcdMembers) => Promise<T>,
): Promise<T> {
  const members = connectMembers(endpoints, files, certificatesDir, clock)
  try {
    return await work(members)
  } finally {
    members.close()
  }
}

/** Retries until success or the timeout, because etcd rejects a membership change for a few seconds after the previous one. */
export async function retryUntilTimeout<T>(act: () => Promise<T>, clock: Clock, timeoutMs: number): Promise<T> {
  return retry({ clock, timeoutMs, intervalMs: retryMs }, act)
}
