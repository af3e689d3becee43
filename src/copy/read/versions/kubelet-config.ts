/** Reduces a KubeletConfiguration to the settings that a version can break. Other values can be confidential, such as a URL's headers. */
import type { UnknownObject } from '../../../api/object.js'
import { isRecord } from '../../../base/record.js'
import type { KubeletConfigFacts } from '../../version-facts.js'
import { parseDocuments } from '../documents.js'
import { textOf } from './text.js'

export type KubeletSettings = Omit<KubeletConfigFacts, 'node' | 'origin' | 'cgroupVersion'>

/** kubeadm writes this ConfigMap's configuration to each node that it upgrades. */
export const sharedConfigMap = { namespace: 'kube-system', name: 'kubelet-config' } as const
export const sharedOrigin = `ConfigMap ${sharedConfigMap.namespace}/${sharedConfigMap.name}`

export function kubeletSettingsOf(config: Record<string, unknown>): KubeletSettings {
  const { failCgroupV1, eventRecordQPS, cgroupDriver, featureGates } = config
  const gates = Object.entries(isRecord(featureGates) ? featureGates : {})
  return {
    failCgroupV1: typeof failCgroupV1 === 'boolean' ? failCgroupV1 : undefined,
    eventRecordQPS: typeof eventRecordQPS === 'number' ? eventRecordQPS : undefined,
    cgroupDriver: textOf(cgroupDriver),
    featureGates: Object.fromEntries(gates.filter((gate): gate is [string, boolean] => typeof gate[1] === 'boolean')),
    fields: Object.keys(config).filter((key) => config[key] !== null && key !== 'apiVersion' && key !== 'kind'),
  }
}

/** Returns the YAML of the kubelets' configuration, or undefined for any other object. */
export function sharedConfigText({ kind, metadata, data }: UnknownObject): string | undefined {
  const isShared = kind === 'ConfigMap' && metadata.namespace === sharedConfigMap.namespace && metadata.name === sharedConfigMap.name
  return isShared && isRecord(data) ? textOf(data.kubelet) : undefined
}

/** Returns undefined if the text is not a configuration, for example because a support bundle has redacted it. */
export function parseSharedConfig(text: string): KubeletConfigFacts | undefined {
  try {
    const [config] = parseDocuments(text, sharedOrigin)
    return isRecord(config) ? { node: undefined, origin: sharedOrigin, ...kubeletSettingsOf(config) } : undefined
  } catch {
    return undefined
  }
}
