import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { writeFileAtomically } from '../../base/node/files.js'
import { parseKubeconfig } from '../../client/kubeconfig/config.js'
import { loadBalancerCidr } from '../config/layout/components.js'
import { clusterPaths } from '../home/paths.js'
import { hostsProvider } from '../providers/hosts/provider.js'
import { restoreCluster } from './restore.js'
import { fakeCluster, lease, node } from './testdata/fake-cluster.js'
import { lab, manifestOf } from './testdata/manifests.js'

afterEach(() => void vi.restoreAllMocks())

const own = 'quorate-dev'
const files = {
  'clusters/dev/cluster.json': JSON.stringify({ name: 'dev', mergedInto: [] }),
  'clusters/dev/kubeconfig': JSON.stringify({
    clusters: [{ name: own, cluster: { server: 'https://127.0.0.1:1' } }],
    users: [{ name: own, user: { token: 'secret' } }],
    contexts: [{ name: own, context: { cluster: own, user: own } }],
    'current-context': own,
  }),
}
const health = { nodes: [{ name: 'cp-1', reached: [] }], workloads: {}, hasControllers: true }
const hosts = (...changes: object[]) => ({ nodes: changes.map((change) => ({ ...lab.nodes[0], ...change })) })

function restoring(change: object = {}, fields: object = { health }, { waitMs = 400, hasKubeconfig = true } = {}) {
  const fake = fakeCluster({}, files)
  const outcome = { hasKubeconfig }
  vi.spyOn(hostsProvider, 'owns').mockReturnValue(true)
  vi.spyOn(hostsProvider, 'open').mockReturnValue(fake.cluster)
  vi.spyOn(hostsProvider, 'up').mockResolvedValue(outcome)
  const manifest = { ...manifestOf({ ...lab, loadBalancerCidr: loadBalancerCidr('hosts', 20_000), ...change }), ...fields }
  const kubeconfig = join(fake.context.home, 'config')
  const restore = () => restoreCluster(fake.context, { ...fake.work, name: 'dev', waitMs, kubeconfig, saved: { manifest } })
  return { ...fake, outcome, kubeconfig, restore }
}

describe('the wait', () => {
  it.each([
    [400, ['The saved workloads are ready again']],
    [0, []],
  ])('of %i ms ends with %j', async (waitMs, expected) => {
    const { restore, outcome, messages, context } = restoring({}, { health }, { waitMs })
    expect(await restore()).toBe(outcome)
    expect([messages, readFileSync(join(context.home, 'clusters/dev/cluster.json'), 'utf8')]).toEqual([
      expected,
      files['clusters/dev/cluster.json'],
    ])
  })

  const three = hosts({}, { name: 'worker-1', role: 'worker' }, { name: 'etcd-1', role: 'etcd' })

  it.each([
    ['was running', three, { health }, 'cp-1'],
    ['was stopped', { ...three, wasStopped: true }, {}, 'cp-1, worker-1'],
    ['is a stopped simulation', { ...three, wasStopped: true, kind: 'simulated', init: undefined, settings: {} }, {}, 'cp-1, worker-1'],
    ['is a stopped copy with nodes', { ...three, wasStopped: true, settings: { copy: { hasNodes: true } } }, {}, 'worker-1'],
  ])('needs new heartbeats if the cluster %s', async (_, change, fields, names) => {
    const { restore, objects } = restoring(change, fields)
    objects.leases = ['cp-1', 'worker-1'].map((name) => lease('kube-node-lease', name, -1))
    await expect(restore()).rejects.toThrow(new RegExp(`Ready: ${names}$`))
  })

  it('does not ask a simulated node for its boot time', async () => {
    const { restore, exec, events } = restoring({ kind: 'simulated', loadBalancerCidr: undefined, nodes: [{ name: 'cp-1', power: 'on' }] })
    await restore()
    expect([exec.mock.calls, events]).toEqual([[], []])
  })

  it('does not end if a host does not report its boot time', async () => {
    const { restore, exec } = restoring()
    exec.mockResolvedValue({ stdout: '' })
    await expect(restore()).rejects.toMatchObject({ code: 'NotReady' })
  })

  it.each([
    [{}, ['Not waiting']],
    [{ wasStopped: true, init: false }, ['Not waiting']],
    [{ loadBalancerCidr: '127.9.0.0/16' }, ['Not waiting', 'keep their addresses in 127.9.0.0/16']],
    [{ kind: 'simulated', loadBalancerCidr: undefined }, ['Not waiting']],
  ])('is left out without an API: %j', async (change, expected) => {
    const { restore, messages, client } = restoring(change, {})
    await restore()
    expect([messages, client.resource.mock.calls]).toEqual([expected.map((text) => expect.stringContaining(text)), []])
  })

  it.each([
    [{}, true],
    [{ init: false }, false],
    [{ portBlock: 20_300 }, false],
    [{ loadBalancerCidr: '127.0.0.1/32' }, false],
  ])('without an API fails if the addresses lead to the original: %j', async (change, fails) => {
    const { restore, context } = restoring({ portBlock: 20_200, loadBalancerCidr: '127.9.0.0/16', ...change }, {})
    writeFileAtomically(clusterPaths(context.home, 'original').state, '{"portBlock": 20200}')
    expect(await restore().then(() => '', String)).toMatch(fails ? 'lead to cluster "original"' : /^$/)
  })

  it('can be interrupted', async () => {
    const { restore, interruption, objects, context } = restoring()
    objects.nodes = [node('cp-1', false)]
    context.clock.timer(1, () => interruption.abort())
    await expect(restore()).rejects.toMatchObject({ code: 'Interrupted' })
  })
})

it.each([true, false])('brings the faults back after the wait, whether it succeeds (%s) or not', async (succeeds) => {
  const services = { etcd: 'start', kubelet: 'stop', containerd: 'stop' }
  const saved = hosts({ services }, { name: 'cp-2', power: 'paused' }, { name: 'cp-3', power: 'off' }, { name: 'worker-1', power: 'off' })
  const { restore, events, objects, client, cluster } = restoring(saved)
  objects.nodes = [node('cp-1', succeeds)]
  client.close.mockImplementation(() => events.push('wait'))
  expect(await restore().then(Boolean, () => false)).toBe(succeeds)
  expect(events).toEqual(['cp-1: systemctl start etcd', 'wait', 'cp-1: systemctl stop kubelet containerd', 'pause cp-2', 'kill cp-3'])
  expect(new Set(cluster.node.mock.calls.flat())).toEqual(new Set(['cp-1', 'cp-2']))
})

describe('the context kind-NAME', () => {
  const ofKind = hosts({ name: 'old-worker', role: 'worker' }, { name: 'old-control-plane' })

  it.each([
    ['that the file records', {}, { kindContext: true }],
    ["for kind's nodes in a file of 0.5.0", ofKind, {}],
  ])('is added next to the usual one, in a private file: %s', async (_, change, fields) => {
    const { restore, kubeconfig } = restoring(change, fields)
    await restore()
    const text = readFileSync(kubeconfig, 'utf8')
    expect(
      parseKubeconfig(text, '')
        .contexts.map(({ name }) => name)
        .toSorted(),
    ).toEqual(['kind-dev', own])
    expect(text).toMatch(/current-context: "?kind-dev/)
    if (process.platform !== 'win32') expect(statSync(kubeconfig).mode & 0o777).toBe(0o600)
  })

  it('needs a kubeconfig', async () => {
    const { restore, kubeconfig } = restoring(ofKind, {}, { hasKubeconfig: false })
    await restore()
    expect(statSync(kubeconfig, { throwIfNoEntry: false })).toBeUndefined()
  })

  it('of a real kind cluster stays', async () => {
    const { restore, kubeconfig } = restoring(ofKind, {})
    const text = 'users: [{name: kind-dev, user: {token: only-copy}}]'
    writeFileSync(kubeconfig, text)
    await expect(restore()).rejects.toThrow('belongs to another cluster')
    expect([readFileSync(kubeconfig, 'utf8'), hostsProvider.up.mock.calls]).toEqual([text, []])
  })
})
