/** Lists everything that RBAC grants to a user, so that a drill can grade "nothing else". */
import type { KubeObject } from '../../api/object.js'
import type { PolicyRule, RoleBinding } from '../../api/types/rbac-v1.js'
import { missingPermissions } from '../../apiserver/authz/rbac/covers.js'
import { resources } from '../../client/resources.js'
import type { DrillContext } from '../drill.js'

export interface Identity {
  readonly user: string
  readonly groups: readonly string[]
}

export interface Permission {
  /** Absent for all namespaces and for cluster-scoped resources. */
  readonly namespace?: string | undefined
  readonly verb: string
  readonly group?: string | undefined
  /** A resource, or a path such as /metrics. */
  readonly resource: string
  readonly subresource?: string | undefined
  readonly name?: string
}

const everyone = ['system:authenticated', 'system:serviceaccounts']

/** Returns a granted permission that is not acceptable. It leaves out what every user had before the drill, such as discovery. */
export async function firstExcess(
  { client, namespace }: DrillContext,
  identity: Identity,
  isAcceptable: (permission: Permission) => boolean,
): Promise<Permission | undefined> {
  const [own, roles, clusterRoles, bindings, clusterBindings] = await Promise.all([
    client.resource(resources.namespaces).get('', namespace),
    client.resource(resources.roles).list(),
    client.resource(resources.clusterRoles).list(),
    client.resource(resources.roleBindings).list(),
    client.resource(resources.clusterRoleBindings).list(),
  ])
  const predates = ({ metadata }: KubeObject): boolean =>
    [metadata.creationTimestamp, ...(metadata.managedFields ?? []).map(({ time }) => time)].every(
      (time = '') => time <= (own.metadata.creationTimestamp ?? ''),
    )
  for (const binding of [...clusterBindings.items, ...bindings.items]) {
    const { metadata, roleRef } = binding
    const role =
      roleRef.kind === 'Role'
        ? roles.items.find((each) => each.metadata.name === roleRef.name && each.metadata.namespace === metadata.namespace)
        : clusterRoles.items.find((each) => each.metadata.name === roleRef.name)
    if (!role) continue
    const groups = predates(binding) && predates(role) ? identity.groups.filter((group) => !everyone.includes(group)) : identity.groups
    if (!appliesTo(binding, { ...identity, groups })) continue
    for (const permission of permissionsIn(role.rules ?? [], metadata.namespace)) if (!isAcceptable(permission)) return permission
  }
  return undefined
}

function appliesTo({ metadata, subjects = [] }: RoleBinding, { user, groups }: Identity): boolean {
  return subjects.some(({ kind, name, namespace }) => {
    if (kind === 'Group') return groups.includes(name)
    return user === (kind === 'User' ? name : `system:serviceaccount:${namespace || metadata.namespace}:${name}`)
  })
}

/** Splits rules into single permissions, without those that no request can use. A wildcard stays as it is. */
function* permissionsIn(rules: readonly PolicyRule[], namespace: string | undefined): Generator<Permission> {
  for (const rule of missingPermissions([], rules, () => undefined)) {
    const [verb = ''] = rule.verbs
    const [path] = rule.nonResourceURLs ?? []
    if (path !== undefined) {
      if (!namespace) yield { verb, resource: path }
      continue
    }
    const [resource = '', subresource] = rule.resources?.[0]?.split('/') ?? []
    // A subresource belongs to one object, but `kubectl create role --verb=get,list --resource=pods,pods/log` is common.
    if (subresource && (verb === 'list' || verb === 'watch')) continue
    yield { namespace, verb, group: rule.apiGroups?.[0] || undefined, resource, subresource }
  }
}
