/** The status of a lab comes from probes with short time limits. This module gives the parts that failed them more time. */
import { joinHostPort } from '../../base/host-port.js'
import { etcdRoster, workingMembers } from './control-plane/etcd/roster.js'
import { instancesOn } from './control-plane/instances.js'
import type { Host, HostComponent, Hosts } from './host.js'
import { ifReadable } from './per-host.js'
import { request } from './sockets.js'

type Machines = Omit<Hosts, 'nowMs'>

const mayBeSlow = ({ isRunning, isServing }: HostComponent): boolean => isRunning === true && !isServing

/** Returns the hosts with the API servers, the etcd members and the store marked as serving if they are only slow. */
export async function withSlowParts(machines: Machines): Promise<Machines> {
  const { hosts, shared, storeAnswers } = machines
  if (storeAnswers || (shared.every(({ isServing }) => isServing) && !hosts.some(({ components }) => components.some(mayBeSlow))))
    return machines
  const [roster, servers] = await Promise.all([
    etcdRoster({ ...machines, nowMs: 0 }),
    Promise.all(hosts.map((host) => ifReadable(hasSlowApiServer(host)))),
  ])
  const members = workingMembers(roster)
  return {
    ...machines,
    // A member has a leader only while there is a quorum.
    shared: shared.map((part) => (part.name === 'store' && members.length > 0 ? { ...part, isServing: true } : part)),
    hosts: hosts.map((host, at) => {
      const isSlow = (name: string) =>
        name === 'etcd' ? members.some((member) => member.name === host.node) : name === 'kube-apiserver' && servers[at]
      return { ...host, components: host.components.map((each) => (isSlow(each.name) ? { ...each, isServing: true } : each)) }
    }),
  }
}

async function hasSlowApiServer(host: Host): Promise<boolean> {
  const server = (await instancesOn(host)).find(({ component }) => component === 'kube-apiserver')
  if (!server || !host.components.some((each) => each.name === 'kube-apiserver' && mayBeSlow(each))) return false
  const address = joinHostPort(server.flags.get('advertise-address') ?? '127.0.0.1', server.flags.get('secure-port') ?? 6443)
  return (await request(server.view, `https://${address}/readyz`)).isSlowSuccess === true
}
