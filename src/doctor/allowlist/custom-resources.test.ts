import { expect, test } from 'vitest'
import { collectScene, copiesIn, named } from '../bundle/testdata/planted.js'
import { isCustomList, reducedList } from './custom-resources.js'

async function bundleWith(fields: object) {
  const resources = [{ name: 'databases', kind: 'Database', namespaced: true, verbs: ['list', 'watch'] }]
  const json = { groups: [{ name: 'example.com', versions: [{ version: 'v1' }] }], resources, metadata: {}, items: [] }
  const replies = { '/databases': { status: 200, json: { metadata: {}, items: [named('db', fields)] } }, '/apis': { status: 200, json } }
  return (await collectScene({ replies })).bundle
}

test('a custom resource keeps its references and conditions, and no field that could hold a credential', () => {
  const spec = {
    auth: { username: 'hunter2', key: 'hunter2', secretRef: { name: 'login', key: 'hunter2' } },
    values: { userRef: { name: 'hunter2' } },
    dependsOn: [{ name: 'base' }],
  }
  const status = { token: 'hunter2', conditions: [{ type: 'Ready', status: 'False', key: 'hunter2' }] }
  const reduced = reducedList({ items: [{ metadata: { name: 'app' }, spec, status }] })
  expect(JSON.stringify(reduced)).not.toContain('hunter2')
  expect(reduced.items).toMatchObject([
    { spec: { auth: { secretRef: { name: 'login' } }, dependsOn: [{ name: 'base' }] }, status: { conditions: [{ type: 'Ready' }] } },
  ])
})

test('only the lists of custom resources are reduced', () => {
  const paths = ['/apis/example.com/v1/widgets?limit=500', '/apis/example.com/v1', '/apis/apps/v1/deployments', '/api/v1/pods']
  expect(paths.map(isCustomList)).toEqual([true, false, false, false])
})

test('a field of a custom resource does not stay because a built-in kind has a field of that name', async () => {
  const spec = {
    default: { loginName: 'hunter2' },
    limits: { tokenRef: 'hunter2' },
    signerName: 'hunter2',
    serviceName: 'scott/hunter2@db',
    secretRef: { name: 'db-login' },
  }
  const bundle = await bundleWith({ spec })
  expect(copiesIn(bundle, 'hunter2')).toEqual([])
  expect(JSON.stringify(bundle)).toContain('"secretRef":{"name":"db-login"}')
})

const condition = { type: 'example.com/Http2Ready', status: 'False', reason: 'Dial_TimedOut', lastTransitionTime: '2026-01-01T00:00:00Z' }

test.each([
  ['status', 'swordfish'],
  ['status', 'login with swordfish failed'],
  ['type', 'login with swordfish'],
  ['type', 'swordfish9x2k'],
  ['reason', 'bob:swordfish@db'],
  ['reason', 'swordfish-20260101'],
  ['lastTransitionTime', 'swordfish'],
])('the %s of a condition does not keep the free text %j', async (field, text) => {
  expect(copiesIn(await bundleWith({ status: { conditions: [{ ...condition, [field]: text }] } }), 'swordfish')).toEqual([])
})

test.each(['login with swordfish', 'mysql://bob:swordfish@db', 'key=swordfish'])('a field for a name does not keep %j', async (text) => {
  const nodes = [named('one', { status: { nodeInfo: { architecture: text } } })]
  const { bundle, unread } = await collectScene({ objects: { nodes } })

  expect([...unread, ...copiesIn(bundle, 'swordfish')]).toEqual([])
})

test('a condition of the usual form stays whole', async () => {
  expect(JSON.stringify(await bundleWith({ status: { conditions: [condition] } }))).toContain(JSON.stringify(condition))
})
