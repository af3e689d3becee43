/** Computes and describes the changes of an upgrade on this node, before any of them is made. */
import { isDeepStrictEqual } from 'node:util'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { escapeText } from '../../../base/terminal-text.js'
import { loadBalancerUrl } from '../../endpoint/configuration.js'
import { waitForApi } from '../../machine/wait-for-api.js'
import { recordedConfiguration } from '../../manifests/applied.js'
import { manifestDiff } from '../../upgrade/diff.js'
import { clusterIn } from '../../upgrade/endpoint.js'
import { fixedSettingErrors } from '../../upgrade/fixed-settings.js'
import { assertNoConflicts, loadBalancerChanges, type ManifestChange, wantedManifests } from '../../upgrade/manifests.js'
import { type NameChange, nameChanges } from '../../upgrade/names.js'
import { digestOf, endpointUrl } from '../../upgrade/progress.js'
import { certificatesOf, ownerOf } from '../init/context.js'
import type { UpgradeContext } from './context.js'

export interface NodeChanges {
  readonly manifests: readonly ManifestChange[]
  readonly names: readonly NameChange[]
  /** The URL of the control plane endpoint, if this node's kubeconfigs switch to it. */
  readonly serverUrl: string | undefined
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
  if (errors.length > 0)
    throw new QuorateError('BadConfig', `cannot apply the configuration, so nothing was changed:\n  ${errors.join('\n  ')}`, {
      remedy:
        'Restore the values in use, in your --config file or with "kubectl edit -n kube-system configmap/kubeadm-config". A file replaces the whole ClusterConfiguration. To finish an interrupted upgrade, pass its --config file again.',
    })
  return { manifests, names: nameChanges(certificates, owner, previous), serverUrl: context.firstEndpointUrl }
}

function workerChanges({ files, plan, cluster }: UpgradeContext): NodeChanges {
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

/** Returns the differences of the manifests, as `diff -u` prints them. */
export function differences({ manifests }: NodeChanges): string {
  return escapeText(manifests.map(manifestDiff).join(''))
}

/** Returns a line for each edit that stays, each changed name and a new endpoint. */
export function changeLines({ manifests, names, serverUrl }: NodeChanges): string[] {
  const listed = (text: string, items: readonly string[]): string[] => (items.length > 0 ? [`${text}: ${items.join(', ')}`] : [])
  const edits = manifests.flatMap(({ path, kept }) => listed(`Keeping the edits of "${path}"`, kept))
  return [
    ...edits,
    ...(edits.length > 0 ? ['The configuration does not have these edits, so a node that joins does not get them'] : []),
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
