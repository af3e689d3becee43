import type { ClusterState } from './state.js'

/** Returns the line with which `quorate up` ends: the parts of this cluster that are simulated or not replicated, and the flags to change that. */
export function limitsNote(state: ClusterState, os: NodeJS.Platform): string {
  const { store, controlPlanes, realNode } = state
  if (state.settings?.copy) return 'Note: this cluster is a simulated copy. Changes to it do not reach its source.'
  const hasOneControlPlane = controlPlanes.length === 1
  const isReplicated = store === 'external' || (store === 'stacked' && !hasOneControlPlane)
  const singles = isReplicated ? 'the load balancer is a single process' : 'the store and the load balancer are single processes'
  const options: string[] = []
  if (realNode?.runtime !== 'cri') options.push(`--driver docker${os === 'linux' ? ' (or --runtime cri)' : ''} for real containers`)
  if (!isReplicated) options.push(`--etcd stacked${hasOneControlPlane ? ' --control-planes 3' : ''} for replicated etcd`)
  const advice = options.length > 0 ? ` Create a cluster with ${options.join(' or ')}.` : ''
  return `Note: ${podsPhrase(state)}, and ${singles}.${advice}`
}

function podsPhrase({ realNode, workers }: ClusterState): string {
  if (!realNode) return 'pods are simulated'
  const how = realNode.runtime === 'cri' ? 'real containers' : 'local processes'
  return `pods run as ${how} on ${realNode.name}${workers.length > 0 ? ' but are simulated on the other workers' : ''}`
}
