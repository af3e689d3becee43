import { describe, expect, test } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { runtimeContract } from '../../runtime.contract.js'
import { fullImageName, imageIdOf } from './names.js'
import { exitOf, scriptOf } from './script.js'
import { SimRuntime } from './sim-runtime.js'

const podOf = (name: string, annotations: Record<string, string> = {}, more: Partial<Pod['metadata']> = {}): Pod => ({
  metadata: { name, namespace: 'default', uid: `uid-${name}`, annotations, ...more },
  spec: { containers: [{ name: 'main', image: 'nginx' }] },
})

runtimeContract('sim', async () => {
  const clock = new VirtualClock()
  const runtime = new SimRuntime({ clock, version: '0' })
  return {
    runtime,
    clock,
    pods: {
      steady: podOf('steady'),
      failing: podOf('failing', { 'sim.quorate.dev/exit-code': '3', 'sim.quorate.dev/exit-after': '2s' }),
      imageless: podOf('imageless', { 'sim.quorate.dev/image-pull-error': '' }),
    },
    close: async () => runtime.stop(),
  }
})

test('an invalid image name is rejected', async () => {
  const runtime = new SimRuntime({ clock: new VirtualClock(), version: '0' })
  const pod = podOf('misnamed')
  const container = { name: 'main', image: 'registry.example.com/web:2.4.0+1187' }
  await runtime.runPod(pod, { hostIps: [], podCidr: undefined, nodeName: 'a' })
  await expect(runtime.startContainer(pod, container, 0)).rejects.toMatchObject({ reason: 'InvalidImageName' })
  runtime.stop()
})

const defaults = { startDelayMs: 100, jobDurationMs: 1_000 }
const script = (pod: Pod, init = false) => scriptOf(pod, pod.spec?.containers[0] as never, init, defaults)

describe('scripts', () => {
  test('a key for one container wins over the key for all', () => {
    const pod = podOf('p', { 'sim.quorate.dev/start-delay': '5s', 'sim.quorate.dev/main.start-delay': '1s' })
    expect(script(pod).startDelayMs).toBe(1_000)
  })

  test('white space around a value, as a YAML block leaves it, is ignored', () => {
    const pod = podOf('p', { 'sim.quorate.dev/start-delay': '5s\n', 'sim.quorate.dev/exit-code': ' 3\r\n' })
    expect(script(pod)).toMatchObject({ startDelayMs: 5_000, exitCode: 3 })
  })

  test('an invalid value is ignored', () => {
    const pod = podOf('p', { 'sim.quorate.dev/start-delay': 'soon', 'sim.quorate.dev/exit-code': '-1' })
    expect(script(pod)).toMatchObject({ startDelayMs: 100, exitAfterMs: undefined })
  })

  test('init containers run to completion and ignore pod-wide exit codes', () => {
    const pod = podOf('p', { 'sim.quorate.dev/exit-code': '3' })
    expect(script(pod, true)).toMatchObject({ exitAfterMs: 0, exitCode: 0 })
  })

  test('pods of Jobs soon exit with 0, and others keep running', () => {
    const job = podOf('p', {}, { ownerReferences: [{ apiVersion: 'batch/v1', kind: 'Job', name: 'j', uid: 'u', controller: true }] })
    expect(exitOf(script(job), 0, true)).toEqual({ afterMs: 1_000, code: 0 })
    expect(exitOf(script(podOf('p')), 0, false)).toBeUndefined()
  })

  test('a Helm hook pod exits only if its restart policy lets it finish', () => {
    const hook = podOf('p', { 'helm.sh/hook': 'post-install' })
    expect(script({ ...hook, spec: { ...hook.spec, restartPolicy: 'Never' } } as Pod)).toMatchObject({ exitAfterMs: 1_000, exitCode: 0 })
    expect(script({ ...hook, spec: { ...hook.spec, restartPolicy: 'OnFailure' } } as Pod).exitAfterMs).toBe(1_000)
    expect(script(hook).exitAfterMs).toBeUndefined()
  })

  test('a container succeeds after the scripted number of failures', () => {
    const pod = podOf('p', { 'sim.quorate.dev/failures': '2' })
    expect(exitOf(script(pod), 1, false)).toMatchObject({ code: 1 })
    expect(exitOf(script(pod), 2, false)).toBeUndefined()
  })

  test('oom ends with 137', () => {
    expect(script(podOf('p', { 'sim.quorate.dev/oom': 'true' }))).toMatchObject({ exitCode: 137, oom: true, exitAfterMs: 1_000 })
  })
})

test('image names in full, as containerd shows them', () => {
  expect(fullImageName('nginx')).toBe('docker.io/library/nginx:latest')
  expect(fullImageName('grafana/grafana:11')).toBe('docker.io/grafana/grafana:11')
  expect(fullImageName('registry.k8s.io/pause:3.10')).toBe('registry.k8s.io/pause:3.10')
  expect(fullImageName('localhost:5000/a')).toBe('localhost:5000/a:latest')
  expect(imageIdOf('docker.io/library/nginx:latest')).toMatch(/^docker\.io\/library\/nginx@sha256:[0-9a-f]{64}$/)
})

test.each([
  ['runs before the signal', { 'pre-stop-delay': '4s', 'stop-after': '3s' }, [10], [7, 143], []],
  ['fails without blocking the stop', { 'pre-stop-delay': '4s', 'pre-stop-error': '' }, [10], [4, 143], ['FailedPreStopHook']],
  ['ends with the grace period', { 'pre-stop-delay': '1m', 'pre-stop-error': '' }, [10], [10, 143], []],
  ['leaves the container two more seconds', { 'pre-stop-delay': '1m', 'stop-after': '1m' }, [10], [12, 137], []],
  ['is cut short by a shorter grace period', { 'pre-stop-delay': '8s' }, [10, 2], [3, 143], []],
  ['runs only once', { 'pre-stop-delay': '4s' }, [10, 10], [4, 143], []],
  ['is skipped without a grace period', { 'pre-stop-delay': '4s', 'pre-stop-error': '' }, [0], [0, 143], []],
])('a preStop hook %s', async (_, keys, graceSeconds, [seconds, exitCode], reasons) => {
  const clock = new VirtualClock()
  const runtime = new SimRuntime({ clock, version: '0', startDelayMs: 0 })
  const container = { name: 'main', image: 'nginx', lifecycle: { preStop: { exec: { command: ['drain'] } } } }
  const annotations = Object.fromEntries(Object.entries(keys).map(([key, value]) => [`sim.quorate.dev/${key}`, value]))
  const pod = { ...podOf('p', annotations), spec: { containers: [container] } }
  const noticed: string[] = []
  runtime.notices((_uid, { reason }) => noticed.push(reason))
  await runtime.runPod(pod, { hostIps: [], podCidr: undefined, nodeName: 'a' })
  await runtime.startContainer(pod, container, 0)
  const stoppedMs = clock.now()
  for (const grace of graceSeconds) {
    runtime.stopContainer('uid-p', 'main', grace * 1_000)
    await clock.advance(1_000)
  }
  await clock.advance(60_000)
  expect(runtime.pod('uid-p')?.containers[0]).toMatchObject({ finishedAtMs: stoppedMs + seconds * 1_000, exitCode })
  expect(noticed).toEqual(reasons)
  runtime.stop()
})
