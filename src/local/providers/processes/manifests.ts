/**
 * Generates the static pod manifests of a control plane node in a local cluster. They differ from kubeadm's in that each node has its own
 * ports on the shared loopback address, the API server uses the cluster's store, the images name Quorate's built-in components, and the
 * host-path provisioner, resource metrics and LoadBalancer addresses are enabled. With the upstream distribution, the images name
 * the release's binaries, and the node's process provides those three features.
 */
import { permissiveSimulation } from '../../../api/simulation.js'
import { controlPlaneComponents, controlPlanePod, type ControlPlaneOptions } from '../../../manifests/control-plane.js'
import { nativeImage } from '../../../manifests/images.js'
import { manifestText } from '../../../manifests/static-pod.js'
import { addOnArgs, componentExtras } from '../../config/layout/components.js'
import { withCurrentArgs } from '../../config/layout/current-args.js'
import { type ClusterSettings, dnsDomainOf } from '../../config/layout/settings.js'
import { subnetsOf } from '../../config/node-addresses.js'
import { hostImageName } from './node-process/upstream/config.js'
import type { ControlPlane } from './state.js'
import { upstreamArgs } from './upstream.js'

/** The values that differ between control plane nodes. */
export interface ManifestOptions {
  readonly controlPlane: ControlPlane
  /** The URLs for the API server's --etcd-servers flag. */
  readonly etcdServers: readonly string[]
  readonly loadBalancerCidr: string
  readonly settings?: ClusterSettings | undefined
}

const pki = '/etc/kubernetes/pki'

/** Returns the YAML of each manifest, keyed by its file name in etc/kubernetes/manifests. */
export function controlPlaneManifests({ controlPlane, etcdServers, loadBalancerCidr, settings }: ManifestOptions): Record<string, string> {
  const { address, ports } = controlPlane
  const release = settings?.upstream
  const own = release ? upstreamArgs() : addOnArgs(loadBalancerCidr)
  const apiServerArgs = [
    ...own['kube-apiserver'],
    ...(settings?.permissive ? [{ name: permissiveSimulation, value: 'true' }] : []),
    ...(settings?.faults ? [{ name: 'enable-fault-injection', value: 'true' }] : []),
  ]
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
    ...subnetsOf(settings),
    certificatesDir: pki,
    clusterName: 'kubernetes',
    dnsDomain: dnsDomainOf(settings),
    image: release ? (component) => `quorate/${hostImageName(component)}:${release.version.replace('+', '_')}` : nativeImage,
    extras: componentExtras({ ...own, 'kube-apiserver': apiServerArgs }, settings && !release ? withCurrentArgs(settings) : settings),
  }
  return Object.fromEntries(controlPlaneComponents.map((name) => [`${name}.yaml`, manifestText(controlPlanePod(name, options))]))
}
