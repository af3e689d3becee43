/** A cluster's nodes as machines, for the doctor: what runs on each, known from their processes and kubelets when no API server answers. */
import { commandOn, type LocalContext } from './context.js'
import { gatewayProcess } from './lab/network.js'
import { operationsFor, usesHosts } from './operations.js'
import { clusterPaths } from './paths.js'
import type { ComponentStatus } from './status.js'

export async function hostsOf(context: LocalContext, name: string) {
  const paths = clusterPaths(context.home, name)
  const isLab = usesHosts(context, name)
  const { nodes, components, processes, store } = await operationsFor(context, name).status(context, name)
  const healthy = store.members.filter((member) => member.healthy).length
  const balancerName = isLab ? gatewayProcess : 'lb'
  const balancer = processes.find((process) => process.name === balancerName)
  return {
    cluster: name,
    hosts: nodes.map(({ name: node, machine, role }) => ({
      node,
      isOn: machine === 'on',
      startCommand: commandOn(name, `start ${node}`),
      ...(role === 'control-plane' && !isLab ? { root: paths.node(node) } : {}),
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

function componentOf({ name, state, ready, message }: ComponentStatus) {
  return { name, isServing: ready, isRunning: state === 'Running', message: state === 'Paused' ? 'its node is paused' : (message ?? '') }
}
