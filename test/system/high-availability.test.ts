/** When a control plane node fails, clients continue through the load balancer and another leader takes over. The node can then rejoin. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { resources } from '../../src/client/resources.js'
import type { ClusterStatus } from '../../src/local/status/status.js'
import { readApi, readStatus } from '../support/cluster-reads.js'
import { type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

/** An unreleased Lease lasts 15 s, and a candidate retries every 2 s. The rest is for a busy machine. */
const takeOver = { timeout: 40_000, interval: 500 }

describe.skipIf(!isOnPath('kubectl'))('a control plane node that fails (skipped without kubectl)', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await upCluster('ha', '--workers=1')
  })
  afterAll(async () => cluster?.remove())

  const holder = async (component: string) => {
    const { spec } = await readApi(cluster, (client) => client.resource(resources.leases).get('kube-system', component))
    return spec?.holderIdentity?.split('_')[0] ?? ''
  }
  const deploy = async (name: string) => {
    await cluster.kubectl('create', 'deployment', name, '--image=example.com/main:1')
    await cluster.kubectl('rollout', 'status', `deployment/${name}`, '--timeout=30s')
  }

  it('is replaced as the leader, and recovers when it is started again', async () => {
    await deploy('before')
    const leader = await holder('kube-controller-manager')
    const scheduler = await holder('kube-scheduler')
    await cluster.quorate('kill', leader)
    expect(await cluster.kubectl('get', 'nodes', '--no-headers')).toContain(leader)
    await vi.waitFor(async () => expect(await holder('kube-controller-manager')).not.toBe(leader), takeOver)
    if (scheduler === leader) await vi.waitFor(async () => expect(await holder('kube-scheduler')).not.toBe(leader), takeOver)
    await deploy('during')
    await cluster.quorate('start', leader)
    await cluster.kubectl('wait', `node/${leader}`, '--for=condition=Ready', '--timeout=30s')
    const status = JSON.parse(await cluster.quorate('status', 'ha', '-o', 'json')) as { nodes: { name: string; ready: boolean }[] }
    expect(status.nodes.filter(({ ready }) => ready)).toHaveLength(4)
  }, 90_000)

  it.skipIf(process.platform === 'win32')(
    'loses its lease while it is paused, and does not lead after it resumes',
    async () => {
      const status = async () => JSON.parse(await cluster.quorate('status', 'ha', '-o', 'json')) as ClusterStatus
      const manager = async (node: string) =>
        (await status()).components.find((each) => each.name === 'kube-controller-manager' && each.node === node)
      const leader = await holder('kube-controller-manager')
      const { restarts = 0 } = (await manager(leader)) ?? {}
      await cluster.quorate('pause', leader)
      const paused = await status()
      expect(paused.state).toBe('Degraded')
      expect(paused.nodes.filter((node) => node.paused).map(({ name }) => name)).toEqual([leader])
      // Unlike a plain client, the status gives up on a request that the load balancer has sent to the paused node.
      const leaderNow = async () => (await readStatus(cluster)).leaders['kube-controller-manager'] ?? leader
      await vi.waitFor(async () => expect(await leaderNow()).not.toBe(leader), takeOver)
      const successor = await holder('kube-controller-manager')
      await cluster.quorate('resume', leader)
      await vi.waitFor(async () => expect(await manager(leader)).toMatchObject({ restarts, leads: false }), takeOver)
      const log = () => cluster.quorate('logs', `kube-controller-manager/${leader}`)
      await vi.waitFor(async () => expect(await log()).toContain(`"Observed a new leader" leader="${successor}_`), takeOver)
      expect(await holder('kube-controller-manager')).toBe(successor)
    },
    90_000,
  )

  it('recovers from the crash of a single component, which the kubelet restarts', async () => {
    for (const component of ['kube-controller-manager', 'kube-scheduler']) {
      const leader = await holder(component)
      await cluster.quorate('kill', `${component}/${leader}`)
      await vi.waitFor(async () => expect(await holder(component)).not.toBe(''), takeOver)
      await cluster.kubectl('wait', `pod/${component}-${leader}`, '-n', 'kube-system', '--for=condition=Ready', '--timeout=30s')
      await deploy(`after-${component}`)
    }
  }, 120_000)

  it('is removed from the endpoints of the kubernetes Service', async () => {
    // API servers on different ports need separate EndpointSlices, because a slice has only one list of ports.
    const slices = { namespace: 'default', labelSelector: 'kubernetes.io/service-name=kubernetes' }
    const endpoints = async () => {
      const { items } = await readApi(cluster, (client) => client.resource(resources.endpointSlices).list(slices))
      return items.flatMap((slice) => slice.endpoints ?? []).flatMap(({ addresses }) => addresses)
    }

    await vi.waitFor(async () => expect(await endpoints()).toHaveLength(3), takeOver)
    await cluster.quorate('kill', 'cp-3')
    await vi.waitFor(async () => expect(await endpoints()).toHaveLength(2), takeOver)
    await cluster.quorate('start', 'cp-3')
    await vi.waitFor(async () => expect(await endpoints()).toHaveLength(3), takeOver)
  }, 90_000)
})
