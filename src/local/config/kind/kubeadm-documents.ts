/** The kubeadm configuration that kind generates. It decides which patches match, and which paths a JSON patch can address. */
import type { JsonObject } from '../../../api/object.js'
import { minorOf } from '../../upstream/version.js'
import type { KindConfig } from './config-file.js'

export const kubeadmVersions = ['v1beta4', 'v1beta3', 'v1beta2'] as const
export type KubeadmVersion = (typeof kubeadmVersions)[number]

/** Returns the version of kubeadm's API that kind writes for a Kubernetes version. kubeadm itself reads v1beta4 from 1.31 on. */
export function kubeadmVersionFor(kubernetesVersion: string): KubeadmVersion {
  const minor = minorOf(kubernetesVersion)
  if (minor >= 36) return 'v1beta4'
  return minor >= 23 ? 'v1beta3' : 'v1beta2'
}

/**
 * Returns the document of a kind before any patch, or undefined if kind writes none. Flags are maps, in the order of
 * kind's lists. A value that depends on the cluster is empty, because only the changes to the document have an effect.
 */
export function generatedDocument(kind: string, { featureGates = {} }: KindConfig): JsonObject | undefined {
  const hasGates = Object.keys(featureGates).length > 0
  const gates: JsonObject = hasGates ? { 'feature-gates': '' } : {}
  const localAPIEndpoint = { advertiseAddress: '', bindPort: 6443 }
  const nodeRegistration = { criSocket: '', kubeletExtraArgs: { 'node-ip': '', 'provider-id': '', 'node-labels': '' } }
  const skipPhases = ['preflight']
  switch (kind) {
    case 'ClusterConfiguration':
      return {
        kubernetesVersion: '',
        clusterName: '',
        controlPlaneEndpoint: '',
        apiServer: { certSANs: ['localhost', '127.0.0.1'], extraArgs: { 'runtime-config': '', ...gates } },
        controllerManager: { extraArgs: { ...gates, 'enable-hostpath-provisioner': 'true' } },
        scheduler: { extraArgs: gates },
        networking: { podSubnet: '', serviceSubnet: '' },
      }
    case 'InitConfiguration':
      return { bootstrapTokens: [{ token: '' }], localAPIEndpoint, nodeRegistration, skipPhases }
    case 'JoinConfiguration':
      return { controlPlane: { localAPIEndpoint }, nodeRegistration, discovery: { bootstrapToken: {} }, skipPhases }
    case 'KubeletConfiguration':
      return {
        cgroupDriver: 'systemd',
        cgroupRoot: '/kubelet',
        failSwapOn: false,
        imageGCHighThresholdPercent: 100,
        evictionHard: { 'nodefs.available': '0%', 'nodefs.inodesFree': '0%', 'imagefs.available': '0%' },
        ...(hasGates ? { featureGates } : {}),
      }
    case 'KubeProxyConfiguration':
      return { mode: '', iptables: { minSyncPeriod: '1s' }, conntrack: { maxPerCore: 0 }, ...(hasGates ? { featureGates } : {}) }
    default:
      return undefined
  }
}

const componentVersions = new Map([
  ['KubeletConfiguration', 'kubelet.config.k8s.io/v1beta1'],
  ['KubeProxyConfiguration', 'kubeproxy.config.k8s.io/v1alpha1'],
])

/** Returns why kind skips a patch of this kind and API version, or undefined if they match. A patch without an API version always matches. */
export function versionMismatch(kind: string, apiVersion: unknown, kubeadmVersion: KubeadmVersion): string | undefined {
  const used = componentVersions.get(kind) ?? `kubeadm.k8s.io/${kubeadmVersion}`
  if (!apiVersion || apiVersion === used) return undefined
  return `it is for ${String(apiVersion)}, and kind skips it because it writes ${used} for this Kubernetes version. To apply the patch, remove its API version`
}
