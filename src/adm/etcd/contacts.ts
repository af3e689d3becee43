/**
 * Queries etcd members, and every other member that they name. All queries run concurrently, each with its own timeout, so that a failed
 * member is identified and does not delay the others.
 */
import { quorumOf } from '../../base/quorum.js'
import { votersOf, watchedUrls } from '../../storage/etcd/fence/cluster-views.js'
import type { MemberView } from '../../storage/etcd/fence/member-view.js'
import type { MemberStatus } from '../../storage/etcd/member-client.js'
import { type EtcdReport, type EtcdStatus, hasLeader, viewsOf } from './health/report.js'
import { errorAt, type Member, type SurveyOptions, withMember } from './survey.js'

export interface Contact extends EtcdReport {
  readonly status?: (EtcdStatus & MemberStatus) | undefined
  /** The reason why there is no status. It includes the URL. */
  readonly error?: string
}

const viewAttempts = 3

/** Returns the URLs at which a member knows of other members of its cluster, or of that cluster's successor or predecessor. */
export function urlsNamedBy(report: EtcdReport): string[] {
  const [view] = viewsOf([report])
  if (!view) return []
  const successor = view.replacement?.clusterId === view.clusterId ? [view.replacement.endpoint] : []
  return [...watchedUrls([view]), ...successor]
}

/** Returns `known`, and a contact for each additional URL. */
export async function contactMembers(urls: readonly string[], survey: SurveyOptions, known: readonly Contact[] = []): Promise<Contact[]> {
  const contacts = new Map<string, Contact>(known.map((contact) => [contact.url, contact]))
  const contact = async (url: string): Promise<void> => {
    if (contacts.has(url)) return
    // The entry keeps the order of the sources, and prevents a second query.
    contacts.set(url, { url })
    const result = await query(url, survey)
    contacts.set(url, result)
    await Promise.all(urlsNamedBy(result).map(contact))
  }
  await Promise.all(urls.map(contact))
  return [...contacts.values()]
}

async function query(url: string, survey: SurveyOptions): Promise<Contact> {
  try {
    return await withMember(url, survey, async (client) => {
      const [status, view] = await Promise.all([client.status(), viewOf(client)])
      const members = view?.members ?? (await client.members().catch(() => []))
      const node = members.find(({ id }) => id === status.memberId)?.name
      return { url, node, status: { ...status, members }, lineage: view }
    })
  } catch (error) {
    return { url, error: errorAt(url, error) }
  }
}

/** A learner and a member with a CORRUPT alarm always reject the request. Any other failure must not hide a fence, so it is repeated. */
async function viewOf(client: Member): Promise<MemberView | undefined> {
  for (let attempt = 0; attempt < viewAttempts; attempt++) {
    const view = await client.view().catch(() => undefined)
    if (view) return view
  }
  return undefined
}

/** A member names a dead leader until its election timeout. A read without quorum takes longer than that to fail. */
export function confirmLeaders(contacts: readonly Contact[], survey: SurveyOptions): Promise<Contact[]> {
  const confirm = async (contact: Contact): Promise<Contact> => {
    const { url, status } = contact
    if (!status || !hasLeader(contact)) return contact
    const led = contacts.filter((each) => hasLeader(each) && each.status?.clusterId === status.clusterId)
    const voters = votersOf(status)
    const ledVoters = voters.filter(({ id }) => led.some((each) => each.status?.memberId === id))
    if (ledVoters.length >= quorumOf(voters.length)) return contact
    return withMember(url, survey, async (client) => {
      const latest = await client.prove().then(
        () => status,
        () => client.status().catch(() => status),
      )
      return { ...contact, status: { ...status, leaderId: latest.leaderId } }
    })
  }
  return Promise.all(contacts.map(confirm))
}
