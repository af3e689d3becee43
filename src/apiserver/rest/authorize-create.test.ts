import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { resources } from '../../client/resources.js'
import { restClient } from '../../client/rest-client.js'
import { testApiServer } from '../../client/testdata/api-server.js'

const rbac = 'rbac.authorization.k8s.io'
const roleRef = { apiGroup: rbac, kind: 'ClusterRole', name: 'view' }
const namespaced = 'namespaces/default'
/** Every kind that a PUT can create. */
const kinds = [
  ['v1', `${namespaced}/endpoints`, 'Endpoints', {}],
  ['v1', `${namespaced}/events`, 'Event', { involvedObject: { namespace: 'default' } }],
  ['v1', `${namespaced}/limitranges`, 'LimitRange', { spec: { limits: [{ type: 'Container', max: { cpu: '1' } }] } }],
  ['v1', `${namespaced}/services`, 'Service', { spec: { ports: [{ port: 80 }] } }],
  [
    'events.k8s.io/v1',
    `${namespaced}/events`,
    'Event',
    {
      eventTime: '2026-01-01T00:00:00.000000Z',
      type: 'Normal',
      action: 'a',
      reason: 'a',
      reportingController: 'a',
      reportingInstance: 'a',
      regarding: { namespace: 'default' },
    },
  ],
  ['coordination.k8s.io/v1', `${namespaced}/leases`, 'Lease', {}],
  ['node.k8s.io/v1', 'runtimeclasses', 'RuntimeClass', { handler: 'runc' }],
  [`${rbac}/v1`, `${namespaced}/roles`, 'Role', {}],
  [`${rbac}/v1`, `${namespaced}/rolebindings`, 'RoleBinding', { roleRef }],
  [`${rbac}/v1`, 'clusterroles', 'ClusterRole', {}],
  [`${rbac}/v1`, 'clusterrolebindings', 'ClusterRoleBinding', { roleRef }],
]

let api
beforeAll(async () => {
  api = await testApiServer()
  const verbs = { updater: ['update', 'patch', 'bind'], creator: ['update', 'patch', 'bind', 'create'] }
  for (const name of Object.keys(verbs)) {
    const rules = [{ apiGroups: ['*'], resources: ['*'], verbs: verbs[name] }]
    await api.client.resource(resources.clusterRoles).create({ metadata: { name }, rules })
    await api.client
      .resource(resources.clusterRoleBindings)
      .create({ metadata: { name }, roleRef: { ...roleRef, name }, subjects: [{ kind: 'User', name }] })
  }
  const leases = restClient(api.server.transport({ name: 'creator', groups: [] })).resource(resources.leases)
  await vi.waitFor(() => leases.create({ metadata: { namespace: 'default', name: 'ready' } }))
})
afterAll(() => api.stop())

it.each(kinds)('creating %s %s by PUT or apply needs the create verb', async (apiVersion, collection, kind, fields) => {
  for (const [method, type] of [
    ['PUT', 'application/json'],
    ['PATCH', 'application/apply-patch+yaml'],
  ]) {
    const name = `${method.toLowerCase()}-${apiVersion.length}`
    const write = async (user, more = {}) => {
      const { status, body } = await api.server.transport({ name: user, groups: [] }).request({
        method,
        path: `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/${collection}/${name}?fieldManager=test`,
        headers: { 'content-type': type },
        body: Buffer.from(JSON.stringify({ apiVersion, kind, metadata: { name }, ...fields, ...more })),
      })
      return { status, object: JSON.parse(Buffer.from(body).toString()) }
    }
    expect(await write('updater')).toMatchObject({ status: 403, object: { message: expect.stringContaining('cannot create resource') } })
    const created = await write('creator')
    expect(created).toMatchObject({ status: 201 })
    expect(await write('updater', method === 'PUT' ? created.object : {})).toMatchObject({ status: 200 })
  }
})
