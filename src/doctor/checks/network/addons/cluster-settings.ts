/** Reads the network settings that kubeadm and Quorate record in ConfigMaps. Other installers record none. */
import { readConfigMap } from '../../../snapshot/config-maps.js'
import { yamlIn } from '../../../objects/parsing.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { compactNodesGate } from '../../../../adm/config/feature-gates.js'

export interface ClusterSettings {
  readonly dnsDomain: string | undefined
  readonly podSubnet: string | undefined
  readonly isProxyDisabled: boolean
  readonly hasCompactNodes: boolean
  /** The kubelets' first DNS server. */
  readonly clusterDns: string | undefined
  /** The URL of the API server that joining nodes use. */
  readonly server: string | undefined
}

interface Recorded {
  readonly networking?: { readonly dnsDomain?: string; readonly podSubnet?: string }
  readonly proxy?: { readonly disabled?: boolean }
  readonly featureGates?: Readonly<Record<string, boolean>>
  readonly clusterDNS?: readonly string[]
  readonly clusters?: readonly { readonly cluster?: { readonly server?: string } }[]
}

export async function clusterSettings(cluster: Snapshot): Promise<ClusterSettings> {
  const read = async (namespace: string, name: string, key: string) =>
    yamlIn((await readConfigMap(cluster, { namespace, name }))?.data?.[key] ?? '{}') as Recorded | undefined
  const [configuration, kubelet, info] = await Promise.all([
    read('kube-system', 'kubeadm-config', 'ClusterConfiguration'),
    read('kube-system', 'kubelet-config', 'kubelet'),
    read('kube-public', 'cluster-info', 'kubeconfig'),
  ])
  return {
    dnsDomain: configuration?.networking?.dnsDomain,
    podSubnet: configuration?.networking?.podSubnet,
    isProxyDisabled: configuration?.proxy?.disabled === true,
    hasCompactNodes: configuration?.featureGates?.[compactNodesGate] === true,
    clusterDns: kubelet?.clusterDNS?.[0],
    server: info?.clusters?.[0]?.cluster?.server,
  }
}
