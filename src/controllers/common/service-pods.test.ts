import { expect, it } from 'vitest'
import type { Pod } from '../../api/types/core-v1.js'
import { changesEndpoints } from './service-pods.js'

const pod = (phase: 'Running' | 'Failed', ready: boolean, more: Pod['metadata'] = {}): Pod => ({
  metadata: more,
  status: { phase, conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
})

it('notices a finished pod even if it was not ready', () => {
  expect(changesEndpoints(pod('Failed', false), pod('Running', true))).toBe(true)
  expect(changesEndpoints(pod('Failed', false), pod('Running', false))).toBe(true)
  expect(changesEndpoints(pod('Running', false), pod('Running', false))).toBe(false)
  const ending = { deletionTimestamp: '2026-01-01T00:00:00Z' }
  expect(changesEndpoints(pod('Failed', false, ending), pod('Running', false, ending))).toBe(true)
})
