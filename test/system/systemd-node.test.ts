/** Tests a node with systemd, which manages the pods' cgroups and delays a shutdown until they have stopped. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type ControlPlane, packageDir, quorate, startControlPlane, startKubelet } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'
import { busyboxImage } from '../support/hosts/images.js'

vi.setConfig({ testTimeout: 60_000 })
const why = missingForHosts('kubectl', 'busctl', 'systemctl', 'systemd-inhibit', 'dbus-daemon')
const soon = { timeout: 30_000, interval: 250 }
const image = 'docker.io/library/busybox:1.36'
const systemdGroups = `[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
    SystemdCgroup = true
`

describe.skipIf(why !== undefined)(`a node with systemd (skipped: ${why ?? 'no'})`, () => {
  let fabric: Fabric
  let node: Host
  /** Has containerd's default configuration, which uses cgroupfs. */
  let stock: Host
  let cluster: ControlPlane
  const kubectl = (...args: string[]) => cluster.kubectl(args)

  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
    node = await fabric.addHost('node', { bridgeCni: '10.244.1.0/24', init: 'systemd', containerdConfig: systemdGroups })
    stock = await fabric.addHost('stock', { bridgeCni: '10.244.2.0/24', init: 'systemd' })
    const first = await fabric.addHost('first', { containerd: false })
    for (const host of [node, stock]) await host.importImages(busyboxImage(image))
    cluster = await startControlPlane(first, { nodes: ['node', 'stock'] })
    const configuration = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', cgroupDriver: 'systemd' }
    const periods = { shutdownGracePeriod: '20s', shutdownGracePeriodCriticalPods: '5s' }
    node.write('/etc/kubelet.yaml', JSON.stringify({ ...configuration, ...periods, podPidsLimit: 321 }))
    await startKubelet(cluster, node, ['--config=/etc/kubelet.yaml'])
    await kubectl('wait', 'node/node', '--for=condition=Ready', '--timeout=30s')
  }, 120_000)
  afterAll(() => fabric?.close())

  it('has slices with the limits of its pods', async () => {
    const resources = { requests: { cpu: '100m', memory: '32Mi' }, limits: { cpu: '200m', memory: '64Mi' } }
    const command = ['sh', '-c', 'trap "sleep 2; exit 0" TERM; while :; do sleep 0.2; done']
    const spec = { nodeName: 'node', automountServiceAccountToken: false, containers: [{ name: 'main', image, command, resources }] }
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec }
    await cluster.kubectl(['create', '-f', '-'], JSON.stringify(pod))
    await kubectl('wait', 'pod/web', '--for=condition=Ready', '--timeout=30s')
    const uid = await kubectl('get', 'pod', 'web', '-o', 'jsonpath={.metadata.uid}')
    const slice = `kubepods-burstable-pod${uid.replaceAll('-', '_')}.slice`
    const shown = await node.must(['systemctl', 'show', slice, '-p', 'MemoryMax,MemoryLimit,TasksMax,CPUQuotaPerSecUSec,ActiveState'])
    expect(shown.split('\n')).toEqual(expect.arrayContaining(['TasksMax=321', 'CPUQuotaPerSecUSec=200ms', 'ActiveState=active']))
    expect(shown).toMatch(new RegExp(`Memory(Max|Limit)=${64 * 2 ** 20}\n`))
  })

  it('limits pods with the cgroup driver of containerd when the kubelet is configured for another, and reset removes the cgroups', async () => {
    const kubelet = await startKubelet(cluster, stock, ['--cgroup-driver=systemd'])
    await kubectl('wait', 'node/stock', '--for=condition=Ready', '--timeout=30s')
    const resources = { requests: { memory: '32Mi' }, limits: { memory: '64Mi' } }
    const containers = [{ name: 'main', image, command: ['sleep', '3600'], resources }]
    const spec = { nodeName: 'stock', automountServiceAccountToken: false, containers }
    await cluster.kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'limited' }, spec }))
    await kubectl('wait', 'pod/limited', '--for=condition=Ready', '--timeout=30s')
    const { metadata, status } = JSON.parse(await kubectl('get', 'pod', 'limited', '-o', 'json'))
    const isV1 = (await stock.exec(['test', '-d', '/sys/fs/cgroup/memory'])).code === 0
    const group = `/sys/fs/cgroup${isV1 ? '/memory' : ''}/kubepods/burstable/pod${metadata.uid}`
    expect(await stock.must(['cat', `${group}/${isV1 ? 'memory.limit_in_bytes' : 'memory.max'}`])).toBe(`${64 * 2 ** 20}\n`)
    const id = status.containerStatuses[0].containerID.replace('containerd://', '')
    expect(await stock.must(['cat', `${group}/${id}/cgroup.procs`])).toMatch(/^\d+\n/)
    expect(kubelet.log()).toContain('Using the cgroup driver of the container runtime, which differs from the kubelet configuration')

    await kubelet.stop()
    await kubectl('delete', 'pod', 'limited', '--force')
    await stock.must(quorate('reset', '--force'))
    expect(await stock.must(['find', '/sys/fs/cgroup', '-name', 'kubepods*'])).toBe('')
  })

  it('leaves no slices after a reset with the systemd driver', async () => {
    const slices = () => stock.must(['systemctl', 'list-units', '--state=active', '--no-legend', 'kubepods*'])
    await stock.containerd.stop()
    stock.write('/etc/containerd/config.toml', stock.read('/etc/containerd/config.toml') + systemdGroups)
    await stock.containerd.start()
    const kubelet = await startKubelet(cluster, stock)
    await vi.waitFor(async () => expect(await slices()).toContain('kubepods-burstable.slice'), soon)
    await kubelet.stop()
    await stock.must(quorate('reset', '--force'))
    expect(await slices()).toBe('')
    expect(await stock.must(['find', '/sys/fs/cgroup', '-name', 'kubepods*'])).toBe('')
  })

  it('serves with the self-signed certificate that it stores, which a reset removes', async () => {
    const file = '/var/lib/kubelet/pki/kubelet.crt'
    const kubelet = await startKubelet(cluster, stock)
    const probe = `require('node:https').get('https://127.0.0.1:10250/healthz', { ca: process.argv[1] }, (r) => r.pipe(process.stdout))`
    const health = () => stock.must([process.execPath, '-e', probe, '--', stock.read(file)])
    await vi.waitFor(async () => expect(await health()).toBe('ok'), soon)
    await kubelet.stop()
    await stock.must(quorate('reset', '--force'))
    expect((await stock.exec(['test', '-e', '/var/lib/kubelet/pki'])).code).toBe(1)
  })

  it('leaves no failed kubelet unit after a reset', async () => {
    const units = () => stock.must(['systemctl', 'list-units', '--all', '--no-legend', 'kubelet*'])
    stock.write('/etc/systemd/system/kubelet.service', '[Service]\nExecStart=/bin/false\n')
    await stock.must(['systemctl', 'start', 'kubelet'])
    await vi.waitFor(async () => expect(await units()).toContain('failed'), soon)
    await stock.must(quorate('reset', '--force'))
    expect(await units()).toBe('')
  })

  it('terminates its pods gracefully on shutdown, and reports it in their status', async () => {
    expect(await node.must(['systemd-inhibit', '--list', '--no-pager'])).toMatch(/kubelet .*shutdown .*delay/)
    await node.must(['systemctl', 'poweroff'])
    const status = async () => JSON.parse(await kubectl('get', 'pod', 'web', '-o', 'jsonpath={.status}'))
    await vi.waitFor(
      async () =>
        expect(await status()).toMatchObject({
          phase: 'Failed',
          reason: 'Terminated',
          message: 'Pod was terminated in response to imminent node shutdown.',
          // Exit code 0 shows that the container had time to shut down.
          containerStatuses: [{ state: { terminated: { exitCode: 0 } } }],
        }),
      soon,
    )
    const ready = await kubectl('get', 'node', 'node', '-o', 'jsonpath={.status.conditions[?(@.type=="Ready")]}')
    expect(JSON.parse(ready)).toMatchObject({ status: 'False', message: 'node is shutting down' })
    await vi.waitFor(() => expect(node.running).toBe(false), soon)
  })
})
