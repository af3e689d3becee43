import { beforeEach, expect, test } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { CriClient } from './api/client.js'
import { ContainerStops } from './container-stops.js'
import type { ContainerEntry } from './pod-cache.js'

/** Tests the rules of the "Container Lifecycle Hooks" and "Pod Lifecycle" pages on kubernetes.io. */
let clock: VirtualClock
let runtimeCalls: string[]

/** Sets up a container whose preStop hook takes `hookMs`. Runtime calls are recorded with their time in seconds. */
function stopsOf(hookMs: number): ContainerStops {
  const entry = { criId: 'c', view: { name: 'main', state: 'running' } } as ContainerEntry
  const seconds = () => clock.monotonic() / 1000
  const client: Partial<CriClient> = {
    async execSync(_id, _command, timeoutMs) {
      runtimeCalls.push(`${seconds()}: hook for ${timeoutMs / 1000}`)
      await clock.sleep(hookMs)
      return { stdout: new Uint8Array(), stderr: new Uint8Array(), exitCode: 0 }
    },
    async stopContainer(_id, graceSeconds) {
      runtimeCalls.push(`${seconds()}: stop in ${graceSeconds}`)
    },
  }
  return new ContainerStops({
    client: client as CriClient,
    clock,
    logger: silentLogger,
    find: () => entry,
    podIp: () => '',
    recordEvent: () => undefined,
    specOf: () => ({ name: 'main', lifecycle: { preStop: { exec: { command: ['x'] } } } }),
    stopped: async () => undefined,
  })
}

beforeEach(() => {
  clock = new VirtualClock()
  runtimeCalls = []
})

test('the time of a preStop hook comes out of the grace period', async () => {
  stopsOf(4_000).stop('u', 'main', 10_000)
  await clock.advance(20_000)
  expect(runtimeCalls).toEqual(['0: hook for 12', '4: stop in 6'])
})

test('a hook that outlasts the grace period gets a two-second extension', async () => {
  stopsOf(60_000).stop('u', 'main', 3_000)
  await clock.advance(20_000)
  expect(runtimeCalls).toEqual(['0: hook for 5', '3: stop in 2'])
})

test('a later, shorter grace period stops the wait for the hook', async () => {
  const stops = stopsOf(60_000)
  stops.stop('u', 'main', 30_000)
  await clock.advance(1_000)
  stops.stop('u', 'main', 1_000)
  await clock.advance(1_000)
  expect(runtimeCalls).toEqual(['0: hook for 32', '1: stop in 2'])
})
