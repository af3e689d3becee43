/**
 * Reads whether a cluster uses the built-in pod network, and with which backend. The DaemonSet is the only record of both, because
 * administrators edit and delete it by hand. A cluster of compact nodes has none, and stores the backend in the network's ConfigMap.
 */
import type { KubeObject, UnknownObject } from '../../api/object.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { DaemonSet } from '../../api/types/apps-v1.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { QuorateError } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { bootstrappers, group } from '../../manifests/bootstrap-objects.js'
import { backendArgument, networkName } from '../../network/manifests.js'
import { type Backend, backends, isBackend } from '../../network/routes/plan.js'
import { granted } from '../endpoint/objects.js'

/** Returns the RBAC objects that let a joining node call `hasBuiltInNetwork`. */
export function networkReaderObjects(): UnknownObject[] {
  const rule = { apiGroups: ['apps'], resources: ['daemonsets'], verbs: ['get'], resourceNames: [networkName] }
  return granted('quorate:pod-network', 'kube-system', group(bootstrappers), rule)
}

/** Returns undefined if the client lacks the permission, as a joining node does in a cluster from kubeadm or an earlier release. */
export async function hasBuiltInNetwork(client: Client): Promise<boolean | undefined> {
  try {
    await client.resource(resources.daemonSets).get('kube-system', networkName)
    return true
  } catch (error) {
    if (hasReason(error, 'NotFound')) return false
    if (hasReason(error, 'Forbidden')) return undefined
    throw error
  }
}

/** Returns undefined if the built-in pod network is not installed. Throws BadConfig if the DaemonSet names an unknown backend. */
export async function installedBackend(client: Client): Promise<Backend | undefined> {
  const daemonSet = await ignoreNotFound(client.resource<DaemonSet>(resources.daemonSets).get('kube-system', networkName))
  if (!daemonSet) return storedBackend(client)
  const backend = backendArgument(daemonSet)
  if (isBackend(backend)) return backend
  throw new QuorateError('BadConfig', `cannot keep the backend of DaemonSet kube-system/${networkName}: unknown backend "${backend}"`, {
    remedy: `Run "kubectl edit -n kube-system daemonset/${networkName}", set --backend to one of ${backends.join(', ')}, and try again.`,
  })
}

/** Returns the network's objects for a cluster of compact nodes. */
export function withStoredBackend(objects: readonly KubeObject[], backend: Backend): KubeObject[] {
  return objects.map((object) => (object.kind === 'ConfigMap' ? { ...object, data: { backend } } : object))
}

async function storedBackend(client: Client): Promise<Backend | undefined> {
  const configMap = await ignoreNotFound(client.resource<ConfigMap>(resources.configMaps).get('kube-system', networkName))
  const backend = configMap?.data?.backend
  return isBackend(backend) ? backend : undefined
}
