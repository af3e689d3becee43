/** Reads the --config file of `upgrade`: an UpgradeConfiguration with timeouts and flags, and a changed configuration of the cluster. */
import { isRecord } from '../../base/record.js'
import { type Warning, warning } from '../../base/warning.js'
import type { Document } from '../../kubelet/configuration/read.js'
import { withSkippedAddons } from '../config/addons.js'
import { defaultCluster } from '../config/defaults.js'
import { badConfig, type Documents, fieldErrorText, readDocuments } from '../config/documents.js'
import { ignoredFieldWarnings } from '../config/ignored-fields.js'
import { type NetworkConfiguration, networkKind, validateNetwork } from '../config/network.js'
import type { ClusterConfiguration, InitConfiguration, JoinConfiguration, Timeouts } from '../config/types.js'
import type { EndpointConfiguration } from '../endpoint/configuration.js'
import type { NodeDocument } from './node-document.js'

/** The documents that describe the cluster and its nodes. The file of `init` is a valid source. */
export interface GivenConfiguration {
  readonly source: string
  readonly cluster?: ClusterConfiguration | undefined
  readonly endpoint?: EndpointConfiguration | undefined
  readonly kubelet?: Document | undefined
  readonly kubeProxy?: Document | undefined
  readonly network?: NetworkConfiguration | undefined
  readonly nodes?: readonly NodeDocument[]
  /** The phases that the InitConfiguration skips. */
  readonly skippedPhases?: readonly string[]
}

export interface UpgradeSettings {
  readonly kubernetesVersion?: string
  readonly certificateRenewal?: boolean
  readonly etcdUpgrade?: boolean
  readonly dryRun?: boolean
  readonly force?: boolean
  readonly ignorePreflightErrors?: readonly string[]
  readonly skipPhases?: readonly string[]
  readonly printConfig?: boolean
  /** The directory that contains the patches. */
  readonly patches?: string
  readonly timeouts?: Partial<Timeouts>
  readonly configuration?: GivenConfiguration
}

/** Throws QuorateError BadConfig with all validation errors. `warn` receives a line for each part of the file that has no effect. */
export function readUpgradeSettings(
  text: string,
  source: string,
  verb: 'plan' | 'apply' | 'node',
  warn: (line: Warning) => void,
): UpgradeSettings {
  const documents = readDocuments(text, source)
  const { UpgradeConfiguration, ResetConfiguration, ...described } = documents.kubeadm
  const { kubelet, kubeProxy, endpoint, network } = documents
  const hasConfiguration = [...Object.values(described), kubelet, kubeProxy, endpoint, network].some(Boolean)
  if (!UpgradeConfiguration && !hasConfiguration) throw badConfig(source, ['no UpgradeConfiguration or configuration of the cluster found'])
  const errors = validateNetwork(network ?? {})
  if (errors.length > 0)
    throw badConfig(
      source,
      errors.map((error) => `${networkKind}: ${fieldErrorText(error)}`),
    )
  const document = UpgradeConfiguration ?? {}
  for (const line of [...documents.warnings, ...ignoredFieldWarnings('UpgradeConfiguration', document)]) warn(line)
  if (ResetConfiguration)
    warn(warning("the file's ResetConfiguration has no effect on an upgrade", { changesNoResult: 'the document is for another command' }))
  const { timeouts } = document
  const { forceUpgrade, patches, ...given } = isRecord(document[verb]) ? document[verb] : {}
  return {
    ...given,
    ...(forceUpgrade === undefined ? {} : { force: forceUpgrade === true }),
    ...(isRecord(patches) && typeof patches.directory === 'string' ? { patches: patches.directory } : {}),
    ...(isRecord(timeouts) ? { timeouts } : {}),
    ...(hasConfiguration ? { configuration: givenConfiguration(documents, source) } : {}),
  }
}

function givenConfiguration({ kubeadm, endpoint, kubelet, kubeProxy, network }: Documents, source: string): GivenConfiguration {
  const { apiVersion: _apiVersion, kind: _kind, ...endpointFields } = endpoint ?? {}
  const init: Partial<InitConfiguration> | undefined = kubeadm.InitConfiguration
  const join: Partial<JoinConfiguration> | undefined = kubeadm.JoinConfiguration
  const skippedPhases = init?.skipPhases ?? []
  const nodes: NodeDocument[] = []
  if (init) nodes.push({ ...init, kind: 'InitConfiguration', isControlPlane: true })
  if (join) nodes.push({ ...join, ...join.controlPlane, kind: 'JoinConfiguration', isControlPlane: join.controlPlane !== undefined })
  const cluster =
    kubeadm.ClusterConfiguration && withSkippedAddons({ cluster: defaultCluster(kubeadm.ClusterConfiguration), skippedPhases })
  return { source, cluster, endpoint: endpoint && endpointFields, kubelet, kubeProxy, network, nodes, skippedPhases }
}
