import { expect, it } from 'vitest'
import type { PodStatus } from '../../../api/types/core-v1.js'
import { setPodCondition } from './pod-conditions.js'

it.each([
  ['True', 'before'],
  ['False', 'now'],
])('replaces a condition that was %s in place', (before, lastTransitionTime) => {
  const ready = { type: 'Ready', status: 'True' }
  const status: PodStatus = { conditions: [{ type: 'PodScheduled', status: before, reason: 'Old', lastTransitionTime: 'before' }, ready] }
  setPodCondition(status, { type: 'PodScheduled', status: 'True' }, 'now')
  expect(status.conditions).toEqual([{ type: 'PodScheduled', status: 'True', lastProbeTime: null, lastTransitionTime }, ready])
})
