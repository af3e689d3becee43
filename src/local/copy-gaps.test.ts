import { expect, it, vi } from 'vitest'
import { reportGaps } from './copy-gaps.js'

const rejected = { kind: 'Deployment', message: 'Cannot apply Deployment a/web.', omitted: [{ subject: 'Deployment a/web' }] }
const harmless = { kind: 'ServiceMonitor', message: 'Cannot apply ServiceMonitor a/web.', reason: { changesNoResult: 'no pod uses it' } }

function report(gaps: object[], bestEffort?: true): string[] {
  const progress = { done: vi.fn() }
  reportGaps(gaps, { progress, bestEffort })
  return progress.done.mock.calls.flat()
}

it('only warns of a gap that changes no result', () => {
  expect(report([harmless])).toEqual([`Warning: ${harmless.message}`])
})

it('fails for any other gap, unless the user has passed --best-effort', () => {
  expect(() => report([harmless, rejected])).toThrow('the copy lacks objects of its source. Cannot apply Deployment a/web')
  expect(report([rejected], true)).toEqual([expect.stringMatching(/^Warning: .*Deployment a\/web\./)])
})
