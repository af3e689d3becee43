/** Tests the output of logs, attach and exec for a simulated container. */
import { expect, onTestFinished, test } from 'vitest'
import type { Container, Pod, PodSpec } from '../../../api/types/core-v1.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { Incoming } from '../../incoming.js'
import type { LogOptions } from '../../runtime.js'
import { SimRuntime } from './sim-runtime.js'

const notice = /simulated.*--runtime cri/

async function start(script: Record<string, string> = {}, spec: Partial<PodSpec> = {}, more: Partial<Container> = {}) {
  const clock = new VirtualClock()
  const runtime = new SimRuntime({ clock, version: '0', startDelayMs: 0 })
  onTestFinished(() => runtime.stop())
  const container = { name: 'main', image: 'busybox', ...more }
  const annotations = Object.fromEntries(Object.entries(script).map(([key, value]) => [`sim.quorate.dev/${key}`, value]))
  const pod: Pod = { metadata: { name: 'p', uid: 'p', annotations }, spec: { containers: [container], ...spec } }
  await runtime.runPod(pod, { hostIps: [], podCidr: undefined, nodeName: 'a' })
  await runtime.startContainer(pod, container, 0)
  const printed = { stdout: '', stderr: '' }
  const streams = {
    stdout: (chunk: Uint8Array) => void (printed.stdout += Buffer.from(chunk)),
    stderr: (chunk: Uint8Array) => void (printed.stderr += Buffer.from(chunk)),
  }
  /** Reads the log for three seconds. */
  async function read(options: LogOptions): Promise<{ text: string; hasEnded: boolean }> {
    const result = { text: '', hasEnded: false }
    void (async () => {
      for await (const chunk of runtime.logs('p', 'main', options)) result.text += Buffer.from(chunk)
      result.hasEnded = true
    })()
    await clock.advance(3_000)
    return result
  }
  return { clock, runtime, printed, streams, read, container: () => runtime.pod('p')?.containers[0] }
}

test('a followed log names the simulation and ends, however little of it is requested', async () => {
  const { read, clock } = await start()
  expect(await read({ follow: true, isOneShot: true })).toEqual({ text: expect.stringMatching(notice), hasEnded: true })
  await clock.advance(120_000)
  for (const tailLines of [0, 1])
    expect(await read({ follow: true, isOneShot: true, tailLines })).toEqual({ text: expect.stringMatching(notice), hasEnded: true })
})

test('a log stays open for a viewer that would reconnect', async () => {
  expect(await (await start()).read({ follow: true })).toEqual({ text: expect.stringMatching(notice), hasEnded: false })
})

test('a scripted log has only its own lines, and stays open', async () => {
  const { read } = await start({ logs: 'listening' })
  expect(await read({ follow: true, isOneShot: true })).toEqual({ text: 'listening\n', hasEnded: false })
})

test('a container that is going to exit is followed until it does', async () => {
  const { read } = await start({ 'exit-after': '2s' })
  expect(await read({ follow: true, isOneShot: true })).toEqual({ text: expect.stringMatching(/exited with code 0\n$/), hasEnded: true })
})

test('attach names the simulation, and leaves the container running', async () => {
  const { runtime, streams, printed, container } = await start({}, { restartPolicy: 'Never' })
  expect(await runtime.attach('p', 'main', { ...streams, stdin: new Incoming() })).toEqual({ exitCode: 0 })
  expect(printed).toEqual({ stdout: '', stderr: expect.stringMatching(notice) })
  expect(container()?.state).toBe('running')
})

test.each([
  ['Never', { state: 'exited', exitCode: 126 }],
  ['OnFailure', { state: 'exited', exitCode: 126 }],
  ['Always', { state: 'running' }],
] as const)('kubectl run -i --restart=%s does not succeed without running its command', async (restartPolicy, expected) => {
  const { runtime, streams, container } = await start({}, { restartPolicy }, { stdin: true, stdinOnce: true })
  await runtime.attach('p', 'main', { ...streams, stdin: new Incoming() })
  expect(container()).toMatchObject(expected)
})

test('a terminal receives the message of exec on the only stream that it reads', async () => {
  const { runtime, streams, printed } = await start()
  expect(await runtime.exec('p', 'main', { ...streams, command: ['sh'], tty: true })).toEqual({ exitCode: 126 })
  expect(printed).toEqual({ stdout: expect.stringMatching(/simulated.*--runtime cri.*\r\n$/), stderr: '' })
})

test('kubectl run --attach does not wait for a pod that never finishes', async () => {
  const { runtime, streams, container } = await start({}, { restartPolicy: 'Never' })
  await runtime.attach('p', 'main', streams)
  expect(container()?.state).toBe('running')
  await runtime.attach('p', 'main', { ...streams, awaitsExit: true })
  expect(container()).toMatchObject({ state: 'exited', exitCode: 126 })
})
