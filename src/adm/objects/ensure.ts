/** Creates or updates objects, so that phases can be run more than once. */
import type { GroupVersionResource, KubeObject } from '../../api/object.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'

const plurals: Readonly<Record<string, GroupVersionResource>> = {
  ConfigMap: resources.configMaps,
  Secret: resources.secrets,
  ServiceAccount: resources.serviceAccounts,
  Service: resources.services,
  Deployment: resources.deployments,
  DaemonSet: resources.daemonSets,
  ClusterRole: resources.clusterRoles,
  ClusterRoleBinding: resources.clusterRoleBindings,
  Role: resources.roles,
  RoleBinding: resources.roleBindings,
}

/** The pods of these kinds depend on the ServiceAccounts, roles and ConfigMaps among the other objects. */
const workloads: readonly (string | undefined)[] = ['Deployment', 'DaemonSet']

/** Creates or updates the objects concurrently, and the workloads after all others. */
export async function ensureObjects(client: Client, objects: readonly KubeObject[]): Promise<void> {
  const ensureAll = (some: readonly KubeObject[]) => Promise.all(some.map((object) => ensureObject(client, object)))
  await ensureAll(objects.filter(({ kind }) => !workloads.includes(kind)))
  await ensureAll(objects.filter(({ kind }) => workloads.includes(kind)))
}

/** Returns the cluster's object that has this object's kind and name, or undefined if there is none. */
export function findObject(client: Client, { kind = '', metadata }: KubeObject): Promise<KubeObject | undefined> {
  return ignoreNotFound(client.resource(plurals[kind] as GroupVersionResource).get(metadata.namespace ?? '', metadata.name ?? ''))
}

async function ensureObject(client: Client, object: KubeObject): Promise<void> {
  const { namespace = '', name = '' } = object.metadata
  const access = client.resource(plurals[object.kind ?? ''] as GroupVersionResource)
  try {
    await access.create(object)
  } catch (error) {
    // An existing Service already holds its cluster IP, so creating it again fails with Invalid instead of AlreadyExists.
    if (!hasReason(error, 'AlreadyExists') && !hasReason(error, 'Invalid')) throw error
    const { metadata } = await access.get(namespace, name).catch((reason: unknown) => {
      throw hasReason(reason, 'NotFound') ? error : reason
    })
    // As in kubeadm, the update is unconditional. A controller that reacts to one attempt would make the next one conflict.
    const { resourceVersion: _, ...unconditional } = { ...metadata, ...object.metadata }
    await access.update({ ...object, metadata: unconditional })
  }
}
