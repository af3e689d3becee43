/** The table of all components. Each is loaded when it first runs, so that a process holds only the code that it needs. */
import type { ComponentMain } from './component.js'

const mains: Readonly<Record<string, () => Promise<ComponentMain>>> = {
  'kube-apiserver': async () => (await import('../../components/kube-apiserver/main.js')).kubeApiserver,
  'kube-controller-manager': async () => (await import('../../components/kube-controller-manager/main.js')).kubeControllerManager,
  kubelet: async () => (await import('../../components/kubelet/main.js')).kubelet,
  'kube-scheduler': async () => (await import('../../components/kube-scheduler/main.js')).kubeScheduler,
  'kube-proxy': async () => (await import('../../components/kube-proxy/main.js')).kubeProxy,
  network: async () => (await import('../../components/network/main.js')).network,
  lb: async () => (await import('../../components/lb/main.js')).lb,
  'virtual-ip': async () => (await import('../../components/virtual-ip/main.js')).virtualIp,
  fleet: async () => (await import('../../components/fleet/main.js')).fleet,
  'etcd-host': async () => (await import('../../components/etcd-host/main.js')).etcdHost,
  coredns: async () => (await import('../../components/coredns/main.js')).coredns,
  etcd: async () => (await import('../../components/etcd/main.js')).etcd,
  'metrics-server': async () => (await import('../../components/metrics-server/main.js')).metricsServer,
  'host-path-provisioner': async () => (await import('../../components/host-path-provisioner/main.js')).hostPathProvisionerMain,
}

/** The one-line description of each component, in the order in which `quorate --help` lists them. */
export const componentPurposes: Readonly<Record<string, string>> = {
  'kube-apiserver': 'Run the Kubernetes API server',
  'kube-controller-manager': 'Run the built-in Kubernetes controllers',
  'kube-scheduler': 'Run the Kubernetes scheduler',
  kubelet: 'Run the Kubernetes node agent',
  'kube-proxy': 'Route Service traffic on a node with nftables',
  coredns: 'Run the cluster DNS server, configured by a Corefile',
  network: "Set up a node's pod network and enforce NetworkPolicies",
  'metrics-server': 'Serve resource metrics for kubectl top and autoscaling',
  'host-path-provisioner': 'Provision PersistentVolumes from node directories',
  fleet: 'Simulate many nodes in one process',
  lb: 'Run a load balancer for the API servers',
  'virtual-ip': 'Keep a virtual IP on one control plane node at a time',
  etcd: 'Serve the embedded store over the etcd v3 API',
  'etcd-host': 'Run the etcd binary that is installed on this host',
}

/** Loads a component by name. Returns undefined if there is no such component. */
export function componentMain(name: string): Promise<ComponentMain> | undefined {
  return Object.hasOwn(mains, name) ? (mains[name] as () => Promise<ComponentMain>)() : undefined
}
