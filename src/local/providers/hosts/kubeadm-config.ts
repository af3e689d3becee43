/** The kubeadm configuration with which a lab's hosts run `init` and `join`. */
import { posix } from 'node:path'
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import { ipFamilyOf } from '../../../api/ip-families.js'
import type { JsonValue } from '../../../api/object.js'
import type { ControlPlaneComponentName } from '../../../manifests/control-plane.js'
import { type ComponentArgs, componentExtras, withGivenArgs } from '../../config/layout/components.js'
import { type Arg, kubeletArgsOf, type NodeSettings } from '../../config/layout/settings.js'
import { sharedDiskSettings } from '../../../adm/kubelet/shared-disk.js'
import { labSubnets } from './addresses.js'
import { apiNames } from './drivers/containers/internal-api.js'
import { forRelease } from './kubeadm-v1beta3.js'
import type { LabState } from './lab-state.js'
import { type Document, merged } from '../../../kubelet/configuration/read.js'

const kubeadmApi = 'kubeadm.k8s.io/v1beta4'

export interface LabNode {
  readonly settings?: NodeSettings | undefined
  /** The node's addresses, with the primary one first. */
  readonly addresses: readonly string[]
  /** The IPv4 address that the Node and its API server announce instead, if an engine has assigned one. */
  readonly assignedIp?: string | undefined
  /** A container can join other networks, which can take its default route. */
  readonly isContainer?: boolean
  readonly providerId?: string | undefined
}

/** The part of the configuration that depends on the distribution. */
export interface KubeadmSettings {
  readonly componentArgs?: ComponentArgs
  /** Additional fields of the ClusterConfiguration. */
  readonly clusterFields?: object
  /** Additional addresses of the API servers. */
  readonly certSans?: readonly string[]
  /** Additional flags of stacked etcd. */
  readonly etcdArgs?: readonly Arg[]
  /** Fields of the KubeProxyConfiguration. */
  readonly kubeProxy?: Document
  readonly documents: readonly object[]
}

/** Returns the documents for `init`. `base` is the ClusterConfiguration that points to an external etcd. */
export function initDocuments(
  state: LabState,
  { componentArgs = {}, clusterFields, certSans = [], etcdArgs = [], kubeProxy, documents }: KubeadmSettings,
  node: LabNode,
  base: JsonValue = {},
): object[] {
  const { settings } = state
  const extras = componentExtras(componentArgs, settings)
  const section = (component: ControlPlaneComponentName): object => ({
    extraArgs: extras[component].args,
    extraVolumes: extras[component].volumes,
  })
  const extraArgs = state.store === 'external' ? [] : withGivenArgs(etcdArgs, settings?.etcdArgs)
  const proxy = merged(kubeProxy ?? {}, settings?.kubeProxy ?? {})
  const cluster = {
    apiVersion: kubeadmApi,
    kind: 'ClusterConfiguration',
    ...clusterFields,
    networking: { ...labSubnets(settings), dnsDomain: settings?.dnsDomain },
    apiServer: { ...section('kube-apiserver'), certSANs: certSansOf(state, certSans) },
    controllerManager: section('kube-controller-manager'),
    scheduler: section('kube-scheduler'),
    ...(extraArgs.length > 0 ? { etcd: { local: { extraArgs } } } : {}),
    ...(settings?.noKubeProxy ? { proxy: { disabled: true } } : {}),
  }
  return [
    nodeDocument('InitConfiguration', node, { localAPIEndpoint: apiEndpoint(node), ...patchesField(state, node) }),
    merged(settings?.kubeadm ?? {}, { ...(base as object), ...cluster }),
    merged(state.containers ? withoutDiskEviction : kubeletConfiguration, settings?.kubelet ?? {}),
    ...documents,
    ...(Object.keys(proxy).length > 0 ? [{ ...kubeProxyConfiguration, ...proxy }] : []),
  ]
}

/** Returns the file with the documents, in the format that the lab's installer reads. */
export function configText({ settings }: LabState, documents: readonly object[]): string {
  return forRelease(documents, settings?.upstream?.version)
    .map((document) => writeYaml(document))
    .join('---\n')
}

/** Returns a node's document for `init` or `join`, with the fields of the user's patches. */
export function nodeDocument(kind: 'InitConfiguration' | 'JoinConfiguration', node: LabNode, fields: Document): Document {
  return merged(node.settings?.kubeadm ?? {}, { apiVersion: kubeadmApi, kind, nodeRegistration: nodeRegistration(node), ...fields })
}

/** Returns the ID by which tools recognize a node of kind and find its container, if the lab has kind's names. */
export function providerIdOf({ name, containers }: LabState, node: string): string | undefined {
  return containers?.kindNames && `kind://${containers.engine}/${name}/${node}`
}

/** Returns the additional names of the API servers. Scripts for kind copy a kubeconfig's server and CA without its tls-server-name. */
function certSansOf(state: LabState, additional: readonly string[]): readonly string[] {
  return [...new Set([...(state.settings?.certSans ?? []), ...(state.containers ? apiNames(state) : ['127.0.0.1']), ...additional])]
}

/** A kubelet finds the IPv4 address of the default route, and needs --node-ip for any other. */
function nodeRegistration({ settings, addresses, assignedIp, isContainer, providerId }: LabNode): object {
  const value = addresses.map((address) => (isIpv6(address) ? address : (assignedIp ?? address))).join(',')
  const nodeIp = isContainer || addresses.some(isIpv6) ? [{ name: 'node-ip', value }] : []
  const own = [...nodeIp, ...(providerId ? [{ name: 'provider-id', value: providerId }] : [])]
  return { kubeletExtraArgs: withGivenArgs(own, kubeletArgsOf(settings)), taints: settings?.taints }
}

/** The API server must advertise an address of the primary family. The default is the IPv4 address of the default route. */
export function apiEndpoint({ addresses: [primary = ''], isContainer }: LabNode): object | undefined {
  return isContainer || isIpv6(primary) ? { advertiseAddress: primary } : undefined
}

export const patchFile = '/root/kubeadm-patches/kube-apiserver+json.json'

/**
 * Returns the content of `patchFile`, if a control plane node needs it. kubeadm gives etcd and the API server the same address. etcd's must
 * never change, whereas other clusters and containers reach the `kubernetes` Service's endpoint only at the assigned one.
 */
export function advertisePatch({ settings }: LabState, { addresses: [primary = ''], assignedIp }: LabNode): string | undefined {
  const isChosen = settings?.components?.['kube-apiserver']?.args?.some(({ name }) => name === 'advertise-address')
  if (assignedIp === undefined || isIpv6(primary) || isChosen) return undefined
  return JSON.stringify([{ op: 'add', path: '/spec/containers/0/command/-', value: `--advertise-address=${assignedIp}` }])
}

export function patchesField(state: LabState, node: LabNode): object {
  return advertisePatch(state, node) ? { patches: { directory: posix.dirname(patchFile) } } : {}
}

const isIpv6 = (address: string): boolean => ipFamilyOf(address) === 'IPv6'

const kubeProxyConfiguration = { apiVersion: 'kubeproxy.config.k8s.io/v1alpha1', kind: 'KubeProxyConfiguration' }

const kubeletConfiguration = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', ...sharedDiskSettings }

/** As in kind, an engine's full disk causes no evictions, before which upstream's kubelet would delete the images that were loaded. */
const withoutDiskEviction = {
  ...kubeletConfiguration,
  evictionHard: { ...sharedDiskSettings.evictionHard, 'nodefs.available': '0%', 'imagefs.available': '0%' },
}
