import { expect, test } from 'vitest'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import type { CommandResult, Exec } from '../../test-pods/exec.js'
import { startTestCluster, type TestCluster } from '../../test-pods/testdata/test-cluster.js'
import { servicePorts } from '../checks/network/service-ports.js'
import { type ClusterView, type TextResponse, viewCluster } from '../reads/cluster-view.js'
import { type Diagnosis, diagnose } from '../verdict/diagnose.js'
import { examine } from '../findings/examination.js'
import { type Snapshot, takeSnapshot } from '../snapshot/snapshot.js'
import { listenersOf } from '../checks/socket-table.js'
import { networkSubject } from '../objects/subject.js'
import { probeCluster, withoutGuesses } from './probe.js'

/** The behavior of a scripted network. By default, everything works. */
interface Network {
  drops?(path: { from?: string; to?: string; isService: boolean; isLarge: boolean }): boolean
  /** The node whose pods cannot connect to the kubernetes Service. */
  readonly withoutApi?: string
  /** The response to a request for the kubelet of node-2. null is a timeout. */
  readonly kubelet?: TextResponse | null
  readonly isDnsDown?: true
  /** The ports that a test pod can connect to. */
  readonly openPorts?: readonly number[]
  /** The local addresses in the application's /proc/net/tcp. Without them, its image has no cat. */
  readonly sockets?: readonly string[]
}

const tableOf = (sockets: readonly string[]) =>
  ['  sl  local_address rem_address   st', ...sockets.map((socket, at) => `   ${at}: ${socket} 00000000:0000 0A 00000000:00000000`)].join(
    '\n',
  )

function scriptedExec({ client }: TestCluster, { drops, withoutApi, isDnsDown, openPorts = [], sockets }: Network): Exec {
  const printing = (output: string): CommandResult => ({ exitCode: 0, output })
  const timedOut = { exitCode: 143, output: '' }
  return async ({ metadata: { namespace }, spec }, command) => {
    const last = command.at(-1) ?? ''
    const services = (await client.resource(resources.services).list({ namespace })).items
    if (command.includes('wget')) {
      const { hostname, pathname } = new URL(last)
      const service = services.find((each) => each.spec?.clusterIP === hostname)
      const isServer = ({ metadata, status }: Pod) => status?.podIP === hostname || metadata.name === service?.metadata.name
      const server = (await client.resource(resources.pods).list({ namespace })).items.find(isServer)
      const isLarge = pathname !== '/'
      const isDropped = drops?.({ from: spec?.nodeName, to: server?.spec?.nodeName, isService: Boolean(service), isLarge })
      return isDropped ? timedOut : printing(`${server?.metadata.name}\n`)
    }
    if (command.includes('nc')) return spec?.nodeName === withoutApi ? timedOut : printing('')
    if (command.includes('nslookup')) {
      const service = services.find(({ metadata }) => last === `${metadata.name}.${namespace}.svc.corp.example`)
      return isDnsDown ? timedOut : printing(`Name: ${last}\nAddress: ${service?.spec?.clusterIP}\n`)
    }
    if (last === '/etc/resolv.conf') return printing(`search ${namespace}.svc.corp.example svc.corp.example\nnameserver 10.96.0.10\n`)
    if (last === '/proc/net/tcp6') return sockets ? printing(tableOf(sockets)) : Promise.reject(new Error('executable file not found'))
    return printing(
      command
        .slice(4)
        .map((word) => `${word}=${openPorts.includes(Number(word.split(' ')[1])) ? 0 : 1}\n`)
        .join(''),
    )
  }
}

/** Presents the simulated nodes as real ones. */
function realView({ client, clock }: TestCluster, { kubelet }: Network = {}): Promise<Snapshot> {
  const view = viewCluster(client, { nowMs: clock.now() })
  const status = { nodeInfo: { containerRuntimeVersion: 'containerd://2.1.0' }, daemonEndpoints: { kubeletEndpoint: { Port: 10250 } } }
  const real = (node: Node) => ({ ...node, status: { ...node.status, ...status } })
  const list = async (of: typeof resources.nodes) => (of === resources.nodes ? (await view.list(of)).map(real) : view.list(of))
  const forwarded = async (path: string) => {
    const node = path.split('/')[4] ?? ''
    return node === 'node-2' && kubelet !== undefined ? (kubelet ?? undefined) : summaryOf(node)
  }
  return takeSnapshot({ ...view, list, forwarded } as ClusterView)
}

const summaryOf = (nodeName: string): TextResponse => ({ status: 200, body: JSON.stringify({ node: { nodeName } }) })

async function probe(cluster: TestCluster, network: Network, checks = [servicePorts]): Promise<Diagnosis> {
  const view = await realView(cluster, network)
  const readOnly = await examine(checks, view)
  const probed = await cluster.finish(probeCluster({ ...cluster.access, exec: scriptedExec(cluster, network) }, view))
  expect(await cluster.leftovers()).toEqual([])
  return diagnose([withoutGuesses(readOnly, probed), probed])
}

const causesOf = ({ causes }: Diagnosis) => causes.map(({ cause }) => cause)

test.each<[string, Network, readonly RegExp[]]>([
  ['a working network', {}, []],
  ['DNS', { isDnsDown: true }, [/^cluster DNS at 10.96.0.10 does not resolve Service names under svc.corp.example/]],
  ['kube-proxy', { drops: ({ isService }) => isService, isDnsDown: true }, [/^kube-proxy .* on nodes node-1, node-2, node-3$/]],
  ['bridge netfilter', { drops: ({ from, to, isService }) => isService && from === to }, [/bypass netfilter$/]],
  [
    'large packets',
    { drops: ({ from, isLarge }) => isLarge && from === 'node-2' },
    [/^full-size packets .* on node node-2 are lost.*MTU$/],
  ],
  ['the API server', { withoutApi: 'node-3' }, [/^pods on node node-3 cannot reach the API server .* at 10.96.0.1:443$/]],
  ['a stale address', { kubelet: summaryOf('node-3') }, [/reaches the kubelet of node-3 at the address of Node node-2/]],
  ['a silent kubelet', { kubelet: null }, [/to the kubelet fail on Node node-2$/]],
])('only the lowest failing layer is a cause: %s', async (_, network, causes) => {
  const diagnosis = await probe(await startTestCluster({ nodes: 3 }), network)
  expect(causesOf(diagnosis)).toEqual(causes.map((cause) => expect.stringMatching(cause)))
  expect(diagnosis).toMatchObject({ trafficTried: true, notChecked: [] })
})

test('a node without any traffic is one cause, and its full-size packets are not checked', async () => {
  const network: Network = { drops: ({ from, to }) => from !== to && to === 'node-2', withoutApi: 'node-2', isDnsDown: true }
  const diagnosis = await probe(await startTestCluster({ nodes: 3 }), network)
  expect(causesOf(diagnosis)).toEqual([expect.stringMatching(/traffic to or from node node-2$/)])
  expect(diagnosis.notChecked).toEqual([{ check: 'probe-packet-size', why: 'even small requests fail on 2 of the paths between nodes' }])
})

test('a read-only finding about a node explains its failed paths', async () => {
  const about = [networkSubject('Traffic', 'node-2'), networkSubject('KubeletPort', 'node-2')]
  const known = { ...servicePorts, run: async () => [{ cause: 'known', about, evidence: [], remedy: '' }] }
  const network: Network = { drops: ({ to, isLarge }) => isLarge && to === 'node-2', withoutApi: 'node-2', kubelet: summaryOf('node-1') }
  const { causes } = await probe(await startTestCluster({ nodes: 3 }), network, [known])
  expect(causes).toMatchObject([{ cause: 'known', leadsTo: { length: 3 } }])
})

test.each<[string, TextResponse, RegExp]>([
  ['a kubelet without statistics', { status: 500, body: 'failed to get node info' }, /^1 of 2 kubelets/],
  ['a missing permission', { status: 403, body: '{"kind":"Status","code":403,"message":"cannot get nodes/proxy"}' }, /nodes\/proxy/],
])('%s is not checked, and is no failure', async (_, kubelet, why) => {
  expect(await probe(await startTestCluster(), { kubelet })).toMatchObject({
    verdict: 'healthy',
    notChecked: [{ check: 'probe-kubelets', why: expect.stringMatching(why) }],
  })
})

test('kubelets are checked even if test pods cannot run commands', async () => {
  const cluster = await startTestCluster()
  const { found } = await cluster.finish(probeCluster(cluster.access, await realView(cluster, { kubelet: summaryOf('node-1') })))
  expect(found).toMatchObject([{ check: 'probe-kubelets' }])
})

test('a large cluster gets test pods on five nodes, from its first to its last', async () => {
  const nodes = new Set<string | undefined>()
  await probe(await startTestCluster({ nodes: 9 }), { drops: ({ from }) => !nodes.add(from) })
  expect(nodes).toEqual(new Set(['node-1', 'node-3', 'node-5', 'node-7', 'node-9']))
})

test('simulated nodes are reported as not checked', async () => {
  const { access, client, clock } = await startTestCluster()
  const diagnosis = diagnose([await probeCluster(access, await takeSnapshot(viewCluster(client, { nowMs: clock.now() })))])
  expect(diagnosis).toMatchObject({ verdict: 'healthy', trafficTried: false })
  expect(diagnosis.notChecked).toContainEqual({ check: 'probe-dns', why: 'no node runs real containers' })
})

test('test pods that cannot run commands make the result inconclusive', async () => {
  const cluster = await startTestCluster()
  const probed = await cluster.finish(probeCluster(cluster.access, await realView(cluster)))
  expect(diagnose([probed])).toMatchObject({ verdict: 'inconclusive', trafficTried: false })
})

/** A Service with targetPort 8080, whose pod declares port 3000. */
async function withService(): Promise<TestCluster> {
  const cluster = await startTestCluster({ nodes: 1 })
  const metadata = { name: 'web', namespace: 'default', labels: { app: 'web' } }
  await cluster.client
    .resource(resources.pods)
    .create({ metadata, spec: { containers: [{ name: 'web', image: 'web', ports: [{ containerPort: 3000 }] }] } })
  await cluster.client
    .resource(resources.services)
    .create({ metadata, spec: { selector: metadata.labels, ports: [{ port: 80, targetPort: 8080 }] } })
  await cluster.clock.advance(2_000)
  return cluster
}

test.each<[string, Network, string]>([
  ['its socket table', { sockets: ['00000000:0FA0'] }, 'on port 4000'],
  ['connections, if the image has no cat', { openPorts: [3000] }, 'on port 3000'],
  ['its socket table, for a loopback address', { sockets: ['0100007F:1F90'] }, 'on that port only at the loopback address'],
])("a pod's real port replaces the guess, and comes from %s", async (_, network, end) => {
  expect(causesOf(await probe(await withService(), network))).toEqual([
    `port 80 of Service default/web has targetPort 8080, but its pod listens ${end}`,
  ])
})

test('a NetworkPolicy that rejects the test pod is not a wrong port', async () => {
  const cluster = await withService()
  const spec = { podSelector: {}, ingress: [{ ports: [{ port: 3000 }] }, { from: [{ podSelector: {} }] }] }
  await cluster.client.resource(resources.networkPolicies).create({ metadata: { name: 'private', namespace: 'default' }, spec })
  const checksOf = ({ causes }: Diagnosis) => causes.map(({ check }) => check)
  expect(checksOf(await probe(cluster, { sockets: ['00000000:1F90'] }))).not.toContain('probe-target-ports')
  const unreadable = await probe(cluster, { openPorts: [3000] })
  expect(checksOf(unreadable)).not.toContain('probe-target-ports')
  expect(unreadable.notChecked).toMatchObject([{ check: 'probe-packet-size' }, { check: 'probe-target-ports' }])
})

test('the socket table shows listeners, and which IPv4 and IPv6 addresses are loopback', () => {
  const addresses = ['00000000', '0100007F', '7F01F40A', '0'.repeat(32), `${'0'.repeat(24)}01000000`, `${'0'.repeat(16)}FFFF00000100007F`]
  const established = '\n   9: 0501F40A:D431 0100600A:01BB 01 00000000:00000000'
  expect(listenersOf(tableOf(addresses.map((address) => `${address}:0050`)) + established)).toMatchObject(
    [false, true, false, false, true, true].map((isLoopback) => ({ port: 80, isLoopback })),
  )
})
