import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import { silentLogger } from '../../../base/logger.js'
import { seededRandom } from '../../../base/random.js'
import { realClock } from '../../../base/real-clock.js'
import { runtimeContract } from '../../runtime.contract.js'
import type { PodResources } from '../../volumes/pod-resources.js'
import { ProcessRuntime } from './process-runtime.js'

/** Returns fake pod resources with literal environment values and a single volume at `volume`. */
function resources(volume: string): PodResources {
  return {
    setUp: async () => undefined,
    mounted: () => true,
    resize: async () => undefined,
    observed: () => undefined,
    mounts: async (_pod, { volumeMounts = [] }) =>
      volumeMounts.map(({ mountPath }) => ({
        containerPath: mountPath,
        hostPath: volume,
        readOnly: false,
        recursiveReadOnly: false,
        propagation: 'None' as const,
        selinuxRelabel: false,
      })),
    devices: async () => [],
    environment: async (_pod, { env = [] }) => env.map(({ name, value = '' }) => ({ name, value })),
    tearDown: async () => undefined,
    remove: async () => undefined,
    sweep: async () => undefined,
    stop: async () => undefined,
  }
}

function open(dir: string): ProcessRuntime {
  return new ProcessRuntime({
    clock: realClock(),
    random: seededRandom(1),
    logger: silentLogger,
    version: '0',
    logsDir: join(dir, 'logs'),
    rootDir: dir,
    resources: resources(join(dir, 'volume')),
    hostIps: () => ['172.18.0.31'],
    server: 'https://127.0.0.1:6443',
  })
}

function podOf(name: string, script: string, more: Partial<Container> = {}): Pod {
  const main = { name: 'main', image: 'any', command: ['sh', '-c', script], ...more }
  return { metadata: { name, namespace: 'default', uid: `uid-${name}` }, spec: { containers: [main] } }
}

const sandbox = { hostIps: ['172.18.0.31'], podCidr: undefined, nodeName: 'node-1' }

describe.skipIf(process.platform === 'win32')('containers as processes', () => {
  runtimeContract('process', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'process-'))
    const runtime = open(dir)
    return {
      runtime,
      // Real waits are capped, because the processes finish well within the contract's times.
      clock: { now: () => Date.now(), advance: async (ms) => (ms > 0 ? sleep(Math.min(ms, 1_000)) : undefined) },
      pods: {
        steady: podOf('steady', 'trap "exit 0" TERM; echo one; echo two; while :; do sleep 0.1; done'),
        failing: podOf('failing', 'echo failing; sleep 0.8; exit 3'),
        imageless: podOf('imageless', '', { command: [] }),
      },
      async close() {
        await runtime.stopAll({ crash: true })
        rmSync(dir, { recursive: true, force: true })
      },
    }
  })

  let dir: string
  let runtime: ProcessRuntime
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'process-'))
    runtime = open(dir)
  })
  afterEach(async () => {
    await runtime.stopAll({ crash: true })
    rmSync(dir, { recursive: true, force: true })
  })

  async function start(pod: Pod): Promise<void> {
    await runtime.runPod(pod, sandbox)
    await runtime.startContainer(pod, pod.spec?.containers[0] as Container, 0)
  }

  const hook = (script: string) => ({ exec: { command: ['sh', '-c', script] } })
  const exited = (uid: string) => vi.waitFor(() => expect(runtime.pod(uid)?.containers[0]?.state).toBe('exited'), 10_000)

  it('run their postStart hook once, and their preStop hook once before the signal', async () => {
    const lifecycle = { postStart: hook('echo started >> hooks'), preStop: hook('echo stopping >> hooks') }
    const pod = podOf('a', 'sleep 100', { lifecycle, workingDir: dir })
    await start(pod)
    await start(pod)
    runtime.stopContainer('uid-a', 'main', 30_000)
    runtime.stopContainer('uid-a', 'main', 40_000)
    await exited('uid-a')
    expect(readFileSync(join(dir, 'hooks'), 'utf8')).toBe('started\nstopping\n')
  })

  it('stop if their postStart hook fails, even if their preStop hook fails too', async () => {
    const reasons: string[] = []
    runtime.notices((_, { reason }) => reasons.push(reason))
    const pod = podOf('a', 'sleep 100', { lifecycle: { postStart: hook('exit 3'), preStop: hook('exit 4') } })
    await expect(start(pod)).rejects.toMatchObject({ reason: 'PostStartHookError', message: expect.stringContaining('exited with 3') })
    await exited('uid-a')
    expect(reasons).toEqual(['FailedPostStartHook', 'FailedPreStopHook'])
  })

  it('do not wait for their hooks after the start is canceled or the grace period is shortened', async () => {
    const lifecycle = { postStart: { sleep: { seconds: 60 } }, preStop: { sleep: { seconds: 60 } } }
    const starting = start(podOf('a', 'sleep 100', { lifecycle }))
    await vi.waitFor(() => expect(runtime.pod('uid-a')?.containers[0]?.state).toBe('running'))
    runtime.cancelStarts('uid-a')
    await expect(starting).rejects.toThrow('the pod is terminating')
    runtime.stopContainer('uid-a', 'main', 60_000)
    runtime.stopContainer('uid-a', 'main', 1_000)
    await exited('uid-a')
  })

  it('run exec commands with the same environment and volumes', async () => {
    await start(podOf('a', 'sleep 100', { env: [{ name: 'WHO', value: 'me' }], volumeMounts: [{ name: 'v', mountPath: '/data' }] }))
    const { exitCode, stdout } = await runtime.execSync('uid-a', 'main', ['sh', '-c', 'echo $WHO /data; exit 4'], 10_000)
    expect({ exitCode, said: Buffer.from(stdout).toString() }).toEqual({ exitCode: 4, said: `me ${join(dir, 'volume')}\n` })
  })

  it('kill their child processes when removed', async () => {
    await start(podOf('b', 'sleep 100 & echo $! ; wait'))
    let child = 0
    for await (const chunk of runtime.logs('uid-b', 'main', { follow: true })) {
      child = Number(Buffer.from(chunk).toString())
      if (child > 0) break
    }
    expect(() => process.kill(child, 0)).not.toThrow()
    await runtime.removePod('uid-b')
    // Wait until the orphan's new parent has reaped it.
    const isGone = () => runtimeState(child) === 'gone'
    for (let turn = 0; turn < 200 && !isGone(); turn++) await sleep(10)
    expect(runtimeState(child)).toBe('gone')
  })

  it('are rejected if they need features that a host process lacks', async () => {
    const refused: [Partial<Container>, string, RegExp][] = [
      [{ command: ['no-such-program'] }, 'RunContainerError', /"no-such-program": executable file not found/],
      [{ securityContext: { runAsUser: 54_321 } }, 'CreateContainerConfigError', /runAsUser is 54321/],
      [{ securityContext: { privileged: true } }, 'CreateContainerConfigError', /privileged/],
      [{ workingDir: '/no/such' }, 'RunContainerError', /chdir to cwd \("\/no\/such"\)/],
    ]
    for (const [index, [more, reason, message]] of refused.entries()) {
      const pod = podOf(`r${index}`, 'true', more)
      await expect(start(pod)).rejects.toMatchObject({ reason, message: expect.stringMatching(message) })
    }
  })

  it('forward ports to the host', async () => {
    const server = createServer((client) => client.end('hello'))
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const heard: string[] = []
    const connection = {
      async *incoming(): AsyncGenerator<Uint8Array> {},
      write: (chunk: Uint8Array) => void heard.push(Buffer.from(chunk).toString()),
      end: () => void heard.push('end'),
    }
    await runtime.portForward('uid', (server.address() as { port: number }).port, { ...connection, incoming: connection.incoming() })
    server.close()
    expect(heard).toEqual(['hello', 'end'])
  })
})

function runtimeState(pid: number): 'there' | 'gone' {
  try {
    process.kill(pid, 0)
    return 'there'
  } catch {
    return 'gone'
  }
}

it.runIf(process.platform === 'linux').each([
  ['SIGUSR1', 'USR1', 7],
  ['SIGRTMIN+3', '37', 7],
  ['SIGKILL', 'TERM', 137],
] as const)('a process is stopped with its stopSignal %s', async (stopSignal, trapped, exitCode) => {
  const dir = mkdtempSync(join(tmpdir(), 'process-'))
  const runtime = open(dir)
  onTestFinished(async () => {
    await runtime.stopAll({ crash: true })
    rmSync(dir, { recursive: true, force: true })
  })
  const pod = podOf('own', `trap "exit 7" ${trapped}; : > ${dir}/ready; while :; do sleep 0.1; done`, { lifecycle: { stopSignal } })
  await runtime.runPod(pod, sandbox)
  await runtime.startContainer(pod, pod.spec?.containers[0] as Container, 0)
  await vi.waitFor(() => readFileSync(join(dir, 'ready')), 5_000)
  runtime.stopContainer('uid-own', 'main', 60_000)
  await vi.waitFor(() => expect(runtime.pod('uid-own')?.containers).toMatchObject([{ exitCode }]), 5_000)
})
