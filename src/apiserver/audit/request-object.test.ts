/** Tests the requestObject field of audit events. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import type { AuditEvent } from './event.js'
import { readAuditPolicy } from './policy.js'

const events: AuditEvent[] = []
let api: TestApiServer
beforeAll(async () => {
  const policy = readAuditPolicy('{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Request}]}', 'policy')
  const sink = { write: (written: readonly AuditEvent[]) => events.push(...written) > 0, close: () => Promise.resolve() }
  api = await testApiServer(realClock(), { audit: { policy, sinks: [sink] } })
})
afterAll(() => api.stop())

async function sent(method: 'POST' | 'PATCH', path: string, body: object): Promise<unknown> {
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json'
  await api.transport.request({ method, path, headers: { 'content-type': type }, body: new TextEncoder().encode(JSON.stringify(body)) })
  return events.findLast(({ stage }) => stage === 'ResponseComplete')?.requestObject
}

const path = '/api/v1/namespaces/default/services'
const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 's' }, spec: { ports: [{ port: 80 }] } }

it('is an object with its defaults, and a patch as it was sent', async () => {
  expect(await sent('POST', path, service)).toMatchObject({ spec: { type: 'ClusterIP', ports: [{ port: 80, protocol: 'TCP' }] } })
  expect(await sent('PATCH', `${path}/s`, { spec: { type: 'NodePort' } })).toEqual({ spec: { type: 'NodePort' } })
})

it('is omitted if the object cannot be decoded', async () => {
  expect(await sent('POST', path, { ...service, spec: 5 })).toBeUndefined()
})

it('tolerates null metadata', async () => {
  expect(await sent('PATCH', `${path}/s`, { metadata: null })).toEqual({ metadata: null })
  expect(await sent('POST', path, { ...service, metadata: null })).toMatchObject({ kind: 'Service' })
})
