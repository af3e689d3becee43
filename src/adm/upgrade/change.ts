/** Decides which configuration an upgrade applies, and what the node had before. It reads the cluster and changes nothing. */
import { isDeepStrictEqual } from 'node:util'
import { ignoreNotFound } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { gitVersion, kubernetesVersion } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { Document } from '../../kubelet/configuration/read.js'
import { head } from '../../manifests/bootstrap-objects.js'
import { portOf } from '../certs/specs.js'
import { defaultBindPort, defaultCluster } from '../config/defaults.js'
import { badConfig, fieldErrorText, readDocuments } from '../config/documents.js'
import { parseStoredConfig } from '../config/stored.js'
import type { ApiEndpoint, ClusterConfiguration } from '../config/types.js'
import { validateCluster } from '../config/validation.js'
import { type EndpointConfiguration, endpointKind, validateEndpointConfiguration, withEndpoint } from '../endpoint/configuration.js'
import { readEndpointConfiguration } from '../endpoint/objects.js'
import { kubeletConfiguration } from '../kubelet/config.js'
import type { InstalledNode } from '../machine/installed.js'
import type { NodeFiles } from '../machine/node-files.js'
import { recordedConfiguration, recordedKubelet } from '../manifests/applied.js'
import { ensureObjects } from '../objects/ensure.js'
import { clusterConfigurationText, readClusterConfiguration } from '../objects/kubeadm-config.js'
import { installedBackend } from '../objects/network-backend.js'
import type { GivenConfiguration } from './configuration.js'
import { clusterIn, endpointChange, readPublishedUrl } from './endpoint.js'
import { cannotChange } from './fixed-settings.js'
import { networkErrors } from './network.js'
import { compareNode, type NodeComparison } from './node-document.js'
import type { UpgradePlan } from './plan.js'
import { type ConfigurationChange, digestOf, withConfigurationChange, withKubeletChange } from './progress.js'
import { readSharedChange, type SharedChange } from './shared-configuration.js'
import { compareVersions, parseVersion } from './versions.js'

/** Holds the configuration that --config replaced, for the nodes of earlier releases, which have no record of their own. */
const earlierConfigName = 'quorate-earlier-config'

export interface NodeChange extends ConfigurationChange {
  readonly endpoint: EndpointConfiguration
  readonly plan: UpgradePlan
  /** The changes that cannot be applied, as far as they are known without the manifests. */
  readonly rejectedChanges: readonly string[]
  readonly given?: GivenConfiguration | undefined
  /** The kinds of the file's documents that differ from the cluster's. */
  readonly changedKinds?: readonly string[]
  /** Undefined if the cluster does not store the configuration. */
  readonly kubeletConfig?: SharedChange | undefined
  /** Set if the file has a KubeProxyConfiguration, and the cluster stores one. */
  readonly proxyConfig?: SharedChange | undefined
  /** Set if the file has a document for this node. */
  readonly nodeDocument?: NodeComparison | undefined
}

export interface ChangeRequest {
  readonly client: Client
  readonly files: NodeFiles
  readonly plan: UpgradePlan
  /** Undefined on a host that is no node. */
  readonly node: InstalledNode | undefined
  readonly given?: GivenConfiguration | undefined
  /** False for `upgrade node` and on a worker, which do not store the configuration in the cluster. */
  readonly changesCluster: boolean
}

/** Throws QuorateError BadConfig if the configuration is invalid, and BadUsage if only `upgrade apply` can apply it. */
export async function readChange(request: ChangeRequest): Promise<NodeChange> {
  const { client, files, node, given, changesCluster } = request
  const change = await readClusterChange(request)
  const { cluster } = change
  // A worker has no permission to read the addons, and its upgrade does not touch them.
  const isWorker = node !== undefined && node.endpoint === undefined
  const { kubeProxy, network } = (isWorker ? undefined : given) ?? {}
  const kubeletConfig = await readSharedChange(client, 'KubeletConfiguration', cluster, given?.kubelet)
  const proxyConfig = kubeProxy && (await readSharedChange(client, 'KubeProxyConfiguration', cluster, kubeProxy))
  const changedKinds = [
    ...change.changedKinds,
    ...(kubeletConfig?.isChanged ? ['KubeletConfiguration'] : []),
    ...(proxyConfig?.isChanged && !cluster.proxy.disabled ? ['KubeProxyConfiguration'] : []),
  ]
  if (changedKinds.length > 0 && !changesCluster) throw needsApply(`change the cluster's ${changedKinds.join(' and ')}`)
  const nodeDocument = node && compareNode(given?.nodes ?? [], { ...node, files, nodes: change.plan.nodes })
  const rejectedChanges = [
    ...change.rejectedChanges,
    ...(nodeDocument?.errors ?? []),
    ...(network ? networkErrors({ cluster, network, skippedPhases: given?.skippedPhases ?? [] }, await installedBackend(client)) : []),
  ]
  const plan = kubeletConfig
    ? withKubeletChange(change.plan, {
        previous: isWorker ? undefined : previousKubelet(node && recordedKubelet(files)?.shared, kubeletConfig, cluster),
        wanted: kubeletConfig.merged,
      })
    : change.plan
  return { ...change, plan, rejectedChanges, given, changedKinds, kubeletConfig, proxyConfig, nodeDocument }
}

function previousKubelet(recorded: Document | undefined, { current }: SharedChange, cluster: ClusterConfiguration): Document {
  return recorded ? kubeletConfiguration(cluster, recorded) : current
}

/** Covers the ClusterConfiguration and the EndpointConfiguration. */
async function readClusterChange({
  client,
  files,
  plan,
  node,
  given,
  changesCluster,
}: ChangeRequest): Promise<NodeChange & { readonly changedKinds: readonly string[] }> {
  const [stored, storedEndpoint] = await Promise.all([readClusterConfiguration(client), readEndpointConfiguration(client)])
  const local = node?.endpoint
  const endpoint = given?.endpoint ?? storedEndpoint
  const server = local ?? { advertiseAddress: '', bindPort: portOf(stored.controlPlaneEndpoint ?? '') ?? defaultBindPort }
  const cluster = { ...withEndpoint(given?.cluster ?? stored, endpoint, server), kubernetesVersion }
  const changedKinds = [
    ...(digestOf(cluster) === digestOf(withEndpoint(stored, endpoint, server)) ? [] : ['ClusterConfiguration']),
    ...(isDeepStrictEqual(endpoint, storedEndpoint) ? [] : [endpointKind]),
  ]
  if (!local) {
    const change = { previous: stored, cluster }
    return { ...change, endpoint, plan: withConfigurationChange(plan, change), rejectedChanges: [], changedKinds }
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
  const rejectedChanges = [...(error ? [error] : []), ...versionErrors(stored, given)]
  return { ...change, endpoint, plan: withConfigurationChange(plan, change), rejectedChanges, changedKinds }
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
