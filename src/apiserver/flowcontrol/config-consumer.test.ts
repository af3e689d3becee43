import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { FlowSchema, PriorityLevelConfiguration } from '../../api/types/flowcontrol-v1.js'
import { testApiServer, type TestApiServer } from '../../client/testdata/api-server.js'

const of = (resource: string) => ({ group: 'flowcontrol.apiserver.k8s.io', version: 'v1', resource })

describe('priority and fairness in an API server', () => {
  let api: TestApiServer
  beforeAll(async () => {
    api = await testApiServer()
  })
  afterAll(() => api.stop())
  const uid = async (resource: string, name: string) => (await api.client.resource(of(resource)).get('', name)).metadata.uid
  const headersFor = async (name: string) => {
    const transport = api.server.transport({ name, groups: ['system:authenticated'] })
    const { headers } = await transport.request({ method: 'GET', path: '/api/v1/namespaces/default/pods' })
    return [headers['x-kubernetes-pf-flowschema-uid'], headers['x-kubernetes-pf-prioritylevel-uid']]
  }

  it('sends the FlowSchema and priority level UIDs with every response, including errors', async () => {
    const standard = [await uid('flowschemas', 'global-default'), await uid('prioritylevelconfigurations', 'global-default')]
    await vi.waitFor(async () => expect(await headersFor('jane')).toEqual(standard))
  })

  it('applies new objects and marks dangling FlowSchemas', async () => {
    const schemas = api.client.resource<FlowSchema>(of('flowschemas'))
    const subjects = [{ kind: 'User', user: { name: 'jane' } }]
    const rules = [{ subjects, resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'], namespaces: ['*'] }] }]
    await schemas.create({
      metadata: { name: 'janes' },
      spec: { priorityLevelConfiguration: { name: 'janes' }, matchingPrecedence: 5, rules },
    })
    const dangling = async () => (await schemas.get('', 'janes')).status?.conditions?.[0]
    await vi.waitFor(async () => expect(await dangling()).toMatchObject({ type: 'Dangling', status: 'True', reason: 'NotFound' }), 15_000)
    expect((await headersFor('jane'))[0]).toBe(await uid('flowschemas', 'global-default'))
    const limited = { nominalConcurrencyShares: 5, limitResponse: { type: 'Reject' } }
    const levels = api.client.resource<PriorityLevelConfiguration>(of('prioritylevelconfigurations'))
    await levels.create({ metadata: { name: 'janes' }, spec: { type: 'Limited', limited } })
    await vi.waitFor(async () => expect((await headersFor('jane'))[0]).toBe(await uid('flowschemas', 'janes')))
    await vi.waitFor(async () => expect(await dangling()).toMatchObject({ status: 'False', reason: 'Found' }), 15_000)
  })

  it('serves the debug endpoints', async () => {
    const { body } = await api.transport.request({ method: 'GET', path: '/debug/api_priority_and_fairness/dump_priority_levels' })
    expect(new TextDecoder().decode(body)).toMatch(/^PriorityLevelName, +ActiveQueues, .*\ncatch-all, +0, +true, +false, /)
  })
})
