/** Reads a static pod manifest that an administrator may have edited. */
import { isStringInSchema } from '../../api/codec/yaml/string-fields.js'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import type { StructSchema } from '../../api/schema/schema.js'
import { kindCodec } from '../../api/scheme.js'
import type { Container, PodSpec } from '../../api/types/core-v1.js'
import { flagsIn } from '../../base/flags-in.js'
import { isRecord } from '../../base/record.js'
import type { StaticPod } from '../../manifests/static-pod.js'
import type { NodeFiles } from '../machine/node-files.js'
import { manifestPath } from './manifests.js'

/** Returns undefined if the file does not exist or has no containers. Throws QuorateError if it is not YAML. */
export function readPod(files: NodeFiles, name: string): StaticPod | undefined {
  const path = manifestPath(name)
  const schema = kindCodec({ group: '', version: 'v1', kind: 'Pod' })?.schema as StructSchema
  const pod: unknown = parseYamlFile(files.read(path) ?? '', path, { isString: (word) => isStringInSchema(schema, word) })
  const containers = isRecord(pod) && isRecord(pod.spec) ? pod.spec.containers : undefined
  return Array.isArray(containers) && containers.every(isRecord) ? (pod as StaticPod) : undefined
}

/** Returns the container of the pod's component. */
export function containerOf(pod: StaticPod | undefined): Container | undefined {
  const containers = (pod?.spec as PodSpec | undefined)?.containers
  return containers?.find(({ name }) => name === pod?.metadata?.name) ?? containers?.[0]
}

/** Returns the value of a flag of the pod's component. */
export function flagOf(pod: StaticPod | undefined, name: string): string | undefined {
  const { command = [], args = [] } = containerOf(pod) ?? {}
  return flagsIn([...command, ...args].map(String)).get(name)
}
