/** The addresses that an engine assigns to a lab's nodes, in addition to those in the lab's subnet. */
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import type { ConfigMap } from '../../../api/types/core-v1.js'
import { parseStoredConfig } from '../../../adm/config/stored.js'
import { resources } from '../../../client/resources.js'
import type { Host } from './driver.js'
import { connectToLab, requireKubeconfig } from './kubeconfig.js'
import type { LabHost } from './lab-state.js'
import type { Lab } from './lab.js'

/** Returns undefined if the running host has only its address in the lab's subnet. */
export async function assignedIpOf(host: Host): Promise<string | undefined> {
  const address = await host.nodeIp?.()
  return address === host.ip ? undefined : address
}

/** Lets the certificates of control plane nodes that are about to join cover their assigned addresses. */
export async function addCertSans(lab: Lab, joining: readonly LabHost[]): Promise<void> {
  const addresses = (await Promise.all(joining.map(({ name }) => assignedIpOf(lab.host(name))))).flatMap((address) => address ?? [])
  if (addresses.length === 0) return
  await requireKubeconfig(lab)
  const client = connectToLab(lab)
  try {
    const configMaps = client.resource<ConfigMap>(resources.configMaps)
    const stored = await configMaps.get('kube-system', 'kubeadm-config')
    const cluster = parseStoredConfig(stored.data?.ClusterConfiguration, 'ConfigMap kube-system/kubeadm-config', 'ClusterConfiguration')
    const apiServer = (cluster.apiServer ?? {}) as { readonly certSANs?: readonly string[] }
    const certSANs = [...new Set([...(apiServer.certSANs ?? []), ...addresses])]
    const body = { data: { ClusterConfiguration: writeYaml({ ...cluster, apiServer: { ...apiServer, certSANs } }) } }
    await configMaps.patch('kube-system', 'kubeadm-config', { type: 'merge', body })
  } finally {
    await client.close()
  }
}
