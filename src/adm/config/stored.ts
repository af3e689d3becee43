/** Reads single configuration documents: those in the ConfigMaps of kube-system, which administrators edit, and the kubelet's file. */
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import { QuorateError } from '../../base/errors.js'
import { isRecord } from '../../base/record.js'
import { isStringInKind } from './documents.js'

/** Returns the document. Throws QuorateError with `source`, the line and the cause. */
export function parseStoredConfig(text: string | undefined, source: string, kind: string): Record<string, unknown> {
  const document = parseYamlFile(text ?? '', source, { isString: ({ path }) => isStringInKind(kind, path) })
  if (isRecord(document)) return document
  throw new QuorateError('BadConfig', `${source}: expected a ${kind} object`)
}

/** Returns the configuration that all kubelets share, from the data of the kubelet-config ConfigMap. */
export function parseKubeletConfigMap(data: Readonly<Record<string, string>> | undefined): Record<string, unknown> {
  return parseStoredConfig(data?.kubelet, 'ConfigMap kube-system/kubelet-config', 'KubeletConfiguration')
}
