import { describe, expect, it } from 'vitest'
import type { UserInfo } from '../../authn/authenticator.js'
import { abacAuthorizer } from './abac.js'

const line = (spec: object) => JSON.stringify({ apiVersion: 'abac.authorization.kubernetes.io/v1beta1', kind: 'Policy', spec })
const bob: UserInfo = { name: 'bob', groups: ['dev', 'system:authenticated'] }
const of = (resource: string, namespace = 'ns', group = '') => ({ group, version: 'v1', resource, subresource: '', namespace, name: '' })

describe('ABAC', () => {
  const authorizer = abacAuthorizer(
    [
      '# who may what',
      line({ user: 'alice', namespace: '*', resource: '*', apiGroup: '*' }),
      '',
      line({ user: 'bob', namespace: 'ns', resource: 'pods', readonly: true }),
      line({ group: 'system:authenticated', readonly: true, nonResourcePath: '/version*' }),
      line({ namespace: '*', resource: '*', apiGroup: '*' }),
    ].join('\n'),
    'policy.jsonl',
  )
  const may = (user: UserInfo, verb: string, resource?: ReturnType<typeof of>, path?: string) =>
    (authorizer.authorize({ user, verb, ...(resource ? { resource } : {}), ...(path ? { path } : {}) }) as { outcome: string }).outcome ===
    'allow'

  it('allows the actions of a policy line to its user or group', () => {
    expect(may({ name: 'alice', groups: [] }, 'delete', of('deployments', 'other', 'apps'))).toBe(true)
    expect([may(bob, 'list', of('pods')), may(bob, 'create', of('pods')), may(bob, 'list', of('pods', 'other'))]).toEqual([
      true,
      false,
      false,
    ])
    expect([
      may(bob, 'get', undefined, '/version/x'),
      may(bob, 'post', undefined, '/version'),
      may(bob, 'get', undefined, '/metrics'),
    ]).toEqual([true, false, false])
    expect(may({ name: 'nobody', groups: [] }, 'get', of('pods'))).toBe(false)
  })

  it('lists the rules of a user', () => {
    expect(authorizer.rulesFor?.(bob, 'ns')?.resourceRules).toEqual([
      { verbs: ['get', 'list', 'watch'], apiGroups: [''], resources: ['pods'] },
    ])
  })

  it('names the line that is wrong', () => {
    expect(() => abacAuthorizer(`${line({ user: 'a' })}\n{"kind":"Policy"}`, 'f')).toThrow(/^f, line 2: no kind "Policy"/)
    expect(() => abacAuthorizer(line({ usr: 'a' }), 'f')).toThrow(/line 1: spec\.usr: .*unknown field/)
  })
})
