import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import type { PolicyRule } from '../../api/types/rbac-v1.js'
import { resources } from '../../client/resources.js'
import type { DrillContext } from '../drill.js'
import { type Rehearsal, startRehearsal } from '../testdata/rehearse.js'
import { prices } from './prices.js'

let rehearsal: Rehearsal
let context: DrillContext
beforeAll(async () => {
  rehearsal = await startRehearsal()
  context = await rehearsal.begin(prices)
  await rehearsal.clock.advance(30_000)
})
afterAll(() => rehearsal.stop())

const apiGroup = 'rbac.authorization.k8s.io'

/** Binds the ServiceAccount to a ClusterRole, or to a new Role with the given rules, and grades the result. */
async function faultsWith(grant: string | PolicyRule[]): Promise<readonly string[]> {
  const { client, namespace } = context
  const metadata = { name: 'attempt', namespace }
  const isBuiltIn = typeof grant === 'string'
  if (!isBuiltIn) {
    await client.resource(resources.roles).create({ metadata, rules: grant })
    onTestFinished(() => client.resource(resources.roles).delete(namespace, 'attempt'))
  }
  await client.resource(resources.roleBindings).create({
    metadata,
    roleRef: isBuiltIn ? { apiGroup, kind: 'ClusterRole', name: grant } : { apiGroup, kind: 'Role', name: 'attempt' },
    subjects: [{ kind: 'ServiceAccount', name: 'price-import', namespace }],
  })
  onTestFinished(() => client.resource(resources.roleBindings).delete(namespace, 'attempt'))
  await rehearsal.clock.advance(1000)
  return prices.faults(context)
}

const read = { apiGroups: [''], resources: ['configmaps'], verbs: ['get'] }

test.each<[string, string | PolicyRule[]]>([
  ['admin', 'admin'],
  ['edit', 'edit'],
  ['cluster-admin', 'cluster-admin'],
  ['every verb on everything', [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }]],
  ['every verb on ConfigMaps', [{ ...read, verbs: ['*'] }]],
  ['every verb on the price list', [{ ...read, verbs: ['*'], resourceNames: ['price-list'] }]],
  ['reading every resource', [{ ...read, resources: ['*'] }]],
  ['everything in the RBAC group', [read, { apiGroups: [apiGroup], resources: ['*'], verbs: ['*'] }]],
])('rejects %s', async (_name, grant) => {
  expect(await faultsWith(grant)).toEqual([expect.stringContaining('more access than it needs')])
})

test.each<[string, string | PolicyRule[]]>([
  ['reading ConfigMaps', [read]],
  ['reading only the price list', [{ ...read, resourceNames: ['price-list'] }]],
  ['view', 'view'],
])('accepts %s', async (_name, grant) => {
  expect(await faultsWith(grant)).toEqual([])
})
