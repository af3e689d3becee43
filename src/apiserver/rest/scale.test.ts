import { afterAll, beforeAll, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

const path = '/apis/apps/v1/namespaces/default/deployments/web/scale'
const labels = { app: 'web' }
const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } }

let api: TestApiServer
beforeAll(async () => {
  api = await testApiServer()
  const deployments = api.client.resource({ group: 'apps', version: 'v1', resource: 'deployments' })
  const spec = { replicas: 2, selector: { matchLabels: labels }, template }
  await deployments.create({ metadata: { namespace: 'default', name: 'web' }, spec } as never)
})
afterAll(() => api.stop())

async function ask(method: 'GET' | 'PUT', accept = 'application/json', body?: object) {
  const headers = { accept, 'content-type': 'application/json' }
  const bytes = body ? { body: new TextEncoder().encode(JSON.stringify(body)) } : {}
  const response = await api.transport.request({ method, path, headers, ...bytes })
  return { code: response.status, body: JSON.parse(new TextDecoder().decode(response.body)) as unknown }
}

it('can be rendered as a Table or PartialObjectMetadata', async () => {
  const as = (form: string) => `application/json;as=${form};v=v1;g=meta.k8s.io`
  const { body } = await ask('GET', as('Table'))
  expect(body).toMatchObject({
    columnDefinitions: ['Name', 'Desired', 'Available', 'Age'].map((name) => ({ name })),
    rows: [{ cells: ['web', 2, 0, expect.any(String)] }],
  })
  expect((await ask('GET', as('PartialObjectMetadata'))).body).toMatchObject({ kind: 'PartialObjectMetadata', metadata: { name: 'web' } })
})

it.each([
  ['its own name and namespace', { name: 'web', namespace: 'default' }, 200],
  ['no name', {}, 400],
  ['another namespace', { name: 'web', namespace: 'other' }, 400],
])('is written with %s', async (_, metadata, code) => {
  expect((await ask('PUT', undefined, { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata, spec: { replicas: 3 } })).code).toBe(code)
})

it('has its UID checked before its replicas', async () => {
  expect((await ask('PUT', undefined, { metadata: { name: 'web', uid: 'other' }, spec: { replicas: -1 } })).code).toBe(409)
})

it('has only its replicas validated', async () => {
  const { body } = await ask('PUT', undefined, { metadata: { name: 'web', labels: { 'a b': 'c' } }, spec: { replicas: -1 } })
  expect(body).toMatchObject({ details: { kind: 'Scale', causes: [{ field: 'spec.replicas' }] } })
})

it.each(['application/json', 'text/plain', undefined])('rejects a patch of type %s whether or not the object exists', async (type) => {
  const body = new TextEncoder().encode('{}')
  const headers: Record<string, string> = type ? { 'content-type': type } : {}
  const patch = (name: string) => api.transport.request({ method: 'PATCH', path: path.replace('web', name), headers, body })
  expect((await patch('web')).status).toBe(415)
  expect((await patch('none')).status).toBe(415)
})

it('responds with 404 to any apply if the parent does not exist', async () => {
  const apply = async (name: string) => {
    const configuration = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: { replicas: 1 } }
    const { status } = await api.transport.request({
      method: 'PATCH',
      path: `${path.replace('web', name)}?fieldManager=me`,
      headers: { 'content-type': 'application/apply-patch+yaml' },
      body: new TextEncoder().encode(JSON.stringify(configuration)),
    })
    return status
  }
  expect(await apply('none')).toBe(404)
  expect(await apply('web')).toBe(400)
})

it('gives an updater a separate managedFields entry, which the next write deduplicates', async () => {
  const send = (method: 'POST' | 'PUT' | 'PATCH', to: string, type: string, body: object) =>
    api.transport.request({ method, path: to, headers: { 'content-type': type }, body: new TextEncoder().encode(JSON.stringify(body)) })
  const collection = '/apis/apps/v1/namespaces/default/deployments'
  const metadata = { namespace: 'default', name: 'owned' }
  const ownersOfReplicas = async () => {
    const { body } = await api.transport.request({ method: 'GET', path: `${collection}/owned`, headers: {} })
    const { managedFields } = (JSON.parse(new TextDecoder().decode(body)) as KubeObject).metadata
    return managedFields?.map(({ time, fieldsV1 }) => [JSON.stringify(fieldsV1).includes('"f:replicas"'), time !== undefined])
  }
  const spec = { replicas: 2, selector: { matchLabels: labels }, template }
  await send('POST', collection, 'application/json', { metadata, spec })
  expect(await ownersOfReplicas()).toEqual([[true, true]])
  await send('PUT', `${collection}/owned/scale`, 'application/json', { metadata, spec: { replicas: 2 } })
  expect(await ownersOfReplicas()).toEqual([
    [true, false],
    [false, true],
  ])
  await send('PATCH', `${collection}/owned?fieldManager=other`, 'application/merge-patch+json', { metadata: { labels } })
  expect(await ownersOfReplicas()).toEqual([
    [false, true],
    [false, true],
  ])
})

it('is the object that admission policies see', async () => {
  const policies = { group: 'admissionregistration.k8s.io', version: 'v1' }
  const rule = { apiGroups: ['apps'], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['deployments/scale'] }
  const validations = [{ expression: "object.kind != 'Scale' || request.kind.kind != 'Scale' || object.spec.replicas < 7" }]
  const policy = { failurePolicy: 'Fail', matchConstraints: { resourceRules: [rule] }, validations }
  await api.client
    .resource({ ...policies, resource: 'validatingadmissionpolicies' })
    .create({ metadata: { name: 'p' }, spec: policy } as never)
  const binding = { policyName: 'p', validationActions: ['Deny'] }
  await api.client
    .resource({ ...policies, resource: 'validatingadmissionpolicybindings' })
    .create({ metadata: { name: 'p' }, spec: binding } as never)
  const to = (replicas: number) =>
    ask('PUT', undefined, {
      apiVersion: 'autoscaling/v1',
      kind: 'Scale',
      metadata: { name: 'web', namespace: 'default' },
      spec: { replicas },
    })
  await expect.poll(async () => (await to(7)).code).toBe(422)
  expect((await to(6)).code).toBe(200)
})
