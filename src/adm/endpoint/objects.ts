/** The ConfigMap that publishes the EndpointConfiguration to joining nodes, and the RBAC objects of the endpoint's components. */
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import type { UnknownObject } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { virtualIpLease } from '../../lb/virtual-ip/lease.js'
import { bootstrappers, group, head, published, type Subject } from '../../manifests/bootstrap-objects.js'
import { parseStoredConfig } from '../config/stored.js'
import { type EndpointConfiguration, endpointApiVersion, endpointKind } from './configuration.js'

const rbac = 'rbac.authorization.k8s.io'
const configName = 'quorate-endpoint'
const controllerManager: Subject = { apiGroup: rbac, kind: 'User', name: 'system:kube-controller-manager' }

export function endpointObjects(configuration: EndpointConfiguration): UnknownObject[] {
  const document = writeYaml({ apiVersion: endpointApiVersion, kind: endpointKind, ...configuration })
  return [
    ...published('quorate:endpoint-config', {
      object: { ...head('v1', 'ConfigMap', configName, 'kube-system'), data: { [endpointKind]: document } },
      to: [group('system:nodes'), group(bootstrappers)],
    }),
    // The load balancers discover the API servers from EndpointSlices.
    ...granted('quorate:api-servers', 'default', group('system:nodes'), {
      apiGroups: ['discovery.k8s.io'],
      resources: ['endpointslices'],
      verbs: ['list', 'watch'],
    }),
    ...virtualIpObjects(configuration),
  ]
}

/** Returns the RBAC objects that let a node hold the virtual IP, if the cluster has one. */
export function virtualIpObjects({ virtualIP }: EndpointConfiguration): UnknownObject[] {
  if (!virtualIP) return []
  return granted('quorate:virtual-ip', virtualIpLease.namespace, controllerManager, {
    apiGroups: ['coordination.k8s.io'],
    resources: ['leases'],
    verbs: ['get', 'update'],
    resourceNames: [virtualIpLease.name],
  })
}

/** Returns a Role with one rule, and its RoleBinding. */
export function granted(name: string, namespace: string, subject: Subject, rule: Readonly<Record<string, unknown>>): UnknownObject[] {
  return [
    { ...head(`${rbac}/v1`, 'Role', name, namespace), rules: [rule] },
    {
      ...head(`${rbac}/v1`, 'RoleBinding', name, namespace),
      roleRef: { apiGroup: rbac, kind: 'Role', name },
      subjects: [subject],
    },
  ]
}

/** Returns an empty configuration if the cluster has none, for example because kubeadm created it. */
export async function readEndpointConfiguration(client: Client): Promise<EndpointConfiguration> {
  try {
    const { data } = await client.resource<ConfigMap>(resources.configMaps).get('kube-system', configName)
    const document = parseStoredConfig(data?.[endpointKind] ?? '{}', `ConfigMap kube-system/${configName}`, endpointKind)
    const { apiVersion: _apiVersion, kind: _kind, ...configuration } = document
    return configuration
  } catch (error) {
    if (hasReason(error, 'NotFound') || hasReason(error, 'Forbidden')) return {}
    throw error
  }
}
