/** Parses a static pod manifest and adds the fields that the kubelet sets, like pkg/kubelet/config. */
import { createHash } from 'node:crypto'
import { isStringInSchema } from '../../api/codec/yaml/string-fields.js'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import { defaultHttpProtocol } from '../../api/pods/http-protocols.js'
import { kindCodec } from '../../api/scheme.js'
import type { Pod } from '../../api/types/core-v1.js'
import { configHashAnnotation, configSeenAnnotation, configSourceAnnotation } from '../../api/well-known.js'
import { assert } from '../../base/errors.js'

export interface ManifestSource {
  readonly nodeName: string
  readonly file: string
  readonly seenAtMs: number
  /** Receives a message for each unknown field and duplicate key; like upstream, the kubelet runs such a pod. */
  readonly warn?: (message: string) => void
}

const nameMax = 253

/** Returns the static pod, whose UID is a hash of its content, node and file name. Throws if the manifest is invalid. */
export function staticPodOf(text: string, { nodeName, file, seenAtMs, warn }: ManifestSource): Pod {
  const pod = parsePodManifest(text, file, warn)
  const { name = '', namespace = 'default', annotations, ...metadata } = pod.metadata
  if (name === '') throw new Error('metadata.name: Required value: name or generateName is required')
  const fullName = `${name}-${nodeName.toLowerCase()}`
  if (fullName.length > nameMax)
    throw new Error(`metadata.name: must be no more than ${nameMax} characters, including the node name suffix`)
  checkContainers(pod)
  const uid = createHash('md5').update(`host:${nodeName};file:${file};`).update(JSON.stringify(pod, withoutDefaultProtocol)).digest('hex')
  return {
    ...pod,
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...metadata,
      name: fullName,
      namespace,
      uid,
      annotations: {
        ...annotations,
        [configHashAnnotation]: uid,
        [configSeenAnnotation]: `${new Date(seenAtMs).toISOString().slice(0, -1)}000000Z`,
        [configSourceAnnotation]: 'file',
      },
    },
    spec: {
      ...pod.spec,
      containers: pod.spec?.containers ?? [],
      nodeName,
      // A static pod cannot be rescheduled, so it tolerates every NoExecute taint.
      tolerations: [...(pod.spec?.tolerations ?? []), { operator: 'Exists', effect: 'NoExecute' }],
    },
    status: { phase: 'Pending' },
  }
}

/** Kubernetes v1.38 added this default. If it changed the UID, an upgrade of the kubelet would recreate every static pod with a probe. */
function withoutDefaultProtocol(key: string, value: unknown): unknown {
  return key === 'protocol' && value === defaultHttpProtocol ? undefined : value
}

/** Returns the Pod of a manifest with its defaults. Throws if the manifest is not a v1 Pod. */
export function parsePodManifest(text: string, file: string, warn: (message: string) => void = () => undefined): Pod {
  const codec = kindCodec({ group: '', version: 'v1', kind: 'Pod' })
  assert(codec, 'the API must have a codec for pods')
  const value = parseYamlFile(text, file, { onDuplicateKey: warn, isString: (word) => isStringInSchema(codec.schema, word) })
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new Error('the manifest is not a YAML or JSON object')
  if (value.apiVersion !== 'v1' || value.kind !== 'Pod')
    throw new Error(
      `cannot run kind "${String(value.kind ?? '')}" of version "${String(value.apiVersion ?? '')}": a static pod manifest must contain a v1 Pod`,
    )
  const pod = codec.decode(value, (path) => warn(`${file}: unknown field "${path}"`))
  codec.applyDefaults(pod)
  return pod as unknown as Pod
}

/** Rejects containers that the kubelet could not run, with the API server's messages. */
function checkContainers({ spec }: Pod): void {
  if (!spec?.containers?.length) throw new Error('spec.containers: Required value')
  const names = new Set<string>()
  for (const [field, list] of Object.entries({ initContainers: spec.initContainers ?? [], containers: spec.containers })) {
    for (const [index, { name, image }] of list.entries()) {
      const at = `spec.${field}[${index}]`
      if (!name) throw new Error(`${at}.name: Required value`)
      if (!image) throw new Error(`${at}.image: Required value`)
      if (names.has(name)) throw new Error(`${at}.name: Duplicate value: "${name}"`)
      names.add(name)
    }
  }
}
