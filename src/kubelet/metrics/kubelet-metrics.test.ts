import { afterEach, beforeEach, expect, test } from 'vitest'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'

let node: SimKubelet
beforeEach(async () => {
  node = await SimKubelet.start((options) => new SimRuntime(options))
})
afterEach(() => node.stop())

const samples = (name: string) =>
  node.metrics
    .text()
    .split('\n')
    .filter((line) => line.startsWith(name))
const main = { name: 'main', image: 'i' }

test('counts each container termination once, by type, exit code and reason', async () => {
  const spec = { restartPolicy: 'Never' as const, initContainers: [{ name: 'init', image: 'i' }], containers: [main] }
  await node.run('job', spec, { 'sim.quorate.dev/main.exit-code': '3', 'sim.quorate.dev/main.exit-after': '1s' })
  await node.turns(60_000)
  const ended = 'kubelet_terminated_containers_total'
  const expected = [
    `${ended}{container_type="init_container",exit_code="0",reason="Completed"} 1`,
    `${ended}{container_type="container",exit_code="3",reason="Error"} 1`,
  ]
  expect(samples(ended)).toEqual(expected)
  expect(samples('kubelet_started_')).toEqual([
    'kubelet_started_pods_total 1',
    'kubelet_started_pods_errors_total 0',
    'kubelet_started_containers_total{container_type="init_container"} 1',
    'kubelet_started_containers_total{container_type="container"} 1',
  ])
  await node.pods.delete('default', 'job')
  await node.turns(5_000)
  expect(samples(ended)).toEqual(expected)
})

test('does not count terminations from before a kubelet restart', async () => {
  await node.run('job', { restartPolicy: 'Never', containers: [main] }, { 'sim.quorate.dev/main.exit-after': '1s' })
  await node.turns(5_000)
  expect(samples('kubelet_terminated_containers_total')).toHaveLength(1)
  await node.restart(() => Promise.resolve())
  await node.turns(5_000)
  expect(samples('kubelet_terminated_containers_total')).toEqual([])
})

test("records each pod's start durations once", async () => {
  await node.run('web', { containers: [main] })
  await node.turns(60_000)
  for (const name of ['pod_start_duration', 'pod_start_total_duration', 'pod_start_sli_duration'])
    expect(samples(`kubelet_${name}_seconds_count`)).toEqual([`kubelet_${name}_seconds_count 1`])
  expect(samples('kubelet_pod_worker_duration_seconds_count{operation_type="create"}')[0]).toMatch(/ 1$/)
})
