import { expect, test } from 'vitest'
import { collectScene, copiesIn, named } from '../testdata/planted.js'
import { isCustomList, reducedList } from './custom-resources.js'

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
  const resources = [{ name: 'databases', kind: 'Database', namespaced: true, verbs: ['list', 'watch'] }]
  const json = { groups: [{ name: 'example.com', versions: [{ version: 'v1' }] }], resources, metadata: {}, items: [] }
  const replies = { '/databases': { status: 200, json: { metadata: {}, items: [named('db', { spec })] } }, '/apis': { status: 200, json } }
  const { bundle } = await collectScene({ replies })
  expect(copiesIn(bundle, 'hunter2')).toEqual([])
  expect(JSON.stringify(bundle)).toContain('"secretRef":{"name":"db-login"}')
})
