import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../../api/object.js'
import { resources } from '../../../client/resources.js'
import type { UserInfo } from '../../authn/authenticator.js'
import { rbacAuthorizer } from '../../authz/rbac/rbac.js'
import { defaultAdmission } from '../../defaults.js'
import { Resources } from '../../resources.js'
import { rejection, requestOf, run, setUp } from '../../testdata/admission.js'

describe('RBAC escalation', () => {
  it('prevents users from granting permissions that they do not hold', async () => {
    const { access, deps } = setUp()
    const rbac = rbacAuthorizer(access)
    const chain = defaultAdmission({ ...deps, authorizer: rbac, resources: new Resources() }, rbac)
    const jane: UserInfo = { name: 'jane', groups: [] }
    const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }]
    access.add(resources.clusterRoles, { metadata: { name: 'view-pods' }, rules } as KubeObject)
    access.add(resources.clusterRoleBindings, {
      metadata: { name: 'b' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view-pods' },
      subjects: [{ kind: 'User', name: 'jane' }],
    } as KubeObject)
    const role = (verbs: string[]) =>
      run(
        chain,
        requestOf({ resource: resources.roles, user: jane, object: { metadata: { name: 'r' }, rules: [{ ...rules[0], verbs }] } }, []),
      )
    await role(['get'])
    const withoutVerbs = { metadata: { name: 'r' }, rules: [{ apiGroups: [''], resources: ['pods'] }] }
    await run(chain, requestOf({ resource: resources.roles, user: jane, object: withoutVerbs }, []))
    const strong = { metadata: { name: 'r' }, rules: [{ ...rules[0], verbs: ['delete'] }] }
    const update = (metadata: object) =>
      run(
        chain,
        requestOf(
          {
            operation: 'UPDATE',
            resource: resources.clusterRoles,
            user: jane,
            object: { ...strong, metadata: { name: 'r', ...metadata } },
            old: strong,
          },
          [],
        ),
      )
    await update({ finalizers: ['a.b/c'] })
    const again = requestOf({ operation: 'UPDATE', resource: resources.clusterRoles, user: jane, object: strong, old: strong }, [])
    expect(await rejection(run(chain, { ...again, hasDifferentSystemFields: true }))).toMatch(/not currently held/)
    expect(await rejection(update({ labels: { aggregate: 'true' } }))).toMatch(/not currently held/)
    const aggregationRule = { clusterRoleSelectors: [{ matchLabels: { a: 'b' } }] }
    const aggregating = requestOf(
      { resource: resources.clusterRoles, user: jane, object: { metadata: { name: 'a' }, aggregationRule } },
      [],
    )
    expect(await rejection(run(chain, aggregating))).toMatch(/must have cluster-admin privileges to use the aggregationRule/)
    expect(await rejection(role(['get', 'delete']))).toMatch(/attempting to grant RBAC permissions not currently held:\n.*"delete"/)
    const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view-pods' }
    const binding = (name: string) =>
      run(
        chain,
        requestOf(
          {
            resource: resources.roleBindings,
            user: jane,
            object: { metadata: { name: 'r' }, roleRef: { ...roleRef, name }, subjects: [] },
          },
          [],
        ),
      )
    await binding('view-pods')
    access.add(resources.clusterRoles, {
      metadata: { name: 'all' },
      rules: [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }],
    } as KubeObject)
    expect(await rejection(binding('all'))).toMatch(/not currently held/)
    expect(await rejection(binding('none'))).toMatch(/^404/)
    expect(await rejection(binding(''))).toBe('400 Name parameter required.')
    expect(await rejection(binding('x/y'))).toMatch(/^400 Name parameter invalid/)
  })
})
