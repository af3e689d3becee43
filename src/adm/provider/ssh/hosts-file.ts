/**
 * Reads hosts.yaml, which lists the hosts of a cluster and their SSH settings. Any other documents in it are the kubeadm configuration for
 * `init`.
 */
import { isIP } from 'node:net'
import { isStringInShape, type Shape, validateShape } from '../../../api/codec/config-shape.js'
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import { parseYamlDocuments } from '../../../api/codec/yaml/yaml-file.js'
import { isRecord } from '../../../base/record.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { fieldErrorText, isStringInDocument, readDocuments } from '../../config/documents.js'

export interface HostEntry {
  readonly name: string
  /** The address at which ssh and the other hosts reach this host. */
  readonly address: string
}

export interface SshSettings {
  readonly user?: string
  readonly port?: number
  readonly identityFile?: string
  /** Options from ssh_config(5), such as { StrictHostKeyChecking: accept-new }. */
  readonly options?: Readonly<Record<string, string>>
}

export interface HostsFile {
  readonly ssh: SshSettings
  /** A tarball on this machine or another npm package spec, which hosts install instead of the running copy of Quorate. */
  readonly package?: string
  readonly controlPlanes: readonly HostEntry[]
  readonly workers: readonly HostEntry[]
  /**
   * Maps local files to their paths on each control plane host. They are copied first, for example to provide etcd certificates or a custom
   * CA.
   */
  readonly files: Readonly<Record<string, string>>
  /** The documents for `init --config`, or an empty string. */
  readonly config: string
}

const apiVersion = 'quorate.dev/v1alpha1'
const kind = 'Hosts'
const entries: Shape = { list: { fields: { name: 'string', address: 'string' } } }
const shape: Shape = {
  fields: {
    apiVersion: 'string',
    kind: 'string',
    package: 'string',
    controlPlanes: entries,
    workers: entries,
    files: { map: 'string' },
    ssh: { fields: { user: 'string', port: 'integer', identityFile: 'string', options: { map: 'string' } } },
  },
}
const namePattern = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/

/** Throws QuorateError BadConfig with all validation errors. */
export function readHostsFile(text: string, source: string): HostsFile {
  const values = documentsOf(text, source)
  const [hosts, another] = values.filter(isHosts)
  if (hosts?.apiVersion !== apiVersion) throw bad(source, [`no document with kind ${kind} and apiVersion ${apiVersion} found`])
  if (another) throw bad(source, [`found more than one document of kind ${kind} (list all hosts in one document)`])
  const misshapen = validateShape(shape, hosts)
  if (misshapen.length > 0) throw bad(source, misshapen.map(fieldErrorText))
  const { ssh = {}, controlPlanes = [], workers = [], files = {}, package: spec } = withoutNulls(hosts) as Partial<HostsFile>
  const config = values
    .filter((value) => value !== hosts)
    .map((value) => writeYaml(value))
    .join('---\n')
  const errors = [...validateHosts([...controlPlanes, ...workers]), ...validateSharedEndpoint(controlPlanes, config, source)]
  if (controlPlanes.length === 0) errors.push('controlPlanes: must list at least one host')
  if (errors.length > 0) throw bad(source, errors)
  return { ssh, controlPlanes, workers, files, config, ...(spec ? { package: spec } : {}) }
}

function isHosts(document: unknown): document is Record<string, unknown> {
  return isRecord(document) && document.kind === kind
}

function documentsOf(text: string, source: string): unknown[] {
  try {
    return parseYamlDocuments(text, source, {
      isString: isStringInDocument,
      // A host may be named `no` or `1.10`, and ssh options are words such as `yes` and `10`.
      isVerbatim: ({ document, path }) => isHosts(document) && isStringInShape(shape, path),
    })
  } catch (error) {
    throw bad(source, [messageOf(error)])
  }
}

/** A key without a value counts as absent. An empty list item becomes an empty host, which validation reports. */
function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutNulls(item ?? {}))
  if (!isRecord(value)) return value
  return Object.fromEntries(Object.entries(value).flatMap(([key, member]) => (member === null ? [] : [[key, withoutNulls(member)]])))
}

function validateHosts(hosts: readonly HostEntry[]): string[] {
  const errors = hosts.flatMap(({ name, address }) => [
    ...(namePattern.test(name ?? '') ? [] : [`${JSON.stringify(name ?? '')} is not a valid node name`]),
    ...(isIP(address ?? '') ? [] : [`${name}: ${JSON.stringify(address ?? '')} is not a valid IP address`]),
  ])
  const doubled = (values: readonly string[]) => values.filter((value, at) => values.indexOf(value) !== at)
  return [...errors, ...doubled(hosts.flatMap(({ name, address }) => [name, address])).map((value) => `${value} is listed more than once`)]
}

function validateSharedEndpoint(controlPlanes: readonly HostEntry[], config: string, source: string): string[] {
  const { kubeadm, endpoint } = readDocuments(config, source)
  if (controlPlanes.length < 2 || kubeadm.ClusterConfiguration?.controlPlaneEndpoint || endpoint?.virtualIP) return []
  return [
    'multiple control plane nodes require a shared endpoint: set virtualIP in an EndpointConfiguration document, or set controlPlaneEndpoint in ClusterConfiguration to the address of a load balancer',
  ]
}

function bad(source: string, errors: readonly string[]): QuorateError {
  return new QuorateError('BadConfig', `${source} is not valid:\n  ${errors.join('\n  ')}`, {
    remedy: 'Run "quorate provider ssh --example" to print an example file.',
  })
}

export const exampleHostsFile = `apiVersion: ${apiVersion}
kind: ${kind}
ssh: { user: root, identityFile: ~/.ssh/id_ed25519 }
controlPlanes:
- { name: cp-1, address: 10.0.0.11 }
- { name: cp-2, address: 10.0.0.12 }
- { name: cp-3, address: 10.0.0.13 }
workers:
- { name: worker-1, address: 10.0.0.21 }
---
apiVersion: ${apiVersion}
kind: EndpointConfiguration
virtualIP: 10.0.0.5
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
networking: { podSubnet: 10.244.0.0/16 }
`
