import { expect, it } from 'vitest'
import type { Pod } from '../../../api/types/core-v1.js'
import { notReadySinceBoot } from './services-ready.js'

const bootTimes = new Map([['cp-1', Date.parse('2026-01-01T12:00:00Z')]])

it.each([
  { name: 'is ready since the boot', time: '12:00:05', isAwaited: false },
  { name: 'was ready before the boot', time: '11:00:00', isAwaited: true },
  { name: 'runs but is not ready', time: '12:00:05', ready: 'False', isAwaited: true },
  { name: 'is on an isolated node', time: '11:00:00', nodeName: 'worker-1', isAwaited: false },
  { name: 'was evicted', time: '11:00:00', phase: 'Failed', isAwaited: false },
])('a pod that $name is awaited: $isAwaited', ({ time, ready = 'True', nodeName = 'cp-1', phase = 'Running', isAwaited }) => {
  const containerStatuses = [{ state: { running: { startedAt: `2026-01-01T${time}Z` } } }]
  const pod = {
    metadata: {},
    spec: { nodeName },
    status: { phase, conditions: [{ type: 'Ready', status: ready }], containerStatuses },
  } as Pod

  expect(notReadySinceBoot([pod], bootTimes)).toEqual(isAwaited ? [pod] : [])
})
