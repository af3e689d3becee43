/** Reads a kind configuration file (kind.x-k8s.io/v1alpha4). Like kind, it rejects a field that the format does not have. */
import { isStringInShape, type Shape, shaped } from '../../../api/codec/config-shape.js'
import { parseYamlFile } from '../../../api/codec/yaml/yaml-file.js'
import { QuorateError } from '../../../base/errors.js'
import { isRecord } from '../../../base/record.js'
import { escapeLine } from '../../../base/terminal-text.js'
import { inputBudget } from '../../../base/node/heap.js'

export interface KindConfig extends Patched {
  readonly name?: string
  readonly nodes?: readonly KindNode[]
  readonly networking?: KindNetworking
  readonly featureGates?: Readonly<Record<string, boolean>>
  readonly runtimeConfig?: Readonly<Record<string, string>>
  readonly containerdConfigPatches?: readonly string[]
  readonly containerdConfigPatchesJSON6902?: readonly string[]
}

export interface Patched {
  readonly kubeadmConfigPatches?: readonly string[]
  readonly kubeadmConfigPatchesJSON6902?: readonly unknown[]
}

export interface KindNode extends Patched {
  readonly role?: string
  readonly image?: string
  readonly labels?: Readonly<Record<string, string>>
  readonly extraMounts?: readonly KindMount[]
  readonly extraPortMappings?: readonly KindPortMapping[]
}

export interface KindMount {
  readonly containerPath?: string
  readonly hostPath?: string
  readonly readOnly?: boolean
  readonly selinuxRelabel?: boolean
  readonly propagation?: string
}

export interface KindPortMapping {
  readonly containerPort?: number
  readonly hostPort?: number
  readonly listenAddress?: string
  readonly protocol?: string
}

export interface KindNetworking {
  readonly ipFamily?: string
  readonly apiServerPort?: number
  readonly apiServerAddress?: string
  readonly podSubnet?: string
  readonly serviceSubnet?: string
  readonly disableDefaultCNI?: boolean
  readonly kubeProxyMode?: string
  readonly dnsSearch?: readonly string[]
}

const apiVersion = 'kind.x-k8s.io/v1alpha4'
const strings: Shape = { list: 'string' }
const patches = { kubeadmConfigPatches: strings, kubeadmConfigPatchesJSON6902: { list: 'any' } } as const

const nodeShape: Shape = {
  fields: {
    role: 'string',
    image: 'string',
    labels: { map: 'string' },
    extraMounts: {
      list: {
        fields: { containerPath: 'string', hostPath: 'string', readOnly: 'boolean', selinuxRelabel: 'boolean', propagation: 'string' },
      },
    },
    extraPortMappings: { list: { fields: { containerPort: 'integer', hostPort: 'integer', listenAddress: 'string', protocol: 'string' } } },
    ...patches,
  },
}

const shape: Shape = {
  fields: {
    kind: 'string',
    apiVersion: 'string',
    name: 'string',
    nodes: { list: nodeShape },
    networking: {
      fields: {
        ipFamily: 'string',
        apiServerPort: 'integer',
        apiServerAddress: 'string',
        podSubnet: 'string',
        serviceSubnet: 'string',
        disableDefaultCNI: 'boolean',
        kubeProxyMode: 'string',
        dnsSearch: strings,
      },
    },
    featureGates: { map: 'boolean' },
    runtimeConfig: { map: 'string' },
    ...patches,
    containerdConfigPatches: strings,
    containerdConfigPatchesJSON6902: strings,
  },
}

/** Throws QuorateError BadConfig, or an error of `parseYamlFile`. */
export function parseKindConfig(text: string, source: string): KindConfig {
  // kind reads `true` and `1.10` as strings where it expects one, such as in a label.
  const document = parseYamlFile(text, source, { ...inputBudget(source), isVerbatim: ({ path }) => isStringInShape(shape, path) })
  if (!isRecord(document) || document.kind !== 'Cluster' || document.apiVersion !== apiVersion)
    throw new QuorateError('BadConfig', `${source} is not a kind configuration file`, {
      remedy: `The file must have \`kind: Cluster\` and \`apiVersion: ${apiVersion}\`. Pass a kubeadm configuration to \`quorate init --config\`.`,
    })
  const { value, errors, unknown } = shaped(shape, document)
  const messages = [...errors, ...unknown].map(({ path, detail }) => `${path}: ${detail}`)
  if (messages.length > 0) throw invalidConfig(source, messages)
  return withoutNulls(value) as KindConfig
}

/** A field without a value counts as absent, as it does in kind. Only an empty label keeps its place. */
function withoutNulls(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) return value.flatMap((item) => (item === null ? [] : [withoutNulls(item)]))
  if (!isRecord(value)) return value
  const entries = Object.entries(value).flatMap(([name, member]): [string, unknown][] => {
    if (member !== null) return [[name, withoutNulls(member, name)]]
    return key === 'labels' ? [[name, '']] : []
  })
  return Object.fromEntries(entries)
}

export function invalidConfig(source: string, errors: readonly string[]): QuorateError {
  return new QuorateError('BadConfig', `the configuration in ${source} is not valid:\n  ${errors.map(escapeLine).join('\n  ')}`, {
    remedy: 'Correct these fields and try again.',
  })
}
