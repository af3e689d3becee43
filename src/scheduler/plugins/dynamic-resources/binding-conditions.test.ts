import { describe, expect, it } from 'vitest'
import type { Condition } from '../../../api/types/meta-v1.js'
import type { ResourceClaim } from '../../../api/types/resource-v1.js'
import { hasBindingFailed, isPrepared } from './binding-conditions.js'

const device = { driver: 'gpu.test', pool: 'p', device: 'g0' }
const claim = (...types: string[]): ResourceClaim => ({
  metadata: { name: 'c' },
  spec: {},
  status: {
    allocation: {
      allocationTimestamp: '2026-01-01T00:00:00Z',
      devices: { results: [{ ...device, request: 'r', bindingConditions: ['ready'], bindingFailureConditions: ['broken'] }] },
    },
    devices: [{ ...device, conditions: types.map((type) => ({ type, status: 'True' }) as Condition) }],
  },
})

describe('devices with binding conditions', () => {
  it('are ready when their driver sets the conditions', () => {
    expect(isPrepared(claim())).toBe(false)
    expect(isPrepared(claim('ready'))).toBe(true)
    expect(() => isPrepared(claim('ready', 'broken'))).toThrow('device binding failed')
  })
  it('are abandoned after a failure condition or a timeout', () => {
    const startMs = Date.parse('2026-01-01T00:00:00Z')
    expect(hasBindingFailed(claim(), startMs + 5, 10)).toBe(false)
    expect(hasBindingFailed(claim(), startMs + 15, 10)).toBe(true)
    expect(hasBindingFailed(claim('ready'), startMs + 15, 10)).toBe(false)
    expect(hasBindingFailed(claim('broken'), startMs, 10)).toBe(true)
  })
})
