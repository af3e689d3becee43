/** Warns about the stored settings that a node gets from its cluster in `join` and `upgrade`. None of them is an error there. */
import type { ConfigMap } from '../../../api/types/core-v1.js'
import { ignoreNotFound } from '../../../api/status.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import type { Document } from '../../../kubelet/configuration/read.js'
import { controlPlaneComponents } from '../../../manifests/control-plane.js'
import type { PatchSet } from '../../patches/patches.js'
import { withHostSettings } from '../../phases/init/kubelet.js'
import { kubeletSpec } from '../../service/kubelet-service.js'
import { serviceFlags } from '../../service/machine-service.js'
import { ignoredFieldWarnings } from '../ignored-fields.js'
import { parseKubeletConfigMap, parseStoredConfig } from '../stored.js'
import { type ControlPlaneSettings, reviewControlPlane } from './control-plane.js'
import { Findings } from './findings.js'
import { reviewKubelet, reviewKubeProxy } from './node-components.js'

/** Returns the warnings about a node's KubeletConfiguration. `argv` holds the flags that an existing node has. */
export async function kubeletWarnings(
  configuration: Document,
  patches: PatchSet | undefined,
  argv: readonly string[] = [],
): Promise<string[]> {
  const findings = new Findings()
  await reviewKubelet({ configuration, patches, argv, where: "this node's kubelet flags" }, findings)
  return findings.asWarnings()
}

export async function controlPlaneWarnings(settings: ControlPlaneSettings): Promise<string[]> {
  const findings = new Findings()
  for (const component of controlPlaneComponents) await reviewControlPlane(component, settings, findings)
  return [...ignoredFieldWarnings('ClusterConfiguration', settings.cluster), ...findings.asWarnings()]
}

interface UpgradedNode extends ControlPlaneSettings {
  readonly isControlPlane: boolean
  client(): Promise<Client>
}

/** Returns the warnings about all components that an upgrade of this node restarts. */
export async function upgradeWarnings(node: UpgradedNode): Promise<string[]> {
  const client = await node.client()
  const kubelet = await configMapData(client, 'kubelet-config')
  const argv = [kubeletSpec.flags, kubeletSpec.extraFlags].flatMap((flags) =>
    flags ? serviceFlags({ ...kubeletSpec, flags }, node.files.read(flags.path)) : [],
  )
  const own = kubelet?.kubelet && withHostSettings(parseKubeletConfigMap(kubelet), { files: node.files, node: node.init.nodeRegistration })
  const warnings = own ? await kubeletWarnings(own, node.patches, argv) : []
  if (!node.isControlPlane) return warnings
  const findings = new Findings()
  const proxy = (await configMapData(client, 'kube-proxy'))?.['config.conf']
  if (proxy) reviewKubeProxy(parseStoredConfig(proxy, 'ConfigMap kube-system/kube-proxy', 'KubeProxyConfiguration'), findings)
  return [...(await controlPlaneWarnings(node)), ...warnings, ...findings.asWarnings()]
}

async function configMapData(client: Client, name: string): Promise<ConfigMap['data']> {
  return (await ignoreNotFound(client.resource<ConfigMap>(resources.configMaps).get('kube-system', name)))?.data
}
