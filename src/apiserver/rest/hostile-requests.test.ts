/** Tests deeply nested objects and fields named like Object.prototype properties on all read and write paths. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { depthMax } from '../../api/codec/nesting.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

const decoder = new TextDecoder()
const widgets = '/apis/example.com/v1/widgets'
const definition = {
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Cluster',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
}

describe('hostile requests', () => {
  let api: TestApiServer
  const ask = async (method: 'GET' | 'POST' | 'PUT' | 'PATCH', path: string, body?: string, type = 'application/json', accept = type) => {
    const headers = { 'content-type': type, accept: accept.includes('patch') ? 'application/json' : accept }
    const answer = await api.transport.request({ method, path, headers, ...(body ? { body: new TextEncoder().encode(body) } : {}) })
    return { status: answer.status, text: decoder.decode(answer.body) }
  }
  beforeAll(async () => {
    api = await testApiServer()
    await ask('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', JSON.stringify(definition))
    await vi.waitUntil(async () => (await ask('GET', widgets)).status === 200)
  })
  afterAll(() => api.stop())

  const widget = (name: string, more: string) => `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"${name}"},${more}}`
  const deep = (levels: number) => `${'{"a":'.repeat(levels)}1${'}'.repeat(levels)}`

  it('accepts the maximum nesting depth on every path and rejects more', async () => {
    // managedFields nests a few levels deeper than the fields that it describes.
    const most = `"spec":${deep(depthMax - 10)}`
    const made = await ask('POST', widgets, widget('a', most))
    expect(made.status).toBe(201)
    expect((await ask('PUT', `${widgets}/a`, made.text)).status).toBe(200)
    const apply = `${widgets}/a?fieldManager=b&force=true`
    expect((await ask('PATCH', apply, widget('a', most), 'application/apply-patch+yaml')).status).toBe(200)
    expect((await ask('PATCH', `${widgets}/a`, `{${most}}`, 'application/merge-patch+json')).status).toBe(200)
    const add = (levels: number) => `[{"op":"add","path":"/spec","value":${deep(levels)}}]`
    expect((await ask('PATCH', `${widgets}/a`, add(depthMax - 10), 'application/json-patch+json')).status).toBe(200)
    for (const accept of ['application/json', 'application/yaml', 'application/json;as=Table;g=meta.k8s.io;v=v1'])
      expect((await ask('GET', widgets, undefined, accept)).status).toBe(200)

    const more = `"spec":${deep(depthMax)}`
    expect((await ask('POST', widgets, widget('b', more))).status).toBe(400)
    expect((await ask('PATCH', apply, widget('a', more), 'application/apply-patch+yaml')).status).toBe(400)
    expect((await ask('PATCH', `${widgets}/a`, `{${more}}`, 'application/merge-patch+json')).status).toBe(400)
  })

  it('treats __proto__ and constructor as ordinary field names', async () => {
    const names = '"__proto__":{"polluted":"x"},"constructor":{"prototype":{"polluted":"x"}}'
    const strings = '"__proto__":"x","constructor":"y"'
    const maps = '/api/v1/namespaces/default/configmaps'
    const labels = '"metadata":{"name":"c","labels":{"constructor":"y"}}'
    expect((await ask('POST', widgets, widget('p', names))).text).toContain('"__proto__":{"polluted":"x"}')
    expect((await ask('POST', maps, `{${labels},"data":{${strings}}}`)).text).toContain(`{${strings}}`)
    const patches = { 'merge-patch+json': `{${names}}`, 'strategic-merge-patch+json': `{"data":{${strings}},${names}}` }
    for (const [type, patch] of Object.entries(patches))
      expect((await ask('PATCH', `${maps}/c`, patch, `application/${type}`)).status).toBe(200)
    const operations = '[{"op":"add","path":"/constructor/prototype/polluted","value":"x"}]'
    expect((await ask('PATCH', `${maps}/c`, operations, 'application/json-patch+json')).status).toBe(422)
    const applied = `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c"},"data":{${strings}}}`
    expect((await ask('PATCH', `${maps}/c?fieldManager=__proto__&force=true`, applied, 'application/apply-patch+yaml')).status).toBe(200)
    const query = 'labelSelector=constructor%3Dy,!toString&__proto__=x&constructor=x'
    expect((await ask('GET', `${maps}?${query}`)).text).toContain('"name":"c"')
    expect(({} as Record<string, unknown>).polluted).toBeUndefined()
    for (const path of ['/apis/constructor/v1/x', '/api/v1/__proto__', '/apis/apps/v1/constructor', '/constructor'])
      expect((await ask('GET', path)).status).toBe(404)
  })
})
