/** Asks the API server's authorizer what a user can do, which covers every role and binding. */
import type { KubeObject } from '../../api/object.js'
import type { SubjectAccessReview } from '../../api/types/authorization-v1.js'
import type { DrillContext } from '../drill.js'
import type { Requirement } from '../task.js'

export interface Identity {
  readonly user: string
  readonly groups: readonly string[]
}

export interface Permission {
  /** Absent for all namespaces and for cluster-scoped resources. */
  readonly namespace?: string
  readonly verb: string
  readonly group?: string
  readonly resource: string
  readonly subresource?: string
  readonly name?: string
}

const reviews = { group: 'authorization.k8s.io', version: 'v1', resource: 'subjectaccessreviews' }
const rbac = 'rbac.authorization.k8s.io'
const verbs = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete']
const namespaced = [
  ...['pods', 'secrets', 'configmaps', 'services'].map((resource) => ({ resource })),
  { resource: 'pods', subresource: 'exec' },
  { group: 'apps', resource: 'deployments' },
  { group: rbac, resource: 'rolebindings' },
]
const clusterScoped = [{ resource: 'nodes' }, { resource: 'persistentvolumes' }, { group: rbac, resource: 'clusterrolebindings' }]

export function serviceAccountOf({ namespace }: DrillContext, name: string): Identity {
  return {
    user: `system:serviceaccount:${namespace}:${name}`,
    groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`, 'system:authenticated'],
  }
}

export async function isAllowed({ client }: DrillContext, identity: Identity, resourceAttributes: Permission): Promise<boolean> {
  const review = { metadata: {}, spec: { user: identity.user, groups: [...identity.groups], resourceAttributes } }
  const { status } = await client.resource<SubjectAccessReview & KubeObject>(reviews).create(review)
  return status?.allowed ?? false
}

function describe({ verb, resource, subresource, namespace }: Permission): string {
  return `${verb} ${resource}${subresource ? `/${subresource}` : ''}${namespace ? ` in namespace ${namespace}` : ''}`
}

/** Returns one goal for each needed permission, and the rule that a sample of all other permissions is denied. */
export async function leastPrivilege(
  context: DrillContext,
  identity: Identity,
  needed: readonly Permission[],
): Promise<{ readonly goals: readonly Requirement[]; readonly rules: readonly Requirement[] }> {
  const goals: Requirement[] = []
  for (const each of needed) goals.push([await isAllowed(context, identity, each), `${identity.user} cannot ${describe(each)}`])
  const targets = [
    ...[context.namespace, 'kube-system'].flatMap((namespace) => namespaced.map((each) => ({ ...each, namespace }))),
    ...clusterScoped,
  ]
  const others = targets
    .flatMap((target) => verbs.map((verb) => ({ ...target, verb })))
    .filter((other) => !needed.some((each) => describe(each) === describe(other)))
  for (const other of others)
    if (await isAllowed(context, identity, other))
      return { goals, rules: [[false, `${identity.user} can ${describe(other)}, which is more access than it needs`]] }
  return { goals, rules: [] }
}
