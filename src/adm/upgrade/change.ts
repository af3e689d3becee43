/** Decides which configuration an upgrade applies, and what the node had before. It reads the cluster and changes nothing. */
import { isDeepStrictEqual } from 'node:util'
import { ignoreNotFound } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { gitVersion, kubernetesVersion } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { head } from '../../manifests/bootstrap-objects.js'
import { portOf } from '../certs/specs.js'
import { defaultBindPort, defaultCluster } from '../config/defaults.js'
import { badConfig, fieldErrorText, readDocuments } from '../config/documents.js'
import { parseStoredConfig } from '../config/stored.js'
import type { ApiEndpoint, ClusterConfiguration } from '../config/types.js'
import { validateCluster } from '../config/validation.js'
import { type EndpointConfiguration, validateEndpointConfiguration, withEndpoint } from '../endpoint/configuration.js'
import { readEndpointConfiguration } from '../endpoint/objects.js'
import type { NodeFiles } from '../machine/node-files.js'
import { recordedConfiguration } from '../manifests/applied.js'
import { ensureObjects } from '../objects/ensure.js'
import { clusterConfigurationText, readClusterConfiguration } from '../objects/kubeadm-config.js'
import type { GivenConfiguration } from './configuration.js'
import { clusterIn, endpointChange, readPublishedUrl } from './endpoint.js'
import { cannotChange } from './fixed-settings.js'
import type { UpgradePlan } from './plan.js'
import { type ConfigurationChange, digestOf, withConfigurationChange } from './progress.js'
import { compareVersions, parseVersion } from './versions.js'

/** Holds the configuration that --config replaced, for the nodes of earlier releases, which have no record of their own. */
const earlierConfigName = 'quorate-earlier-config'

export interface NodeChange extends ConfigurationChange {
  readonly endpoint: EndpointConfiguration
  readonly plan: UpgradePlan
  /** The changes that cannot be applied, as far as they are known without the manifests. */
  readonly rejectedChanges: readonly string[]
}

export interface ChangeRequest {
  readonly client: Client
  readonly files: NodeFiles
  readonly plan: UpgradePlan
  /** The endpoint of this node's API server. Undefined on a worker, and on a host that is no node. */
  readonly local: ApiEndpoint | undefined
  readonly given?: GivenConfiguration | undefined
  /** False for `upgrade node` and on a worker, which do not store the configuration in the cluster. */
  readonly changesCluster: boolean
}

/** Throws QuorateError BadConfig if the configuration is invalid, and BadUsage if only `upgrade apply` can apply it. */
export async function readChange({ client, files, plan, local, given, changesCluster }: ChangeRequest): Promise<NodeChange> {
  const [stored, storedEndpoint] = await Promise.all([readClusterConfiguration(client), readEndpointConfiguration(client)])
  const endpoint = given?.endpoint ?? storedEndpoint
  const server = local ?? { advertiseAddress: '', bindPort: portOf(stored.controlPlaneEndpoint ?? '') ?? defaultBindPort }
  const cluster = { ...withEndpoint(given?.cluster ?? stored, endpoint, server), kubernetesVersion }
  const isStored =
    digestOf(cluster) === digestOf(withEndpoint(stored, storedEndpoint, server)) && isDeepStrictEqual(endpoint, storedEndpoint)
  if (!isStored && !changesCluster) throw needsApply("change the cluster's configuration")
  if (!local) {
    const change = { previous: stored, cluster }
    return { ...change, endpoint, plan: withConfigurationChange(plan, change), rejectedChanges: [] }
  }
  assertValid(cluster, endpoint, local, given?.cluster ? given.source : 'ConfigMap kube-system/kubeadm-config')
  const recorded = recordedConfiguration(files)
  const { firstUrl, error } = endpointChange({
    cluster,
    recorded,
    local,
    publishedUrl: await readPublishedUrl(client),
    adminUrl: clusterIn(files, 'admin')?.server,
    controlPlaneCount: plan.nodes.filter(({ role }) => role === 'control-plane').length,
  })
  if (firstUrl && !changesCluster) throw needsApply('add a control plane endpoint')
  const previous = recorded ?? (await readEarlierConfiguration(client)) ?? stored
  const change = { previous, cluster, firstEndpointUrl: firstUrl }
  const rejectedChanges = [...(error ? [error] : []), ...localEndpointErrors(local, given), ...versionErrors(stored, given)]
  return { ...change, endpoint, plan: withConfigurationChange(plan, change), rejectedChanges }
}

function needsApply(task: string): QuorateError {
  return new QuorateError('BadUsage', `only "upgrade apply" on a control plane node can ${task}`, {
    remedy: 'Run "quorate upgrade apply" there first, with your --config file if you have one.',
  })
}

function assertValid(cluster: ClusterConfiguration, endpoint: EndpointConfiguration, local: ApiEndpoint, source: string): void {
  // Nothing checks an edit of the ConfigMap, and a misspelled field would have no effect.
  readDocuments(clusterConfigurationText(cluster), source, { strict: true })
  const errors = [...validateCluster(cluster), ...validateEndpointConfiguration(endpoint, cluster, local)]
  if (errors.length > 0) throw badConfig(source, errors.map(fieldErrorText))
}

function localEndpointErrors(local: ApiEndpoint, given: GivenConfiguration | undefined): string[] {
  return (['advertiseAddress', 'bindPort'] as const).flatMap((field) => {
    const wanted = given?.localAPIEndpoint?.[field]
    const isSame = !wanted || wanted === local[field] || wanted === '0.0.0.0' || wanted === '::'
    return isSame ? [] : [cannotChange(`localAPIEndpoint.${field}`, String(local[field]), String(wanted))]
  })
}

/** The file of `init` may still name the version that it installed, but a file cannot ask for a later one than this Quorate provides. */
function versionErrors(stored: ClusterConfiguration, given: GivenConfiguration | undefined): string[] {
  const wanted = given?.cluster?.kubernetesVersion ?? kubernetesVersion
  const [asked, own] = [parseVersion(wanted), parseVersion(kubernetesVersion)]
  return asked && own && compareVersions(asked, own) > 0 && !gitVersion.startsWith(wanted)
    ? [
        `${cannotChange('kubernetesVersion', stored.kubernetesVersion, wanted)}, because the installed Quorate provides ${kubernetesVersion}`,
      ]
    : []
}

/** Stores the configuration of a node without a record, before `upgrade apply` replaces it in the cluster. */
export async function saveEarlierConfiguration(client: Client, previous: ClusterConfiguration): Promise<void> {
  const data = { ClusterConfiguration: clusterConfigurationText(previous) }
  await ensureObjects(client, [{ ...head('v1', 'ConfigMap', earlierConfigName, 'kube-system'), data } as ConfigMap])
}

async function readEarlierConfiguration(client: Client): Promise<ClusterConfiguration | undefined> {
  const found = await ignoreNotFound(client.resource<ConfigMap>(resources.configMaps).get('kube-system', earlierConfigName))
  const source = `ConfigMap kube-system/${earlierConfigName}`
  return found && defaultCluster(parseStoredConfig(found.data?.ClusterConfiguration, source, 'ClusterConfiguration'))
}
