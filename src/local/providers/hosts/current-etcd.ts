/** Finds a lab's current etcd cluster by the same rules as the commands on its hosts. This machine can only query it through those hosts. */
import { type Verdict, verdictOf } from '../../../adm/etcd/verdict.js'
import type { MemberReport } from '../../status/probes.js'
import { withPower } from './driver.js'
import { memberHosts } from './etcd-commands.js'
import type { Lab } from './lab.js'
import { hostMemberHealth } from './probes.js'

export async function currentEtcd(lab: Lab, timeoutMs?: number): Promise<Verdict<MemberReport>> {
  const hosts = await withPower(memberHosts(lab), 'on')
  const reports = await Promise.all(hosts.map((host) => hostMemberHealth(lab, host, timeoutMs)))
  return verdictOf(reports, { endpoints: reports.map(({ url }) => url) })
}

/** Returns the name of a host whose member responds as a voter of the current cluster. One with a leader is preferred. */
export function currentHost({ cluster }: Verdict<MemberReport>): string | undefined {
  const voters = cluster && !cluster.replacement ? cluster.reports.filter(({ status }) => status?.members.length) : []
  return (voters.find(({ healthy }) => healthy) ?? voters[0])?.node
}
