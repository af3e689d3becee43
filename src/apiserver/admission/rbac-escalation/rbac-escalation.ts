import { lengthMax } from '../../../api/error-limits.js'
import type { UnknownObject } from '../../../api/object.js'
import { notFound } from '../../../api/status.js'
import type { ClusterRole, PolicyRule, RoleBinding } from '../../../api/types/rbac-v1.js'
import { assertObjectName } from '../../live-objects.js'
import type { Authorizer, Decision } from '../../authz/authorizer.js'
import { describeRules, missingPermissions } from '../../authz/rbac/covers.js'
import type { RbacAuthorizer } from '../../authz/rbac/rbac.js'
import { sameJson } from '../../../api/same-json.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { on, admissionForbidden } from '../plugin.js'

const group = 'rbac.authorization.k8s.io'
const kinds = ['roles', 'clusterroles', 'rolebindings', 'clusterrolebindings'] as const

/**
 * Prevents privilege escalation: users cannot grant permissions that they do not hold, unless they have the `escalate` or `bind` verb on
 * the role. The check is always on with RBAC. It runs after the mutating plugins and before validation.
 */
export function rbacEscalation(rbac: RbacAuthorizer, authorizer: Authorizer): AdmissionPlugin {
  const allowed = (request: AdmissionRequest, verb: string, resource: string, name: string): boolean | Promise<boolean> => {
    const asked = authorizer.authorize({
      user: request.user,
      verb,
      resource: { group, version: 'v1', resource, subresource: '', namespace: request.namespace, name },
    })
    const yes = (decision: Decision) => decision.outcome === 'allow'
    return asked instanceof Promise ? asked.then(yes) : yes(asked)
  }
  return {
    name: 'RBACEscalation',
    handles: on(['CREATE', 'UPDATE'], ...kinds.map((kind) => `${kind}.${group}`)),
    async mutate(request) {
      if (request.user.groups.includes('system:masters') || isOnlyMutatingGcFields(request)) return
      const { resource, namespace, object, oldObject } = request
      const isRole = resource.resource === 'roles' || resource.resource === 'clusterroles'
      if (isRole) {
        const role = object as unknown as ClusterRole
        const old = oldObject as unknown as ClusterRole | undefined
        // A create request is authorized without a name.
        if (await allowed(request, 'escalate', resource.resource, old?.metadata.name ?? '')) return
        confirmNoEscalation(request, rbac, role.rules ?? [])
        // An aggregationRule can select any ClusterRole, so it requires all permissions.
        const aggregates = [role, old].some((one) => one?.aggregationRule?.clusterRoleSelectors?.length)
        if (aggregates && missingRules(request, rbac, everything).missing.length > 0)
          throw admissionForbidden(request, 'must have cluster-admin privileges to use the aggregationRule')
        return
      }
      const { roleRef } = object as unknown as RoleBinding
      const roleResource = roleRef.kind === 'ClusterRole' ? 'clusterroles' : 'roles'
      if (await allowed(request, 'bind', roleResource, roleRef.name)) return
      assertObjectName(roleRef.name)
      const rules = rbac.rulesOfRole(roleRef, namespace)
      // As upstream, the error names the requested resource instead of the role's resource.
      if (!rules) throw notFound(resource, roleRef.name)
      confirmNoEscalation(request, rbac, rules)
    },
  }
}

const everything: readonly PolicyRule[] = [
  { apiGroups: ['*'], resources: ['*'], verbs: ['*'] },
  { nonResourceURLs: ['*'], verbs: ['*'] },
]

/**
 * Returns true if only ownerReferences or finalizers change, as in the garbage collector's updates. Label changes are not exempt, because
 * labels select roles for aggregation.
 */
function isOnlyMutatingGcFields({ object, oldObject, hasDifferentSystemFields }: AdmissionRequest): boolean {
  return (
    !hasDifferentSystemFields &&
    object !== undefined &&
    oldObject !== undefined &&
    sameJson(withoutOwners(object), withoutOwners(oldObject))
  )
}

function withoutOwners({ kind: _, apiVersion: __, metadata, ...content }: UnknownObject): unknown {
  const { ownerReferences: ___, finalizers: ____, managedFields: _____, ...rest } = metadata
  return { ...content, metadata: rest }
}

/** Limits of the escalation check: the values that it compares, and the missing permissions that it reports. */
const comparisonsMax = 5_000_000
const listedMax = 1000

function missingRules(
  request: AdmissionRequest,
  rbac: RbacAuthorizer,
  rules: readonly PolicyRule[],
): { missing: PolicyRule[]; isComplete: boolean } {
  let comparisons = 0
  const charge = (count: number) => {
    comparisons += count
    if (comparisons <= comparisonsMax) return
    const remedy = 'Split the role, or have a user with the "escalate" or "bind" verb make this change.'
    throw admissionForbidden(request, `the role grants too many permissions to check them for privilege escalation. ${remedy}`)
  }
  const missing: PolicyRule[] = []
  let length = 0
  for (const rule of missingPermissions(rbac.policyRules(request.user, request.namespace), rules, charge)) {
    length += JSON.stringify(rule).length
    if (missing.push(rule) === listedMax || length > 2 * lengthMax.message) return { missing, isComplete: false }
  }
  return { missing, isComplete: true }
}

function confirmNoEscalation(request: AdmissionRequest, rbac: RbacAuthorizer, rules: readonly PolicyRule[]): void {
  const { missing, isComplete } = missingRules(request, rbac, rules)
  if (missing.length === 0) return
  const { name } = request.user
  const groups = request.user.groups.map((group) => JSON.stringify(group)).join(' ')
  throw admissionForbidden(
    request,
    `user ${JSON.stringify(name)} (groups=[${groups}]) is attempting to grant RBAC permissions not currently held:\n${describeRules(missing)}${isComplete ? '' : '\n(the remaining permissions were not checked)'}`,
  )
}
