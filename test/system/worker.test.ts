/** Tests a worker's pods during a network partition, and under disk, inode and PID pressure. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type ControlPlane, packageDir, startControlPlane, startKubelet } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'
import { makeImage } from '../../src/local/linux/container-host/image-archive.js'
import { busyboxImage, pauseImage } from '../support/hosts/images.js'

vi.setConfig({ testTimeout: 90_000 })
const why = missingForHosts('kubectl')
const soon = { timeout: 40_000, interval: 250 }
const image = 'docker.io/library/busybox:1.36'
const wait = 'trap "exit 0" TERM; while :; do sleep 0.2; done'

/** Mounts a small file system each for nodefs and imagefs. */
async function giveSmallDisks(host: Host): Promise<void> {
  await host.containerd.stop()
  await host.must(['mount', '-t', 'tmpfs', '-o', 'size=64m,nr_inodes=3000', 'tmpfs', '/var/lib/kubelet'])
  await host.must(['mount', '-t', 'tmpfs', '-o', 'size=200m', 'tmpfs', '/var/lib/containerd'])
  await host.containerd.start()
  const unused = makeImage('docker.io/library/unused:1', { files: [{ path: 'x', content: Buffer.alloc(40 * 2 ** 20) }] })
  await host.importImages(pauseImage(), unused)
}

describe.skipIf(why !== undefined)(`a worker (skipped: ${why ?? 'no'})`, () => {
  let fabric: Fabric
  let worker: Host
  let cluster: ControlPlane
  const kubectl = (...args: string[]) => cluster.kubectl(args)
  const create = (manifest: object) => cluster.kubectl(['create', '-f', '-'], JSON.stringify(manifest))
  const condition = async (type: string) => {
    const { conditions } = JSON.parse(await kubectl('get', 'node', 'worker', '-o', 'jsonpath={.status}'))
    return conditions.find((each: { type: string }) => each.type === type)
  }

  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
    // A host knows the names of those that were added before it.
    worker = await fabric.addHost('worker', { bridgeCni: '10.244.1.0/24' })
    const first = await fabric.addHost('first', { bridgeCni: '10.244.0.0/24' })
    await giveSmallDisks(worker)
    await Promise.all([first, worker].map((host) => host.importImages(busyboxImage(image))))
    // Leases are renewed every ten seconds.
    const controllerManager = ['--node-monitor-grace-period=15s', '--node-monitor-period=1s']
    cluster = await startControlPlane(first, { nodes: ['first', 'worker'], controllerManager })
    const thresholds = 'nodefs.available<25%,nodefs.inodesFree<40%,imagefs.available<30%,pid.available<150'
    const pressure = [`--eviction-hard=${thresholds}`, '--eviction-pressure-transition-period=3s', '--minimum-image-ttl-duration=1s']
    await Promise.all([startKubelet(cluster, first), startKubelet(cluster, worker, pressure)])
    await kubectl('wait', 'node', '--all', '--for=condition=Ready', '--timeout=30s')
  }, 120_000)
  afterAll(() => fabric?.close())

  it('becomes Unknown when disconnected, has its pods replaced after their tolerations expire, and recovers', async () => {
    const tolerations = ['not-ready', 'unreachable'].map((state) => ({
      key: `node.kubernetes.io/${state}`,
      operator: 'Exists',
      effect: 'NoExecute',
      tolerationSeconds: 2,
    }))
    const preference = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['worker'] }] }
    const spec = {
      tolerations,
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 1,
      affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } },
      containers: [{ name: 'main', image, command: ['sh', '-c', wait] }],
    }
    const labels = { app: 'web' }
    const template = { metadata: { labels }, spec }
    const deployment = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' } }
    await create({ ...deployment, spec: { selector: { matchLabels: labels }, template } })
    const pods = async () => JSON.parse(await kubectl('get', 'pods', '-l', 'app=web', '-o', 'json')).items
    await kubectl('rollout', 'status', 'deployment/web', '--timeout=30s')
    const [lost] = await pods()
    expect(lost.spec.nodeName).toBe('worker')

    await worker.cut()
    await vi.waitFor(async () => {
      expect(await condition('Ready')).toMatchObject({
        status: 'Unknown',
        reason: 'NodeStatusUnknown',
        message: 'Kubelet stopped posting node status.',
      })
    }, soon)
    await vi.waitFor(async () => {
      const all = await pods()
      // The pod object remains until its kubelet confirms that the containers have stopped.
      expect(all.find(({ metadata }: typeof lost) => metadata.uid === lost.metadata.uid)?.metadata.deletionTimestamp).toBeDefined()
      const next = all.find(({ metadata }: typeof lost) => metadata.uid !== lost.metadata.uid)
      expect(next).toMatchObject({ spec: { nodeName: 'first' }, status: { phase: 'Running' } })
    }, soon)

    await worker.plug()
    await kubectl('wait', 'node/worker', '--for=condition=Ready', '--timeout=40s')
    await vi.waitFor(async () => expect(await pods()).toHaveLength(1), soon)
    await vi.waitFor(async () => expect(await kubectl('get', 'node', 'worker', '-o', 'jsonpath={.spec.taints}')).toBe(''), soon)
    await vi.waitFor(async () => expect(await worker.must(['ctr', '-n', 'k8s.io', 'tasks', 'ls', '-q'])).toBe(''), soon)
  })

  it('reports disk, inode and PID pressure, removes unused images, evicts the responsible pods and recovers', async () => {
    await create({ apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: 'important' }, value: 1000 })
    const scripts = {
      within: 'dd if=/dev/zero of=/v/x bs=1M count=12 2>/dev/null',
      small: 'dd if=/dev/zero of=/v/x bs=1M count=4 2>/dev/null',
      important: 'dd if=/dev/zero of=/v/x bs=1M count=22 2>/dev/null',
      writer: 'dd if=/dev/zero of=/x bs=1M count=60 2>/dev/null',
      scribbler: 'cd /v; seq 2000 | xargs touch',
      forker: 'for i in $(seq 200); do sleep 1000 > /dev/null 2>&1 & done',
      greedy: 'dd if=/dev/zero of=/v/x bs=1M count=16 2>/dev/null',
    }
    for (const name of Object.keys(scripts)) {
      const resources = name === 'within' ? { requests: { 'ephemeral-storage': '20Mi' } } : {}
      const container = { name: 'main', image, command: ['sh', '-c', wait], resources, volumeMounts: [{ name: 'v', mountPath: '/v' }] }
      const spec = {
        nodeSelector: { 'kubernetes.io/hostname': 'worker' },
        automountServiceAccountToken: false,
        terminationGracePeriodSeconds: 1,
        ...(name === 'important' ? { priorityClassName: 'important' } : {}),
        containers: [container],
        volumes: [{ name: 'v', emptyDir: {} }],
      }
      await create({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: 'pressure' } }, spec })
    }
    await kubectl('wait', 'pod', '-l', 'app=pressure', '--for=condition=Ready', '--timeout=30s')
    worker.leaveProcesses(300)
    for (const [name, script] of Object.entries(scripts)) await kubectl('exec', name, '--', 'sh', '-c', script)

    await vi.waitFor(async () => expect(await condition('DiskPressure')).toMatchObject({ status: 'True' }), soon)
    await vi.waitFor(async () => expect(await condition('PIDPressure')).toMatchObject({ status: 'True' }), soon)
    await vi.waitFor(async () => expect(await condition('DiskPressure')).toMatchObject({ status: 'False' }), soon)
    await vi.waitFor(async () => expect(await condition('PIDPressure')).toMatchObject({ status: 'False' }), soon)
    const { items } = JSON.parse(await kubectl('get', 'pods', '-l', 'app=pressure', '-o', 'json'))
    const outcome = Object.fromEntries(
      items.map(({ metadata, status }: { metadata: { name: string }; status: { phase: string; message?: string } }) => [
        metadata.name,
        /low on resource: ([\w-]+)/.exec(status.message ?? '')?.[1] ?? status.phase,
      ]),
    )
    expect(outcome).toEqual({
      within: 'Running',
      small: 'Running',
      important: 'Running',
      writer: 'Running',
      greedy: 'ephemeral-storage',
      scribbler: 'inodes',
      forker: 'pids',
    })
    expect(await worker.must(['ctr', '-n', 'k8s.io', 'images', 'ls', '-q'])).not.toContain('unused')
  })
})
