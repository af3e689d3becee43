import { expect, onTestFinished, test, vi } from 'vitest'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import type { RuntimeContainer, RuntimePod } from '../runtime.js'
import { ProbeUnavailableError, Prober } from './prober.js'

const probe = { httpGet: { port: 80 }, periodSeconds: 1, failureThreshold: 3, successThreshold: 1 }
const container: Container = {
  name: 'main',
  image: 'a',
  readinessProbe: probe,
  livenessProbe: { ...probe, initialDelaySeconds: 5, failureThreshold: 2 },
}
const pod: Pod = { metadata: { uid: 'u' }, spec: { containers: [container] } }
const running = (id: string): RuntimeContainer => ({
  name: 'main',
  id,
  image: 'a',
  imageId: 'a',
  attempt: 0,
  ready: true,
  started: true,
  state: 'running',
  startedAtMs: Date.UTC(2026, 0, 1),
})
const runtimePod = (state: RuntimeContainer): RuntimePod => ({
  uid: 'u',
  namespace: 'n',
  name: 'p',
  ips: ['10.0.0.1'],
  containers: [state],
})

function setUp() {
  const clock = new VirtualClock()
  const world = { down: false, unasked: false, changes: 0, failures: [] as string[] }
  const prober = new Prober({
    clock,
    random: seededRandom(1),
    probe: () =>
      world.unasked
        ? Promise.reject(new ProbeUnavailableError('no runtime'))
        : world.down
          ? Promise.reject(new Error('refused'))
          : Promise.resolve(),
    onChange: () => void world.changes++,
    recordEvent: (_, __, ___, message) => void world.failures.push(message),
  })
  return { clock, world, prober }
}

test('a container is not ready after failureThreshold failures, and ready again after successThreshold successes', async () => {
  const { clock, world, prober } = setUp()
  const state = running('1')
  prober.observe(pod, runtimePod(state))
  await clock.advance(3_000)
  expect(prober.ready(state)).toBe(true)
  world.down = true
  await clock.advance(1_000)
  expect(prober.ready(state)).toBe(true)
  await clock.advance(2_000)
  expect(prober.ready(state)).toBe(false)
  expect(world.failures[0]).toBe('Readiness probe failed: refused')
  world.down = false
  await clock.advance(1_500)
  expect(prober.ready(state)).toBe(true)
  expect(world.changes).toBe(2)
})

test('a warning from a successful probe is reported', async () => {
  const clock = new VirtualClock()
  const recorded: string[] = []
  const prober = new Prober({
    clock,
    random: seededRandom(1),
    onChange: () => undefined,
    probe: async () => 'Probe terminated redirects',
    recordEvent: (_, container, reason, message) => void recorded.push(`${container} ${reason}: ${message}`),
  })
  prober.observe({ ...pod, spec: { containers: [{ name: 'main', readinessProbe: probe }] } }, runtimePod(running('1')))
  await clock.advance(1_000)
  expect(recorded).toEqual(['main ProbeWarning: Readiness probe warning: Probe terminated redirects'])
})

test('a container is probed more often until it first becomes ready', async () => {
  const { clock, world, prober } = setUp()
  const slow = { httpGet: { port: 80 }, periodSeconds: 10, failureThreshold: 1 }
  const { ready: _, started: __, ...plain } = running('1')
  const state = { ...plain, startedAtMs: clock.now() }
  world.down = true
  prober.observe({ metadata: { uid: 'u' }, spec: { containers: [{ name: 'main', image: 'a', readinessProbe: slow }] } }, runtimePod(state))
  await clock.advance(1_000)
  expect(prober.ready(state)).toBe(false)
  world.down = false
  await clock.advance(1_000)
  expect(prober.ready(state)).toBe(true)
  world.down = true
  const before = world.failures.length
  await clock.advance(30_000)
  expect(world.failures.length - before).toBe(3)
})

test('liveness probes start after the initial delay, and a restart resets the result', async () => {
  const { clock, world, prober } = setUp()
  const state = running('1')
  world.down = true
  prober.observe(pod, runtimePod(state))
  await clock.advance(4_900)
  expect(prober.alive(state)).toBe(true)
  await clock.advance(3_000)
  expect(prober.alive(state)).toBe(false)
  const next = running('2')
  prober.observe(pod, runtimePod(next))
  expect(prober.alive(next)).toBe(true)
})

test('an exited container is not probed', async () => {
  const { clock, world, prober } = setUp()
  prober.observe(pod, runtimePod(running('1')))
  prober.observe(pod, runtimePod({ ...running('1'), state: 'exited' }))
  world.down = true
  await clock.advance(20_000)
  expect(world.failures).toEqual([])
})

test('a probe that cannot run because the runtime is down keeps the previous result', async () => {
  const { clock, world, prober } = setUp()
  const state = running('one')
  prober.observe(pod, runtimePod(state))
  await clock.advance(10_000)
  const changes = world.changes
  world.unasked = true
  await clock.advance(60_000)
  expect(prober.alive(state) && prober.ready(state)).toBe(true)
  expect(world.changes).toBe(changes)
  expect(world.failures.at(-1)).toMatch(/^(Liveness|Readiness) probe errored and resulted in unknown state: no runtime$/)
})

test.each([
  { image: 'quorate/network:v1', attempts: 30, timeoutMs: 10_000 },
  { image: 'nginx', attempts: 3, timeoutMs: 1_000 },
])('at a timeout scale of 10, the startup probe of $image gets $attempts attempts', async ({ image, attempts, timeoutMs }) => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('QUORATE_TIMEOUT_SCALE', '10')
  const clock = new VirtualClock()
  const refuse = vi.fn(() => Promise.reject(new Error('refused')))
  const prober = new Prober({ clock, random: seededRandom(1), probe: refuse, onChange: vi.fn(), recordEvent: vi.fn() })
  const { started: _, ...state } = running('1')
  prober.observe({ ...pod, spec: { containers: [{ ...container, image, startupProbe: probe }] } }, runtimePod(state))
  await clock.advance(60_000)
  expect(refuse).toHaveBeenCalledTimes(attempts)
  expect(refuse).toHaveBeenLastCalledWith(expect.objectContaining({ kind: 'Startup', timeoutMs }))
})

test.each([
  { image: 'quorate/etcd:v1', probes: 3 },
  { image: 'nginx', probes: 30 },
])('at a timeout scale of 10, the readiness probe of $image runs $probes times in 30 seconds', async ({ image, probes }) => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('QUORATE_TIMEOUT_SCALE', '10')
  const clock = new VirtualClock()
  const accept = vi.fn(async () => undefined)
  const prober = new Prober({ clock, random: seededRandom(1), probe: accept, onChange: vi.fn(), recordEvent: vi.fn() })
  const readinessProbe = { ...probe, periodSeconds: 1 }
  prober.observe({ ...pod, spec: { containers: [{ name: container.name, image, readinessProbe }] } }, runtimePod(running('1')))
  await clock.advance(20_000)
  accept.mockClear()
  await clock.advance(30_000)
  expect(accept).toHaveBeenCalledTimes(probes)
})

/** Starts a container that refuses connections, and whose startup probe is due after 10 and 20 seconds. */
function startWithDelayedProbe(image: string) {
  const { clock, world, prober } = setUp()
  const { started: _, ready: __, ...state } = { ...running('1'), startedAtMs: clock.now() }
  const startupProbe = { ...probe, initialDelaySeconds: 10, periodSeconds: 10, failureThreshold: 2 }
  world.down = true
  prober.observe({ ...pod, spec: { containers: [{ name: 'main', image, readinessProbe: probe, startupProbe }] } }, runtimePod(state))
  return { clock, world, prober, state }
}

test.each([
  { image: 'quorate/kube-apiserver:v1', isReady: true },
  { image: 'nginx', isReady: false },
])('only a component can be ready before the initial delay of its startup probe: $image', async ({ image, isReady }) => {
  const { clock, world, prober, state } = startWithDelayedProbe(image)
  await clock.advance(2_000)
  expect(prober.started(state)).toBe(false)
  world.down = false
  await clock.advance(500)
  expect(prober.ready(state)).toBe(isReady)
})

test('early startup probes record no events, and do not change when a component has failed to start', async () => {
  const { clock, world, prober, state } = startWithDelayedProbe('quorate/kube-apiserver:v1')
  await clock.advance(19_000)
  expect(prober.alive(state)).toBe(true)
  expect(world.failures).toHaveLength(1)
  await clock.advance(2_000)
  expect(prober.alive(state)).toBe(false)
  world.down = false
  await clock.advance(10_000)
  expect(prober.started(state)).toBe(false)
})
