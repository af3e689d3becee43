/** Builds the reports of etcd members on the hosts cp-1, cp-2 and so on. */
import type { EtcdMember } from '../../storage/etcd/members.js'
import type { EtcdReport, EtcdStatus, Lineage } from '../etcd/health/report.js'

type Report = EtcdReport & { readonly node: string; readonly healthy: boolean }

export const listed = (host: number, more: Partial<EtcdMember> = {}): EtcdMember => ({
  id: `${host}`,
  name: `cp-${host}`,
  peerUrls: [`https://cp-${host}:2380`],
  clientUrls: [`https://cp-${host}:2379`],
  isLearner: false,
  ...more,
})

export const silent = (host: number): Report => ({ node: `cp-${host}`, url: `https://cp-${host}:2379`, healthy: false })

/** By default, it is one of three members, of which the first leads. */
export function responding(host: number, more: Partial<EtcdStatus> = {}, lineage: Lineage = { kubernetesUid: 'a' }): Report {
  const data = { revision: 9, dbSizeBytes: 1, dbSizeInUseBytes: 1, raftTerm: 2, raftIndex: 100, alarms: [] }
  const status = { ...data, clusterId: '7', memberId: `${host}`, leaderId: '1', members: [1, 2, 3].map((each) => listed(each)), ...more }
  return { ...silent(host), status, lineage, healthy: status.leaderId !== '0' }
}

/** The only member of a cluster with new IDs. */
export const alone = (host: number, lineage?: Lineage): Report =>
  responding(host, { clusterId: '8', memberId: '9', leaderId: '9', members: [listed(host, { id: '9' })] }, lineage)

/** The same member after a recovery that gave up the other two. */
export const recovered = (host: number): Report =>
  alone(host, { kubernetesUid: 'a', recovery: { clusterId: '8', timeMs: 1, replaced: [], formerEndpoints: [1, 2, 3].map((each) => silent(each).url) } })
