/** Shuts down all hosts of a lab, in an order in which none waits for another that has already stopped. */
import { scaled } from '../../../base/timeout-scale.js'
import { leaderAmong } from '../../status/probes.js'
import { allSettled } from './all-settled.js'
import { prepareShutdown } from './compact-node.js'
import { type Host, withPower } from './driver.js'
import type { Lab } from './lab.js'
import { hostMemberHealth } from './probes.js'

const prepareTimeoutMs = 10_000

/**
 * The components of compact nodes stop first, because they need etcd's quorum for their last writes. The host of etcd's leader stops last,
 * because the leader would otherwise wait out a transfer of its leadership to a member that is stopping too.
 */
export async function shutDown(lab: Lab, hosts: readonly Host[]): Promise<void> {
  const leader = lab.state.settings?.compact ? await prepareNodes(lab) : undefined
  try {
    await allSettled(hosts.filter(({ name }) => name !== leader).map((host) => host.turnOff('stop')))
  } finally {
    await hosts.find(({ name }) => name === leader)?.turnOff('stop')
  }
}

/** Returns the name of the host that has etcd's leader, if there is one among several members. */
async function prepareNodes(lab: Lab): Promise<string | undefined> {
  const [nodes, members] = await Promise.all([
    withPower(lab.hosts('control-plane', 'worker'), 'on'),
    withPower(lab.hosts(lab.state.store === 'external' ? 'etcd' : 'control-plane'), 'on'),
  ])
  const [reports] = await Promise.all([
    Promise.all(members.length > 1 ? members.map((host) => hostMemberHealth(lab, host)) : []),
    // A kubelet that is down, hangs or is from an earlier release stops with its host.
    Promise.allSettled(nodes.map((host) => prepareShutdown(host, scaled(prepareTimeoutMs)))),
  ])
  return leaderAmong(reports)
}
