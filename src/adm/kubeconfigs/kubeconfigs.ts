/** The kubeconfig files of a control plane: names, users and groups as kubeadm has them. */
import { X509Certificate } from 'node:crypto'
import { dayMs, parseDurationMs } from '../../base/duration.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { joinHostPort } from '../../base/host-port.js'
import { type Config, currentCluster, parseKubeconfig } from '../../client/kubeconfig/config.js'
import { EntryReader } from '../../client/kubeconfig/files.js'
import { generateAdminKeys } from '../../pki/admin-key.js'
import type { Keys } from '../../pki/key-pool.js'
import { createKubeconfig, type Kubeconfig, kubeconfigText } from '../../pki/kubeconfig.js'
import type { CertificateDirectory, Outcome } from '../certs/directory.js'
import { hostOf, portOf } from '../certs/specs.js'
import { defaultBindPort } from '../config/defaults.js'
import { hasCompactNodes } from '../config/feature-gates.js'
import type { ApiEndpoint, ClusterConfiguration } from '../config/types.js'
import { loadBalancerUrl } from '../endpoint/configuration.js'
import type { NodeFiles } from '../machine/node-files.js'

export interface KubeconfigOwner {
  readonly cluster: ClusterConfiguration
  readonly nodeName: string
  readonly endpoint: ApiEndpoint
  readonly nowMs: number
  /** Whether the node reaches the API servers through a node-local load balancer. */
  readonly nodeLoadBalancer?: boolean
  /** The result of `adminKeysFor`, if the command has called it in advance. */
  readonly adminKeys?: Promise<Keys> | undefined
}

export type KubeconfigName = 'admin' | 'super-admin' | 'kubelet' | 'controller-manager' | 'scheduler'

export const kubeconfigDirectory = '/etc/kubernetes'

interface Spec {
  readonly user: string
  readonly groups?: readonly string[]
  /** `endpoint` is the control plane endpoint, and `local` is this node's API server. `node` prefers the node-local load balancer. */
  readonly server: 'endpoint' | 'local' | 'node'
  readonly purpose: string
}

function specOf(name: KubeconfigName, nodeName: string): Spec {
  switch (name) {
    case 'admin':
      return { user: 'kubernetes-admin', groups: ['kubeadm:cluster-admins'], server: 'endpoint', purpose: 'the admin' }
    case 'super-admin':
      return { user: 'kubernetes-super-admin', groups: ['system:masters'], server: 'endpoint', purpose: 'the super-admin' }
    case 'kubelet':
      return { user: `system:node:${nodeName}`, groups: ['system:nodes'], server: 'node', purpose: 'the kubelet' }
    case 'controller-manager':
      return { user: 'system:kube-controller-manager', server: 'local', purpose: 'the controller manager' }
    case 'scheduler':
      return { user: 'system:kube-scheduler', server: 'local', purpose: 'the scheduler' }
  }
}

/** Returns the URL of the control plane endpoint, or of this API server if the cluster has none. */
export function clusterUrl({ controlPlaneEndpoint }: ClusterConfiguration, endpoint: ApiEndpoint): string {
  if (!controlPlaneEndpoint) return localUrl(endpoint)
  return `https://${joinHostPort(hostOf(controlPlaneEndpoint), portOf(controlPlaneEndpoint) ?? defaultBindPort)}`
}

export function localUrl({ advertiseAddress, bindPort }: ApiEndpoint): string {
  return `https://${joinHostPort(advertiseAddress, bindPort)}`
}

export function kubeconfigPath(name: KubeconfigName): string {
  return `${kubeconfigDirectory}/${name}.conf`
}

/** Creates the kubeconfig, or keeps an existing one that belongs to this cluster. */
export async function ensureKubeconfig(
  name: KubeconfigName,
  { owner, certificates, files }: { owner: KubeconfigOwner; certificates: CertificateDirectory; files: NodeFiles },
): Promise<Outcome> {
  const path = kubeconfigPath(name)
  const existing = files.read(path)
  const server = serverOf(name, owner)
  if (existing !== undefined) {
    assertSameCluster(path, existing, files, { server, ca: certificates.certificateOf('ca') })
    return 'kept'
  }
  files.write(path, kubeconfigText(await makeKubeconfig(name, owner, certificates)))
  return 'made'
}

export async function makeKubeconfig(
  name: KubeconfigName,
  owner: KubeconfigOwner,
  certificates: CertificateDirectory,
  server = serverOf(name, owner),
): Promise<Kubeconfig> {
  const { cluster, nodeName, nowMs } = owner
  const { user, groups = [] } = specOf(name, nodeName)
  return createKubeconfig({
    ca: certificates.authority('ca'),
    server,
    user,
    groups,
    nowMs,
    clusterName: cluster.clusterName,
    keys: (name === 'admin' ? (owner.adminKeys ?? adminKeysFor(cluster)) : undefined) ?? certificates.keys,
    days: (parseDurationMs(cluster.certificateValidityPeriod) ?? 0) / dayMs,
  })
}

/** Starts to generate a key that every client reads, if the cluster's keys are ECDSA only because its nodes are compact. */
export function adminKeysFor(cluster: ClusterConfiguration): Promise<Keys> | undefined {
  const hasCompactKeys = hasCompactNodes(cluster) && cluster.encryptionAlgorithm === 'ECDSA-P256' && !cluster.featureGates?.PublicKeysECDSA
  return hasCompactKeys ? generateAdminKeys() : undefined
}

/** Returns the user, groups and server of a kubeconfig. */
export function kubeconfigSubject(
  name: KubeconfigName,
  owner: KubeconfigOwner,
): { user: string; groups: readonly string[]; server: string } {
  const { user, groups = [] } = specOf(name, owner.nodeName)
  return { user, groups, server: serverOf(name, owner) }
}

function serverOf(name: KubeconfigName, { cluster, nodeName, endpoint, nodeLoadBalancer }: KubeconfigOwner): string {
  const { server } = specOf(name, nodeName)
  if (server === 'node' && nodeLoadBalancer) return loadBalancerUrl
  return server === 'endpoint' ? clusterUrl(cluster, endpoint) : localUrl(endpoint)
}

function assertSameCluster(
  path: string,
  text: string,
  files: NodeFiles,
  wanted: { server: string; ca: X509Certificate | undefined },
): void {
  const unusable = (why: string) =>
    new QuorateError('KubeconfigUnusable', `the kubeconfig file ${path} already exists but ${why}`, {
      remedy: 'Remove the file so that Quorate generates a new one.',
    })
  let config: Config
  try {
    config = parseKubeconfig(text, files.locate(path))
  } catch (error) {
    throw unusable(`is not valid: ${messageOf(error)}`)
  }
  const entry = currentCluster(config)
  if (!entry || !config.currentContext) throw unusable('has no current context with a cluster')
  const cluster = entry.value
  const caFile = cluster['certificate-authority']
  const ca =
    cluster['certificate-authority-data'] ??
    (caFile ? new EntryReader('cluster', entry, files.locate).read('certificate-authority', caFile) : '')
  if (wanted.ca && !isSame(ca, wanted.ca)) throw unusable('has the wrong CA certificate')
  if (cluster.server !== wanted.server) throw unusable(`has the API server URL ${cluster.server} instead of ${wanted.server}`)
}

function isSame(pem: string, certificate: X509Certificate): boolean {
  try {
    return new X509Certificate(pem).fingerprint256 === certificate.fingerprint256
  } catch {
    return false
  }
}
