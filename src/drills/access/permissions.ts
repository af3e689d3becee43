/** Asks the API server's authorizer what a user can do, which covers every role and binding. */
import type { KubeObject } from '../../api/object.js'
import type { SubjectAccessReview } from '../../api/types/authorization-v1.js'
import type { DrillContext } from '../drill.js'
import type { Requirement } from '../task.js'
import { firstExcess, type Identity, type Permission } from './granted.js'

const reviews = { group: 'authorization.k8s.io', version: 'v1', resource: 'subjectaccessreviews' }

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

/** Returns one goal for each needed permission, and the rule that no other is granted. */
export async function leastPrivilege(
  context: DrillContext,
  identity: Identity,
  needed: readonly Permission[],
): Promise<{ readonly goals: readonly Requirement[]; readonly rules: readonly Requirement[] }> {
  const goals: Requirement[] = []
  for (const each of needed) goals.push([await isAllowed(context, identity, each), `${identity.user} cannot ${describe(each)}`])
  const isNeeded = (granted: Permission): boolean =>
    needed.some(
      (each) => each.group === granted.group && describe(each) === describe({ ...granted, namespace: each.namespace && granted.namespace }),
    )
  const excess = await firstExcess(context, identity, isNeeded)
  return { goals, rules: excess ? [[false, excessText(identity.user, excess)]] : [] }
}

export function excessText(who: string, permission: Permission): string {
  return `${who} can ${describe(permission)}${permission.namespace ? '' : ' in the whole cluster'}, which is more access than it needs`
}
