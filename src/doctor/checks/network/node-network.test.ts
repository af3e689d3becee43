import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { nodeNetwork } from './node-network.js'
import { nodeOf } from './testdata/objects.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

async function daemonSet(name: string, spec: Parameters<typeof podOf>[1]) {
  const { metadata, spec: podSpec } = podOf(name, spec)
  const { labels = {}, annotations = {} } = metadata
  const template = { metadata: { labels, annotations }, spec: { containers: [], ...podSpec } }
  await patient.client.resource(resources.daemonSets).create({
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name, namespace: 'kube-system' },
    spec: { selector: { matchLabels: labels }, template },
  })
}

test('a failing kube-proxy is reported by node, with its pods as the reason', async () => {
  const annotations = { 'sim.quorate.dev/ready-after': '1h' }
  await daemonSet('kube-proxy', { labels: { 'k8s-app': 'kube-proxy' }, annotations })
  await patient.clock.advance(30_000)
  expect(await patient.findings(nodeNetwork)).toEqual([])
  await patient.clock.advance(31_000)
  const [finding] = await patient.findings(nodeNetwork)
  expect(finding?.cause).toBe('2 nodes (node-1, node-2) have no working kube-proxy, so Service changes are not applied there')
  expect(finding?.because?.map(({ kind }) => kind)).toEqual(['Pod', 'PodSpec', 'Machine', 'Pod', 'PodSpec', 'Machine'])
  await patient.client.resource(resources.daemonSets).delete('kube-system', 'kube-proxy')
  await patient.clock.advance(5_000)
})

test('a node without a network names the pod that should provide it', async () => {
  const message = 'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:cni plugin not initialized'
  const nodes = patient.client.resource(resources.nodes)
  await nodes.create(nodeOf('new'))
  const spec = { hostNetwork: true, volumes: [{ name: 'cni', hostPath: { path: '/etc/cni/net.d' } }] }
  await daemonSet('flannel', { spec })
  await patient.clock.advance(61_000)
  // The node has no kubelet, so it would be marked unreachable without this status update.
  const { metadata } = await nodes.get('', 'new')
  await nodes.updateStatus({ ...nodeOf('new', [{ type: 'Ready', status: 'False', message }]), metadata })
  expect(await patient.findings(nodeNetwork)).toMatchObject([
    {
      cause: 'node new has no pod network',
      evidence: [message, expect.stringContaining('flannel')],
      about: [{ kind: 'Node', name: 'new' }],
    },
  ])

  const ofDockershim = 'runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:docker: cni config uninitialized'
  await nodes.updateStatus(nodeOf('new', [{ type: 'Ready', status: 'False', message: ofDockershim }]))
  expect(await patient.findings(nodeNetwork)).toMatchObject([{ cause: 'node new has no pod network' }])
})
