import type { GroupVersionResource, KubeObject } from '../../api/object.js'
import { resources } from '../../client/resources.js'
import apiServices from './apiservices.json' with { type: 'json' }
import clusterRoleBindings from './clusterrolebindings.json' with { type: 'json' }
import clusterRoles from './clusterroles.json' with { type: 'json' }
import flowSchemas from './flowschemas.json' with { type: 'json' }
import namespaces from './namespaces.json' with { type: 'json' }
import priorityClasses from './priorityclasses.json' with { type: 'json' }
import priorityLevels from './prioritylevelconfigurations.json' with { type: 'json' }
import roleBindings from './rolebindings.json' with { type: 'json' }
import roles from './roles.json' with { type: 'json' }
import type { FlowSchema, PriorityLevelConfiguration } from '../../api/types/flowcontrol-v1.js'
import type { PolicyRule } from '../../api/types/rbac-v1.js'
import { reconcileBinding, reconcileRole, reconcileSpec } from './reconcile.js'

/** Objects of one resource that every cluster has. */
export interface BootstrapSet {
  readonly resource: GroupVersionResource
  readonly kind: string
  readonly objects: readonly KubeObject[]
  /** The field manager, if the objects belong to a named controller in the API server. */
  readonly fieldManager?: string
  /** Returns the repaired object, or undefined if it needs no change. Without this function, existing objects are left alone. */
  readonly reconcile?: (existing: KubeObject, wanted: KubeObject) => KubeObject | 'recreate' | undefined
}

const flowControlManager = 'api-priority-and-fairness-config-producer-v1'
const flowcontrol = (resource: string): GroupVersionResource => ({ group: 'flowcontrol.apiserver.k8s.io', version: 'v1', resource })

export const namespaceSet: BootstrapSet = { resource: resources.namespaces, kind: 'Namespace', objects: namespaces }

/** The order does not matter, because no write depends on another. */
export const bootstrapSets: readonly BootstrapSet[] = [
  { resource: resources.clusterRoles, kind: 'ClusterRole', objects: clusterRoles as unknown as KubeObject[], reconcile: reconcileRole },
  { resource: resources.clusterRoleBindings, kind: 'ClusterRoleBinding', objects: clusterRoleBindings, reconcile: reconcileBinding },
  { resource: resources.roles, kind: 'Role', objects: roles, reconcile: reconcileRole },
  { resource: resources.roleBindings, kind: 'RoleBinding', objects: roleBindings, reconcile: reconcileBinding },
  { resource: resources.priorityClasses, kind: 'PriorityClass', objects: priorityClasses },
  {
    resource: flowcontrol('flowschemas'),
    kind: 'FlowSchema',
    objects: flowSchemas,
    fieldManager: flowControlManager,
    reconcile: reconcileSpec,
  },
  {
    resource: flowcontrol('prioritylevelconfigurations'),
    kind: 'PriorityLevelConfiguration',
    objects: priorityLevels,
    fieldManager: flowControlManager,
    reconcile: reconcileSpec,
  },
  { resource: { group: 'apiregistration.k8s.io', version: 'v1', resource: 'apiservices' }, kind: 'APIService', objects: apiServices },
]

/** The default API Priority and Fairness objects. Each applies unless a stored object has the same name. */
export const flowControlObjects = {
  schemas: flowSchemas as FlowSchema[],
  levels: priorityLevels as PriorityLevelConfiguration[],
}

/** The rules of ClusterRole system:node, which the Node authorizer narrows. */
export const nodeRules: readonly PolicyRule[] =
  (clusterRoles as unknown as { metadata: { name: string }; rules: PolicyRule[] | null }[]).find(
    (role) => role.metadata.name === 'system:node',
  )?.rules ?? []
