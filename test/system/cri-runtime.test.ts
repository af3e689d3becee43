/** Tests the CRI runtime on real containerd, with the contract of all kubelet runtimes and with cases specific to containers. */
import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { silentLogger } from '../../src/base/logger.js'
import { realClock } from '../../src/base/real-clock.js'
import type { Pod } from '../../src/api/types/core-v1.js'
import { runtimeContract, type RuntimeUnderTest } from '../../src/kubelet/runtime.contract.js'
import { CriClient } from '../../src/kubelet/runtimes/cri/api/client.js'
import { CriRuntime } from '../../src/kubelet/runtimes/cri/cri-runtime.js'
import { UserNamespaces } from '../../src/kubelet/runtimes/cri/user-namespaces/user-namespaces.js'
import type { PodResources } from '../../src/kubelet/volumes/pod-resources.js'
import { containerdSocket, type Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'
import { busyboxImage } from '../support/hosts/images.js'

const why = missingForHosts()
const clock = realClock()
const image = 'docker.io/library/busybox:1.36'

/** Provides only literal environment variables, and no volumes. */
const plainResources: PodResources = {
  setUp: async () => undefined,
  mounted: () => true,
  resize: async () => undefined,
  observed: () => undefined,
  mounts: async () => [],
  devices: async () => [],
  environment: async (_pod, container) => (container.env ?? []).map(({ name, value = '' }) => ({ name, value })),
  tearDown: async () => undefined,
  remove: async () => undefined,
  sweep: async () => undefined,
  stop: async () => undefined,
}

describe.skipIf(why !== undefined)(`cri runtime on containerd (skipped: ${why ?? 'no'})`, () => {
  let fabric: Fabric
  let host: Host
  let dir: string
  let serial = 0
  beforeAll(async () => {
    dir = mkdtempSync('/var/tmp/quorate-cri-')
    fabric = await openFabric({ binds: [dir] })
    host = await fabric.addHost('node', { bridgeCni: '10.244.1.0/24' })
    await host.importImages(busyboxImage(image))
  }, 60_000)
  afterAll(async () => {
    await fabric?.close()
    rmSync(dir, { recursive: true, force: true })
  })

  function podOf(name: string, script: string, more: Partial<NonNullable<Pod['spec']>['containers'][number]> = {}): Pod {
    const main = {
      name: 'main',
      image,
      command: ['sh', '-c', script],
      terminationMessagePath: '/dev/termination-log',
      imagePullPolicy: 'IfNotPresent' as const,
    }
    const metadata = { name, namespace: 'default', uid: `${name}-${serial++}` }
    return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ ...main, ...more }] } }
  }

  /** Opens a new runtime, as a starting kubelet does. Its files have the same paths on the host. */
  async function open() {
    const client = new CriClient({ clock, runtimeSocket: host.path(containerdSocket) })
    const runtime = new CriRuntime({
      clock,
      logger: silentLogger,
      client,
      name: 'containerd',
      version: '1',
      resources: plainResources,
      sandbox: {
        logsDir: join(dir, 'pods'),
        cgroupParent: ({ metadata }: Pod) => `/kubepods/pod${metadata.uid}`,
        dns: { servers: [], domain: 'cluster.local', host: { servers: ['10.89.0.1'], searches: [], options: [] } },
      },
      node: { memoryBytes: 2 ** 33, cgroupVersion: 1 },
      security: { seccompDefault: false, seccompDir: '' },
      userNamespaces: new UserNamespaces({ podsDir: join(dir, 'kubelet/pods'), ids: { first: 0, count: 0 }, idsPerPod: 65_536 }),
      rootDir: join(dir, 'kubelet'),
      logLinksDir: join(dir, 'links'),
      rotation: { sizeMax: 1e7, filesMax: 5 },
      hostIps: () => [host.ip],
    })
    await runtime.open()
    return { runtime, client }
  }

  async function make(): Promise<RuntimeUnderTest> {
    const { runtime, client } = await open()
    const steady = podOf('steady', 'trap "exit 0" TERM; echo one; echo two; while :; do sleep 0.1; done')
    const failing = podOf('failing', 'echo failing; sleep 0.5; exit 3')
    const imageless = podOf('imageless', '', { image: 'registry.invalid/none:1' })
    return {
      runtime,
      // The contract's waits are capped, because real containers finish long before they are over.
      clock: { now: () => Date.now(), advance: async (ms) => (ms > 0 ? sleep(Math.min(ms, 5_000)) : undefined) },
      pods: { steady, failing, imageless },
      async close() {
        for (const { uid } of [...runtime.pods()]) await runtime.removePod(uid)
        runtime.stop()
        client.close()
      },
    }
  }
  runtimeContract('cri', make)

  it('removes a container that is stopped before it was ever started', async () => {
    const { runtime, client } = await open()
    const pod = podOf('unstarted', 'sleep 100')
    const uid = pod.metadata.uid as string
    vi.spyOn(client, 'startContainer').mockResolvedValue()
    // The periodic relist would remove the container too.
    runtime.stop()
    await runtime.runPod(pod, { hostIps: [], podCidr: undefined, nodeName: 'node' })
    await runtime.startContainer(pod, pod.spec?.containers[0] as never, 0)
    expect(runtime.pod(uid)?.containers).toMatchObject([{ state: 'created' }])
    runtime.stopContainer(uid, 'main', 30_000)
    await vi.waitFor(() => expect(runtime.pod(uid)?.containers).toEqual([]), { timeout: 15_000 })
    await runtime.removePod(uid)
    client.close()
  })

  it('removes a container whose start was interrupted, but not one that is still starting', async () => {
    const { runtime, client } = await open()
    const pod = podOf('interrupted', 'sleep 100')
    const uid = pod.metadata.uid as string
    const start = (name: string) => runtime.startContainer(pod, { ...pod.spec?.containers[0], name }, 0)
    const states = () => runtime.pod(uid)?.containers.map(({ name, state }) => `${name} ${state}`)
    await runtime.runPod(pod, { hostIps: [], podCidr: undefined, nodeName: 'node' })
    const startInRuntime = client.startContainer.bind(client)
    let proceed = () => {}
    vi.spyOn(client, 'startContainer')
      .mockImplementationOnce((id) => new Promise<void>((resolve) => (proceed = resolve)).then(() => startInRuntime(id)))
      .mockRejectedValueOnce(new Error('connection reset'))
    const slowStart = start('slow')
    await vi.waitFor(() => expect(states()).toEqual(['slow created']), { timeout: 15_000 })
    await expect(start('main')).rejects.toThrow('connection reset')
    await vi.waitFor(() => expect(states()).toEqual(['slow created']), { timeout: 15_000 })

    proceed()
    await slowStart
    await start('main')
    expect(states()).toEqual(['slow running', 'main running'])
    await runtime.removePod(uid)
    runtime.stop()
    client.close()
  })

  it("reports a container's image as the spec spelled it, unless an earlier release started the container", async () => {
    const { runtime, client } = await open()
    const pod = podOf('spelled', 'sleep 100', { image: 'busybox:1.36' })
    const uid = pod.metadata.uid as string
    await runtime.runPod(pod, { hostIps: [], podCidr: undefined, nodeName: 'node' })
    await runtime.startContainer(pod, { ...pod.spec?.containers[0], name: 'main' }, 0)
    const create = client.createContainer.bind(client)
    vi.spyOn(client, 'createContainer').mockImplementation((id, config, sandbox) => create(id, { ...config, annotations: {} }, sandbox))
    await runtime.startContainer(pod, { ...pod.spec?.containers[0], name: 'earlier' }, 0)
    const images = runtime.pod(uid)?.containers.map(({ name, specImage }) => [name, specImage]) ?? []
    expect(Object.fromEntries(images)).toStrictEqual({ main: 'busybox:1.36', earlier: undefined })
    await runtime.removePod(uid)
    runtime.stop()
    client.close()
  })

  it('adopts running pods unchanged after a restart', async () => {
    const first = await open()
    const pod = podOf('kept', 'sleep 1000')
    await first.runtime.runPod(pod, { hostIps: [], podCidr: undefined, nodeName: 'node' })
    await first.runtime.startContainer(pod, pod.spec?.containers[0] as never, 0)
    const before = first.runtime.pod(pod.metadata.uid as string)
    first.runtime.stop()
    const second = await open()
    expect(second.runtime.pod(pod.metadata.uid as string)).toEqual(before)
    await second.runtime.removePod(pod.metadata.uid as string)
    second.runtime.stop()
  })
})
