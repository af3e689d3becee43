/** The components of this package by name. Each is loaded when it is first run: a process holds only what it needs. */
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

/** What each is for, in the order of --help. */
export const componentPurposes: Readonly<Record<string, string>> = {
  'kube-apiserver': "the API server, with upstream's flags",
  'kube-controller-manager': "the controllers, with upstream's flags",
  'kube-scheduler': "the scheduler, with upstream's flags",
  kubelet: "the node agent, with upstream's flags",
  'kube-proxy': "Services in a node's nftables, with upstream's flags",
  coredns: "the cluster's DNS server, with CoreDNS's flags and Corefile",
  network: 'the pod network of a node, and NetworkPolicies',
  'metrics-server': 'what `kubectl top` and autoscaling ask',
  'host-path-provisioner': 'volumes out of directories of the nodes',
  fleet: 'simulated nodes, as many as you like',
  lb: 'a load balancer with health checks for API servers',
  'virtual-ip': 'one address for all API servers, held by one of them at a time',
  etcd: 'the embedded store as a server of the etcd v3 API',
  'etcd-host': "the host's own etcd, with its flags, as a static pod runs it",
}

/** undefined when there is no component of this name. */
export function componentMain(name: string): Promise<ComponentMain> | undefined {
  return Object.hasOwn(mains, name) ? (mains[name] as () => Promise<ComponentMain>)() : undefined
}
