/** The nodes that the build tasks name, and the test of whether a host has joined the cluster. */
import { sh } from '../../../base/shell-word.js'
import type { LocalCluster } from '../../../local/cluster.js'
import type { DrillContext, Drill } from '../../drill.js'
import { succeeds } from '../control-plane/components.js'
import { nodeSymptoms } from '../worker/worker-fault.js'

/** The names are fixed, so that each solution runs as it is printed. */
export const controlPlane = 'cp-1'
export const worker = 'worker-1'

export const hostTask = { area: 'cluster', domain: 'architecture', runsOn: 'hosts', isTask: true } as const satisfies Partial<Drill>

export const joinWorker = sh`quorate ssh ${worker} -- "$(quorate ssh ${controlPlane} -- kubeadm token create --print-join-command)"`

/** Returns the reason why a drill is unfit if the lab lacks one of these nodes. */
export function lacks({ controlPlanes, workers }: LocalCluster, ...nodes: readonly string[]): string | undefined {
  const missing = nodes.find((node) => ![...controlPlanes, ...workers].includes(node))
  return missing && `it needs the node ${missing}`
}

/** Returns no symptom if the node works and its kubelet has its own identity, not a copy of an administrator's kubeconfig. */
export async function joinSymptoms(context: DrillContext, node: string): Promise<readonly string[]> {
  const symptoms = await nodeSymptoms(context, node)
  if (symptoms.length > 0) return symptoms
  const user = `system:node:${node}`
  const isOwn = await succeeds(context, node, sh`kubectl --kubeconfig /etc/kubernetes/kubelet.conf auth whoami | grep -wF ${user}`)
  return isOwn ? [] : [`the kubelet of ${node} does not authenticate as ${user}`]
}
