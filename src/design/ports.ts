/** Lists the ports that a firewall must allow, based on "Ports and Protocols" on kubernetes.io and on Quorate's defaults. */
import type { Topology } from './topology.js'

export interface OpenPort {
  readonly from: string
  readonly to: string
  readonly port: string
  readonly purpose: string
}

export function openPorts({ etcd }: Topology): OpenPort[] {
  const members = etcd.kind === 'stacked' ? 'control plane nodes' : 'etcd hosts'
  const fromOutside =
    etcd.kind === 'stacked' ? [] : [{ from: 'control plane nodes', to: members, port: 'TCP 2379', purpose: 'etcd client traffic' }]
  return [
    { from: 'nodes, users, load balancer', to: 'control plane nodes', port: 'TCP 6443', purpose: 'Kubernetes API' },
    ...fromOutside,
    ...(etcd.members > 1 ? [{ from: members, to: members, port: 'TCP 2379-2380', purpose: 'traffic between etcd members' }] : []),
    { from: 'control plane nodes', to: 'nodes', port: 'TCP 10250', purpose: 'kubelet API (logs, exec, metrics)' },
    { from: 'nodes', to: 'nodes', port: 'UDP 8472', purpose: 'pod traffic between nodes (VXLAN)' },
    { from: 'application clients', to: 'nodes', port: 'TCP, UDP 30000-32767', purpose: 'NodePort Services' },
    { from: 'Service load balancers', to: 'nodes', port: 'TCP 10256', purpose: 'kube-proxy health checks' },
  ]
}
