/** Tests the status codes, warnings and response formats of writes. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { RoleBinding } from '../../api/types/rbac-v1.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

const core = '/api/v1/namespaces/default'
const jobs = '/apis/batch/v1/namespaces/default/jobs'

describe('writes', () => {
  let api: TestApiServer
  beforeEach(async () => {
    api = await testApiServer()
  })
  afterEach(() => api.stop())

  const send = async (method: 'DELETE' | 'POST' | 'PUT', path: string, body?: object) => {
    const bytes = body && new TextEncoder().encode(JSON.stringify(body))
    const headers = { 'content-type': 'application/json' }
    const answer = await api.client.raw({ method, path, headers, ...(bytes ? { body: bytes } : {}) })
    return { status: answer.status, warnings: [answer.headers['warning'] ?? []].flat().length }
  }

  it('warn if a Job is deleted without a propagation policy', async () => {
    expect(await send('DELETE', `${jobs}/none`)).toEqual({ status: 404, warnings: 1 })
    expect(await send('DELETE', jobs)).toEqual({ status: 200, warnings: 1 })
    expect(await send('DELETE', `${jobs}/none?propagationPolicy=Background`)).toEqual({ status: 404, warnings: 0 })
    expect(await send('DELETE', `${jobs}/none`, { orphanDependents: true })).toEqual({ status: 404, warnings: 0 })
    expect(await send('DELETE', `${core}/pods/none`)).toEqual({ status: 404, warnings: 0 })
  })

  it('warn about a deprecated kind, except on an unknown path', async () => {
    expect(await send('POST', `${core}/endpoints`, { metadata: { name: 'e' } })).toEqual({ status: 201, warnings: 1 })
    expect(await send('PUT', `${core}/endpoints/e/status`, { metadata: { name: 'e' } })).toEqual({ status: 404, warnings: 0 })
  })

  it('respond to deletecollection in the requested list format', async () => {
    await send('POST', `${core}/configmaps`, { metadata: { name: 'a' } })
    const headers = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' }
    const { body } = await api.client.raw({ method: 'DELETE', path: `${core}/configmaps`, headers })
    expect(JSON.parse(new TextDecoder().decode(body))).toMatchObject({ kind: 'Table', rows: [{ cells: ['a', 0, expect.any(String)] }] })
    expect(await send('DELETE', `${core}/configmaps/a`)).toMatchObject({ status: 404 })
  })

  it('do not recreate a RoleBinding whose role is missing', async () => {
    const rbac = '/apis/rbac.authorization.k8s.io/v1'
    const roleRef = (kind: string, name: string) => ({ apiGroup: 'rbac.authorization.k8s.io', kind, name })
    const rules = [{ apiGroups: ['rbac.authorization.k8s.io'], resources: ['rolebindings'], verbs: ['update'] }]
    await send('POST', `${rbac}/clusterroles`, { metadata: { name: 'clerk' }, rules })
    const subjects = [{ kind: 'User', name: 'clerk' }]
    await send('POST', `${rbac}/clusterrolebindings`, { metadata: { name: 'clerk' }, roleRef: roleRef('ClusterRole', 'clerk'), subjects })
    const bindings = api.client.resource<RoleBinding>({ group: 'rbac.authorization.k8s.io', version: 'v1', resource: 'rolebindings' })
    const made = await bindings.create({ metadata: { namespace: 'default', name: 'b' }, roleRef: roleRef('Role', 'none'), subjects: [] })
    const answer = await api.server.transport({ name: 'clerk', groups: [] }).request({
      method: 'PUT',
      path: `${rbac}/namespaces/default/rolebindings/b`,
      headers: { 'content-type': 'application/json' },
      body: new TextEncoder().encode(JSON.stringify({ ...made, subjects })),
    })
    expect(answer.status).toBe(404)
  })

  it('return a review as PartialObjectMetadata but not as a Table', async () => {
    const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews'
    const body = new TextEncoder().encode(JSON.stringify({ spec: { nonResourceAttributes: { path: '/', verb: 'get' } } }))
    const review = async (accept: string) => {
      const answer = await api.client.raw({ method: 'POST', path, body, headers: { 'content-type': 'application/json', accept } })
      return { status: answer.status, kind: (JSON.parse(new TextDecoder().decode(answer.body)) as { kind: string }).kind }
    }
    const as = (form: string) => `application/json;as=${form};v=v1;g=meta.k8s.io`
    expect(await review(as('Table'))).toEqual({ status: 406, kind: 'Status' })
    expect(await review(`${as('Table')},application/json`)).toEqual({ status: 201, kind: 'SelfSubjectAccessReview' })
    expect(await review(as('PartialObjectMetadata'))).toEqual({ status: 201, kind: 'PartialObjectMetadata' })
  })

  it('paginate deletecollection like a list', async () => {
    for (const name of ['a', 'b', 'c']) await send('POST', `${core}/configmaps`, { metadata: { name } })
    const { body } = await api.client.raw({ method: 'DELETE', path: `${core}/configmaps?limit=1` })
    const deleted = JSON.parse(new TextDecoder().decode(body)) as { metadata: { continue: string } }
    expect(deleted).toMatchObject({ items: [{ metadata: { name: 'a' } }], metadata: { remainingItemCount: 2 } })
    expect(await send('DELETE', `${core}/configmaps?continue=x`)).toMatchObject({ status: 400 })
    expect(await send('DELETE', `${core}/configmaps?limit=1&continue=${deleted.metadata.continue}`)).toMatchObject({ status: 200 })
    const left = await api.client.resource(resources.configMaps).list({ namespace: 'default' })
    expect(left.items.map(({ metadata }) => metadata.name)).toEqual(['c'])
  })

  it('drop duplicate ownerReferences with a warning', async () => {
    const owner = { apiVersion: 'v1', kind: 'Pod', name: 'a', uid: 'u' }
    const ownerReferences = [owner, { ...owner, name: 'b' }, owner]
    expect(await send('POST', `${core}/configmaps`, { metadata: { name: 'a', ownerReferences } })).toEqual({ status: 201, warnings: 1 })
    const { metadata } = await api.client.resource(resources.configMaps).get('default', 'a')
    expect(metadata.ownerReferences).toEqual(ownerReferences.slice(0, 2))
  })

  it.each([
    { kind: null, apiVersion: null },
    { kind: null, apiVersion: 'v1' },
    { kind: 'ConfigMap', apiVersion: null },
  ])('treat null as omitted with kind $kind and apiVersion $apiVersion', async (type) => {
    const content = { metadata: { name: 'a' }, data: { color: 'blue' } }

    expect(await send('POST', `${core}/configmaps`, { ...type, ...content })).toEqual({ status: 201, warnings: 0 })

    const { body } = await api.client.raw({ method: 'GET', path: `${core}/configmaps/a` })
    expect(JSON.parse(new TextDecoder().decode(body))).toMatchObject({ kind: 'ConfigMap', apiVersion: 'v1', ...content })
  })

  it('send no warnings for a Service whose port allocation fails', async () => {
    const service = (name: string) => ({
      metadata: { name },
      spec: { type: 'NodePort', externalIPs: ['192.0.2.1'], ports: [{ port: 80, nodePort: 30080 }] },
    })
    expect(await send('POST', `${core}/services`, service('a'))).toEqual({ status: 201, warnings: 1 })
    expect(await send('POST', `${core}/services`, service('b'))).toEqual({ status: 422, warnings: 0 })
  })
})
