/** Tests the contract in runtime.ts. Each runtime's tests call it with suitable pods. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import type { Container, Pod } from '../api/types/core-v1.js'
import type { LogOptions, Runtime, RuntimeContainer } from './runtime.js'

export interface RuntimeUnderTest {
  readonly runtime: Runtime
  /** A virtual clock, or one that waits for real containers. */
  readonly clock: { now(): number; advance(ms: number): Promise<void> }
  /** Each pod has a container "main". It runs until stopped, soon exits with code 3, or has an unavailable image. */
  readonly pods: { readonly steady: Pod; readonly failing: Pod; readonly imageless: Pod }
  close(): Promise<void>
}

const sandbox = { hostIps: ['172.18.0.2'], podCidr: '10.244.1.0/24', nodeName: 'n' }

export function runtimeContract(name: string, make: () => Promise<RuntimeUnderTest>): void {
  describe(`${name} keeps the runtime contract`, () => {
    let under: RuntimeUnderTest
    let runtime: Runtime
    let notified: string[]

    beforeEach(async () => {
      under = await make()
      runtime = under.runtime
      notified = []
      runtime.events((uid) => void notified.push(uid))
    })
    afterEach(() => under.close())

    const uidOf = (pod: Pod) => pod.metadata.uid ?? ''
    const main = (pod: Pod) => pod.spec?.containers[0] as Container
    const attempts = (pod: Pod): readonly RuntimeContainer[] => runtime.pod(uidOf(pod))?.containers ?? []
    const pass = async (ms: number) => {
      await under.clock.advance(ms)
      for (let turn = 0; turn < 10; turn++) await under.clock.advance(0)
    }
    const start = async (pod: Pod, attempt = 0) => {
      await runtime.runPod(pod, sandbox)
      await runtime.startContainer(pod, main(pod), attempt)
      await pass(500)
    }
    const logOf = async (pod: Pod, options: LogOptions = {}) => {
      let text = ''
      for await (const chunk of runtime.logs(uidOf(pod), 'main', options)) text += Buffer.from(chunk).toString()
      return text
    }

    test('runPod creates a sandbox with an address, and is idempotent', async () => {
      const pod = under.pods.steady
      await runtime.runPod(pod, sandbox)
      const { ips } = runtime.pod(uidOf(pod)) ?? { ips: [] }
      expect(ips).toHaveLength(1)
      await runtime.runPod(pod, sandbox)
      expect(runtime.pod(uidOf(pod))?.ips).toEqual(ips)
      expect([...runtime.pods()]).toHaveLength(1)
    })

    test('startContainer runs the container, sends an event, and is idempotent', async () => {
      const pod = under.pods.steady
      await start(pod)
      expect(attempts(pod)).toMatchObject([{ name: 'main', state: 'running', attempt: 0 }])
      expect(notified).toContain(uidOf(pod))
      await runtime.startContainer(pod, main(pod), 0)
      expect(attempts(pod)).toHaveLength(1)
      expect(attempts(pod)[0]?.startedAtMs).toBeLessThanOrEqual(under.clock.now())
    })

    test('an exit has a code, a reason and a time, and sends an event', async () => {
      const pod = under.pods.failing
      await start(pod)
      notified = []
      await pass(5_000)
      expect(attempts(pod)).toMatchObject([{ state: 'exited', exitCode: 3, reason: 'Error' }])
      expect(attempts(pod)[0]?.finishedAtMs).toBeLessThanOrEqual(under.clock.now())
      expect(notified).toContain(uidOf(pod))
    })

    test('stopContainer returns immediately, is idempotent, and ignores unknown pods', async () => {
      const pod = under.pods.steady
      await start(pod)
      runtime.stopContainer(uidOf(pod), 'main', 30_000)
      runtime.stopContainer(uidOf(pod), 'main', 30_000)
      await pass(31_000)
      expect(attempts(pod)[0]?.state).toBe('exited')
      runtime.stopContainer(uidOf(pod), 'main', 0)
      runtime.stopContainer('unknown', 'main', 0)
      expect(attempts(pod)).toHaveLength(1)
    })

    test('only the current and previous attempts are kept, with their logs', async () => {
      const pod = under.pods.failing
      for (const attempt of [0, 1, 2]) {
        await start(pod, attempt)
        await pass(5_000)
      }
      expect(attempts(pod).map(({ attempt }) => attempt)).toEqual([1, 2])
      expect(new Set(attempts(pod).map(({ id }) => id)).size).toBe(2)
      expect(await logOf(pod, { previous: true })).not.toBe('')
    })

    test('logs support tailLines, timestamps, limitBytes and follow', async () => {
      const pod = under.pods.steady
      await start(pod)
      const all = await logOf(pod)
      expect(all.endsWith('\n')).toBe(true)
      const lines = all.split('\n').slice(0, -1)
      expect(await logOf(pod, { tailLines: 1 })).toBe(`${lines.at(-1)}\n`)
      expect(await logOf(pod, { tailLines: 0 })).toBe('')
      expect(await logOf(pod, { limitBytes: 4 })).toBe(all.slice(0, 4))
      expect(await logOf(pod, { tailLines: 1, timestamps: true })).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z /)
      const followed = logOf(pod, { follow: true })
      runtime.stopContainer(uidOf(pod), 'main', 0)
      await pass(5_000)
      expect((await followed).startsWith(all)).toBe(true)
    })

    test('logs fail for an attempt that never started', async () => {
      const pod = under.pods.steady
      await runtime.runPod(pod, sandbox)
      await expect(logOf(pod)).rejects.toMatchObject({ name: 'RuntimeError' })
      await start(pod)
      await expect(logOf(pod, { previous: true })).rejects.toMatchObject({ name: 'RuntimeError' })
    })

    test('exec fails if the container is not running', async () => {
      const pod = under.pods.steady
      await runtime.runPod(pod, sandbox)
      const nothing = () => undefined
      const command = runtime.exec(uidOf(pod), 'main', { command: ['true'], tty: false, stdout: nothing, stderr: nothing })
      await expect(command).rejects.toThrow('container not found ("main")')
    })

    test('an unavailable image fails with ErrImagePull and starts nothing', async () => {
      const pod = under.pods.imageless
      await runtime.runPod(pod, sandbox)
      await expect(runtime.startContainer(pod, main(pod), 0)).rejects.toMatchObject({ reason: 'ErrImagePull' })
      expect(attempts(pod)).toEqual([])
    })

    test('removePod removes the pod and its containers, and is idempotent', async () => {
      const pod = under.pods.steady
      await start(pod)
      await runtime.endPod(uidOf(pod))
      await runtime.removePod(uidOf(pod))
      expect(runtime.pod(uidOf(pod))).toBeUndefined()
      await runtime.removePod(uidOf(pod))
      expect([...runtime.pods()]).toEqual([])
    })
  })
}
