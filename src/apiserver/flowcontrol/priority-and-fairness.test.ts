import { beforeEach, describe, expect, it } from 'vitest'
import type { FlowSchema, PriorityLevelConfiguration } from '../../api/types/flowcontrol-v1.js'
import { Metrics } from '../../base/metrics.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { flowControlObjects } from '../bootstrap/objects.js'
import type { ApiRequest } from '../handler.js'
import { requestInfo } from '../request-info.js'
import { dumpPages } from './dump.js'
import type { Admitted } from './flow-control.js'
import { PriorityAndFairness, type FlowRequest } from './priority-and-fairness.js'

const level = (limited: object): PriorityLevelConfiguration => ({
  metadata: { name: 'small', uid: 'level-uid' },
  spec: { type: 'Limited', limited: { nominalConcurrencyShares: 245, ...limited } },
})
const schema: FlowSchema = {
  metadata: { name: 'tenants', uid: 'schema-uid' },
  spec: {
    matchingPrecedence: 50,
    priorityLevelConfiguration: { name: 'small' },
    distinguisherMethod: { type: 'ByUser' },
    rules: [
      {
        subjects: [{ kind: 'ServiceAccount', serviceAccount: { namespace: 'tenants', name: '*' } }],
        resourceRules: [{ verbs: ['*'], apiGroups: [''], resources: ['pods', 'pods/status'], namespaces: ['*'] }],
      },
    ],
  },
}

describe('priority and fairness', () => {
  let clock: VirtualClock
  let control: PriorityAndFairness
  let metrics: Metrics
  beforeEach(() => {
    clock = new VirtualClock()
    metrics = new Metrics()
    control = new PriorityAndFairness({ clock, metrics, seats: 4, waitMsMax: 15_000, mandatory: flowControlObjects })
  })
  const arrive = (
    user: string,
    path: string,
    { method = 'GET', groups = ['system:authenticated'], stored = { size: 1, bytes: 100, watcherCount: 0 } } = {},
  ) => {
    const query = new URLSearchParams()
    const request = { method, path, query, signal: new AbortController().signal } as ApiRequest
    return control.classify({ request, info: requestInfo(method, path, query), user: { name: user, groups }, stored }) as FlowRequest
  }
  const tenant = (name: string) => `system:serviceaccount:tenants:${name}`
  const pods = '/api/v1/namespaces/x/pods/a'

  it('classifies by subject, resource and precedence, and falls back to the default schemas', () => {
    control.configure([schema], [level({ limitResponse: { type: 'Reject' } })])
    expect(arrive(tenant('a'), pods).schema).toBe('tenants')
    expect(arrive(tenant('a'), `${pods}/log`).schema).toBe('global-default')
    expect(arrive(tenant('a'), '/api/v1/pods').schema).toBe('global-default')
    expect(arrive('jane', '/readyz').schema).toBe('probes')
    expect(arrive('root', pods, { groups: ['system:masters'] }).schema).toBe('exempt')
    expect(arrive('system:node:a', '/api/v1/nodes/a/status', { method: 'PUT', groups: ['system:nodes'] }).schema).toBe('system-node-high')
    expect(arrive(tenant('a'), pods).marked({ a: 'b' })).toEqual({
      a: 'b',
      'x-kubernetes-pf-flowschema-uid': 'schema-uid',
      'x-kubernetes-pf-prioritylevel-uid': 'level-uid',
    })
  })

  it('ignores a schema whose level does not exist', () => {
    control.configure([schema], [])
    expect(arrive(tenant('a'), pods).schema).toBe('global-default')
  })

  it('rejects a request without a free seat at a level that does not queue', () => {
    control.configure([schema], [level({ limitResponse: { type: 'Reject' } })])
    const [first, second] = [arrive(tenant('a'), pods).enter() as Admitted, arrive(tenant('a'), pods).enter()]
    expect(second).toBeDefined()
    expect(() => arrive(tenant('b'), pods).enter()).toThrow('Too many requests')
    first.leave()
    expect(arrive(tenant('b'), pods).enter()).not.toBeInstanceOf(Promise)
    expect(metrics.text()).toContain('rejected_requests_total{flow_schema="tenants",priority_level="small",reason="concurrency-limit"} 1')
    // Cluster administrators are exempt.
    for (let i = 0; i < 10; i++) void arrive('root', pods, { groups: ['system:masters'] }).enter()
  })

  it('queues requests for at most a quarter of the request timeout', async () => {
    const queuing = { queues: 8, handSize: 1, queueLengthLimit: 10 }
    control.configure([schema], [level({ limitResponse: { type: 'Queue', queuing } })])
    const running = [arrive(tenant('a'), pods), arrive(tenant('a'), pods)].map((visit) => visit.enter() as Admitted)
    const waiting = arrive(tenant('b'), pods).enter()
    const late = (arrive(tenant('c'), pods).enter() as Promise<Admitted>).catch((error: Error) => error.message)
    const requests = dumpPages(control, clock).get('/debug/api_priority_and_fairness/dump_requests')?.() ?? ''
    expect(requests.split('\n')[1]?.split(/, */).slice(0, 2)).toEqual(['small', 'tenants'])
    await clock.advance(1_000)
    running[0]?.leave()
    expect(typeof (await waiting)).toBe('object')
    await clock.advance(15_000)
    expect(await late).toMatch('Too many requests')
    expect(control.waiting.size).toBe(0)
    const page = dumpPages(control, clock).get('/debug/api_priority_and_fairness/dump_priority_levels')?.() ?? ''
    expect(page).toMatch(/^small, +0, +false, +false, +0, +2, +3, +1, +1, +0$/m)
  })

  it('lends the seats of a level that does not need them', async () => {
    control = new PriorityAndFairness({ clock, metrics: new Metrics(), seats: 100, waitMsMax: 15_000, mandatory: flowControlObjects })
    const nodeHigh = () => control.levels.find((state) => state.level.name === 'node-high')?.level.limit ?? 0
    const before = nodeHigh()
    const enter = () => arrive('system:node:a', '/api/v1/nodes/a', { groups: ['system:nodes'] }).enter()
    const all = Array.from({ length: 60 }, enter)
    await clock.advance(10_000)
    control.adjust()
    expect(nodeHigh()).toBeGreaterThan(before * 2)
    expect(all.filter((each) => !(each instanceof Promise)).length).toBe(before)
    expect(control.counts.readOnly).toBe(Math.min(60, nodeHigh()))
  })

  it('gives more seats to large lists, and final seats to writes with many watchers', () => {
    control = new PriorityAndFairness({ clock, metrics: new Metrics(), seats: 600, waitMsMax: 15_000, mandatory: flowControlObjects })
    expect(arrive('jane', '/api/v1/pods', { stored: { size: 3, bytes: 450_000, watcherCount: 0 } }).work.seats).toBe(5)
    expect(arrive('jane', '/api/v1/pods', { stored: { size: 50_000, bytes: 50_000_000, watcherCount: 0 } }).work.seats).toBe(7)
    const write = arrive('jane', pods, { method: 'DELETE', stored: { size: 1, bytes: 100, watcherCount: 200 } })
    expect(write.work).toMatchObject({ seats: 1, finalSeats: 7 })
  })
})
