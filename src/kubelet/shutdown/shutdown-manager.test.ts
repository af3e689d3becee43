import { expect, test } from 'vitest'
import type { Pod } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { parseShutdownSignal } from '../machine/logind.js'
import { ShutdownManager } from './shutdown-manager.js'

function setUp() {
  const clock = new VirtualClock()
  const told: string[] = []
  const running = new Set(['app', 'dns'])
  let hear: (isEnding: boolean) => void = () => undefined
  const manager = new ShutdownManager({
    clock,
    logger: silentLogger,
    periods: { shutdownGracePeriodMs: 30_000, criticalGracePeriodMs: 10_000, byPriority: [] },
    notice: {
      open: async (seconds, heard) => {
        told.push(`delay ${seconds}`)
        hear = heard
      },
      hold: () => void told.push('hold'),
      release: () => void told.push('release'),
      close: () => undefined,
    },
  })
  const pod = (uid: string, priority: number): Pod => ({ metadata: { uid }, spec: { containers: [], priority } })
  manager.start({
    pods: () => [pod('dns', 2_000_000_000), pod('app', 0)],
    evict: (uid, { graceSeconds }) => void told.push(`end ${uid} in ${graceSeconds}`),
    isActive: (uid) => running.has(uid),
    changed: () => void told.push(manager.state()?.message ?? 'well'),
    event: () => undefined,
  })
  return { clock, told, running, manager, hear: (isEnding: boolean) => hear(isEnding) }
}

test('pods terminate group by group, and the inhibitor lock is released after the last (KEP-2000)', async () => {
  const { clock, told, running, manager, hear } = setUp()
  expect(manager.rejection()).toBeUndefined()
  hear(true)
  expect(manager.rejection()?.reason).toBe('NodeShutdown')
  await clock.advance(1_000)
  expect(told).toEqual(['delay 30', 'node is shutting down', 'end app in 20'])
  running.delete('app')
  await clock.advance(200)
  expect(told.at(-1)).toBe('end dns in 10')
  // The pod does not exit, so the lock is released when its grace period ends.
  await clock.advance(9_000)
  expect(told.at(-1)).toBe('end dns in 10')
  await clock.advance(2_000)
  expect(told.at(-1)).toBe('release')
})

test('a canceled shutdown admits pods again and retakes the inhibitor lock', async () => {
  const { clock, told, manager, hear } = setUp()
  hear(true)
  hear(false)
  await clock.advance(1_000)
  expect(manager.rejection()).toBeUndefined()
  expect(told).toContain('well')
  expect(told.at(-1)).toBe('hold')
})

test("logind's signals are parsed from busctl output", () => {
  const line = (member: string, data: unknown[]) => JSON.stringify({ type: 'signal', member, payload: { type: 'b', data } })
  expect(parseShutdownSignal(line('PrepareForShutdown', [true]))).toBe(true)
  expect(parseShutdownSignal(line('PrepareForShutdown', [false]))).toBe(false)
  expect([parseShutdownSignal(line('PrepareForSleep', [true])), parseShutdownSignal('Monitoring bus message stream.')]).toEqual([
    undefined,
    undefined,
  ])
})
