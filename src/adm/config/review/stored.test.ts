import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { resources } from '../../../client/resources.js'
import { testApiServer } from '../../../client/testdata/api-server.js'
import { componentMain } from '../../../component-base/components/mains.js'
import { nodeFiles } from '../../machine/node-files.js'
import { flagsText, kubeletFlagsPath } from '../../service/kubelet-service.js'
import { defaultCluster, defaultInit } from '../defaults.js'
import { upgradeWarnings } from './stored.js'

// Compiling the components must not count as the time of the test.
for (const name of ['kube-apiserver', 'kubelet']) await componentMain(name)

it("warns about a cluster's stored settings before an upgrade, and rejects none", async () => {
  const api = await testApiServer()
  const root = mkdtempSync(join(tmpdir(), 'quorate-stored-'))
  onTestFinished(async () => {
    await api.stop()
    rmSync(root, { recursive: true })
  })
  const store = (name: string, data: Record<string, string>) =>
    api.client.resource(resources.configMaps).create({ metadata: { name, namespace: 'kube-system' }, data })
  await store('kubelet-config', { kubelet: 'eventRecordQPS: 0' })
  await store('kube-proxy', { 'config.conf': 'enableProfiling: true' })
  const files = nodeFiles(root)
  files.write(kubeletFlagsPath, flagsText(['--enforce-node-allocatable=kube-reserved']))
  const extraArgs = [{ name: 'nonsense', value: '1' }]
  const init = defaultInit({}, { hostname: 'cp-1', address: '192.0.2.1' })
  const node = { init, cluster: defaultCluster({ apiServer: { extraArgs } }), files, client: async () => api.client }
  const ofKubelet = [/--enforce-node-allocatable is not honored/, /eventRecordQPS is not honored/]
  const matching = (patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern))
  expect(await upgradeWarnings({ ...node, isControlPlane: false })).toEqual(matching(ofKubelet))
  expect(await upgradeWarnings({ ...node, isControlPlane: true })).toEqual(
    matching([/unknown flag: --nonsense/, ...ofKubelet, /enableProfiling is not honored/]),
  )
})
