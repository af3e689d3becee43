import { expect, it } from 'vitest'
import type { Node } from '../../../api/types/core-v1.js'
import { gitVersion } from '../../../api/version.js'
import { controlPlaneLabel } from '../../../api/well-known.js'
import { realClock } from '../../../base/real-clock.js'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { resources } from '../../../client/resources.js'
import { bootstrapTokenObjects } from '../../../manifests/bootstrap-objects.js'
import { installedNode } from '../../machine/installed.js'
import { type NodeFiles, nodeFiles } from '../../machine/node-files.js'
import { appliedKubeletPath } from '../../manifests/applied.js'
import { ensureObjects } from '../../objects/ensure.js'
import { kubeletConfigPath } from '../../service/kubelet-service.js'
import { readChange } from '../../upgrade/change.js'
import { readUpgradeSettings } from '../../upgrade/configuration.js'
import { planUpgrade } from '../../upgrade/plan.js'
import { clusterDocument, fileOf, initCluster, kubeletDocument, proxyDocument } from '../../upgrade/testdata/cluster.js'
import { findPhase, runPhases } from '../phase.js'
import type { UpgradeContext } from './context.js'
import { upgradeKubeletConfigPhase } from './kubelet-config.js'
import { upgradeApplyPhases } from './upgrade.js'

const initFile = [
  {
    apiVersion: clusterDocument.apiVersion,
    kind: 'InitConfiguration',
    nodeRegistration: { kubeletExtraArgs: [{ name: 'v', value: '2' }] },
  },
  { apiVersion: 'quorate.dev/v1alpha1', kind: 'NetworkConfiguration', backend: 'host-gw' },
  { ...proxyDocument, conntrack: { maxPerCore: 0 } },
  { ...kubeletDocument, maxPods: 50 },
]
const changedFile = initFile.with(-1, { ...kubeletDocument, maxPods: 70 })

/** Two control plane nodes, whose kubelets start unless `kubelet.starts` is false. */
async function setUp(hasRecords = true) {
  const { client, context, forget } = await initCluster(initFile)
  const own = context.files
  const second = nodeFiles(scratchDirectory({}))
  if (!hasRecords) {
    own.remove(appliedKubeletPath)
    await forget(resources.configMaps, 'kubelet-config')
  }
  for (const path of [kubeletConfigPath, appliedKubeletPath]) if (own.exists(path)) second.write(path, own.read(path) ?? '')
  const hosts: Record<string, NodeFiles> = { 'cp-1': own, 'cp-2': second }
  await ensureObjects(client, bootstrapTokenObjects({ serverUrl: 'https://192.0.2.1:6443', caPem: '' }))
  const join = (name: string) =>
    client
      .resource(resources.nodes)
      .create({ metadata: { name, labels: { [controlPlaneLabel]: '' } }, status: { nodeInfo: { kubeletVersion: gitVersion } } } as Node)
  for (const name of Object.keys(hosts)) {
    await join(name)
    await client.resource(resources.leases).create({ metadata: { name, namespace: 'kube-node-lease' } })
  }
  const kubelet = { starts: true, restarts: 0 }
  async function read(name: string, documents?: readonly object[], changesCluster = true) {
    const files = hosts[name] as NodeFiles
    const warn = (line: string): never => expect.unreachable(line)
    const given = documents && readUpgradeSettings(fileOf([clusterDocument, ...documents]), 'file', 'apply', warn).configuration
    const node = { ...installedNode(files, name), endpoint: context.init.localAPIEndpoint }
    return readChange({ client, files, node, given, changesCluster, plan: await planUpgrade(client, gitVersion) })
  }
  async function upgrade(name: string, documents?: readonly object[], target = gitVersion): Promise<void> {
    const start = async (): Promise<void> => {
      kubelet.restarts++
      const renewTime = new Date(Date.now() + (kubelet.starts ? 60_000 : -1_000)).toISOString().replace('Z', '000Z')
      await client.resource(resources.leases).patch('kube-node-lease', name, { type: 'merge', body: { spec: { renewTime } } })
    }
    const { init } = context
    const change = await read(name, documents)
    await runPhases([...(documents ? [findPhase(upgradeApplyPhases, 'upload-config/kubelet')] : []), upgradeKubeletConfigPhase], {
      ...context,
      ...change,
      plan: { ...change.plan, target: { text: target } },
      files: hosts[name],
      init: { ...init, nodeRegistration: { ...init.nodeRegistration, name }, timeouts: { ...init.timeouts, upgradeManifests: '100ms' } },
      isControlPlane: true,
      clock: realClock(),
      service: { logs: 'journalctl', start },
    } as UpgradeContext)
  }
  const pending = async (name: string) => (await read(name)).plan.nodes.filter((node) => node.needsUpgrade).map((node) => node.name)
  return { own, second, kubelet, read, upgrade, pending, join }
}

it.each([true, false])('accepts the file of init silently, and changes nothing (records: %s)', async (hasRecords) => {
  const { own, read, upgrade, kubelet, pending } = await setUp(hasRecords)
  const text = `# mine\n${own.read(kubeletConfigPath)}podPidsLimit: 100\n`
  own.write(kubeletConfigPath, text)
  expect(await read('cp-1', initFile, false)).toMatchObject({ changedKinds: [], rejectedChanges: [] })
  await upgrade('cp-1', initFile)
  expect([own.read(kubeletConfigPath), kubelet.restarts, await pending('cp-1')]).toEqual([text, 0, []])
})

it.each([true, false])('applies a changed file to each node in its turn (records: %s)', async (hasRecords) => {
  const { own, second, read, upgrade, pending, join } = await setUp(hasRecords)
  expect(await read('cp-1', changedFile)).toMatchObject({ changedKinds: ['KubeletConfiguration'] })
  await upgrade('cp-1', changedFile)
  await join('cp-3')
  expect([await pending('cp-1'), await pending('cp-2')]).toEqual([['cp-2'], ['cp-2']])
  await upgrade('cp-2')
  expect(await pending('cp-1')).toEqual([])
  for (const files of [own, second]) expect(files.read(kubeletConfigPath)).toContain('maxPods: 70')
})

it('leaves changed documents to upgrade apply, and rejects those that it cannot apply', async () => {
  const { read } = await setUp()
  await expect(read('cp-1', [kubeletDocument, proxyDocument], false)).rejects.toThrow(
    "cluster's KubeletConfiguration and KubeProxyConfiguration",
  )
  const { rejectedChanges } = await read('cp-1', [
    { ...initFile[0], nodeRegistration: { name: 'new' } },
    { ...initFile[1], backend: 'vxlan' },
  ])
  expect(rejectedChanges).toEqual([expect.stringContaining('from cp-1 to new'), expect.stringContaining('from host-gw to vxlan')])
})

it('restores the file if the kubelet does not start with the new one', async () => {
  const { own, upgrade, kubelet, pending } = await setUp()
  const before = own.read(kubeletConfigPath)
  kubelet.starts = false
  await expect(upgrade('cp-1', changedFile)).rejects.toMatchObject({ code: 'UpgradeFailed' })
  expect([own.read(kubeletConfigPath), kubelet.restarts, await pending('cp-1')]).toEqual([before, 2, ['cp-1', 'cp-2']])
  await upgrade('cp-1', initFile)
  expect(await pending('cp-1')).toEqual([])
})

it('succeeds only after the kubelet has reported the new version', async () => {
  const { upgrade } = await setUp()
  await expect(upgrade('cp-1', changedFile, 'v1.99.0')).rejects.toThrow('the kubelet on cp-1 did not report v1.99.0')
})
