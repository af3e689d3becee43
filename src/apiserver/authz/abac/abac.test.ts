import { expect, it } from 'vitest'
import { allowedVerbs, allVerbs } from '../testdata/attributes.js'
import { abacAuthorizer } from './abac.js'

const header = { apiVersion: 'abac.authorization.kubernetes.io/v1beta1', kind: 'Policy' }
const line = (spec) => JSON.stringify({ ...header, spec })
const authorizerOf = (...specs) => abacAuthorizer(specs.map(line).join('\n'), 'policy.jsonl')
const bob = { name: 'bob', groups: ['dev', 'system:authenticated'] }
const anonymous = { name: 'system:anonymous', groups: ['system:unauthenticated'] }
const everything = { namespace: '*', resource: '*', apiGroup: '*' }

it.each([
  [{ user: 'bob' }, bob, true],
  [{ user: 'alice' }, bob, false],
  [{ group: 'dev' }, bob, true],
  [{ group: 'ops' }, bob, false],
  [{ user: 'bob', group: 'dev' }, bob, true],
  [{ user: 'bob', group: 'ops' }, bob, false],
  [{ user: 'alice', group: 'dev' }, bob, false],
  [{}, bob, false],
  [{ user: '*' }, bob, true],
  [{ group: '*' }, bob, true],
  [{ user: '*' }, anonymous, false],
  [{ group: '*' }, anonymous, false],
  [{ group: 'system:unauthenticated' }, anonymous, true],
])('a policy for %j applies to %j: %s', (subject, user, applies) => {
  const authorizer = authorizerOf({ user: 'carol', ...everything }, { ...subject, ...everything })
  expect(allowedVerbs(authorizer, user, 'deployments.apps ns/web')).toBe(applies ? allVerbs : '')
})

const pods = { namespace: 'ns', resource: 'pods' }

it.each([
  [pods, 'pods ns/', allVerbs],
  [{ ...pods, readonly: true }, 'pods ns/', 'get list watch'],
  [pods, 'pods other/', ''],
  [pods, 'secrets ns/', ''],
  [pods, 'pods.metrics.k8s.io ns/', ''],
  [everything, '/version', ''],
  [{ nonResourcePath: '*' }, 'pods ns/', ''],
  [{ nonResourcePath: '/version' }, '/version', allVerbs],
  [{ nonResourcePath: '/version' }, '/version/x', ''],
  [{ nonResourcePath: '/version/*' }, '/version/x', allVerbs],
  [{ nonResourcePath: '/version/*' }, '/version', ''],
])('the policy %j allows on %s: %s', (policy, target, verbs) => {
  expect(allowedVerbs(authorizerOf({ user: 'bob', ...policy }), bob, target)).toBe(verbs)
})

it('lists the rules of a user in a namespace', () => {
  const authorizer = authorizerOf(
    { user: 'bob', ...pods, readonly: true },
    { user: 'bob', namespace: '*', nonResourcePath: '/version' },
    { user: 'bob', namespace: 'other', resource: 'secrets' },
    { user: 'alice', ...everything },
  )
  expect(authorizer.rulesFor(bob, 'ns')).toEqual({
    resourceRules: [{ verbs: ['get', 'list', 'watch'], apiGroups: [''], resources: ['pods'] }],
    nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['/version'] }],
    incomplete: false,
  })
})

it('skips comments and blank lines, also with Windows line endings', () => {
  const text = [`  # ${line({ user: 'bob', ...everything })}`, ' ', line({ user: 'bob', ...pods }), ''].join('\r\n')
  const authorizer = abacAuthorizer(text, 'f')
  expect(['pods ns/', 'secrets ns/'].map((target) => allowedVerbs(authorizer, bob, target))).toEqual([allVerbs, ''])
})

it.each([
  ['{"kind":"Policy"}', 'no kind "Policy" is registered for version ""'],
  [JSON.stringify({ ...header, kind: 'Role' }), `no kind "Role" is registered for version "${header.apiVersion}"`],
  ['null', 'no kind ""'],
  ['{', '.*JSON'],
  [line({ usr: 'a' }), 'spec\\.usr: .*unknown field'],
])('names the line that has %s', (text, problem) => {
  const expected = { code: 'BadConfiguration', message: expect.stringMatching(`^f, line 2: ${problem}`) }
  expect(() => abacAuthorizer(`${line({ user: 'a' })}\n${text}`, 'f')).toThrow(expect.objectContaining(expected))
})
