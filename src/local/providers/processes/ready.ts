/**
 * The end of `quorate up`: waits for the API, makes what kubeadm makes in a new cluster, and waits until pods can come and every node is
 * Ready.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isReady } from '../../../api/conditions.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import type { GroupVersionResource, KubeObject } from '../../../api/object.js'
import { hasReason, StatusError } from '../../../api/status.js'
import type { ConfigMap, Node } from '../../../api/types/core-v1.js'
import type { Client, ResourceClient } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { defaultStorageClass } from '../../../controllers/host-path-provisioner/manifests.js'
import { inTreeProvisionerName } from '../../../controllers/host-path-provisioner/objects.js'
import { bootstrapObjects } from '../../../manifests/bootstrap-objects.js'
import { type ClusterState, nodeNames } from '../../home/cluster-state.js'
import { commandOn, type LocalCluster, type LocalContext } from '../../context.js'
import { apiUrl } from './certificates/credentials.js'
import { kubeletConfigText } from './kubelet-config.js'
import { quotedLines } from '../../logs/log-excerpt.js'
import { realNodeObjects } from './real-node.js'
import { metricsReaderRole } from '../../../metrics-server/manifests.js'
import { registryObjects } from '../../config/layout/registries.js'
import type { ClusterSettings } from '../../config/layout/settings.js'

const pollMs = 50

/** Resolves once the API answers through the load balancer and the objects of kubeadm are there. */
export async function makeUsable(context: LocalContext, cluster: LocalCluster, client: Client, signal: AbortSignal): Promise<void> {
  const caPem = readFileSync(join(cluster.paths.pki, 'ca.crt'), 'utf8')
  const objects: KubeObject[] = [
    ...bootstrapObjects({ serverUrl: apiUrl(cluster.state), caPem, kubeletConfig: kubeletConfigText(cluster.state.settings) }),
    ...realNodeObjects(cluster.state),
    defaultStorageClass(inTreeProvisionerName),
    ...addOnObjects(cluster.state.settings),
  ]
  await createObjects(context, client, objects, signal)
}

/** Returns the objects that a cluster of any runtime gets in addition to kubeadm's. */
export function addOnObjects(settings: ClusterSettings | undefined): KubeObject[] {
  return [metricsReaderRole('quorate:metrics-reader'), ...registryObjects(settings)]
}

/** Creates the objects that do not exist yet, and retries until the signal is aborted. */
export async function createObjects(
  context: LocalContext,
  client: Client,
  objects: readonly KubeObject[],
  signal: AbortSignal,
): Promise<void> {
  await Promise.all(objects.map((object) => insist(context, signal, () => createOnce(client, object))))
}

/** Updates the API's address in the cluster-info ConfigMap after the cluster has moved to other ports. */
export async function republishAddress(context: LocalContext, cluster: LocalCluster, client: Client, signal: AbortSignal): Promise<void> {
  const configMaps = client.resource<ConfigMap>(resources.configMaps)
  await insist(context, signal, async () => {
    const { data } = await configMaps.get('kube-public', 'cluster-info')
    const kubeconfig = data?.kubeconfig?.replace(/https:\/\/127\.0\.0\.1:\d+/, apiUrl(cluster.state))
    await configMaps.patch('kube-public', 'cluster-info', { type: 'merge', body: { data: { kubeconfig } } })
  })
}

const plurals: Readonly<Record<string, GroupVersionResource>> = {
  ConfigMap: resources.configMaps,
  ClusterRole: resources.clusterRoles,
  ClusterRoleBinding: resources.clusterRoleBindings,
  Role: resources.roles,
  RoleBinding: resources.roleBindings,
  ServiceAccount: resources.serviceAccounts,
  Service: resources.services,
  Deployment: resources.deployments,
  DaemonSet: resources.daemonSets,
  StorageClass: resources.storageClasses,
}

/** What is there already is the user's: it is left as it is. */
async function createOnce(client: Client, object: KubeObject): Promise<void> {
  const of = client.resource(plurals[object.kind ?? ''] as GroupVersionResource)
  try {
    await of.create(object)
  } catch (error) {
    if (hasReason(error, 'AlreadyExists')) return
    // A Service that is there already is refused for its address, which it has itself, before its name is looked at.
    const { namespace = '', name = '' } = object.metadata
    if (!hasReason(error, 'Invalid') || !(await isThere(of, namespace, name))) throw error
  }
}

async function isThere(of: ResourceClient<KubeObject>, namespace: string, name: string): Promise<boolean> {
  try {
    await of.get(namespace, name)
    return true
  } catch (error) {
    if (hasReason(error, 'NotFound')) return false
    throw error
  }
}

/** Tries until it succeeds, the signal says otherwise, or the server refuses for good. */
async function insist<T>({ clock }: LocalContext, signal: AbortSignal, act: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await act()
    } catch (error) {
      // While a cluster starts, namespaces and roles are still being made: only a refusal of the request itself is final.
      if (error instanceof StatusError && (error.reason === 'Invalid' || error.reason === 'BadRequest')) throw error
      await clock.sleep(pollMs, signal).catch(() => {
        throw new QuorateError('NotReady', `timed out waiting for the API: ${messageOf(error)}`)
      })
    }
  }
}

/** Resolves once pods can be created in the namespace default: the controller-manager has made its service account. */
export async function podsWelcome(context: LocalContext, client: Client, signal: AbortSignal): Promise<void> {
  await insist(context, signal, () => client.resource(resources.serviceAccounts).get('default', 'default'))
}

const controlPlaneLabels = {
  'node-role.kubernetes.io/control-plane': '',
  'node.kubernetes.io/exclude-from-external-load-balancers': '',
}

export interface NodesProgress {
  readonly ready: number
  readonly of: number
  /** Names of those that are not, at most a few. */
  readonly missing: readonly string[]
}

export interface NodesWait {
  readonly signal: AbortSignal
  /** False: only until the control planes have registered. */
  readonly forReady: boolean
  onProgress(progress: NodesProgress): void
}

/** Marks control planes as such when they appear (a kubelet may not give itself these labels), and resolves once all nodes are Ready. */
export async function nodesReady(
  { clock }: LocalContext,
  { state }: LocalCluster,
  client: Client,
  { signal, forReady, onProgress }: NodesWait,
): Promise<void> {
  const waiting = new Set(forReady ? nodeNames(state) : [])
  const of = waiting.size
  const unmarked = new Set(state.controlPlanes.map(({ name }) => name))
  const seen = new Map<string, Node>()
  const see = async (nodes: readonly Node[]): Promise<void> => {
    for (const node of nodes) {
      const { name = '' } = node.metadata
      seen.set(name, node)
      if (unmarked.has(name) && node.metadata.labels?.['node-role.kubernetes.io/control-plane'] === undefined)
        await client.resource<Node>(resources.nodes).patch('', name, { type: 'merge', body: { metadata: { labels: controlPlaneLabels } } })
      // Only now: a patch that failed is tried again.
      unmarked.delete(name)
      if (isReady(node)) waiting.delete(name)
    }
    onProgress({ ready: of - waiting.size, of, missing: [...waiting].slice(0, 5) })
  }
  const done = () => waiting.size === 0 && unmarked.size === 0
  while (!done() && !signal.aborted) {
    try {
      const { items, resourceVersion } = await client.resource<Node>(resources.nodes).list({ signal })
      await see(items)
      if (done()) return
      for await (const events of client.resource<Node>(resources.nodes).watchBatches({ resourceVersion, signal })) {
        await see(events.filter(({ type }) => type !== 'DELETED').map(({ object }) => object))
        if (done()) return
      }
    } catch {
      // A server that goes away while the cluster starts is no reason to give up.
      await clock.sleep(pollMs, signal).catch(() => undefined)
    }
  }
  if (!done()) throw notReady(state, waiting.size > 0 ? waiting : unmarked, seen)
}

function notReady({ name, workers }: ClusterState, waiting: ReadonlySet<string>, seen: ReadonlyMap<string, Node>): QuorateError {
  const [first = 'cp-1'] = waiting
  const kubelet = workers.some((worker) => worker.name === first) ? 'fleet' : `kubelet/${first}`
  const nodes = waiting.size === 1 ? '1 node' : `${waiting.size} nodes`
  const some = [...waiting].slice(0, 5)
  const causes = quotedLines(
    'Last status',
    some.map((node) => `${node}: ${whyNotReady(seen.get(node))}`),
  )
  return new QuorateError(
    'NotReady',
    `timed out waiting for ${nodes} of cluster "${name}" to be Ready: ${some.join(', ')}${waiting.size > 5 ? ', ...' : ''}${causes}`,
    {
      remedy: `The cluster is still running. To find the cause, run \`quorate status ${name}\` and \`${commandOn(name, `logs ${kubelet}`)}\`.`,
    },
  )
}

/** Explains why a node is still being waited for. */
export function whyNotReady(node: Node | undefined): string {
  if (!node) return 'its kubelet has not registered it'
  const condition = node.status?.conditions?.find(({ type, status }) => type === 'Ready' && status !== 'True')
  return condition?.message || 'its kubelet has not reported a current status'
}
