import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { resources } from '../../../client/resources.js'
import { testApiServer } from '../../../client/testdata/api-server.js'
import { componentMain } from '../../../component-base/components/mains.js'
import { nativeImage } from '../../../manifests/images.js'
import { nodeFiles } from '../../machine/node-files.js'
import { flagsText, kubeletFlagsPath } from '../../service/kubelet-service.js'
import { kubeProxyManifests } from '../../../proxy/manifests.js'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { kubeletConfiguration } from '../../kubelet/config.js'
import { ensureObjects } from '../../objects/ensure.js'
import { defaultCluster, defaultInit } from '../defaults.js'
import { reviewUpgrade } from './stored.js'

// Compiling the components must not count as the time of the test.
for (const name of ['kube-apiserver', 'kube-scheduler', 'kubelet']) await componentMain(name)

it("finds the problems in a cluster's stored settings before an upgrade", async () => {
  const api = await testApiServer()
  const root = mkdtempSync(join(tmpdir(), 'quorate-stored-'))
  onTestFinished(async () => {
    await api.stop()
    rmSync(root, { recursive: true })
  })
  const store = (name: string, data: Record<string, string>) =>
    api.client.resource(resources.configMaps).create({ metadata: { name, namespace: 'kube-system' }, data })
  await store('kube-proxy', { 'config.conf': 'enableProfiling: true' })
  const files = nodeFiles(root)
  files.write(kubeletFlagsPath, flagsText(['--enforce-node-allocatable=kube-reserved']))
  const extraArgs = [{ name: 'nonsense', value: '1' }]
  const init = defaultInit({}, { hostname: 'cp-1', address: '192.0.2.1' })
  const node = {
    init,
    cluster: defaultCluster({ apiServer: { extraArgs }, dns: { imageTag: 'v1' } }),
    files,
    kubeletFile: { eventRecordQPS: 0 },
    client: async () => api.client,
  }
  const ofKubelet = [/eventRecordQPS is not honored/, /--enforce-node-allocatable is not honored/]
  const matching = (patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern))
  const found = async (isControlPlane: boolean) => (await reviewUpgrade({ ...node, isControlPlane })).acceptStored(['all']).toSorted()
  expect(await found(false)).toEqual(matching(ofKubelet))
  expect(await found(true)).toEqual(
    matching([/unknown flag: --nonsense/, /dns.imageTag is not honored/, /enableProfiling is not honored/, ...ofKubelet]),
  )
})

it('finds nothing in the settings that init stores by default', async () => {
  const api = await testApiServer()
  onTestFinished(() => api.stop())
  const cluster = defaultCluster({})
  await ensureObjects(api.client, kubeProxyManifests({ image: 'example', server: 'https://192.0.2.1:6443', clusterCidr: '' }))
  const init = defaultInit({}, { hostname: 'cp-1', address: '192.0.2.1' })
  const files = nodeFiles(scratchDirectory())

  const findings = await reviewUpgrade({
    init,
    cluster,
    files,
    kubeletFile: kubeletConfiguration(cluster),
    isControlPlane: true,
    client: async () => api.client,
  })

  expect(findings.acceptStored([])).toEqual([])
})

it.each([
  ['NodeSwap', true, 5],
  ['WatchList', false, 5],
  ['WatchList', true, 0],
])('finds the stored gate %s=%s in %i places before an upgrade', async (gate, value, count) => {
  const api = await testApiServer()
  onTestFinished(() => api.stop())
  const featureGates = { [gate]: value }
  await api.client
    .resource(resources.configMaps)
    .create({ metadata: { name: 'kube-proxy', namespace: 'kube-system' }, data: { 'config.conf': JSON.stringify({ featureGates }) } })
  const files = nodeFiles(scratchDirectory())
  const flag = `--feature-gates=${gate}=${value}`
  files.write(kubeletFlagsPath, flagsText([flag]))
  const cluster = defaultCluster({ apiServer: { extraArgs: [{ name: 'feature-gates', value: `${gate}=${value}` }] } })
  const container = { name: 'kube-scheduler', image: nativeImage('kube-scheduler'), command: ['kube-scheduler', flag] }

  const { errors, unhonored } = await reviewUpgrade({
    init: defaultInit({}, { hostname: 'cp-1', address: '192.0.2.1' }),
    cluster,
    files,
    editedPods: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'kube-scheduler' }, spec: { containers: [container] } }],
    kubeletFile: kubeletConfiguration(cluster, { featureGates }),
    isControlPlane: true,
    client: async () => api.client,
  })

  expect([...errors, ...unhonored]).toEqual(Array.from({ length: count }, () => expect.stringContaining(gate)))
})
