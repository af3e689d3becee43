/** Builds a command's configuration from a configuration file and flags. Flags override the file. */
import { isRecord } from '../../base/record.js'
import type { Warning } from '../../base/warning.js'
import type { FieldError } from '../../api/status.js'
import { withDefaultMode } from '../../proxy/config.js'
import { defaultCluster, defaultInit, defaultJoin, defaultReset, type MachineFacts } from './defaults.js'
import { badConfig, type Documents, fieldErrorText, readDocuments } from './documents.js'
import type { ClusterConfiguration, InitConfiguration, JoinConfiguration, ResetConfiguration } from './types.js'
import { type EndpointConfiguration, validateEndpointConfiguration, withEndpoint } from '../endpoint/configuration.js'
import { clusterDocumentWarnings, ignoredFieldWarnings } from './ignored-fields.js'
import { type NetworkConfiguration, validateNetwork, networkKind } from './network.js'
import { validateCluster, validateInit, validateJoin } from './validation.js'

export interface LoadedInit {
  readonly init: InitConfiguration
  readonly cluster: ClusterConfiguration
  readonly kubelet?: Record<string, unknown>
  readonly kubeProxy?: Record<string, unknown>
  readonly endpoint: EndpointConfiguration
  readonly network: NetworkConfiguration
  readonly warnings: readonly Warning[]
}

interface Headed {
  readonly apiVersion?: string
  readonly kind?: string
}

export interface ConfigSource {
  /** The contents of the --config file. */
  readonly text?: string
  /** The name of the source in messages. */
  readonly name: string
  /** The values of flags, as partial documents that override the file's. */
  readonly overrides?: {
    readonly init?: Record<string, unknown>
    readonly cluster?: Record<string, unknown>
    readonly join?: Record<string, unknown>
    readonly endpoint?: Record<string, unknown>
    readonly network?: Record<string, unknown>
  }
}

/** Throws QuorateError BadConfig with all validation errors. */
export function loadInit(source: ConfigSource, facts: MachineFacts): LoadedInit {
  const documents = read(source)
  const { InitConfiguration: init, ClusterConfiguration: cluster } = documents.kubeadm
  if (!init && !cluster && !documents.endpoint && !documents.network) assertGiven(source, 'InitConfiguration or ClusterConfiguration')
  const {
    apiVersion: _,
    kind: __,
    ...endpoint
  } = mergeOverrides(documents.endpoint, source.overrides?.endpoint) as EndpointConfiguration & Headed
  const completed = defaultInit(mergeOverrides(init, source.overrides?.init), facts)
  const given = defaultCluster(mergeOverrides(cluster, source.overrides?.cluster))
  const network: NetworkConfiguration = mergeOverrides(documents.network, source.overrides?.network)
  const loaded = { endpoint, network, init: completed, cluster: withEndpoint(given, endpoint, completed.localAPIEndpoint) }
  throwIfInvalid(source, [
    ...named('InitConfiguration', validateInit(loaded.init)),
    ...named('ClusterConfiguration', validateCluster(loaded.cluster)),
    ...named('EndpointConfiguration', validateEndpointConfiguration(endpoint, loaded.cluster, loaded.init.localAPIEndpoint)),
    ...named(networkKind, validateNetwork(network)),
  ])
  const { kubelet, kubeProxy } = documents
  const warnings = [
    ...documents.warnings,
    ...ignoredFieldWarnings('InitConfiguration', init),
    ...ignoredFieldWarnings('ClusterConfiguration', cluster),
  ]
  return { ...loaded, ...(kubelet ? { kubelet } : {}), ...(kubeProxy ? { kubeProxy: withDefaultMode(kubeProxy) } : {}), warnings }
}

export function loadJoin(source: ConfigSource, facts: MachineFacts): { join: JoinConfiguration; warnings: readonly Warning[] } {
  const documents = read(source)
  if (!documents.kubeadm.JoinConfiguration) assertGiven(source, 'JoinConfiguration')
  const join = defaultJoin(mergeOverrides(documents.kubeadm.JoinConfiguration, source.overrides?.join), facts)
  throwIfInvalid(source, named('JoinConfiguration', validateJoin(join)))
  return {
    join,
    warnings: [...documents.warnings, ...ignoredFieldWarnings('JoinConfiguration', join), ...clusterDocumentWarnings(documents)],
  }
}

/** Applies defaults to every document in a file, and validates the result. */
export function validateAll(text: string, name: string, facts: MachineFacts): { warnings: readonly Warning[] } {
  const { kubeadm, kubelet, kubeProxy, endpoint, network, warnings } = readDocuments(text, name, { strict: true })
  if (!kubelet && !kubeProxy && !endpoint && !network && Object.keys(kubeadm).length === 0)
    throw badConfig(name, ['no document with kind and apiVersion found'])
  const errors = [
    ...(kubeadm.InitConfiguration ? named('InitConfiguration', validateInit(defaultInit(kubeadm.InitConfiguration, facts))) : []),
    ...(kubeadm.ClusterConfiguration ? named('ClusterConfiguration', validateCluster(defaultCluster(kubeadm.ClusterConfiguration))) : []),
    ...(kubeadm.JoinConfiguration ? named('JoinConfiguration', validateJoin(defaultJoin(kubeadm.JoinConfiguration, facts))) : []),
    ...named('EndpointConfiguration', validateEndpoint(endpoint ?? {}, kubeadm, facts)),
    ...named(networkKind, validateNetwork(network ?? {})),
  ]
  throwIfInvalid({ name }, errors)
  return { warnings }
}

function validateEndpoint(endpoint: EndpointConfiguration, kubeadm: Documents['kubeadm'], facts: MachineFacts): FieldError[] {
  const { localAPIEndpoint } = defaultInit(kubeadm.InitConfiguration, facts)
  return validateEndpointConfiguration(endpoint, defaultCluster(kubeadm.ClusterConfiguration), localAPIEndpoint)
}

export function loadReset(source: ConfigSource): { reset: ResetConfiguration; warnings: readonly Warning[] } {
  const { kubeadm, warnings } = read(source)
  const { ResetConfiguration: reset } = kubeadm
  if (!reset) assertGiven(source, 'ResetConfiguration')
  return { reset: defaultReset(reset), warnings }
}

export type NodeConfigKind = 'InitConfiguration' | 'JoinConfiguration' | 'ResetConfiguration'

/** Returns whether the file's document of this kind chooses a container runtime. */
export function namesCriSocket(source: ConfigSource, kind: NodeConfigKind): boolean {
  const document = read(source).kubeadm[kind]
  const holder = kind === 'ResetConfiguration' ? document : document?.nodeRegistration
  return isRecord(holder) && Boolean(holder.criSocket)
}

/** Rejects a file that is meant for another command. Otherwise, the command would silently use the defaults. */
function assertGiven({ text, name }: ConfigSource, kinds: string): void {
  if (text !== undefined) throw badConfig(name, [`no ${kinds} document found`])
}

function read({ text, name }: ConfigSource): Documents {
  return text === undefined ? { kubeadm: {}, warnings: [] } : readDocuments(text, name)
}

function named(kind: string, errors: readonly FieldError[]): string[] {
  return errors.map((error) => `${kind}: ${fieldErrorText(error)}`)
}

function throwIfInvalid({ name }: ConfigSource, errors: readonly string[]): void {
  if (errors.length > 0) throw badConfig(name, errors)
}

/** Merges objects recursively. Any other value in `top` replaces the one in `base`. */
function mergeOverrides(base: Record<string, unknown> | undefined, top: Record<string, unknown> | undefined): Record<string, unknown> {
  const result: Record<string, unknown> = { ...base }
  for (const [name, value] of Object.entries(top ?? {})) {
    const below = result[name]
    result[name] = isRecord(below) && isRecord(value) ? mergeOverrides(below, value) : value
  }
  return result
}
