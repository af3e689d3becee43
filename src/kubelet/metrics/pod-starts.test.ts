import { expect, test } from 'vitest'
import type { Pod, Volume } from '../../api/types/core-v1.js'
import { Metrics } from '../../base/metrics.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { PodStarts } from './pod-starts.js'

const created = '2026-01-01T00:00:00Z'
const at = (second: number) => new Date(Date.parse(created) + second * 1_000).toISOString()

function setUp() {
  const clock = new VirtualClock()
  const metrics = new Metrics()
  const value = (name: string) => metrics.text().match(new RegExp(`^${name}_sum (.*)$`, 'm'))?.[1]
  return {
    clock,
    starts: new PodStarts(metrics, clock),
    total: () => value('kubelet_pod_start_total_duration_seconds'),
    sli: () => value('kubelet_pod_start_sli_duration_seconds'),
  }
}

function pod(status: Pod['status'], volumes: Volume[] = []): Pod {
  return { metadata: { uid: 'u', creationTimestamp: created }, spec: { containers: [], volumes }, ...(status ? { status } : {}) }
}

const runs = (startedAt: string): Pod['status'] => ({
  startTime: created,
  initContainerStatuses: [
    {
      name: 'init',
      image: '',
      imageID: '',
      ready: true,
      restartCount: 0,
      state: { terminated: { exitCode: 0, startedAt: at(6), finishedAt: at(8) } },
    },
  ],
  containerStatuses: [{ name: 'main', image: '', imageID: '', ready: true, restartCount: 0, state: { running: { startedAt } } }],
})

test('the startup SLI excludes init containers and pulls, and counts overlapping pulls once', async () => {
  const { clock, starts, total, sli } = setUp()
  starts.seen(pod(undefined))
  starts.pulled('u', 1_000, 4_000)
  starts.pulled('u', 2_000, 5_000)
  await clock.advance(10_000)
  starts.seen(pod(runs(at(9))))
  expect([total(), sli()]).toEqual(['10', '4'])
  starts.seen(pod(runs(at(9))))
  expect(total()).toBe('10')
})

test('stateful pods have no startup SLI, and pods that already started are not timed', async () => {
  const { clock, starts, total, sli } = setUp()
  starts.seen(pod(runs(at(9))))
  expect(total()).toBeUndefined()
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }]
  starts.seen(pod(undefined, volumes))
  await clock.advance(3_000)
  starts.seen(pod(runs(at(2)), volumes))
  expect([total(), sli()]).toEqual(['3', undefined])
})
