/** The ConfigMap kube-system/kubeadm-config stores the ClusterConfiguration for `join`, `upgrade` and `reset`. */
import type { ConfigMap } from '../../api/types/core-v1.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { UnknownObject } from '../../api/object.js'
import { bootstrappers, group, head, published } from '../../manifests/bootstrap-objects.js'
import { defaultCluster } from '../config/defaults.js'
import { parseStoredConfig } from '../config/stored.js'
import { type ClusterConfiguration, kubeadmApiVersion } from '../config/types.js'
import { yamlDocuments } from '../output/yaml.js'

const kubeadmConfigName = 'kubeadm-config'

export function kubeadmConfigObjects(cluster: ClusterConfiguration): UnknownObject[] {
  return published('kubeadm:nodes-kubeadm-config', {
    object: {
      ...head('v1', 'ConfigMap', kubeadmConfigName, 'kube-system'),
      data: { ClusterConfiguration: clusterConfigurationText(cluster) },
    },
    to: [group('system:nodes'), group(bootstrappers)],
  })
}

export function clusterConfigurationText(cluster: ClusterConfiguration): string {
  return yamlDocuments([{ ...cluster, apiVersion: kubeadmApiVersion, kind: 'ClusterConfiguration' }])
}

export async function readClusterConfiguration(client: Client, signal?: AbortSignal): Promise<ClusterConfiguration> {
  const { data } = await client.resource<ConfigMap>(resources.configMaps).get('kube-system', kubeadmConfigName, signal ? { signal } : {})
  return defaultCluster(parseStoredConfig(data?.ClusterConfiguration, `ConfigMap kube-system/${kubeadmConfigName}`, 'ClusterConfiguration'))
}
