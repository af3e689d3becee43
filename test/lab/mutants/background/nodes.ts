/** Adds simulated nodes to the lab. Their pods cost almost nothing, and have logs. */
import type { PodSpec } from '../../../../src/api/types/core-v1.js'
import type { TestCluster } from '../../../support/cluster.js'

const taint = { key: 'pool', value: 'general', effect: 'NoSchedule' } as const
const labels = { pool: 'general' }

/** Only pods with these fields run on the simulated nodes. */
export const placement: Partial<PodSpec> = { nodeSelector: labels, tolerations: [taint] }

export async function addSimulatedNodes(cluster: TestCluster): Promise<void> {
  const onHost = (...command: string[]) => cluster.quorate('ssh', 'cp-1', '--', ...command)
  const capacity = { cpu: '32', memory: '128Gi', pods: '250' }
  const nodes = [1, 2, 3].map((number) => ({ name: `general-${number}`, ip: `10.89.0.${100 + number}`, labels, taints: [taint], capacity }))
  // The API server requests logs from a node's address, so the fleet's host needs all of them.
  for (const { ip } of nodes) await onHost('ip', 'address', 'add', `${ip}/24`, 'dev', 'eth0')
  await onHost('sh', '-c', 'echo "$0" > /run/fleet.json', JSON.stringify({ nodes }))
  const access = ['--kubeconfig=/etc/kubernetes/admin.conf', '--client-ca-file=/etc/kubernetes/pki/ca.crt']
  await onHost('systemd-run', '--unit=fleet', 'quorate', 'fleet', '--config=/run/fleet.json', '--port=10350', ...access)
}
