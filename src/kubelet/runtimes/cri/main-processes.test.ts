/** Tests when the poller skips a relist, with a directory in place of /proc. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { CriClient } from './api/client.js'
import { containerState } from './api/types.js'
import { MainProcesses } from './main-processes.js'
import { label } from './names.js'
import { PodCache } from './pod-cache.js'
import { Poller } from './poller.js'

const pids = { sandbox: 1, container: 2 }

async function idleNode(inspect = async () => ({ info: { info: `{"pid":${pids.container}}` } })) {
  const proc = mkdtempSync(join(tmpdir(), 'quorate-proc-'))
  onTestFinished(() => rmSync(proc, { recursive: true }))
  for (const [id, pid] of Object.entries(pids)) {
    mkdirSync(join(proc, `${pid}`))
    writeFileSync(join(proc, `${pid}`, 'cgroup'), `0::/kubepods/${id}\n`)
  }
  const labels = { [label.podUid]: 'u' }
  const container = { id: 'container', state: containerState.running, labels, podSandboxId: 'sandbox' }
  const listContainers = vi.fn(async () => [container])
  const inspectContainer = vi.fn(inspect)
  const client = {
    listContainers,
    inspectContainer,
    listPodSandboxes: async () => [{ id: 'sandbox', labels }],
    podSandboxStatus: async () => ({}),
    containerStatus: async () => container,
    inspectPodSandbox: async () => ({ info: { info: `{"pid":${pids.sandbox}}` } }),
  } as unknown as CriClient
  const [clock, cache] = [new VirtualClock(), new PodCache()]
  const options = { client, clock, cache, logger: silentLogger, runtimeName: 'containerd', logsDir: '/nowhere' }
  new Poller({ ...options, processes: new MainProcesses(client, proc), hostIps: () => [], onChange: () => undefined }).start()
  const listsIn = async (seconds: number) => {
    listContainers.mockClear()
    await clock.advance(seconds * 1_000)
    return listContainers.mock.calls.length
  }
  await listsIn(8)
  return { proc, cache, listsIn, listContainers, inspectContainer }
}

it('lists an idle node every ten seconds', async () => {
  const { listsIn } = await idleNode()
  expect(await listsIn(60)).toBe(6)
})

it.each(Object.entries(pids))('lists every second once the process of the %s has exited', async (_, pid) => {
  const { listsIn, proc } = await idleNode()
  rmSync(join(proc, `${pid}`), { recursive: true })
  expect(await listsIn(20)).toBe(20)
})

it('lists every second after the kubelet has changed a pod', async () => {
  const { listsIn, cache } = await idleNode()
  cache.hold('u')()
  expect(await listsIn(3)).toBe(3)
})

it('lists every second while the runtime fails', async () => {
  const { listsIn, listContainers } = await idleNode()
  listContainers.mockRejectedValue(new Error('connection refused'))
  await listsIn(10)
  expect(await listsIn(20)).toBe(20)
})

it.each([
  ['has no PID', async () => ({ info: { info: '{}' } })],
  ["has another process's PID", async () => ({ info: { info: `{"pid":${pids.sandbox}}` } })],
  ['is not JSON', async () => ({ info: { info: 'text' } })],
  ['never arrives', () => new Promise<never>(() => undefined)],
])('lists every second, and inspects once, if the status %s', async (_, inspect) => {
  const { listsIn, inspectContainer } = await idleNode(inspect)
  expect(await listsIn(20)).toBe(20)
  expect(inspectContainer).toHaveBeenCalledOnce()
})
