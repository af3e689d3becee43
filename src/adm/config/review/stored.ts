/** Checks the stored settings that a node gets from its cluster in `join` and `upgrade`. */
import type { ConfigMap } from '../../../api/types/core-v1.js'
import { ignoreNotFound } from '../../../api/status.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import type { Document } from '../../../kubelet/configuration/read.js'
import { controlPlaneComponents } from '../../../manifests/control-plane.js'
import type { NodeFiles } from '../../machine/node-files.js'
import type { PatchSet } from '../../patches/patches.js'
import { withHostSettings } from '../../phases/init/kubelet.js'
import { kubeletSpec } from '../../service/kubelet-service.js'
import { serviceFlags } from '../../service/machine-service.js'
import { ignoredFieldWarnings, pinnedDns, pinnedEtcd } from '../ignored-fields.js'
import { parseKubeletConfigMap, parseStoredConfig } from '../stored.js'
import type { NodeRegistration } from '../types.js'
import { type ControlPlaneSettings, reviewControlPlane } from './control-plane.js'
import { Findings } from './findings.js'
import { reviewKubelet, reviewKubeProxy } from './node-components.js'

interface ReviewedNode {
  readonly client: Client
  readonly files: NodeFiles
  readonly node: NodeRegistration
  readonly patches?: PatchSet | undefined
}

/** Checks the KubeletConfiguration that a node will get. */
export async function reviewStoredKubelet({ client, files, node, patches }: ReviewedNode, findings: Findings): Promise<void> {
  const data = await configMapData(client, 'kubelet-config')
  if (!data?.kubelet) return
  const configuration = withHostSettings(parseKubeletConfigMap(data), { files, node })
  await reviewKubelet({ configuration, patches, argv: [], where: "this node's kubelet flags" }, findings)
}

export async function reviewStoredControlPlane(settings: ControlPlaneSettings, findings: Findings): Promise<void> {
  const { cluster } = settings
  for (const line of ignoredFieldWarnings('ClusterConfiguration', cluster)) findings.warnings.add(line)
  findings.add('ClusterConfiguration', { ignored: [...pinnedDns(cluster), ...pinnedEtcd(cluster)] })
  for (const component of controlPlaneComponents) await reviewControlPlane(component, settings, findings)
}

interface UpgradedNode extends ControlPlaneSettings {
  readonly isControlPlane: boolean
  /** The kubelet's file after the upgrade, if the upgrade writes it. */
  readonly kubeletFile?: Document | undefined
  /** The KubeProxyConfiguration after the upgrade, if a file changes it. */
  readonly proxyConfig?: { readonly document: Document } | undefined
  client(): Promise<Client>
}

/** Checks all components that an upgrade of this node restarts. */
export async function reviewUpgrade(node: UpgradedNode): Promise<Findings> {
  const { files, isControlPlane, kubeletFile, proxyConfig } = node
  const client = await node.client()
  const findings = new Findings()
  if (isControlPlane) await reviewStoredControlPlane(node, findings)
  const argv = [kubeletSpec.flags, kubeletSpec.extraFlags].flatMap((flags) =>
    flags ? serviceFlags({ ...kubeletSpec, flags }, files.read(flags.path)) : [],
  )
  await reviewKubelet({ configuration: kubeletFile, argv, where: "this node's kubelet flags" }, findings)
  const proxy = isControlPlane ? (await configMapData(client, 'kube-proxy'))?.['config.conf'] : undefined
  if (proxy)
    reviewKubeProxy(
      proxyConfig?.document ?? parseStoredConfig(proxy, 'ConfigMap kube-system/kube-proxy', 'KubeProxyConfiguration'),
      findings,
    )
  return findings
}

async function configMapData(client: Client, name: string): Promise<ConfigMap['data']> {
  return (await ignoreNotFound(client.resource<ConfigMap>(resources.configMaps).get('kube-system', name)))?.data
}
