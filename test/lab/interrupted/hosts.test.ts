/** Kills `init`, `join`, `upgrade` and an etcd restore at one step after another. The same command must then finish without a reset. */
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { quorate } from '../../support/hosts/control-plane.js'
import type { Host } from '../../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../../support/hosts/hosts.js'
import type { RunResult } from '../../support/hosts/shell.js'
import { killAt, type Step } from './hosts-kill.js'

const missing = missingForHosts('etcd', 'etcdctl', 'kubectl', 'nft')
const timeoutMs = 600_000
const eventually = { timeout: 240_000, interval: 1_000 }
const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd']
const addons = ['coredns', 'kube-proxy', 'network']

const run = (host: Host, args: readonly string[]): Promise<RunResult> => host.exec(quorate(...args), { timeoutMs })
const finish = (host: Host, args: readonly string[]): Promise<string> => host.must(quorate(...args), { timeoutMs })
const exists =
  (host: Host, path: string): Step =>
  () =>
    existsSync(host.path(path))
const kubeletStopped =
  (host: Host): Step =>
  () =>
    !existsSync(host.path('/run/quorate/kubelet.pid'))

async function expectRejected(host: Host, args: readonly string[], reason: RegExp): Promise<void> {
  expect(await run(host, args)).toMatchObject({ code: 1, stderr: expect.stringMatching(reason) })
}

describe.skipIf(missing !== undefined)(`interrupted commands on hosts${missing ? ` (${missing})` : ''}`, { timeout: 2 * timeoutMs }, () => {
  let fabric: Fabric
  let first: Host
  let second: Host
  let joinWorker: string[]
  let joinControlPlane: string[]

  beforeAll(async () => {
    fabric = await openFabric({ binds: [fileURLToPath(new URL('../../..', import.meta.url)).replace(/\/$/, '')] })
    first = await fabric.addHost('one')
    second = await fabric.addHost('two')
    for (const host of fabric.hosts) await host.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])
  }, timeoutMs)
  afterAll(() => fabric?.close(), timeoutMs)

  const kubectl = (...args: string[]): Promise<string> => first.must(['kubectl', '--kubeconfig=/etc/kubernetes/super-admin.conf', ...args])
  const write = (name: string): Promise<string> => vi.waitFor(() => kubectl('create', 'configmap', name), eventually)
  const untilReady = (host: Host): Promise<string> =>
    vi.waitFor(() => kubectl('wait', '--for=condition=Ready', `node/${host.name}`), eventually)

  async function expectVoters(...names: string[]): Promise<void> {
    const pki = '/etc/kubernetes/pki/etcd'
    const access = [`--cacert=${pki}/ca.crt`, `--cert=${pki}/healthcheck-client.crt`, `--key=${pki}/healthcheck-client.key`]
    const list = await first.must(['etcdctl', `--endpoints=https://${first.ip}:2379`, ...access, 'member', 'list', '-w', 'json'])
    const { members } = JSON.parse(list) as { members: { name?: string; isLearner?: boolean }[] }
    expect(members.map(({ name, isLearner }) => (isLearner ? 'learner' : name)).sort()).toEqual(names)
  }

  /** Checks that the first write still exists, that each component runs once, and that no killed run has left a process or a file. */
  async function expectIntact(host: Host, components: readonly string[]): Promise<void> {
    await untilReady(host)
    await kubectl('get', 'configmap', 'during-init')
    const expected = ['supervise', 'kubelet', ...components].sort()
    await vi.waitFor(async () => {
      const processes = await host.must(['ps', '-eo', 'args='])
      const names = [...processes.matchAll(/quorate\.js (\S+)|^\S*\b(etcd\w*) /gm)].map(([, command, program]) => command ?? program ?? '')
      const commands = names.filter((name) => !addons.includes(name))
      expect(commands.sort(), processes).toEqual(expected)
    }, eventually)
    const paths = await host.must([
      'find',
      '/etc/kubernetes',
      '/var/lib/etcd',
      '/var/lib/kubelet',
      '/run',
      '-maxdepth',
      '3',
      '-ignore_readdir_race',
    ])
    expect(paths.split('\n').filter((path) => /\.(new|pending)$|quorate-(unfinished|restoring|.*\.lock)/.test(path))).toEqual([])
  }

  it('finishes init, and only once if two run at the same time', async () => {
    const init = ['init', '--upload-certs', '--pod-network-cidr=10.244.0.0/16', `--control-plane-endpoint=${first.ip}:6443`]
    await killAt(first, init, ['[preflight]', exists(first, '/etc/kubernetes/pki/ca.key'), '[kubeconfig]'])
    const ca = first.read('/etc/kubernetes/pki/ca.crt')
    await expectRejected(first, [...init, '--service-cidr=10.100.0.0/16'], /networking\.serviceSubnet.*quorate reset/s)
    await killAt(first, init, ['[etcd]', '[control-plane]', 'Starting the kubelet', '[wait-control-plane]', '[upload-config]'])
    await write('during-init')
    await killAt(first, init, ['[upload-certs]', '[mark-control-plane]', '[bootstrap-token]', '[addons]'])
    const [winner, loser] = (await Promise.all([run(first, init), run(first, init)])).sort((a, b) => a.code - b.code)
    expect(winner.code, winner.stderr).toBe(0)
    expect(loser).toMatchObject({ code: 1, stderr: expect.stringMatching(/ERROR Port-6443|is changing this host/) })
    ;[joinControlPlane = [], joinWorker = []] = [...winner.stdout.matchAll(/quorate (join .+)/g)].map(([, text = '']) => text.split(' '))
    await expectRejected(first, init, /ERROR FileAvailable/)
    expect(first.read('/etc/kubernetes/pki/ca.crt')).toBe(ca)
    await expectIntact(first, controlPlane)
  })

  it('finishes the join of a worker whose node is already Ready', async () => {
    await killAt(second, joinWorker, ['[preflight]', 'Writing kubelet environment', 'Starting the kubelet', '[kubelet-wait-bootstrap]'])
    await untilReady(second)
    await expectRejected(second, joinControlPlane, /different settings: controlPlane.*quorate reset/s)
    await finish(second, joinWorker)
    await expectRejected(second, joinWorker, /ERROR FileAvailable/)
    expect(existsSync(second.path('/etc/kubernetes/bootstrap-kubelet.conf'))).toBe(false)
    await expectIntact(second, [])
  })

  it('finishes the upgrade of the only control plane node', async () => {
    const apply = ['upgrade', 'apply', '--yes']
    await killAt(first, apply, ['Backed up', kubeletStopped(first), 'Renewing apiserver', '"etcd" upgraded', '[upload-config]', '[addons]'])
    expect(await finish(first, apply)).toContain('SUCCESS')
    await expectIntact(first, controlPlane)
  })

  it('finishes the upgrade of a worker', async () => {
    await killAt(second, ['upgrade', 'node'], [kubeletStopped(second), 'Resuming', 'Restarting the kubelet'])
    expect(await finish(second, ['upgrade', 'node'])).toContain('SUCCESS')
    await expectIntact(second, [])
  })

  it('finishes the join of a control plane node whose learner is already running', async () => {
    await finish(second, ['reset', '--force'])
    await kubectl('delete', 'node', second.name)
    await killAt(second, joinControlPlane, [
      exists(second, '/etc/kubernetes/pki/ca.crt'),
      '[certs] Generating',
      '[kubeconfig]',
      '[control-plane]',
      'Starting the kubelet',
      'Announced new etcd member',
    ])
    await killAt(second, joinControlPlane, [exists(second, '/etc/kubernetes/manifests/etcd.yaml')])
    await vi.waitFor(() => kubectl('get', 'pod', '-n', 'kube-system', `etcd-${second.name}`), eventually)
    await killAt(second, joinControlPlane, ['[kubelet-wait-bootstrap]', '[mark-control-plane]'])
    await finish(second, joinControlPlane)
    await expectRejected(second, joinControlPlane, /ERROR FileAvailable/)
    await expectVoters('one', 'two')
    await expectIntact(second, controlPlane)
  })

  it('finishes the upgrade of a control plane node that etcd needs for quorum', async () => {
    await killAt(second, ['upgrade', 'node'], [kubeletStopped(second), '"etcd" upgraded'])
    expect(await finish(second, ['upgrade', 'node'])).toContain('SUCCESS')
    await expectVoters('one', 'two')
    await expectIntact(second, controlPlane)
  })

  it('finishes a restore, and keeps the writes that the restored cluster has accepted', async () => {
    await finish(first, ['etcd', 'snapshot', 'save', '/share/backup.db'])
    await write('after-snapshot')
    const restore = ['etcd', 'snapshot', 'restore', '/share/backup.db', '--force']
    await killAt(first, restore, [
      exists(first, '/var/lib/etcd/quorate-restoring'),
      'Removing two',
      'Stopping the etcd member',
      'Moved the previous',
      exists(first, '/run/quorate/kubelet.pid'),
    ])
    await write('after-restore')
    await finish(first, restore)
    const names = await kubectl('get', 'configmaps', '-o', 'name')
    expect(names).toContain('after-restore')
    expect(names).not.toContain('after-snapshot')
    await expectVoters('one')
    await expectIntact(first, controlPlane)
  })
})
