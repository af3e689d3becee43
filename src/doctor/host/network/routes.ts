import { findCondition } from '../../../api/conditions.js'
import { sh } from '../../../base/shell-word.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { podOn, productOf, usesPodCidr } from '../../checks/network/addons/addons.js'
import { nodesText } from '../../checks/node/nodes.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { networkSubject, subjectOf } from '../../objects/subject.js'
import { grouped } from '../../objects/workloads.js'
import type { Hosts } from '../host.js'
import { withNetworkBackup } from '../../checks/scripts.js'
import { type NodeContext, perNode, podAddressOf, podCidrOf, routerOf } from './node-context.js'

/** The add-on needs some time to add the route to a new node. */
const joinMs = 60_000

/** Applies only to add-ons that route each node's pod CIDR in the main table. Others use eBPF, BGP or the cloud's routers. */
export const routes: Check<Hosts> = {
  id: 'host-routes',
  area: 'network',
  title: 'nodes without a route to the pods of another node',
  explanation: {
    reads: 'The routes of each host, and the pod CIDRs of the nodes.',
    manually: 'On the host, check that there is a route to the pod CIDR of every other node.',
    commands: ['ip route'],
  },
  run: perNode(inspect),
}

async function inspect(context: NodeContext): Promise<readonly Finding[]> {
  const { name, view, node, peers, networks, nowMs } = context
  const [addon] = networks
  if (!node || !addon || !networks.every(usesPodCidr) || productOf(addon) === 'kube-router') return []
  const routeTo = await routerOf(context)
  const targets = peers
    .filter((peer) => podCidrOf(peer) && podOn(addon, peer.metadata.name ?? '') && findCondition(peer, 'Ready')?.status === 'True')
    .map((peer) => ({ peer, route: routeTo(podAddressOf(peer)) }))
  const about = [networkSubject('Traffic', name)]
  const diverted = targets.flatMap(({ peer, route }) => {
    if (!route || route.dst === 'default') return []
    const isNarrower = Number(route.dst.split('/')[1] ?? 32) > Number(podCidrOf(peer)?.split('/')[1])
    return /^(blackhole|unreachable|prohibit)$/.test(route.type ?? '') || isNarrower ? [{ peer, route }] : []
  })
  const wrong = grouped(diverted, ({ route }) => route.dst).map((group): Finding => {
    const [{ route }] = group
    const words = [route.type ?? [], route.dst, route.gateway ? ['via', route.gateway] : []].flat()
    return {
      cause: `the route "${words.join(' ')}" on ${name} diverts the traffic for the pods of ${nodesText(group.map(({ peer }) => peer))}`,
      about,
      evidence: [`the kernel prefers it for ${podAddressOf(group[0].peer)}, in pod CIDR ${podCidrOf(group[0].peer)}`],
      remedy: 'Delete the route, and remove it from the network configuration of the host.',
      commands: [view.command(withNetworkBackup('routes', sh`ip route del ${words}`))],
    }
  })
  const unrouted = targets
    .filter(({ peer, route }) => (!route || route.dst === 'default') && Math.min(ageMs(nowMs, peer), ageMs(nowMs, node)) > joinMs)
    .map(({ peer }) => peer)
  if (unrouted.length === 0) return wrong
  const pod = podOn(addon, name)
  const missing: Finding = {
    cause: `${name} has no route to the pod CIDR of ${nodesText(unrouted)}`,
    about,
    because: [networkSubject('NetworkAgent', name), networkSubject('PodNetwork', name)],
    evidence: [`its routing table has no entry for ${unrouted.slice(0, 3).map(podCidrOf).join(', ')}`],
    remedy: `Restart the pod of ${addon.subject.name} on that node, which recreates the routes.`,
    commands: pod && [kubectlOn('delete', subjectOf('Pod', pod))],
  }
  return [...wrong, missing]
}
