/** Computes and describes the changes of an upgrade on this node, before any of them is made. */
import { isDeepStrictEqual } from 'node:util'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { escapeText } from '../../../base/terminal-text.js'
import { loadBalancerUrl } from '../../endpoint/configuration.js'
import { waitForApi } from '../../machine/wait-for-api.js'
import { recordedConfiguration } from '../../manifests/applied.js'
import { kubeletFlagsPath } from '../../service/kubelet-service.js'
import { assertNoConflicts, type Change, changedKindsLines, keptLines } from '../../upgrade/edits.js'
import { clusterIn } from '../../upgrade/endpoint.js'
import { cannotApply, fixedSettingErrors } from '../../upgrade/fixed-settings.js'
import { type KubeletChange, kubeletChange } from '../../upgrade/kubelet.js'
import { loadBalancerChanges, type ManifestChange, wantedManifests } from '../../upgrade/manifests.js'
import { type NameChange, nameChanges } from '../../upgrade/names.js'
import { digestOf, endpointUrl } from '../../upgrade/progress.js'
import { certificatesOf, ownerOf } from '../init/context.js'
import { addonChanges } from './addon.js'
import type { UpgradeContext } from './context.js'

export interface NodeChanges {
  readonly manifests: readonly ManifestChange[]
  readonly names: readonly NameChange[]
  /** The URL of the control plane endpoint, if this node's kubeconfigs switch to it. */
  readonly serverUrl: string | undefined
}

export interface UpgradeChanges extends NodeChanges {
  readonly kubelet: KubeletChange | undefined
  /** The changes of the kubelet's file, the ConfigMaps and the addons. */
  readonly others: readonly Change[]
}

/** Returns the changes of the phases that run, and throws as `nodeChanges` does. */
export async function upgradeChanges(context: UpgradeContext, runs: (phase: string) => boolean = () => true): Promise<UpgradeChanges> {
  const changes = nodeChanges(context)
  const shared = context.kubeletConfig
  const kubelet = runs('kubelet-config') ? ownKubeletChange(context) : undefined
  const others = [shared ?? [], kubelet ?? [], await addonChanges(context, runs)].flat()
  assertNoConflicts(others)
  return { ...changes, kubelet, others }
}

/** Throws QuorateError BadConfig if the cluster stores no KubeletConfiguration. */
export function ownKubeletChange({ kubeletConfig, cluster, files, init, patches }: UpgradeContext): KubeletChange {
  if (kubeletConfig) return kubeletChange(kubeletConfig, cluster, { files, node: init.nodeRegistration, patches })
  throw new QuorateError('BadConfig', 'cannot upgrade the kubelet: ConfigMap kube-system/kubelet-config has no configuration', {
    remedy: 'On a control plane node, run "quorate init phase upload-config kubelet" with the --config file of the cluster.',
  })
}

/** Throws QuorateError BadConfig if a change cannot be applied, and ManifestConflict if it would overwrite a hand edit. */
export function nodeChanges(context: UpgradeContext): NodeChanges {
  const changes = context.isControlPlane ? controlPlaneChanges(context) : workerChanges(context)
  assertNoConflicts(changes.manifests)
  return changes
}

function controlPlaneChanges(context: UpgradeContext): NodeChanges {
  const { files, changesEtcd, cluster, previous, endpoint = {}, patches } = context
  const owner = ownerOf(context)
  const certificates = certificatesOf(context)
  const etcd = changesEtcd && cluster.etcd.local ? { etcdVersion: context.etcdVersion() } : {}
  const manifests = wantedManifests({ owner, files, previous, endpoint, patches, ...etcd })
  const [etcdBefore, etcdAfter] = [previous, cluster].map(({ etcd: { local } }) => [local?.dataDir, local?.extraArgs, local?.extraEnvs])
  const errors = [
    ...context.rejectedChanges,
    ...fixedSettingErrors({ files, certificates, previous, cluster, endpoint, manifests }),
    ...(changesEtcd || isDeepStrictEqual(etcdBefore, etcdAfter) ? [] : ['etcd.local cannot change with --etcd-upgrade=false']),
  ]
  if (errors.length > 0) throw cannotApply(errors)
  return { manifests, names: nameChanges(certificates, owner, previous), serverUrl: context.firstEndpointUrl }
}

function workerChanges({ files, plan, cluster, rejectedChanges }: UpgradeContext): NodeChanges {
  if (rejectedChanges.length > 0) throw cannotApply(rejectedChanges)
  // A node's own load balancer finds every API server.
  const switches =
    plan.nodes.some(({ needsConfiguration }) => needsConfiguration) && clusterIn(files, 'kubelet')?.server !== loadBalancerUrl
  return { manifests: loadBalancerChanges(files), names: [], serverUrl: switches ? endpointUrl(cluster) : undefined }
}

/** Returns whether this node runs the configuration. It does not if the user has skipped the phase that applies it. */
export function hasConfiguration(context: UpgradeContext): boolean {
  const { files, cluster, isControlPlane } = context
  if (!isControlPlane) return [loadBalancerUrl, endpointUrl(cluster)].includes(clusterIn(files, 'kubelet')?.server)
  const recorded = recordedConfiguration(files)
  return recorded !== undefined && digestOf(recorded) === digestOf(cluster)
}

/** Returns a line for the file's changes, each edit that stays, each changed name and a new endpoint. */
export function changeLines(
  { changedKinds, nodeDocument }: UpgradeContext,
  { manifests, others, names, serverUrl }: UpgradeChanges,
): string[] {
  const listed = (text: string, items: readonly string[]): string[] => (items.length > 0 ? [`${text}: ${items.join(', ')}`] : [])
  const edits = keptLines(manifests)
  return [
    ...changedKindsLines(changedKinds),
    ...edits,
    ...(edits.length > 0 ? ['The configuration does not have these edits, so a node that joins does not get them'] : []),
    ...keptLines(others),
    ...listed(`Keeping the flags that only "${kubeletFlagsPath}" has`, nodeDocument?.keptFlags ?? []),
    ...names.flatMap(({ spec, added, removed, kept }) => [
      ...listed(`Adding to the ${spec.name} certificate`, added),
      ...listed(`Removing from the ${spec.name} certificate`, removed),
      ...listed(`Keeping the names that only the ${spec.name} certificate has`, kept),
    ]),
    ...(serverUrl ? [`Switching to the control plane endpoint ${serverUrl}`] : []),
  ].map((line) => escapeText(`[upgrade/config] ${line}`))
}

/** Waits until the endpoint leads to a ready API server with a certificate of this cluster's CA. */
export async function waitForNewEndpoint({ clock, init, service }: UpgradeContext, url: string, caPem: string): Promise<void> {
  try {
    await waitForApi({ url, caPem, timeout: init.timeouts.kubernetesAPICall, clock, logs: service.logs })
  } catch (error) {
    throw new QuorateError('EndpointUnreachable', `cannot reach the API server at ${url}: ${messageOf(error)}`, {
      remedy: 'Check that the endpoint leads from this host to the control plane node, then run the command again.',
      cause: error,
    })
  }
}
