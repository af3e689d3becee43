/** Tests that errors have upstream's precedence, and that a dry run skips the same checks. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import type { TransportRequest } from '../../client/client.js'

const core = '/api/v1/namespaces/default'
const events = '/apis/events.k8s.io/v1/namespaces/default/events'
const reviews = '/apis/authorization.k8s.io/v1/subjectaccessreviews'

let api: TestApiServer
beforeAll(async () => {
  api = await testApiServer()
})
afterAll(() => api.stop())

type Method = TransportRequest['method']

async function send(method: Method, path: string, body?: object, accept = 'application/json') {
  const bytes = body ? { body: new TextEncoder().encode(JSON.stringify(body)) } : {}
  const headers = { accept, 'content-type': 'application/json' }
  const answer = await api.transport.request({ method, path, headers, ...bytes })
  const text = new TextDecoder().decode(answer.body)
  return { code: answer.status, body: text && (JSON.parse(text) as Record<string, unknown>) }
}

const policy = (resource: string) => ({
  failurePolicy: 'Fail',
  matchConstraints: { resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: [resource] }] },
  validations: [{ expression: 'false' }],
})

it('admits a Binding after checking its name and before reading the pod', async () => {
  const admission = '/apis/admissionregistration.k8s.io/v1'
  await send('POST', `${admission}/validatingadmissionpolicies`, { metadata: { name: 'p' }, spec: policy('pods/binding') })
  const binding = { policyName: 'p', validationActions: ['Deny'] }
  await send('POST', `${admission}/validatingadmissionpolicybindings`, { metadata: { name: 'p' }, spec: binding })
  const bind = (name: string) => send('POST', `${core}/pods/none/binding`, { metadata: { name }, target: { name: 'n' } })
  await expect.poll(async () => (await bind('none')).code).toBe(422)
  expect((await bind('other')).code).toBe(400)
})

const list = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1'
const claim = { metadata: { name: 'm', resourceVersion: '12' } }
const labelSelector = { requirements: [{ key: '', operator: 'New' }] }

it.each<[what: string, method: Method, path: string, body: object | undefined, code: number, accept?: string]>([
  ['what is no Scale before its object is missed', 'PUT', '/apis/apps/v1/namespaces/default/deployments/none/scale', { kind: 'Pod' }, 400],
  ['a missing object before its form', 'GET', `${core}/configmaps/none`, undefined, 404, list],
  ['the form of a list for an object', 'GET', '/api/v1/namespaces/default', undefined, 406, list],
  ['a version of what is new', 'POST', `${core}/configmaps`, claim, 500],
  ['no version in a dry run', 'POST', `${core}/configmaps?dryRun=All`, claim, 201],
  ['a bad name before the version', 'POST', `${core}/configmaps`, { metadata: { ...claim.metadata, name: 'M' } }, 422],
  ['no empty time', 'POST', `${core}/configmaps`, { metadata: { name: 'm', creationTimestamp: '' } }, 400],
  [
    'no port of a Service that is only tried',
    'POST',
    `${core}/services?dryRun=All`,
    { metadata: { name: 's' }, spec: { type: 'NodePort', ports: [{ port: 1, nodePort: 1 }] } },
    201,
  ],
  [
    'a selector that is none before what goes with it',
    'GET',
    `${core}/configmaps?resourceVersionMatch=Exact&labelSelector=a%20b`,
    undefined,
    400,
  ],
  [
    'what does not go together before a field that cannot be asked for',
    'GET',
    `${core}/configmaps?resourceVersionMatch=Exact&fieldSelector=a=b`,
    undefined,
    422,
  ],
  [
    'an account whose name is none as one that is not there',
    'POST',
    `${core}/pods`,
    { metadata: { name: 'p' }, spec: { serviceAccountName: '../up', containers: [{ name: 'c', image: 'i' }] } },
    403,
  ],
  ['no known form before a version that is none', 'GET', '/api/v1/namespaces/default?resourceVersion=x', undefined, 406, 'text/html'],
  ['selectors of reviews', 'POST', reviews, { spec: { user: 'u', resourceAttributes: { labelSelector } } }, 422],
])('rejects %s', async (_, method, path, body, code, accept) => {
  expect((await send(method, path, body, accept)).code).toBe(code)
})

it('treats a different uid in a patch as an invalid change, after checking resourceVersion', async () => {
  await send('POST', `${core}/configmaps`, { metadata: { name: 'u' } })
  const patch = async (metadata: object, type: string) => {
    const body = new TextEncoder().encode(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata }))
    const headers = { 'content-type': `application/${type}` }
    const answer = await api.transport.request({ method: 'PATCH', path: `${core}/configmaps/u?fieldManager=m`, headers, body })
    const { code, details } = JSON.parse(new TextDecoder().decode(answer.body)) as {
      code: number
      details: { causes?: { field: string }[] }
    }
    return { code, fields: new Set(details.causes?.map(({ field }) => field)) }
  }
  const metadata = { name: 'u', uid: 'another', labels: { 'a b': 'c' } }
  for (const type of ['merge-patch+json', 'apply-patch+yaml']) {
    expect(await patch(metadata, type)).toEqual({ code: 422, fields: new Set(['metadata.uid', 'metadata.labels']) })
    expect(await patch({ ...metadata, resourceVersion: '1' }, type)).toEqual({ code: 409, fields: new Set() })
  }
})

it('treats all fields as unknown if a patch removes apiVersion', async () => {
  await send('POST', `${core}/configmaps`, { metadata: { name: 'v' } })
  const patch = async (body: object, query = '', type = 'merge') => {
    const headers = { 'content-type': `application/${type}-patch+json` }
    const answer = await api.transport.request({
      method: 'PATCH',
      path: `${core}/configmaps/v${query}`,
      headers,
      body: new TextEncoder().encode(JSON.stringify(body)),
    })
    return answer.status
  }
  expect(await patch({ apiVersion: null })).toBe(400)
  expect(await patch({ apiVersion: null }, '?fieldValidation=Strict')).toBe(422)
  expect(await patch({ kind: null })).toBe(200)
  expect(await patch({ apiVersion: null, kind: 'Other' }, '', 'strategic-merge')).toBe(200)
  expect(await patch({ kind: 7 }, '', 'strategic-merge')).toBe(422)
})

it('validates the truncated value of an oversized integer in a strategic merge patch or an apply', async () => {
  const spec = {
    replicas: 1,
    selector: { a: 'b' },
    template: { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } },
  }
  const path = `${core}/replicationcontrollers/wide`
  await send('POST', `${core}/replicationcontrollers`, { metadata: { name: 'wide' }, spec })
  const causes = async (type: string) => {
    const body = { apiVersion: 'v1', kind: 'ReplicationController', metadata: { name: 'wide' }, spec: { replicas: 3_000_000_000 } }
    const headers = { 'content-type': `application/${type}` }
    const bytes = new TextEncoder().encode(JSON.stringify(body))
    const answer = await api.transport.request({
      method: 'PATCH',
      path: `${path}?fieldManager=m${type.startsWith('apply') ? '&force=1' : ''}`,
      headers,
      body: bytes,
    })
    const { details } = JSON.parse(new TextDecoder().decode(answer.body)) as { details: { causes: { field: string }[] } }
    return details.causes.map(({ field }) => field)
  }
  expect(await causes('strategic-merge-patch+json')).toEqual(['spec.replicas'])
  expect(await causes('apply-patch+yaml')).toEqual(['spec.replicas'])
  expect(await causes('merge-patch+json')).toEqual(['patch'])
})

it('counts an empty list as a change where upstream compares exactly', async () => {
  const policies = '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies'
  const spec = { podSelector: {}, policyTypes: ['Ingress'] }
  await send('POST', policies, { metadata: { name: 'deny' }, spec })
  const generation = async (next: object) => {
    const { body } = await send('PUT', `${policies}/deny`, { metadata: { name: 'deny' }, spec: next })
    return ((body as Record<string, unknown>)['metadata'] as { generation: number }).generation
  }
  expect(await generation({ ...spec, ingress: [] })).toBe(2)
  expect(await generation(spec)).toBe(2)
  // The default fills this one again.
  expect(await generation({ ...spec, policyTypes: [] })).toBe(2)

  const roles = '/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles'
  const rule = { apiGroups: [''], resources: ['pods'], verbs: ['get'] }
  await send('POST', `${roles}?fieldManager=one`, { metadata: { name: 'r' }, rules: [rule] })
  const managers = async (rules: object[]) => {
    const { body } = await send('PUT', `${roles}/r?fieldManager=two`, { metadata: { name: 'r' }, rules })
    const { managedFields } = (body as Record<string, unknown>)['metadata'] as { managedFields: { manager: string }[] }
    return managedFields.map(({ manager }) => manager)
  }
  expect(await managers([rule])).toEqual(['one'])
  expect(await managers([{ ...rule, resourceNames: [] }])).toEqual(['two'])
})

it('names the core group in a failed delete precondition for an Event', async () => {
  const about = { type: 'Normal', reason: 'R', action: 'A', regarding: { namespace: 'default' } }
  const event = { eventTime: '2026-01-01T00:00:00.000000Z', reportingController: 'c', reportingInstance: 'i', ...about }
  expect((await send('POST', events, { metadata: { name: 'e' }, ...event })).code).toBe(201)
  const { body } = await send('DELETE', `${events}/e`, { preconditions: { uid: 'x' } })
  expect(body).toMatchObject({ reason: 'Conflict', details: { name: 'e', kind: 'Event' } })
  expect(body).not.toHaveProperty('details.group')
  const namespace = await send('DELETE', '/api/v1/namespaces/default', { preconditions: { resourceVersion: '1' } })
  expect(namespace.body).toMatchObject({ reason: 'Conflict', details: { kind: 'namespaces' } })
  // Nothing can depend on an event, so nothing is left to be orphaned.
  expect((await send('DELETE', `${events}/e`, { propagationPolicy: 'Orphan' })).body).toMatchObject({ status: 'Success' })
})

it('responds with 202 to an unfinished deletion with orphanDependents: false', async () => {
  const finalizers = ['example.com/wait']
  for (const [name, options, code] of [
    ['one', { orphanDependents: false }, 202],
    ['two', { propagationPolicy: 'Background' }, 200],
  ] as const) {
    await send('POST', `${core}/configmaps`, { metadata: { name, finalizers } })
    expect((await send('DELETE', `${core}/configmaps/${name}`, options)).code).toBe(code)
  }
})

it('uses the singular name in a NotFound error for a ComponentStatus', async () => {
  expect((await send('GET', '/api/v1/componentstatuses/none')).body).toMatchObject({ details: { name: 'none', kind: 'componentstatus' } })
})

it('ends a watch with a negative timeout immediately', async () => {
  expect(await send('GET', `${core}/configmaps?watch=1&timeoutSeconds=-1`)).toEqual({ code: 200, body: '' })
})

it('names an unnamed LimitRange, and leaves managedFields unchanged for a list item without a key', async () => {
  const { code, body } = await send('POST', `${core}/limitranges`, { spec: { limits: [] } })
  expect(code).toBe(201)
  expect(body).toHaveProperty('metadata.name', expect.stringMatching(/^[\da-f-]{36}$/))
  const account = await send('POST', `${core}/serviceaccounts`, { metadata: { name: 'a' }, secrets: [{}] })
  expect(account.code).toBe(201)
  expect(account.body).not.toHaveProperty('metadata.managedFields')
  const { body: created } = await send('POST', `${core}/serviceaccounts`, { metadata: { name: 'b' }, secrets: [{ name: 's' }] })
  const { body: changed } = await send('PUT', `${core}/serviceaccounts/b`, { metadata: { name: 'b' }, secrets: [{}] })
  expect(changed).toHaveProperty('metadata.managedFields', (created as { metadata: { managedFields: unknown } }).metadata.managedFields)
})
