/** Generates and writes the static pod manifests for a configuration. */
import { joinHostPort } from '../../base/host-port.js'
import { controlPlanePod, type ControlPlaneComponentName } from '../../manifests/control-plane.js'
import { etcdPod, type EtcdVersion, hostClusterToken } from '../../manifests/etcd.js'
import { nativeImage } from '../../manifests/images.js'
import { type ComponentExtras, type HostPath, manifestText, type StaticPod } from '../../manifests/static-pod.js'
import { parseDurationMs } from '../../base/duration.js'
import { permissiveConfigFlag } from '../../component-base/flags/own-flags.js'
import { needsPermissiveConfig } from '../../component-base/ignored/permissive-config.js'
import type { ApiEndpoint, ClusterConfiguration, ControlPlaneComponent } from '../config/types.js'
import { clusterDefaults } from '../config/defaults.js'
import type { NodeFiles } from '../machine/node-files.js'
import { appliedPodPath, recordPod } from './applied.js'
import { containerPod } from './container-pod.js'
import { ipFamilyOf } from '../../api/ip-families.js'
import { hostedIfCompact } from '../compact/node.js'

export const manifestDirectory = '/etc/kubernetes/manifests'

export function manifestPath(name: string): string {
  return `${manifestDirectory}/${name}.yaml`
}

const etcdPorts = { client: 2379, peer: 2380, metrics: 2381 }

/** kubeadm's list of the directories in which hosts store trusted CAs. Each is mounted if it exists. */
const hostCaDirectories: readonly HostPath[] = [
  ['ca-certs', '/etc/ssl/certs', 'DirectoryOrCreate'],
  ['etc-ca-certificates', '/etc/ca-certificates', 'DirectoryOrCreate'],
  ['etc-pki-ca-trust', '/etc/pki/ca-trust', 'DirectoryOrCreate'],
  ['etc-pki-tls-certs', '/etc/pki/tls/certs', 'DirectoryOrCreate'],
  ['usr-local-share-ca-certificates', '/usr/local/share/ca-certificates', 'DirectoryOrCreate'],
  ['usr-share-ca-certificates', '/usr/share/ca-certificates', 'DirectoryOrCreate'],
]

export interface ManifestOwner {
  readonly cluster: ClusterConfiguration
  readonly nodeName: string
  readonly endpoint: ApiEndpoint
  /** How long components may take to start: "4m0s". */
  readonly startTimeout: string
}

export function componentPod(
  name: ControlPlaneComponentName,
  { cluster, endpoint, startTimeout }: ManifestOwner,
  files: NodeFiles,
): StaticPod {
  const { networking, certificatesDir, clusterName } = cluster
  const pod = controlPlanePod(name, {
    advertiseAddress: endpoint.advertiseAddress,
    apiServerPort: endpoint.bindPort,
    certificatesDir,
    clusterName,
    etcd: etcdAccess(cluster),
    startTimeoutMs: parseDurationMs(startTimeout),
    serviceSubnet: networking.serviceSubnet,
    dnsDomain: networking.dnsDomain,
    ...(networking.podSubnet ? { podSubnet: networking.podSubnet } : {}),
    image: (component) => imageOf(cluster, component),
    hostAuthorities: hostCaDirectories.filter(([, path]) => path === '/etc/ssl/certs' || files.exists(path)),
    extras: {
      'kube-apiserver': withWaivedSettings(extrasOf(cluster.apiServer)),
      'kube-controller-manager': extrasOf(cluster.controllerManager),
      'kube-scheduler': extrasOf(cluster.scheduler),
    },
  })
  return hostedIfCompact(containerPod(pod), cluster)
}

/** The check of the configuration has rejected such a value unless the user waived it, so the API server must start with it. */
function withWaivedSettings(extras: ComponentExtras): ComponentExtras {
  const { args = [] } = extras
  if (!args.some(({ name, value }) => needsPermissiveConfig(`--${name}=${value}`))) return extras
  return { ...extras, args: [...args, { name: permissiveConfigFlag.name, value: 'true' }] }
}

export interface EtcdMember {
  readonly name: string
  readonly peerUrl: string
}

/** `others` lists the members of the existing cluster that this member joins. */
export function memberPod(
  { cluster, nodeName, endpoint, startTimeout }: ManifestOwner,
  version: EtcdVersion,
  others: readonly EtcdMember[] = [],
): StaticPod {
  const { advertiseAddress } = endpoint
  const peerUrl = peerUrlOf(endpoint)
  // The API server connects to 127.0.0.1 in every cluster. With an IPv6 address, kubeadm's etcd listens on ::1.
  const loopbacks = ['127.0.0.1', ...(ipFamilyOf(advertiseAddress) === 'IPv6' ? ['::1'] : [])]
  const { local } = cluster.etcd
  const pod = etcdPod({
    name: nodeName,
    clientUrl: url(advertiseAddress, etcdPorts.client),
    peerUrl,
    metricsPort: etcdPorts.metrics,
    startTimeoutMs: parseDurationMs(startTimeout),
    localClientUrls: loopbacks.map((host) => url(host, etcdPorts.client)),
    initialCluster: [...others, { name: nodeName, peerUrl }],
    ...(others.length > 0 ? { initialClusterState: 'existing' as const } : { initialClusterToken: hostClusterToken }),
    pki: `${cluster.certificatesDir}/etcd`,
    dataDir: local?.dataDir ?? '/var/lib/etcd',
    version,
    extra: extrasOf(local ?? {}),
  })
  return hostedIfCompact(containerPod(pod), cluster)
}

/** Returns the peer URL of the etcd member on the endpoint's host. */
export function peerUrlOf({ advertiseAddress }: ApiEndpoint): string {
  return url(advertiseAddress, etcdPorts.peer)
}

function url(host: string, port: number): string {
  return `https://${joinHostPort(host, port)}`
}

/** Writes a manifest, and records it if it is new. `patched` is the generated pod after --patches. */
export function writePod(files: NodeFiles, generated: StaticPod, patched: StaticPod = generated): void {
  const { name } = generated.metadata
  if (isNewPod(files, name)) recordPod(files, { generated, ...(patched === generated ? {} : { patched }) })
  files.write(manifestPath(name), manifestText(patched))
}

/**
 * Returns whether the node has never had this pod. A phase that rewrites a manifest may use settings that the cluster does not store, so
 * an upgrade must take them for edits.
 */
export function isNewPod(files: NodeFiles, name: string): boolean {
  return !files.exists(appliedPodPath(name)) && !files.exists(manifestPath(name))
}

function etcdAccess({ etcd, certificatesDir: pki }: ClusterConfiguration) {
  if (etcd.external) {
    const { endpoints, caFile, certFile, keyFile } = etcd.external
    return { servers: endpoints, ...(caFile || certFile ? { tls: { caFile, certFile, keyFile } } : {}) }
  }
  const client = `${pki}/apiserver-etcd-client`
  return {
    servers: [`https://127.0.0.1:${etcdPorts.client}`],
    tls: { caFile: `${pki}/etcd/ca.crt`, certFile: `${client}.crt`, keyFile: `${client}.key` },
  }
}

/** Returns the built-in component by default, or the image from a custom imageRepository. */
export function imageOf({ imageRepository, kubernetesVersion }: ClusterConfiguration, component: string): string {
  if (imageRepository === clusterDefaults.imageRepository) return nativeImage(component)
  return `${imageRepository}/${component}:${kubernetesVersion.startsWith('v') ? '' : 'v'}${kubernetesVersion}`
}

function extrasOf({ extraArgs, extraVolumes, extraEnvs }: ControlPlaneComponent): ComponentExtras {
  return {
    ...(extraArgs ? { args: extraArgs } : {}),
    ...(extraVolumes ? { volumes: extraVolumes } : {}),
    ...(extraEnvs ? { env: extraEnvs } : {}),
  }
}
