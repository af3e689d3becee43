/** Asks a lab's hosts about etcd. The lab's record is no evidence, because the user can join, reset or initialize any host by hand. */
import type { EtcdClusterState } from '../../../../adm/etcd/cluster-state.js'
import { memberManifestPath, memberServicePath } from '../../../../adm/etcd/own-member.js'
import { messageOf } from '../../../../base/errors.js'
import type { RunResult } from '../../../run-child.js'
import type { Host } from '../driver.js'

export interface ListedMember {
  /** Hexadecimal, as `quorate etcd member remove` takes it. */
  readonly id: string
  /** The lab's host at the member's address, or else the member's name. */
  readonly host: string
  readonly isVoter: boolean
  readonly isHealthy: boolean
}

export interface EtcdView {
  readonly clusterId: string
  readonly hasQuorum: boolean
  readonly members: readonly ListedMember[]
}

export interface HostReport {
  readonly host: string
  /** Whether the host has the configuration, data or process of a member. It is undefined if the host runs no commands. */
  readonly hasMember?: boolean
  /** Whether the host has joined a Kubernetes cluster. */
  readonly isNode?: boolean
  /** The cluster that `quorate etcd` finds on the host. */
  readonly view?: EtcdView
  /** Why the view is missing, as the end of a sentence about the host. A host that does not use etcd has neither. */
  readonly problem?: string
}

interface MemberUrls {
  readonly id: string
  readonly peerUrls: readonly string[]
}

const timeoutMs = 60_000
const signsScript = `for path in ${memberManifestPath} ${memberServicePath} /var/lib/etcd/member; do [ ! -e "$path" ] || echo member; done
if grep -qsx etcd /proc/[0-9]*/comm; then echo member; fi
[ ! -e /etc/kubernetes/manifests/kube-apiserver.yaml ] || echo client
[ ! -e /etc/kubernetes/kubelet.conf ] || echo node`

export async function reportsOf(hosts: readonly Host[]): Promise<HostReport[]> {
  const owners = new Map<string, string>()
  for (const host of hosts) for (const address of await addressesOf(host)) owners.set(address, host.name)
  return Promise.all(hosts.map((host) => reportOf(host, owners)))
}

async function addressesOf(host: Host): Promise<string[]> {
  // Only a running host knows the address that an engine has assigned to it.
  const assigned = await host.nodeIp?.().catch(() => undefined)
  return [host.name, host.ip, `[${host.ipv6}]`, assigned ?? host.ip]
}

async function reportOf(host: Host, owners: ReadonlyMap<string, string>): Promise<HostReport> {
  const power = await host.power()
  if (power !== 'on') return { host: host.name, problem: `is ${power}` }
  let report: HostReport = { host: host.name }
  try {
    const signs = (await host.must(['sh', '-c', signsScript], { timeoutMs })).split('\n')
    report = { ...report, hasMember: signs.includes('member'), isNode: signs.includes('node') }
    return report.hasMember || signs.includes('client') ? { ...report, view: await viewFrom(host, owners) } : report
  } catch (error) {
    return { ...report, problem: `cannot query etcd (${messageOf(error)})` }
  }
}

async function viewFrom(host: Host, owners: ReadonlyMap<string, string>): Promise<EtcdView> {
  // The status has only client URLs, which a member lacks until its first start.
  const [state, list] = await Promise.all([query<EtcdClusterState>(host, 'status'), query<MemberUrls[]>(host, 'members')])
  const members = state.members.map(({ id, name, endpoints, role, healthy }) => {
    const urls = [...(list.find((each) => each.id === id)?.peerUrls ?? []), ...endpoints]
    const [owner = name] = urls.flatMap((url) => owners.get(new URL(url).hostname) ?? [])
    return { id, host: owner, isVoter: role !== 'learner', isHealthy: healthy }
  })
  return { clusterId: state.clusterId, hasQuorum: state.quorum.margin >= 0, members }
}

/** The exit code does not count, because `status` fails after it has described a cluster with a problem. */
async function query<T>(host: Host, command: string): Promise<T> {
  const result = await host.exec(['quorate', 'etcd', command, '--output=json'], { timeoutMs })
  if (result.stdout.trim() === '') throw new Error(reasonIn(result))
  return JSON.parse(result.stdout) as T
}

/** Returns the error of a `quorate` command on one line. */
export function reasonIn({ code, stderr }: RunResult): string {
  const last = stderr.trim().split('\n').at(-1) ?? ''
  const text = last.startsWith('{"error":') ? (JSON.parse(last) as { error: { message: string } }).error.message : stderr
  return text.trim().replaceAll(/\s+/g, ' ') || `exit code ${code}`
}
