/** A cluster's nodes as machines, for the doctor: what runs on each, known from their processes and kubelets when no API server answers. */
import { commandOn, type LocalContext } from '../../local/context.js'
import { gatewayProcess } from '../../local/providers/hosts/network.js'
import { operationsFor, usesHosts } from '../../local/operations.js'
import { clusterPaths } from '../../local/home/paths.js'
import type { ClusterStatus } from '../../local/status/status.js'
import type { ComponentStatus } from '../../local/status/probes.js'

export async function hostsOf(context: LocalContext, name: string) {
  const paths = clusterPaths(context.home, name)
  const isLab = usesHosts(context, name)
  const { nodes, components, processes, store } = await settledStatus(context, name)
  const healthy = store.members.filter((member) => member.healthy).length
  const balancerName = isLab ? gatewayProcess : 'lb'
  const balancer = processes.find((process) => process.name === balancerName)
  return {
    cluster: name,
    hosts: nodes.map(({ name: node, machine, role, paused, partition }) => ({
      node,
      role: role === 'control-plane' || role === 'etcd' ? role : ('worker' as const),
      isOn: machine === 'on',
      ...(partition === undefined ? {} : { isolation: { how: 'partitioned' as const, undoCommand: commandOn(name, 'heal') } }),
      ...(paused ? { isolation: { how: 'paused' as const, undoCommand: commandOn(name, `resume ${node}`) } } : {}),
      startCommand: commandOn(name, `start ${node}`),
      ...((role === 'control-plane' || role === 'etcd') && !isLab ? { root: paths.node(node) } : {}),
      components: components.filter((each) => each.node === node).map(componentOf),
    })),
    shared: [
      {
        name: 'store' as const,
        isServing: healthy >= store.quorum,
        startCommand: store.kind === 'embedded' ? commandOn(name, 'start store') : `quorate up ${name}`,
        logFile: store.kind === 'embedded' ? paths.log('store') : undefined,
        message: `${healthy} of ${store.members.length} members ${healthy === 1 ? 'is' : 'are'} healthy, ${store.quorum} needed`,
      },
      {
        name: 'load balancer' as const,
        isServing: balancer?.pid !== undefined && !balancer.paused,
        startCommand: commandOn(name, `start ${balancerName}`),
        message: balancer?.paused ? 'its process is paused' : 'its process is not running',
      },
    ],
  }
}

/** etcd elects a leader within about two election timeouts of one second. */
const electionMs = 2_500

/** No member of etcd is healthy during an election, so a lost quorum counts only if it lasts. */
async function settledStatus(context: LocalContext, name: string): Promise<ClusterStatus> {
  const status = () => operationsFor(context, name).status(context, name)
  const first = await status()
  const { kind, members, quorum } = first.store
  if (kind === 'embedded' || first.state === 'Down' || members.filter(({ healthy }) => healthy).length >= quorum) return first
  await context.clock.sleep(electionMs)
  return status()
}

function componentOf({ name, state, ready, message }: ComponentStatus) {
  return { name, isServing: ready, isRunning: state === 'Running', message: state === 'Paused' ? 'its node is paused' : (message ?? '') }
}
