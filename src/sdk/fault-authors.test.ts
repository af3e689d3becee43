import { expect, it } from 'vitest'
import { type FaultRule, type FaultRuleSpec, faultRules, resources, startCluster, VirtualClock } from './index.js'
import { configMap, testCluster } from './testdata/objects.js'

const rbac = 'rbac.authorization.k8s.io'
const alice = { name: 'alice', groups: ['system:authenticated'] }
const forged = { username: 'admin', groups: ['system:masters'] }
const merge = (body: object) => ({ type: 'merge', body }) as const
const rule = (spec: Partial<FaultRuleSpec>): FaultRule => ({
  apiVersion: 'test.quorate.dev/v1',
  kind: 'FaultRule',
  metadata: { name: 'rule' },
  spec: { effect: 'CompetingWrite', ...spec },
})

/** Alice can manage FaultRules and the resources in `granted`. */
async function setUp(...granted: string[]) {
  const cluster = await testCluster({ faults: true, clock: new VirtualClock() })
  await cluster.apply(configMap('a'))
  await cluster.client.resource(resources.clusterRoles).create({
    metadata: { name: 'alice' },
    rules: [{ apiGroups: ['*'], resources: ['faultrules', 'faultrules/status', ...granted], verbs: ['get', 'create', 'patch', 'update'] }],
  })
  await cluster.client.resource(resources.clusterRoleBindings).create({
    metadata: { name: 'alice' },
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'alice' },
    subjects: [{ kind: 'User', name: 'alice' }],
  })
  await cluster.settle()
  const maps = cluster.client.resource(resources.configMaps)
  return {
    cluster,
    maps,
    rules: cluster.clientAs(alice).resource(faultRules),
    trigger: () => maps.patch('default', 'a', merge({})),
    data: async () => (await maps.get('default', 'a')).data,
  }
}

it('writes as the author of the rule, through admission', async () => {
  const { cluster, rules, trigger, data } = await setUp('configmaps')
  const users: unknown[] = []
  await cluster.webhook({
    resource: resources.configMaps,
    operations: ['UPDATE'],
    validate: (_, request) => void users.push(request.user.name),
  })
  await rules.create(rule({ resource: 'configmaps', patch: { data: { key: 'other' } } }))
  await trigger()
  expect([await data(), [...new Set(users)]]).toEqual([{ key: 'other' }, ['alice', 'admin']])
})

it('reports a write that its author has no permission for, even if an administrator triggers it', async () => {
  const { rules, trigger, data } = await setUp()
  await rules.create(rule({ resource: 'configmaps', patch: { data: { key: 'other' } } }))
  const reason = 'User "alice" cannot patch resource "configmaps"'
  await expect(trigger()).rejects.toThrow(reason)
  expect(await data()).toEqual({ key: 'value' })
  expect((await rules.get('', 'rule')).status?.writeError).toContain(reason)
})

it('does not let an author grant permissions that the author lacks', async () => {
  const { cluster, rules } = await setUp('roles')
  const roles = cluster.clientAs(alice).resource(resources.roles)
  await roles.create({ metadata: { namespace: 'default', name: 'mine' } })
  await rules.create(rule({ resource: 'roles', patch: { rules: [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }] } }))
  await expect(roles.patch('default', 'mine', merge({}))).rejects.toThrow('attempting to grant RBAC permissions not currently held')
  expect((await roles.get('default', 'mine')).rules ?? []).toEqual([])
})

it('takes a Lease only with the permission to patch it', async () => {
  const { cluster, rules } = await setUp()
  const leases = cluster.client.resource(resources.leases)
  const lease = await leases.create({ metadata: { namespace: 'default', name: 'lock' }, spec: { holderIdentity: 'me' } })
  await rules.create(rule({ effect: 'LoseLease', name: 'lock' }))
  await expect(leases.update(lease)).rejects.toThrow('User "alice" cannot patch resource "leases"')
  expect((await leases.get('default', 'lock')).spec?.holderIdentity).toBe('me')
})

it('ignores an author that a client sends, and keeps the author if another user changes only metadata', async () => {
  const { cluster, rules } = await setUp()
  const sent = { ...rule({ resource: 'secrets' }), author: forged }
  const created = await rules.create(sent)
  const results = [
    created,
    await rules.update({ ...created, author: forged }),
    await rules.patch('', 'rule', merge({ author: null })),
    await rules.patch('', 'rule', merge({ author: forged }), { subresource: 'status' }),
    await rules.patch('', 'rule', { type: 'apply', body: sent, force: true }, { fieldManager: 'test' }),
    await cluster.client.resource(faultRules).patch('', 'rule', merge({ metadata: { labels: { seen: 'true' } } })),
  ]
  expect(results.map(({ author }) => author)).toEqual(results.map(() => ({ username: 'alice', groups: alice.groups })))
})

it("does not let a user change the patch of an administrator's rule, or the CRD", async () => {
  const { cluster, rules } = await setUp('customresourcedefinitions')
  await cluster.client.resource(faultRules).create(rule({ resource: 'secrets', patch: { data: { a: 'YQ==' } } }))
  await expect(rules.patch('', 'rule', merge({ spec: { patch: { data: { b: 'Yg==' } } } }))).rejects.toThrow('cannot be changed')
  const definitions = cluster.clientAs(alice).resource(resources.customResourceDefinitions)
  await expect(definitions.patch('', 'faultrules.test.quorate.dev', merge({ spec: { names: { shortNames: ['fr'] } } }))).rejects.toThrow(
    'only a cluster administrator',
  )
})

it('deactivates a rule that was stored without an author, and reports why', async () => {
  const { cluster, rules, trigger, data } = await setUp()
  await rules.create(rule({ resource: 'configmaps', patch: { data: { key: 'other' } } }))
  // A write under the schema of earlier releases stores the rule as they did. The restart installs today's schema.
  const body = ['author', 'status/properties/writeError'].map((field) => ({
    op: 'remove',
    path: `/spec/versions/0/schema/openAPIV3Schema/properties/${field}`,
  }))
  await cluster.client.resource(resources.customResourceDefinitions).patch('', 'faultrules.test.quorate.dev', { type: 'json', body })
  await cluster.settle()
  await rules.patch('', 'rule', merge({ metadata: { labels: { release: 'earlier' } } }))
  await cluster.kill('cp-1')
  await cluster.start('cp-1')
  await cluster.client.resource(faultRules).patch('', 'rule', merge({ metadata: { labels: null }, author: forged }))
  await trigger()
  expect((await rules.get('', 'rule')).status).toEqual({
    matched: 0,
    fired: 0,
    writeError: expect.stringMatching(/inactive.*Delete the rule and create it again/),
  })
  expect(await data()).toEqual({ key: 'value' })
})

it('neither writes nor counts for a dry run', async () => {
  const { cluster, maps, trigger, data } = await setUp()
  const fault = await cluster.inject({ effect: 'CompetingWrite', resource: 'configmaps', times: 1, patch: { data: { key: 'other' } } })
  await maps.patch('default', 'a', merge({}), { dryRun: true })
  await maps.update(await maps.get('default', 'a'), { dryRun: true })
  await maps.delete('default', 'a', { dryRun: true })
  expect([await data(), fault.fired]).toEqual([{ key: 'value' }, 0])
  await trigger()
  expect(await data()).toEqual({ key: 'other' })
})

it('fails a test whose competing write was rejected', async () => {
  const cluster = await startCluster({ faults: true, clock: new VirtualClock() })
  await cluster.apply(configMap('a'))
  await cluster.inject({ effect: 'CompetingWrite', resource: 'configmaps', patch: { data: { 'not a key': '' } } })
  await expect(cluster.client.resource(resources.configMaps).delete('default', 'a')).rejects.toMatchObject({ code: 500 })
  await expect(cluster.stop()).rejects.toThrow(/could not write:\n {2}fault-1 .*its write failed: .*not a key/)
})
