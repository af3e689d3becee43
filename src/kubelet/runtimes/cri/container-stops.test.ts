import { beforeEach, expect, test } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { CriClient } from './api/client.js'
import { ContainerStops, type ContainerStopsOptions } from './container-stops.js'
import type { ContainerEntry } from './pod-cache.js'

/** Tests the rules of the "Container Lifecycle Hooks" and "Pod Lifecycle" pages on kubernetes.io. */
let clock: VirtualClock
let runtimeCalls: string[]

/** Sets up a container whose preStop hook takes `hookMs`. Runtime calls are recorded with their time in seconds. */
function stopsOf(hookMs: number, more: Partial<ContainerStopsOptions> = {}): ContainerStops {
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
    sendSignal: async (_id, signal) => runtimeCalls.push(`${seconds()}: ${signal}`) > 0,
    ...more,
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

const specOf: ContainerStopsOptions['specOf'] = () => ({ name: 'main', lifecycle: { stopSignal: 'SIGUSR1' } })
const found = (view: object) => ({ criId: 'c', view: { name: 'main', state: 'running', ...view } }) as ContainerEntry

test('a runtime that reports the stop signal sends it', async () => {
  stopsOf(0, { specOf, find: () => found({ stopSignal: 'SIGUSR1' }) }).stop('u', 'main', 10_000)
  await clock.advance(20_000)
  expect(runtimeCalls).toEqual(['0: stop in 10'])
})

test('the kubelet sends the stop signal once for an older runtime, which kills at the earliest deadline', async () => {
  const stops = stopsOf(0, { specOf })
  stops.stop('u', 'main', 10_000)
  await clock.advance(1_000)
  stops.stop('u', 'main', 4_000)
  await clock.advance(20_000)
  expect(runtimeCalls).toEqual(['0: SIGUSR1', '5: stop in 0'])
})

test('a container that exits on the signal is not killed', async () => {
  let entry = found({})
  const stops = stopsOf(0, { specOf, find: () => entry })
  stops.stop('u', 'main', 10_000)
  await clock.advance(1_000)
  entry = found({ state: 'exited' })
  stops.changed('u')
  await clock.advance(20_000)
  expect(runtimeCalls).toEqual(['0: SIGUSR1'])
})

test('a stop signal that cannot be sent causes an event', async () => {
  const recordEvent: ContainerStopsOptions['recordEvent'] = (_uid, { reason }) => void runtimeCalls.push(reason)
  stopsOf(0, { specOf, sendSignal: async () => false, recordEvent }).stop('u', 'main', 10_000)
  await clock.advance(20_000)
  expect(runtimeCalls).toEqual(['StopSignalUnsupported', '0: stop in 10'])
})
