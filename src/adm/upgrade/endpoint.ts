/** Adds the first control plane endpoint to a cluster. An endpoint cannot be replaced, because unknown clients depend on it. */
import { resolve } from 'node:path'
import { ignoreNotFound } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { isRecord } from '../../base/record.js'
import type { Client } from '../../client/client.js'
import { type Cluster, currentCluster, kubeconfigData, parseKubeconfig } from '../../client/kubeconfig/config.js'
import { editKubeconfig } from '../../client/kubeconfig/edit-text.js'
import { resources } from '../../client/resources.js'
import type { ApiEndpoint, ClusterConfiguration } from '../config/types.js'
import { clusterUrl, type KubeconfigName, kubeconfigDirectory, kubeconfigPath, localUrl } from '../kubeconfigs/kubeconfigs.js'
import type { NodeFiles } from '../machine/node-files.js'
import { cannotChange } from './fixed-settings.js'

export interface EndpointFacts {
  readonly cluster: ClusterConfiguration
  /** The configuration that this node last received, if it has a record. */
  readonly recorded: ClusterConfiguration | undefined
  readonly local: ApiEndpoint
  /** The server in the cluster-info ConfigMap, which `upgrade apply` updates after the node. */
  readonly publishedUrl: string | undefined
  /** The server in admin.conf. */
  readonly adminUrl: string | undefined
  readonly controlPlaneCount: number
}

export interface EndpointChange {
  /** The URL of the endpoint, if the cluster is about to get its first one. */
  readonly firstUrl?: string
  readonly error?: string
}

export function endpointChange({ cluster, recorded, local, publishedUrl, adminUrl, controlPlaneCount }: EndpointFacts): EndpointChange {
  const wantedUrl = clusterUrl(cluster, local)
  if (wantedUrl === publishedUrl) return {}
  const appliedUrl = recorded ? clusterUrl(recorded, local) : adminUrl
  const hadNone = publishedUrl === localUrl(local) && controlPlaneCount === 1
  if (hadNone && (!recorded?.controlPlaneEndpoint || appliedUrl === wantedUrl)) return { firstUrl: wantedUrl }
  if (appliedUrl === wantedUrl) return {}
  const inUse = recorded?.controlPlaneEndpoint ?? (publishedUrl ?? appliedUrl)?.replace('https://', '')
  return { error: cannotChange('controlPlaneEndpoint', inUse, cluster.controlPlaneEndpoint) }
}

export async function readPublishedUrl(client: Client): Promise<string | undefined> {
  const info = await ignoreNotFound(client.resource<ConfigMap>(resources.configMaps).get('kube-public', 'cluster-info'))
  const text = info?.data?.kubeconfig
  return text === undefined ? undefined : parseKubeconfig(text, 'ConfigMap kube-public/cluster-info').clusters[0]?.value.server
}

/** Changes only the server of the kubeconfig's current context. It does nothing if the file does not exist. */
export function setServer(files: NodeFiles, name: KubeconfigName, server: string): void {
  const path = kubeconfigPath(name)
  const text = files.read(path)
  if (text === undefined) return
  const current = currentCluster(parseKubeconfig(text, path))?.name
  const data = kubeconfigData(text, path)
  const clusters = (data.clusters as Record<string, unknown>[]).map((entry) =>
    entry.name === current && isRecord(entry.cluster) ? { ...entry, cluster: { ...entry.cluster, server } } : entry,
  )
  files.write(path, editKubeconfig(text, { ...data, clusters }, { source: path }))
}

/** Returns the current cluster of one of the node's kubeconfigs. */
export function clusterIn(files: NodeFiles, name: KubeconfigName): Cluster | undefined {
  const path = kubeconfigPath(name)
  const text = files.read(path)
  return text === undefined ? undefined : currentCluster(parseKubeconfig(text, path))?.value
}

/** Returns the CA certificates that the kubelet trusts. */
export function kubeletCa(files: NodeFiles): string {
  const { 'certificate-authority-data': data, 'certificate-authority': path } = clusterIn(files, 'kubelet') ?? {}
  return data ?? (path ? files.read(resolve(kubeconfigDirectory, path)) : undefined) ?? ''
}
