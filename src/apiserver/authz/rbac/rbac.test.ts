import { expect, it } from 'vitest'
import { resources } from '../../../client/resources.js'
import { FakeAccess } from '../../testdata/fake-access.js'
import { allowedVerbs, attributes } from '../testdata/attributes.js'
import { rbacAuthorizer } from './rbac.js'

const jane = { name: 'jane', groups: ['dev'] }
const robot = { name: 'system:serviceaccount:ns:app', groups: [] }
const toJane = { kind: 'User', name: 'jane' }
const toDev = { kind: 'Group', name: 'dev' }
const toRobot = { kind: 'ServiceAccount', name: 'app', namespace: 'ns' }

const pods = { apiGroups: [''], resources: ['pods'], verbs: ['get'] }
const oneSecret = { apiGroups: [''], resources: ['secrets'], resourceNames: ['a'], verbs: ['get'] }
const health = { nonResourceURLs: ['/healthz'], verbs: ['get'] }

/** The ClusterRole and the Role have the same name, but other rules. */
function start(...bindings) {
  const access = new FakeAccess()
  access.add(resources.clusterRoles, { metadata: { name: 'reader' }, rules: [pods, health] }, { metadata: { name: 'empty' } })
  access.add(resources.roles, { metadata: { name: 'reader', namespace: 'ns' }, rules: [oneSecret] })
  const bind = ({ name = 'b', namespace, kind = 'ClusterRole', role = 'reader', subjects = [toJane] }) =>
    access.add(namespace ? resources.roleBindings : resources.clusterRoleBindings, {
      metadata: { name, namespace },
      roleRef: { kind, name: role },
      subjects,
    })
  for (const binding of bindings) bind(binding)
  const authorizer = rbacAuthorizer(access)
  return { access, authorizer, bind, verbsOn: (target, user = jane) => allowedVerbs(authorizer, user, target) }
}

it.each([
  [{}, 'pods other/a', 'get'],
  [{}, 'pods', 'get'],
  [{}, '/healthz', 'get'],
  [{}, 'secrets ns/a', ''],
  [{ role: 'missing' }, 'pods ns/a', ''],
  [{ role: 'empty' }, 'pods ns/a', ''],
  [{ subjects: [toDev] }, 'pods ns/a', 'get'],
  [{ subjects: [{ kind: 'User', name: 'dev' }, { kind: 'Group', name: 'jane' }, toRobot] }, 'pods ns/a', ''],
  [{ namespace: 'ns' }, 'pods ns/a', 'get'],
  [{ namespace: 'ns' }, 'pods other/a', ''],
  [{ namespace: 'ns' }, 'pods', ''],
  [{ namespace: 'ns' }, '/healthz', ''],
  [{ namespace: 'ns', kind: 'Role' }, 'secrets ns/a', 'get'],
  [{ namespace: 'ns', kind: 'Role' }, 'pods ns/a', ''],
  [{ namespace: 'other', kind: 'Role' }, 'secrets other/a', ''],
])('the binding %j allows on %s: %s', (binding, target, verbs) => {
  expect(start(binding).verbsOn(target)).toBe(verbs)
})

it('a binding to a missing role adds nothing to the other bindings', () => {
  const { verbsOn } = start({ name: 'first', role: 'missing' }, {}, { name: 'last', role: 'missing' })
  expect([verbsOn('pods'), verbsOn('secrets')]).toEqual(['get', ''])
})

const others = [
  { kind: 'User', name: 'dev' },
  { kind: 'Group', name: 'jane' },
  { kind: 'User', name: 'app' },
  { kind: 'ServiceAccount', name: 'other', namespace: 'ns' },
]

it.each([
  [jane, undefined, toJane, 'ClusterRoleBinding "b" of ClusterRole "reader" to User "jane"'],
  [jane, 'ns', toDev, 'RoleBinding "b/ns" of ClusterRole "reader" to Group "dev"'],
  [robot, undefined, toRobot, 'ClusterRoleBinding "b" of ClusterRole "reader" to ServiceAccount "app/ns"'],
  [robot, 'ns', { ...toRobot, namespace: undefined }, 'RoleBinding "b/ns" of ClusterRole "reader" to ServiceAccount "app/ns"'],
])('names the binding and the subject for the audit log (%#)', (user, namespace, subject, reason) => {
  const { authorizer } = start({ namespace, subjects: [...others, subject] })
  expect(authorizer.authorize(attributes(user, 'get', 'pods ns/a'))).toEqual({ outcome: 'allow', reason: `RBAC: allowed by ${reason}` })
})

it('follows changes of roles and bindings until it is stopped', async () => {
  const { access, authorizer, bind, verbsOn } = start({})
  expect(verbsOn('pods')).toBe('get')
  access.add(resources.clusterRoles, { metadata: { name: 'reader' }, rules: [{ ...pods, verbs: ['list'] }] })
  expect(verbsOn('pods')).toBe('list')
  await access.client.resource(resources.clusterRoleBindings).delete('', 'b')
  expect(verbsOn('pods')).toBe('')
  bind({})
  expect(verbsOn('pods')).toBe('list')
  bind({ subjects: [toRobot] })
  expect(verbsOn('pods')).toBe('')
  authorizer.stop()
  bind({})
  expect(verbsOn('pods')).toBe('')
})

it('lists the rules of a user in a namespace', () => {
  const { authorizer } = start({}, { name: 'again' }, { namespace: 'ns', kind: 'Role' })
  expect(authorizer.rulesFor(jane, 'ns')).toStrictEqual({ resourceRules: [pods, oneSecret], nonResourceRules: [health], incomplete: false })
  expect(authorizer.policyRules(jane, '')).toEqual([pods, health])
  expect(authorizer.policyRules(robot, 'ns')).toEqual([])
})

it.each([
  ['Role', 'reader', 'ns', [oneSecret]],
  ['Role', 'reader', 'other', undefined],
  ['ClusterRole', 'empty', 'ns', []],
])('finds the rules of %s %s in %s', (kind, name, namespace, rules) => {
  expect(start().authorizer.rulesOfRole({ kind, name }, namespace)).toEqual(rules)
})

it('is not synced before its caches are', async () => {
  const access = new FakeAccess()
  const lister = (resource) => ({ ...access.lister(resource), synced: () => Promise.reject(new Error('still loading')) })
  await expect(rbacAuthorizer({ lister }).synced()).rejects.toThrow('still loading')
})
