/** The patches of a kind configuration reach the documents that a lab's `init` and `join` read. */
import { describe, expect, it } from 'vitest'
import { loadInit } from '../../../adm/config/load.js'
import { yamlDocuments } from '../../../adm/output/yaml.js'
import { configOf } from '../../../proxy/config.js'
import { planKindCluster } from '../../config/kind/plan.js'
import { initDocuments, type KubeadmSettings, nodeDocument, providerIdOf } from './kubeadm-config.js'
import type { LabState } from './lab-state.js'

const cluster = (fields: object) => ({ kind: 'ClusterConfiguration', ...fields })
const etcdFlags = (extraArgs: object) => cluster({ etcd: { local: { extraArgs } } })
const address = '10.89.0.11'

/** Returns the configuration as `init` reads it, and the document of a worker. */
async function configured(patches: readonly object[], own: Partial<KubeadmSettings> = {}, upstream?: string) {
  const config = { kubeadmConfigPatches: patches.map((each) => JSON.stringify(each)), nodes: [{}, { role: 'worker' }] }
  const { layout, ignored } = await planKindCluster(config, 'hosts', 'f.yaml', upstream, { hasEngine: true })
  expect(ignored).toEqual([])
  const state = { portBlock: 20_000, store: 'stacked', settings: layout.settings } as LabState
  const node = { addresses: [address], providerId: 'kind://docker/a/b' }
  const text = yamlDocuments(initDocuments(state, { documents: [], ...own }, { ...node, settings: layout.controlPlanes?.[0] }))
  const join = nodeDocument('JoinConfiguration', { ...node, settings: layout.workers?.[0] }, {})
  return { ...loadInit({ text, name: 'kubeadm.yaml' }, { hostname: 'a', address }), join, settings: layout.settings }
}

describe('etcd', () => {
  it("gets the flags of all patches, which replace the distribution's", async () => {
    const etcdArgs = [{ name: 'max-request-bytes', value: '1' }]
    const patches = [etcdFlags({ 'unsafe-no-fsync': 'true' }), etcdFlags([{ name: 'max-request-bytes', value: '2' }])]
    expect((await configured(patches, { etcdArgs })).cluster.etcd.local?.extraArgs).toEqual([
      { name: 'unsafe-no-fsync', value: 'true' },
      { name: 'max-request-bytes', value: '2' },
    ])
  })

  it.each([
    ['http://0.0.0.0:2381', 'http://0.0.0.0:2381'],
    ['http://0.0.0.0:2382', 'http://0.0.0.0:2382,http://127.0.0.1:2381'],
  ])('serves its probes with the metrics at %s', async (given, value) => {
    const { cluster } = await configured([etcdFlags({ 'listen-metrics-urls': given })])
    expect(cluster.etcd.local?.extraArgs).toEqual([{ name: 'listen-metrics-urls', value }])
  })
})

describe('kube-proxy', () => {
  it.each([
    ['::', '[::]:10249'],
    ['0.0.0.0', '0.0.0.0:10249'],
    ['0.0.0.0:9', '0.0.0.0:9'],
  ])('serves its metrics at %s', async (metricsBindAddress, expected) => {
    const { kubeProxy = {} } = await configured([{ kind: 'KubeProxyConfiguration', metricsBindAddress }])
    expect(configOf(kubeProxy, '').metricsBindAddress).toBe(expected)
  })

  it("keeps the distribution's fields, and takes any gate if it is upstream's", async () => {
    const patch = { kind: 'KubeProxyConfiguration', conntrack: { udpTimeout: '9s' }, featureGates: { Newer: true } }
    const { kubeProxy } = await configured([patch], { kubeProxy: { conntrack: { maxPerCore: 0 } } }, 'v1.36.0')
    expect(kubeProxy).toMatchObject({ conntrack: { maxPerCore: 0, udpTimeout: '9s' }, featureGates: { Newer: true } })
  })

  it('has no document without a patch', async () => {
    expect((await configured([])).kubeProxy).toBeUndefined()
  })
})

it("merges kubeadm's other fields with those of the lab", async () => {
  const fields = { clusterName: 'shop', certificateValidityPeriod: '48h', etcd: { local: { serverCertSANs: ['etcd.test'] } } }
  const loaded = await configured(
    [
      cluster({ ...fields, featureGates: { PublicKeysECDSA: false } }),
      etcdFlags({ metrics: 'extensive' }),
      { kind: 'InitConfiguration', timeouts: { kubernetesAPICall: '3m' } },
      { kind: 'JoinConfiguration', timeouts: { discovery: '9m' } },
    ],
    { clusterFields: { featureGates: { CompactNodes: true } } },
  )
  expect(loaded).toMatchObject({
    cluster: { ...fields, featureGates: { PublicKeysECDSA: false, CompactNodes: true } },
    init: { timeouts: { kubernetesAPICall: '3m' } },
    join: { timeouts: { discovery: '9m' } },
  })
  expect(loaded.cluster.etcd.local?.extraArgs).toHaveLength(1)
})

it.each([
  [{ kind: 'InitConfiguration', skipPhases: ['preflight', 'addon/kube-proxy', 'addon/coredns'] }],
  [cluster({ proxy: { disabled: true }, dns: { disabled: true } })],
])('leaves out the add-ons with %j', async (patch) => {
  expect(await configured([patch])).toMatchObject({
    cluster: { proxy: { disabled: true }, dns: { disabled: true } },
    settings: { noKubeProxy: true },
  })
})

describe('the provider ID', () => {
  it.each([
    [{ engine: 'docker', kindNames: true }, 'kind://docker/shop/shop-worker2'],
    [{ engine: 'podman', kindNames: true }, 'kind://podman/shop/shop-worker2'],
    [{ engine: 'docker' }, undefined],
    [undefined, undefined],
  ])('with the containers %j is %s', (containers, expected) => {
    expect(providerIdOf({ name: 'shop', containers } as LabState, 'shop-worker2')).toBe(expected)
  })

  it.each([
    ['aws:///a/i-1', 'aws:///a/i-1'],
    [null, ''],
  ])('follows a patch to %s on the nodes that it applies to', async (given, value) => {
    const { init, join } = await configured([
      { kind: 'JoinConfiguration', nodeRegistration: { kubeletExtraArgs: { 'provider-id': given } } },
    ])
    expect(init.nodeRegistration.kubeletExtraArgs).toEqual([{ name: 'provider-id', value: 'kind://docker/a/b' }])
    expect(join).toHaveProperty('nodeRegistration.kubeletExtraArgs', [{ name: 'provider-id', value }])
  })
})
