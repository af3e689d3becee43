/** The server, paths and headers that the tests of corner cases share. */
import { afterAll, beforeAll } from 'vitest'
import type { TransportRequest } from '../../../../client/client.js'
import { type TestApiServer, testApiServer } from '../../../../client/testdata/api-server.js'

export const core = '/api/v1/namespaces/default'
export const deployments = '/apis/apps/v1/namespaces/default/deployments'
export const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
export const merge = { 'content-type': 'application/merge-patch+json' }
export const apply = { 'content-type': 'application/apply-patch+yaml' }
export const labels = { app: 'a' }
export const spec = { containers: [{ name: 'c', image: 'i' }] }

/** Runs an API server that accepts pods for the tests of one file, and returns a function that sends it a request. */
export function useApiServer() {
  let api: TestApiServer
  async function send(method: TransportRequest['method'], path: string, body?: object, more: Record<string, string> = {}) {
    const bytes = body ? { body: new TextEncoder().encode(JSON.stringify(body)) } : {}
    const headers = { accept: 'application/json', 'content-type': 'application/json', ...more }
    const response = await api.transport.request({ method, path, headers, ...bytes })
    const text = new TextDecoder().decode(response.body)
    return { code: response.status, body: JSON.parse(text) as unknown, text, warnings: String(response.headers['warning'] ?? '') }
  }
  beforeAll(async () => {
    api = await testApiServer()
    await send('POST', `${core}/serviceaccounts`, { metadata: { name: 'default' } })
  })
  afterAll(() => api.stop())
  return send
}
