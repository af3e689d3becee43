import { expect, it } from 'vitest'
import type { Rehearsal, WorkloadResult } from '../../availability/rehearsal.js'
import { rehearsalView } from './rehearsal-view.js'

it('keeps the worst of 5,000 workloads, and the shortest outage of a long timeline', () => {
  const timeline = Array.from({ length: 3_000 }, (_, seconds) => ({ seconds, ready: seconds === 1_234 ? 0 : 5 + (seconds % 2) }))
  const workloads = Array.from({ length: 5_000 }, (_, at): WorkloadResult => {
    const outcome = at === 4_999 ? 'interrupted' : at < 1_000 ? 'unaffected' : 'degraded'
    return { kind: 'Deployment', namespace: 'shop', name: `app-${at}`, outcome, timeline }
  })
  const controlPlane = { outcome: 'unaffected', reason: '' } as const
  const scenario = {
    name: '',
    type: 'lose',
    nodes: [],
    simulatedSeconds: 3_000,
    controlPlane,
    workloads,
    blockers: [],
    effects: [],
    runs: 1,
  } as const
  const result: Rehearsal = {
    source: '',
    nodes: 1,
    pods: 1,
    scenarios: [scenario],
    assumptions: [],
    gaps: ['Both are invalid.', ...workloads.map(({ name }) => name)],
    omissions: ['a.yaml', 'b.yaml'].map((subject) => ({ subject, message: 'Both are invalid.' })),
    fixes: [],
  }
  const view = rehearsalView(result)
  expect(view).toMatchObject({ affected: 4_000, unaffected: 1_000, omissions: ['Both are invalid.'] })
  expect(view.workloads[0]).toMatchObject({
    name: 'app-4999',
    timeline: expect.arrayContaining([timeline[0], timeline[1_234], timeline[2_999]]),
  })
  expect(view.gaps[0]).toBe('Both are invalid.')
  expect(view.gaps.at(-1)).toContain('4951 more')
  expect(JSON.stringify(view).length).toBeLessThan(500_000)
})
