import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../../api/object.js'
import type { UserInfo } from '../../authn/authenticator.js'
import { rbacAuthorizer } from '../../authz/rbac/rbac.js'
import { defaultAdmission } from '../../defaults.js'
import { Resources } from '../../resources.js'
import { rejection, requestOf, run, setUp } from '../../testdata/admission.js'

describe('policy parameters', () => {
  it('can be referenced only by users with permission to read them', async () => {
    const { access, deps } = setUp()
    const rbac = rbacAuthorizer(access)
    const chain = defaultAdmission({ ...deps, authorizer: rbac, resources: new Resources() }, rbac)
    const jane: UserInfo = { name: 'jane', groups: ['dev'] }
    const policies = { group: 'admissionregistration.k8s.io', version: 'v1', resource: 'validatingadmissionpolicies' }
    const bindings = { ...policies, resource: 'validatingadmissionpolicybindings' }
    const paramKind = { apiVersion: 'v1', kind: 'Secret' }
    const policy = (old?: object) =>
      run(
        chain,
        requestOf(
          {
            resource: policies,
            user: jane,
            object: { metadata: { name: 'p' }, spec: { paramKind } },
            ...(old ? { operation: 'UPDATE', old } : {}),
          },
          [],
        ),
      )
    expect(await rejection(policy())).toMatch(
      /422 .*spec.paramKind: Forbidden: user &\{jane {2}\[dev\] map\[\]\} must have "get" permission/,
    )
    await policy({ metadata: { name: 'p' }, spec: { paramKind } })
    access.add(policies, { metadata: { name: 'p' }, spec: { paramKind } } as KubeObject)
    const bind = (paramRef: object) =>
      run(
        chain,
        requestOf({ resource: bindings, user: jane, object: { metadata: { name: 'b' }, spec: { policyName: 'p', paramRef } } }, []),
      )
    expect(await rejection(bind({ selector: {} }))).toMatch(/spec.paramRef: Forbidden: .* does not have "list" permission/)
  })
})
