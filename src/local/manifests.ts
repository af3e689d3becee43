/**
 * Generates the static pod manifests of a control plane node in a local cluster. They differ from kubeadm's in that each node has its own
 * ports on the shared loopback address, the API server uses the cluster's store, the images name Quorate's built-in components, and the
 * host-path provisioner is enabled.
 */
import { nativeImage } from '../manifests/images.js'
import { controlPlaneComponents, controlPlanePod, type ControlPlaneOptions } from '../manifests/control-plane.js'
import { manifestText } from '../manifests/static-pod.js'
import type { ControlPlane } from './cluster-state.js'

/** The values that differ between control plane nodes. */
export interface ManifestOptions {
  readonly controlPlane: ControlPlane
  /** The URLs for the API server's --etcd-servers flag. */
  readonly etcdServers: readonly string[]
}

/** The Service CIDR of a local cluster, which is kubeadm's default. */
export const serviceSubnet = '10.96.0.0/12'
/** The cluster IP of the `kubernetes` Service. */
export const serviceIp = '10.96.0.1'
/** The pod CIDR of a local cluster. */
export const podSubnet = '10.128.0.0/9'

const pki = '/etc/kubernetes/pki'

/** Returns the YAML of each manifest, keyed by its file name in etc/kubernetes/manifests. */
export function controlPlaneManifests({ controlPlane: { address, ports }, etcdServers }: ManifestOptions): Record<string, string> {
  const secure = etcdServers.some((server) => server.startsWith('https:'))
  const etcdClient = `${pki}/apiserver-etcd-client`
  const options: ControlPlaneOptions = {
    advertiseAddress: address,
    bindAddress: '127.0.0.1',
    apiServerPort: ports.apiServer,
    controllerManagerPort: ports.controllerManager,
    schedulerPort: ports.scheduler,
    etcd: {
      servers: etcdServers,
      ...(secure ? { tls: { caFile: `${pki}/etcd/ca.crt`, certFile: `${etcdClient}.crt`, keyFile: `${etcdClient}.key` } } : {}),
    },
    serviceSubnet,
    podSubnet,
    certificatesDir: pki,
    clusterName: 'kubernetes',
    dnsDomain: 'cluster.local',
    image: nativeImage,
    extras: { 'kube-controller-manager': { args: [{ name: 'enable-hostpath-provisioner', value: 'true' }] } },
  }
  return Object.fromEntries(controlPlaneComponents.map((name) => [`${name}.yaml`, manifestText(controlPlanePod(name, options))]))
}
