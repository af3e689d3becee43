/**
 * Merges the KubeletConfiguration or KubeProxyConfiguration of a --config file with the edits of the cluster's ConfigMap. The file of
 * `init` therefore changes nothing, also after such edits.
 */
import { isDeepStrictEqual } from 'node:util'
import { ignoreNotFound } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { isRecord } from '../../base/record.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { type Document, merged } from '../../kubelet/configuration/read.js'
import { withDefaultMode } from '../../proxy/config.js'
import { kubeProxyConfiguration } from '../../proxy/manifests.js'
import { parseStoredConfig } from '../config/stored.js'
import type { ClusterConfiguration } from '../config/types.js'
import { kubeletConfiguration } from '../kubelet/config.js'
import { type AppliedConfiguration, recordOf } from '../objects/applied.js'
import type { Change } from './edits.js'
import { mergeSettings } from './merge.js'

export interface SharedChange extends Change<Document> {
  readonly current: Document
  /** Whether the file changes the ConfigMap. */
  readonly isChanged: boolean
  /** The document to store. It is the stored one, without additional defaults, unless the file changes it. */
  readonly document: Document
  /** The configurations that the nodes without a record of their own may have received, if any is known. */
  readonly earlier: readonly Document[] | undefined
  /** The document that the next file is compared with, if it is known. */
  readonly given: Document | undefined
}

const components = {
  KubeletConfiguration: { name: 'kubelet-config', key: 'kubelet', withDefaults: kubeletConfiguration },
  KubeProxyConfiguration: {
    name: 'kube-proxy',
    key: 'config.conf',
    withDefaults: proxyConfiguration,
  },
}

/** A file without a mode means the default of the release that created the cluster, so it never opens NodePorts on more addresses. */
function proxyConfiguration({ networking }: ClusterConfiguration, document: Document, stored: Document): Document {
  const withMode = stored.mode === '' ? { mode: '', ...document } : withDefaultMode(document)
  return merged(kubeProxyConfiguration(networking.podSubnet ?? ''), withMode)
}

/** The API server sets the creation time and the time of the first write separately, in whole seconds. */
const creationMs = 1_000

/** Returns undefined if the cluster does not store this configuration. */
export async function readSharedChange(
  client: Client,
  kind: keyof typeof components,
  cluster: ClusterConfiguration,
  given: Document | undefined,
): Promise<SharedChange | undefined> {
  const { name, key, withDefaults } = components[kind]
  const configMap = await ignoreNotFound(client.resource<ConfigMap>(resources.configMaps).get('kube-system', name))
  if (configMap?.data?.[key] === undefined) return undefined
  const path = `ConfigMap kube-system/${name}`
  const stored = parseStoredConfig(configMap.data[key], path, kind)
  const record = recordOf<AppliedConfiguration>(configMap)
  const original = isUnedited(configMap, key) ? stored : undefined
  const lastGiven = record?.given ?? original
  const complete = (document: Document): Document => withDefaults(cluster, document, stored)
  const current = complete(stored)
  const result = given
    ? mergeSettings({ current, wanted: complete(given), generated: [complete(lastGiven ?? {})] })
    : { merged: current, kept: [], conflicts: [] }
  const isChanged = !isDeepStrictEqual(current, result.merged)
  // An edit of the ConfigMap may not have reached the nodes yet.
  const replaced = isChanged ? [complete({}), stored] : undefined
  const earlier = record?.earlier ?? (original ? [original] : replaced)
  return { ...result, path, current, isChanged, document: isChanged ? result.merged : stored, earlier, given: given ?? lastGiven }
}

/** Returns whether a key still has the value with which `init` created the ConfigMap. kubectl can only have replaced the whole object. */
function isUnedited({ metadata }: ConfigMap, key: string): boolean {
  const owner = metadata.managedFields?.find(
    ({ fieldsV1 }) => isRecord(fieldsV1) && isRecord(fieldsV1['f:data']) && `f:${key}` in fieldsV1['f:data'],
  )
  if (!owner || owner.manager?.startsWith('kubectl')) return false
  return Date.parse(String(owner.time)) - Date.parse(String(metadata.creationTimestamp)) <= creationMs
}
