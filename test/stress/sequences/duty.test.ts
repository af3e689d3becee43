import { expect, it } from 'vitest'
import { dutyOf } from './duty.js'
import { parseStep } from './step.js'

const partition = { hasFault: true, isIsolated: true }

it.each([
  ['restore --no-force', {}, 'refuse'],
  ['restore --no-force', { hasFault: true }, undefined],
  ['restore', {}, undefined],
  ['restore-on cp-1', {}, undefined],
  ['restore-on cp-1 --no-force', { mishap: 'damage' }, 'refuse'],
  ['restore-on cp-1', { mishap: 'damage' }, 'take over'],
  ['restore-on cp-1', { mishap: 'retire' }, 'refuse'],
  ['restore-on cp-1', { isSucceeded: true }, 'take over'],
  ['restore-on cp-1 --no-force', partition, 'take over'],
  ['recover-on cp-1', { mishap: 'damage' }, 'refuse'],
  ['recover-on cp-1', partition, undefined],
  ['unfence cp-1', { isSucceeded: true }, 'take over'],
  ['unfence cp-1', {}, 'spare'],
  ['save-on cp-1', { isSucceeded: true }, 'spare'],
  ['save', { hasFault: true }, undefined],
  ['test-backup', {}, 'spare'],
  ['kill cp-1', {}, undefined],
])('"%s" in %j: %s', (line, situation, expected) => {
  expect(dutyOf(parseStep(line), { hasFault: false, isIsolated: false, isSucceeded: false, ...situation })).toBe(expected)
})
