/** `quorate up --runtime hosts`: one lab through its whole life. The tests depend on their order. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { demoImage } from '../../../src/local/providers/hosts/software/demo-image.js'
import type { ClusterStatus } from '../../../src/local/status/status.js'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { busyboxImage } from '../../support/hosts/images.js'
import { machineState } from '../../support/hosts/machine-state.js'
import { must } from '../../support/programs.js'
import { toleratesOneNode } from '../../support/tolerance.js'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 300_000 })
const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')
const soon = { timeout: 90_000, interval: 500 }

describe.skipIf(why !== undefined)(`a lab (skipped: ${why ?? 'no'})`, () => {
  let lab: TestCluster
  let before: string
  const status = async (): Promise<ClusterStatus> => JSON.parse(await lab.quorate('status', '-o', 'json'))
  const etcdLeaders = async () => (await status()).store.members.filter(({ leader }) => leader).map(({ name }) => name)
  const ssh = (node: string, ...command: string[]) => lab.quorate('ssh', node, '--', ...command)
  const kubectl = (...args: string[]) => lab.kubectl('--request-timeout=10s', ...args)
  const fetchWeb = () => kubectl('exec', 'client', '--', 'timeout', '15', 'wget', '-qO-', 'http://web')
  const runOn = (node: string, name: string, image: string, ...command: string[]) =>
    kubectl('run', name, `--image=${image}`, `--overrides={"spec":{"nodeName":"${node}"}}`, '--', ...command)

  beforeAll(async () => {
    before = await machineState()
    lab = await upCluster('lab', '--runtime=hosts', '--offline')
  })
  afterAll(() => lab?.remove())

  it('has three control plane nodes and two workers, all Ready', async () => {
    const { state, nodes, components, tolerance } = await status()
    expect(state).toBe('Running')
    expect(nodes.map(({ name, ready }) => `${name} ${ready}`)).toEqual(
      ['cp-1', 'cp-2', 'cp-3', 'worker-1', 'worker-2'].map((name) => `${name} true`),
    )
    expect(components.filter(({ ready }) => ready)).toHaveLength(12)
    expect(tolerance).toMatchObject(toleratesOneNode)
  })

  it('lets a pod reach a Service on another node by name', async () => {
    await runOn('worker-1', 'web', demoImage)
    await runOn('worker-2', 'client', demoImage)
    await kubectl('expose', 'pod', 'web', '--port=80')
    await vi.waitFor(async () => expect((await fetchWeb()).trim()).toBe('web'), soon)
  })

  it('runs commands on a node, and passes on their exit code', async () => {
    const tools = 'systemctl service journalctl kubectl etcdctl openssl ss top df crictl kubeadm'
    await ssh('worker-1', `for tool in ${tools}; do command -v $tool || exit 1; done`)
    expect(await ssh('cp-2', 'kubectl', 'get', 'node', 'cp-2', '-o', 'name')).toBe('node/cp-2\n')
    expect(await ssh('cp-1', 'ss -plant | grep kube-proxy')).toContain('LISTEN')
    expect(await ssh('cp-1', 'echo', '$HOME; two  words')).toBe('$HOME; two  words\n')
    expect((await lab.tryQuorate('ssh', 'cp-1', '--', 'exit 7')).code).toBe(7)
    expect((await lab.tryQuorate('ssh', 'cp-9')).stderr).toContain('has no node named "cp-9"')
  })

  it('gives an offline host no proxy for image pulls', async () => {
    const { code, stderr } = await lab.tryQuorate('ssh', 'cp-1', '--', 'curl', '-sS', 'http://10.89.0.1:3128')
    expect([code, stderr]).toEqual([7, expect.stringContaining('3128')])
  })

  it('keeps the API server running while the kubelet is stopped', async () => {
    const pid = await ssh('cp-1', 'pgrep', '-x', 'kube-apiserver')
    await ssh('cp-1', 'systemctl', 'stop', 'kubelet')
    expect(await ssh('cp-1', 'kubectl', '--server=https://10.89.0.11:6443', 'get', '--raw=/readyz')).toBe('ok')
    await lab.quorate('start', 'kubelet/cp-1')
    await lab.quorate('kill', 'kube-scheduler/cp-1')
    await vi.waitFor(async () => {
      expect((await status()).components).toContainEqual(
        expect.objectContaining({ name: 'kube-scheduler', node: 'cp-1', state: 'Running', restarts: 1 }),
      )
    }, soon)
    expect(await ssh('cp-1', 'pgrep', '-x', 'kube-apiserver')).toBe(pid)
  })

  it('elects another etcd leader during a partition, and loses no write', async () => {
    await kubectl('create', 'configmap', 'before')
    const [leader = ''] = await etcdLeaders()
    await lab.quorate('partition', leader)
    await vi.waitFor(async () => expect(await etcdLeaders()).toEqual([expect.not.stringMatching(leader)]), soon)
    expect(await lab.quorate('status')).toContain(`A network partition isolates ${leader}.`)
    const during = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'during' } })
    await vi.waitFor(() => lab.kubectlWith(during, '--request-timeout=5s', 'apply', '-f', '-'), soon)
    expect(await lab.quorate('heal')).toBe(`Reconnected ${leader}.\n`)
    const readThere = () => ssh(leader, 'kubectl', `--server=https://${leader}:6443`, 'get', 'configmap', 'before', 'during', '-o', 'name')
    expect(await vi.waitFor(readThere, soon)).toBe('configmap/before\nconfigmap/during\n')
    await vi.waitFor(async () => expect((await status()).tolerance).toMatchObject(toleratesOneNode), soon)
  })

  it('answers DNS queries after the first control plane node loses power', async () => {
    await lab.quorate('kill', 'cp-1')
    expect(await lab.quorate('logs', 'kube-apiserver/cp-1', '--tail=1')).not.toBe('')
    expect(await lab.quorate('logs', 'kubelet/cp-1')).toContain('kubelet.service')
    expect((await lab.tryQuorate('ssh', 'cp-1')).stderr).toContain('cp-1 is not running')
    await vi.waitFor(async () => expect((await fetchWeb()).trim()).toBe('web'), soon)
    await lab.quorate('start', 'cp-1')
    await vi.waitFor(async () => expect((await status()).tolerance).toMatchObject(toleratesOneNode), soon)
  })

  it('pauses and resumes a host', async () => {
    await lab.quorate('pause', 'worker-1')
    expect(await status()).toMatchObject({
      state: 'Degraded',
      nodes: expect.arrayContaining([expect.objectContaining({ name: 'worker-1', paused: true })]),
    })
    expect((await lab.tryKubectl(['exec', 'client', '--', 'timeout', '2', 'wget', '-qO-', 'http://web'])).code).not.toBe(0)
    await lab.quorate('resume', 'worker-1')
    await vi.waitFor(async () => expect((await fetchWeb()).trim()).toBe('web'), soon)
  })

  it('restores all etcd members from a snapshot on this machine', { timeout: 600_000 }, async () => {
    const file = join(lab.home, 'lab.db')
    await lab.quorate('etcd', 'snapshot', 'save', file, '-c', 'lab')
    await kubectl('delete', 'configmap', 'before')
    await lab.quorate('etcd', 'snapshot', 'restore', file, '-c', 'lab', '--force')
    await vi.waitFor(async () => expect((await status()).tolerance).toMatchObject(toleratesOneNode), soon)
    for (const node of ['cp-1', 'cp-2', 'cp-3'])
      expect(await ssh(node, 'kubectl', `--server=https://${node}:6443`, 'get', 'configmap', 'before', '-o', 'name')).toBe(
        'configmap/before\n',
      )
  })

  it('removes a control plane node with its etcd member, and adds a worker that runs a loaded image', async () => {
    await lab.quorate('node', 'remove', 'cp-3')
    expect(await ssh('cp-1', 'quorate', 'etcd', 'status')).not.toContain('cp-3')
    expect(await lab.quorate('node', 'add')).toBe('Added worker-3.\n')
    const image = 'docker.io/library/loaded:1'
    const archive = join(lab.home, 'image.tar')
    writeFileSync(archive, busyboxImage(image))
    expect(await lab.quorate('load', archive)).toBe(`Loaded ${image}.\n`)
    await runOn('worker-3', 'loaded', image, 'sleep', '1000')
    await lab.kubectl('wait', '--for=condition=Ready', 'pod/loaded', '--timeout=90s')
    await lab.quorate('node', 'remove', 'worker-3')
    expect(await kubectl('get', 'nodes', '-o', 'name')).toBe('node/cp-1\nnode/cp-2\nnode/worker-1\nnode/worker-2\n')
  })

  it('keeps its data through down and up', async () => {
    await lab.quorate('down')
    expect((await status()).state).toBe('Down')
    expect((await lab.tryQuorate('up', 'lab', '--workers=5')).stderr).toContain('--workers is 2, not 5')
    await lab.quorate('up', 'lab')
    expect(await kubectl('get', 'configmap', 'during', '-o', 'name')).toBe('configmap/during\n')
  })

  it('leaves nothing on the machine after delete', async () => {
    await lab.quorate('delete', 'lab')
    expect(existsSync(join(lab.home, 'clusters/lab'))).toBe(false)
    expect(await must('ps', ['-eo', 'args'])).not.toContain(lab.home)
    expect(await machineState()).toBe(before)
  })
})

describe.skipIf(why !== undefined)(`a lab with --no-init (skipped: ${why ?? 'no'})`, () => {
  it('has empty hosts, and gives kubectl the cluster that the user creates on them', async () => {
    const lab = await upCluster('practice', '--runtime=hosts', '--offline', '--no-init', '--control-planes=1', '--workers=0')
    try {
      expect((await lab.tryQuorate('kubeconfig')).stderr).toContain('create the cluster there with `quorate init`')
      await lab.quorate('ssh', 'cp-1', '--', 'kubeadm', 'init', '--ignore-preflight-errors=NumCPU,Mem')
      await lab.quorate('kubeconfig', '--merge')
      expect(await lab.kubectl('get', 'nodes', '-o', 'name')).toBe('node/cp-1\n')
    } finally {
      await lab.remove()
    }
  })
})
