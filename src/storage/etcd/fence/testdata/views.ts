/** Builds member views for tests. A host is one letter. */
import type { MemberView } from '../member-view.js'

export const urlOf = (host: string): string => `https://${host}:2379`

export const urlsOf = (hosts: string): string[] => hosts.split('').map(urlOf)

export interface ClusterFacts {
  /** The hosts in the member list. Defaults to the responding ones. */
  readonly lists?: string
  readonly unstarted?: string
  /** Null for a cluster without Kubernetes objects. */
  readonly uid?: string | null
  readonly recovered?: { readonly at: number; readonly replaced?: string[]; readonly former?: string; readonly of?: string; readonly voters?: number; readonly wasWhole?: true; readonly retired?: string; readonly isUnconfirmed?: true }
  readonly fencedBy?: { readonly id: string; readonly host: string; readonly of?: string; readonly round?: number }
  readonly reinstated?: { readonly round: number; readonly over: string[]; readonly of?: string }
  /** The membership record. It defaults to that of this cluster, with all listed hosts. */
  readonly recorded?: { readonly of?: string; readonly hosts?: string; readonly absent?: string }
}

/** Returns the views of the responding hosts of a cluster. */
export function cluster(clusterId: string, hosts: string, facts: ClusterFacts = {}): MemberView[] {
  const { lists = hosts, unstarted = '', uid = 'ours', recovered, fencedBy, reinstated, recorded } = facts
  const members = (lists + unstarted).split('').map((host) => ({
    id: clusterId + host,
    name: host,
    peerUrls: [`https://${host}:2380`],
    clientUrls: unstarted.includes(host) ? [] : [urlOf(host)],
    isLearner: false,
  }))
  return hosts.split('').map((host) => ({
    url: urlOf(host),
    clusterId,
    memberId: clusterId + host,
    members,
    kubernetesUid: uid ?? undefined,
    recovery: recovered && {
      clusterId: recovered.of ?? clusterId,
      timeMs: recovered.at,
      replaced: recovered.replaced ?? [],
      formerEndpoints: (recovered.former ?? 'abc').split('').map(urlOf),
      ...(recovered.voters ? { voters: recovered.voters } : {}),
      ...(recovered.retired ? { retiredEndpoints: urlsOf(recovered.retired) } : {}),
      ...(recovered.isUnconfirmed ? { isUnconfirmed: true as const } : {}),
      ...(recovered.wasWhole ? { wasWhole: true as const } : {}),
    },
    replacement: fencedBy && {
      clusterId: fencedBy.of ?? clusterId,
      successorId: fencedBy.id,
      endpoint: urlOf(fencedBy.host),
      ...(fencedBy.round ? { round: fencedBy.round } : {}),
    },
    membership: recorded && { clusterId: recorded.of ?? clusterId, endpoints: urlsOf(recorded.hosts ?? lists), absent: urlsOf(recorded.absent ?? '') },
    reinstatement: reinstated && { clusterId: reinstated.of ?? clusterId, round: reinstated.round, replaced: reinstated.over },
  }))
}
