import { expect, test } from 'vitest'
import { Metrics } from '../../base/metrics.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { NodeStart } from './node-start.js'

const nodeOf = (createdMs: number, ready: 'True' | 'False') => ({
  metadata: { name: 'n', creationTimestamp: new Date(createdMs).toISOString() },
  status: { conditions: [{ type: 'Ready', status: ready }] },
})

test('reports each startup phase of a new node when it completes', async () => {
  const clock = new VirtualClock()
  const metrics = new Metrics()
  const samples = () =>
    [...metrics.text().matchAll(/^kubelet_node_startup_(\w*)duration_seconds (.*)$/gm)].map(([, phase, value]) => phase + (value ?? ''))
  const bootedMs = clock.now() - 20_000
  const start = new NodeStart(metrics, clock, bootedMs)
  await clock.advance(1_000)
  start.registers()
  await clock.advance(1_000)
  start.seen(nodeOf(clock.now(), 'False'))
  await clock.advance(3_000)
  expect(samples()).toEqual(['pre_kubelet_20', 'pre_registration_1', 'registration_1'])
  start.seen(nodeOf(clock.now() - 3_000, 'True'))
  await clock.advance(60_000)
  start.seen(nodeOf(clock.now() - 63_000, 'True'))
  expect(samples()).toEqual(['pre_kubelet_20', 'pre_registration_1', 'registration_1', 'post_registration_3', '25'])
})

test('reports no startup durations for an existing node', () => {
  const clock = new VirtualClock()
  const metrics = new Metrics()
  new NodeStart(metrics, clock, 0).seen(nodeOf(clock.now() - 60_000, 'True'))
  expect(metrics.text()).not.toMatch(/^kubelet/m)
})
