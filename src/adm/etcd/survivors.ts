/**
 * Finds the remains of an etcd cluster: the members that respond, and the data directories on this machine. It needs no running member,
 * because each directory lists the others. It cannot see a quorum behind a partition.
 */
import { join } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import { quorumOf } from '../../base/quorum.js'
import type { MemberView } from '../../storage/etcd/fence/member-view.js'
import type { Replacement } from '../../storage/etcd/fence/records.js'
import { replacementOf } from '../../storage/etcd/fence/succession.js'
import type { MemberStatus } from '../../storage/etcd/member-client.js'
import { storedClientUrls } from '../../storage/etcd/snapshot/snapshot-file.js'
import { errorAt, memberClient, type SurveyOptions } from './survey.js'

export interface Survivors {
  readonly survey: SurveyOptions
  /** The members whose data is on this machine. Of two with the same revision, the first is used. */
  readonly directories: readonly { readonly name: string; readonly dataDir: string; readonly clientUrl: string }[]
  /** The etcd binary that those members run. */
  readonly program: string
}

export interface ReachedMember {
  readonly name: string
  readonly url: string
  readonly status: MemberStatus
  /** A learner gives none. */
  readonly view: MemberView | undefined
}

export interface Contacts {
  readonly reached: readonly ReachedMember[]
  readonly unreached: readonly { readonly url: string; readonly error: string }[]
}

/** Returns the client URLs in the endpoints and in the data directories. */
export function knownUrls({ survey, directories }: Survivors): string[] {
  const stored = directories.flatMap(({ dataDir, clientUrl }) => [clientUrl, ...storedClientUrls(join(dataDir, 'member/snap/db'))])
  return [...new Set([...survey.access.endpoints, ...stored])]
}

/** Queries these members, and then the additional members that they list. */
export async function contactMembers(urls: readonly string[], survey: SurveyOptions): Promise<Contacts> {
  const reached: ReachedMember[] = []
  const unreached: { url: string; error: string }[] = []
  const contact = async (url: string): Promise<void> => {
    await queryMember(url, survey).then(
      (member) => reached.push(member),
      (error: unknown) => unreached.push({ url, error: errorAt(url, error) }),
    )
  }
  await Promise.all(urls.map(contact))
  const listed = new Set(reached.flatMap(({ view }) => view?.members ?? []).flatMap(({ clientUrls }) => clientUrls))
  await Promise.all([...listed].filter((url) => !urls.includes(url)).map(contact))
  return { reached, unreached }
}

async function queryMember(url: string, survey: SurveyOptions): Promise<ReachedMember> {
  const client = memberClient(url, survey)
  try {
    let status = await client.status()
    // A member names a dead leader until its election timeout. A read without quorum takes longer than that to fail.
    if (status.leaderId !== '0') await client.prove().catch(async () => (status = await client.status().catch(() => status)))
    const view = await client.view().catch(() => undefined)
    return { name: view?.members.find(({ id }) => id === status.memberId)?.name ?? url, url, status, view }
  } finally {
    client.close()
  }
}

/** Returns the successor of a member's cluster, if a restore or recovery has replaced that cluster. */
export function replacementFor({ status }: ReachedMember, { reached }: Contacts): Replacement | undefined {
  return replacementOf(
    status.clusterId,
    reached.flatMap(({ view }) => view ?? []),
  )
}

/** Throws QuorateError ClusterAlive if a member of any cluster has a leader, or if enough members respond to elect one. */
export function assertQuorumLost(contacts: Contacts, remedy: (alive: ReachedMember) => string): void {
  const { reached } = contacts
  const led = reached.find(({ status }) => status.leaderId !== '0')
  if (led) throw new QuorateError('ClusterAlive', `etcd has quorum: ${led.name} at ${led.url} has a leader`, { remedy: remedy(led) })
  for (const { view, status: own } of reached) {
    const voters = view?.members.filter(({ isLearner }) => !isLearner) ?? []
    const running = voters.filter(({ id }) => reached.some(({ status }) => status.memberId === id && status.clusterId === own.clusterId))
    if (running.length >= quorumOf(voters.length))
      throw new QuorateError('ClusterAlive', `${running.length} of ${voters.length} etcd members are running, which is enough for quorum`, {
        remedy: 'Wait for them to elect a leader. If they do not, check the connections between their peer ports.',
      })
  }
  assertTrusted(contacts)
}

/** Throws QuorateError EtcdUnreachable if a member failed the TLS handshake. It is running, so it cannot be taken for lost. */
export function assertTrusted({ unreached }: Contacts): void {
  const untrusted = unreached.find(({ error }) => /certificate/i.test(error))
  if (untrusted)
    throw new QuorateError('EtcdUnreachable', `cannot check whether a running etcd member has quorum: ${untrusted.error}`, {
      remedy: 'Run "quorate doctor" to check the certificates. If that member is no longer needed, stop it.',
    })
}
