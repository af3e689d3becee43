/** The kubeadm configuration with which a lab's hosts run `init` and `join`. */
import { ipFamilyOf } from '../../../api/ip-families.js'
import type { JsonValue } from '../../../api/object.js'
import type { ControlPlaneComponentName } from '../../../manifests/control-plane.js'
import { type ComponentArgs, componentExtras } from '../../config/layout/components.js'
import { kubeletArgsOf, type NodeSettings } from '../../config/layout/settings.js'
import { sharedDiskSettings } from '../../config/shared-disk.js'
import { labSubnets } from './addresses.js'
import { apiNames } from './drivers/containers/internal-api.js'
import type { LabState } from './lab-state.js'
import { merged } from '../../../kubelet/configuration/read.js'

export const kubeadmApi = 'kubeadm.k8s.io/v1beta4'

export interface LabNode {
  readonly settings?: NodeSettings | undefined
  /** The node's addresses, with the primary one first. */
  readonly addresses: readonly string[]
  /** A container can join other networks, which can take its default route. */
  readonly isContainer?: boolean
}

/** The part of the configuration that depends on the distribution. */
export interface KubeadmSettings {
  readonly componentArgs?: ComponentArgs
  /** Additional fields of the ClusterConfiguration. */
  readonly clusterFields?: object
  readonly documents: readonly object[]
}

/** Returns the documents for `init`. `base` is the ClusterConfiguration that points to an external etcd. */
export function initDocuments(
  state: LabState,
  { componentArgs = {}, clusterFields, documents }: KubeadmSettings,
  node: LabNode,
  base: JsonValue = {},
): object[] {
  const { settings } = state
  const extras = componentExtras(componentArgs, settings)
  const section = (component: ControlPlaneComponentName): object => ({
    extraArgs: extras[component].args,
    extraVolumes: extras[component].volumes,
  })
  const cluster = {
    apiVersion: kubeadmApi,
    kind: 'ClusterConfiguration',
    ...clusterFields,
    networking: labSubnets(settings),
    apiServer: { ...section('kube-apiserver'), certSANs: certSansOf(state) },
    controllerManager: section('kube-controller-manager'),
    scheduler: section('kube-scheduler'),
    ...(settings?.noKubeProxy ? { proxy: { disabled: true } } : {}),
  }
  return [
    { apiVersion: kubeadmApi, kind: 'InitConfiguration', nodeRegistration: nodeRegistration(node), localAPIEndpoint: apiEndpoint(node) },
    { ...(base as object), ...cluster },
    merged(state.containers ? withoutDiskEviction : kubeletConfiguration, settings?.kubelet ?? {}),
    ...documents,
  ]
}

/** Returns the additional names of the API servers. Scripts for kind copy a kubeconfig's server and CA without its tls-server-name. */
function certSansOf(state: LabState): readonly string[] | undefined {
  const given = state.settings?.certSans
  return state.containers ? [...new Set([...(given ?? []), ...apiNames(state)])] : given
}

/** A kubelet finds the IPv4 address of the default route, and needs --node-ip for any other. */
export function nodeRegistration({ settings, addresses, isContainer }: LabNode): object {
  const nodeIp = isContainer || addresses.some(isIpv6) ? [{ name: 'node-ip', value: addresses.join(',') }] : []
  return { kubeletExtraArgs: [...nodeIp, ...kubeletArgsOf(settings)], taints: settings?.taints }
}

/** The API server must advertise an address of the primary family. The default is the IPv4 address of the default route. */
export function apiEndpoint({ addresses: [primary = ''], isContainer }: LabNode): object | undefined {
  return isContainer || isIpv6(primary) ? { advertiseAddress: primary } : undefined
}

const isIpv6 = (address: string): boolean => ipFamilyOf(address) === 'IPv6'

const kubeletConfiguration = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', ...sharedDiskSettings }

/** As in kind, an engine's full disk causes no evictions, before which upstream's kubelet would delete the images that were loaded. */
const withoutDiskEviction = {
  ...kubeletConfiguration,
  evictionHard: { ...sharedDiskSettings.evictionHard, 'nodefs.available': '0%', 'imagefs.available': '0%' },
}
