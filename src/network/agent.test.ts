/** Tests the agent with a real API server and a fake host. test/system/pod-network.test.ts tests real packets. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Node } from '../api/types/core-v1.js'
import { silentLogger } from '../base/logger.js'
import { Metrics } from '../base/metrics.js'
import { seededRandom } from '../base/random.js'
import { realClock } from '../base/real-clock.js'
import { resources } from '../client/resources.js'
import { type TestApiServer, testApiServer } from '../client/testdata/api-server.js'
import { type NetworkAgent, runNetwork } from './agent.js'
import { FakeHost } from './testdata/fake-host.js'
import { FakeRuntime } from './testdata/fake-runtime.js'

const clock = realClock()
let api: TestApiServer
let dir = ''
let host: FakeHost
let runtime: FakeRuntime
let agent: NetworkAgent
let ending: AbortController
const metrics = () => new Metrics()

beforeEach(async () => {
  api = await testApiServer(clock)
  dir = mkdtempSync(join(tmpdir(), 'quorate-network-'))
  host = new FakeHost('192.0.2.1')
  runtime = new FakeRuntime()
  ending = new AbortController()
})
afterEach(async () => {
  ending.abort()
  await agent.stopped()
  await api.stop()
  rmSync(dir, { recursive: true })
})

function start(): void {
  agent = runNetwork({
    client: api.client,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    metrics: metrics(),
    host,
    runtime,
    signal: ending.signal,
    network: {
      nodeName: 'one',
      cniConfDir: join(dir, 'net.d'),
      leases: '/run/leases',
      bridge: 'cni0',
      backend: 'auto',
      mtu: 0,
      vxlan: { id: 1, port: 8472 },
      masquerade: true,
      policies: true,
      syncPeriodMs: 60_000,
    },
  })
}

const nodes = () => api.client.resource<Node>(resources.nodes)
async function addNode(name: string, address: string, podCIDR?: string): Promise<void> {
  const made = await nodes().create({ metadata: { name }, spec: podCIDR ? { podCIDR, podCIDRs: [podCIDR] } : {} })
  await nodes().updateStatus({ ...made, status: { addresses: [{ type: 'InternalIP', address }] } })
}
const conflist = () => join(dir, 'net.d/10-quorate.conflist')
const condition = async () => (await nodes().get('', 'one')).status?.conditions?.find(({ type }) => type === 'NetworkUnavailable')

describe('the agent', () => {
  it('writes policies, routes and the CNI configuration in that order, and then reports the network as available', async () => {
    await addNode('one', '192.0.2.1', '10.244.0.0/24')
    await addNode('two', '192.0.2.2', '10.244.1.0/24')
    await addNode('far', '198.51.100.3', '10.244.2.0/24')
    start()
    expect(() => agent.check()).toThrow('the node one has not been found in the API yet')
    await agent.up
    const order = ['nft', 'link add quorate.1', 'fdb replace', 'route replace 10.244.1.0/24 via 192.0.2.2 dev eth0 proto 81']
    const at = order.map((text) => host.changes.findIndex((change) => change.includes(text)))
    expect(at).toEqual([...at].sort((a, b) => a - b))
    expect(at).not.toContain(-1)
    expect(host.settings.get('net/ipv4/ip_forward')).toBe('1')
    expect(JSON.parse(readFileSync(conflist(), 'utf8'))).toMatchObject({ plugins: [{ mtu: 1450 }, {}] })
    expect(await condition()).toMatchObject({ status: 'False', reason: 'RouteCreated' })
    await vi.waitFor(() => agent.check())
  })

  it('sets the condition again on a recreated Node', async () => {
    await addNode('one', '192.0.2.1', '10.244.0.0/24')
    start()
    await agent.up
    await nodes().delete('', 'one')
    await addNode('one', '192.0.2.1', '10.244.0.0/24')
    await vi.waitFor(async () => expect(await condition()).toMatchObject({ status: 'False' }))
  })

  it('waits for a pod range', async () => {
    await addNode('one', '192.0.2.1')
    start()
    await vi.waitFor(() => expect(() => agent.check()).toThrow('the network is not up yet'))
    expect(existsSync(conflist())).toBe(false)
    await nodes().patch('', 'one', { type: 'merge', body: { spec: { podCIDR: '10.244.0.0/24', podCIDRs: ['10.244.0.0/24'] } } })
    await agent.up
    expect(existsSync(conflist())).toBe(true)
  })

  it('writes only the changes of a policy', async () => {
    await addNode('one', '192.0.2.1', '10.244.0.0/24')
    start()
    await agent.up
    const before = host.changes.length
    const spec = { podSelector: {}, policyTypes: ['Ingress' as const] }
    await api.client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
    const pods = api.client.resource(resources.pods)
    const pod = { metadata: { name: 'a', namespace: 'default' }, spec: { nodeName: 'one', containers: [{ name: 'c', image: 'i' }] } }
    const made = await pods.create(pod)
    await pods.updateStatus({ ...made, status: { phase: 'Running', podIP: '10.244.0.5', podIPs: [{ ip: '10.244.0.5' }] } })
    await vi.waitFor(() => expect(host.changes.slice(before).join('')).toContain('add element inet quorate-network known-4 { 10.244.0.5 }'))
    await api.client.resource(resources.networkPolicies).create({ metadata: { name: 'deny', namespace: 'default' }, spec })
    await vi.waitFor(() =>
      expect(host.changes.at(-1)).toBe(
        'nft -f -\n' +
          'add chain inet quorate-network ingress-pods-1\n' +
          'add rule inet quorate-network ingress-pods-1 counter drop\n' +
          'add element inet quorate-network ingress-4 { 10.244.0.5 : jump ingress-pods-1 }\n',
      ),
    )
  })

  it('reports a failure, withholds the CNI configuration, and recovers', async () => {
    await addNode('one', '192.0.2.1', '10.244.0.0/24')
    host.failing.set('nft', 'Error: Could not process rule: Operation not permitted')
    start()
    await vi.waitFor(() => expect(() => agent.check()).toThrow('Operation not permitted'))
    expect(existsSync(conflist())).toBe(false)
    expect(await condition()).toBeUndefined()
    host.failing.clear()
    await agent.up
    expect(host.changes[0]).toContain('delete table inet quorate-network')
    await vi.waitFor(() => agent.check())
  })

  it('yields to another network whose configuration sorts first', async () => {
    mkdirSync(join(dir, 'net.d'))
    writeFileSync(join(dir, 'net.d/10-flannel.conflist'), '{}')
    await addNode('one', '192.0.2.1', '10.244.0.0/24')
    start()
    await agent.up
    expect(existsSync(conflist())).toBe(false)
    expect(host.changes).toEqual(['nft -f -\nadd table inet quorate-network\ndelete table inet quorate-network\n'])
    expect(await condition()).toBeUndefined()
    agent.check()
  })
})

describe('a node with two pod networks', () => {
  const soon = { timeout: 10_000 }
  const configs = () => readdirSync(join(dir, 'net.d')).sort()
  const install = (name: string, type: string) => {
    mkdirSync(join(dir, 'net.d'), { recursive: true })
    writeFileSync(join(dir, 'net.d', name), JSON.stringify({ plugins: [{ type }] }))
  }
  const warnings = async () =>
    (await api.client.resource(resources.events).list({ namespace: 'default' })).items.map(({ message }) => message)
  const startWithPod = async () => {
    start()
    await agent.up
    runtime.add('ours', '10.244.0.2', { leased: true })
  }

  beforeEach(async () => {
    await addNode('one', '192.0.2.1', '10.244.0.0/24')
    runtime.add('host-network', undefined, { leased: false })
  })

  it('restarts its pods for a network that is installed later, and lets no network assign addresses meanwhile', async () => {
    await startWithPod()
    const firstConfigs: unknown[] = []
    runtime.onStop = () => firstConfigs.push(configs()[0])
    install('10-flannel.conflist', 'flannel')
    await vi.waitFor(() => expect(configs()).toEqual(['10-flannel.conflist']), soon)
    expect(runtime.stopped).toEqual(['ours'])
    expect(firstConfigs).toEqual(['0-quorate-handover.conflist'])
    await vi.waitFor(async () => expect(await warnings()).toEqual([expect.stringContaining('uses 10-flannel.conflist')]), soon)
  })

  it('keeps serving its pods while no pod could start on the other network', async () => {
    await startWithPod()
    runtime.missing = ['flannel']
    install('10-flannel.conflist', 'flannel')
    await vi.waitFor(async () => expect(await warnings()).toEqual([expect.stringContaining('plugin directory lacks flannel')]), soon)
    expect(runtime.stopped).toEqual([])
    expect(configs()).toContain('10-quorate.conflist')
  })

  it('is unhealthy if it cannot restart its pods', async () => {
    await startWithPod()
    runtime.isDown = true
    install('10-flannel.conflist', 'flannel')
    await vi.waitFor(() => expect(() => agent.check()).toThrow('Drain and reboot the node'), soon)
  })

  it('restarts the pods of a network that it hides, and reports that network', async () => {
    install('87-podman.conflist', 'bridge')
    runtime.add('theirs', '10.88.0.2', { leased: false })
    start()
    await agent.up
    expect(runtime.stopped).toEqual(['theirs'])
    expect(configs()).toEqual(['10-quorate.conflist', '87-podman.conflist'])
    await vi.waitFor(async () => expect(await warnings()).toEqual([expect.stringContaining('hides 87-podman.conflist')]), soon)
  })

  it('does not start while pods have addresses from a network whose configuration was removed', async () => {
    runtime.add('theirs', '10.244.0.2', { leased: false })
    start()
    await vi.waitFor(() => expect(() => agent.check()).toThrow('default/theirs still have addresses from another pod network'), soon)
    expect([configs(), runtime.stopped]).toEqual([[], []])
  })

  it('keeps running behind Multus, which delegates to it', async () => {
    install('00-multus.conflist', 'multus-shim')
    start()
    await agent.up
    expect(configs()).toEqual(['00-multus.conflist', '10-quorate.conflist'])
  })
})
