/** Reads the --config file of `upgrade`: an UpgradeConfiguration with timeouts and flags, and a changed configuration of the cluster. */
import { isRecord } from '../../base/record.js'
import { type Warning, warning } from '../../base/warning.js'
import { defaultCluster } from '../config/defaults.js'
import { badConfig, type Documents, readDocuments } from '../config/documents.js'
import { clusterDocumentWarnings, ignoredFieldWarnings } from '../config/ignored-fields.js'
import { networkKind } from '../config/network.js'
import type { ApiEndpoint, ClusterConfiguration, Timeouts } from '../config/types.js'
import type { EndpointConfiguration } from '../endpoint/configuration.js'

/** The documents that replace the cluster's own. */
export interface GivenConfiguration {
  readonly source: string
  readonly cluster?: ClusterConfiguration
  readonly endpoint?: EndpointConfiguration
  /** The address in an InitConfiguration, which cannot change. */
  readonly localAPIEndpoint?: Partial<ApiEndpoint>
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
  const { UpgradeConfiguration, ClusterConfiguration: cluster, ...others } = documents.kubeadm
  const hasConfiguration = cluster !== undefined || documents.endpoint !== undefined
  if (!UpgradeConfiguration && !hasConfiguration)
    throw badConfig(source, ['no UpgradeConfiguration, ClusterConfiguration or EndpointConfiguration document found'])
  const document = UpgradeConfiguration ?? {}
  const unused = [...Object.keys(others), ...(documents.network ? [networkKind] : [])]
  for (const line of [
    ...documents.warnings,
    ...ignoredFieldWarnings('UpgradeConfiguration', document),
    ...clusterDocumentWarnings({ ...documents, kubeadm: others }),
    ...unused.map((kind) => warning(`the file's ${kind} has no effect on an upgrade`, { sameAs: 'kubeadm' })),
  ])
    warn(line)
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

function givenConfiguration({ kubeadm, endpoint }: Documents, source: string): GivenConfiguration {
  const { apiVersion: _apiVersion, kind: _kind, ...endpointFields } = endpoint ?? {}
  const localAPIEndpoint = kubeadm.InitConfiguration?.localAPIEndpoint
  return {
    source,
    ...(kubeadm.ClusterConfiguration ? { cluster: defaultCluster(kubeadm.ClusterConfiguration) } : {}),
    ...(endpoint ? { endpoint: endpointFields } : {}),
    ...(isRecord(localAPIEndpoint) ? { localAPIEndpoint } : {}),
  }
}
