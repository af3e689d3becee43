import { describe, expect, it } from 'vitest'
import type { JsonValue } from '../../../api/object.js'
import type { ConfigMap } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import type { PatchSet } from '../../patches/patches.js'
import { runPhases } from '../phase.js'
import { addonChanges, upgradeAddonPhase } from './addon.js'
import type { UpgradeContext } from './context.js'
import type { Workload } from '../../upgrade/addons.js'
import { differences } from '../../upgrade/edits.js'
import { readSharedChange } from '../../upgrade/shared-configuration.js'
import { initCluster, patchesOf, proxyDocument } from '../../upgrade/testdata/cluster.js'

const { configMaps, daemonSets, deployments } = resources
const workloads = [
  [deployments, 'coredns', 'coredns'],
  [daemonSets, 'kube-proxy', 'kube-proxy'],
  [daemonSets, 'quorate-network', 'network'],
] as const
const inPod = (spec: JsonValue) => ({ spec: { template: { spec } } })
const memory = (name: string, limit: string) => inPod({ containers: [{ name, resources: { limits: { memory: limit } } }] })

async function setUp(hasRecord = true, patches?: PatchSet) {
  const cluster = await initCluster([], patches)
  if (!hasRecord) for (const [resource, name] of workloads) await cluster.forget(resource, name)
  const contextWith = (more: object) => ({ ...cluster.context, patches: undefined, isControlPlane: true, ...more }) as UpgradeContext
  const changes = (more: object = {}) => addonChanges(contextWith(more), () => true)
  return {
    ...cluster,
    changes,
    specs: () => Promise.all(workloads.map(async ([resource, name]) => (await cluster.get<Workload>(resource, name)).spec)),
    /** Returns the kept settings. */
    async upgrade(more: object = {}): Promise<string[]> {
      const kept = (await changes(more)).flatMap((change) => change.kept)
      await runPhases([upgradeAddonPhase], contextWith(more))
      return kept
    },
  }
}

describe.each([true, false])('an upgrade of addons (record: %s)', (hasRecord) => {
  it('changes nothing if they are unedited or were only restarted', async () => {
    const { upgrade, changes, specs, patch } = await setUp(hasRecord)
    const template = { metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': 'today' } } }
    await patch(deployments, 'coredns', { spec: { template } })
    const before = await specs()
    expect(differences(await changes())).toBe('')
    expect(await upgrade()).toEqual([])
    expect(await specs()).toEqual(before)
  })

  it('keeps edits and earlier patches twice, and replaces the image', async () => {
    const { upgrade, specs, patch } = await setUp(hasRecord, patchesOf('kubeproxydaemonset', memory('kube-proxy', '1Gi')))
    await patch(deployments, 'coredns', { spec: { replicas: 5 } })
    await patch(daemonSets, 'quorate-network', inPod({ containers: [{ name: 'network', args: ['--mtu', '1300'] }] }))
    const [dns, proxy] = await specs()
    await patch(deployments, 'coredns', inPod({ containers: [{ name: 'coredns', image: 'quorate/coredns:old' }] }))
    for (const kept of [await upgrade(), await upgrade()]) expect(kept).toEqual(['replicas', 'resources.limits', '--mtu'])
    const after = await specs()
    expect(after.slice(0, 2)).toEqual([dns, proxy])
    expect(after[2]?.template.spec?.containers[0]?.command).toContain('--mtu=1300')
  })

  it('stops if an edit and a patch set different values', async () => {
    const { upgrade, patch } = await setUp(hasRecord)
    await patch(deployments, 'coredns', memory('coredns', '300Mi'))
    await expect(upgrade({ patches: patchesOf('corednsdeployment', memory('coredns', '400Mi')) })).rejects.toThrow(
      /Deployment kube-system\/coredns and the configuration disagree about resources.limits.memory:.*- +memory: 300Mi\n\+ +memory: 400Mi/s,
    )
  })
})

it("keeps another image and backend of the pod network, and a value that only looks like Quorate's image", async () => {
  const { upgrade, patch } = await setUp()
  const containers = [{ name: 'network', image: 'mirror/network', args: ['--backend=host-gw'], workingDir: 'quorate/' }]
  await patch(daemonSets, 'quorate-network', inPod({ containers }))
  expect(await upgrade()).toEqual(['image', 'workingDir'])
})

it("keeps the edits of an addon's other objects, and creates those that are missing", async () => {
  const { upgrade, patch, edit, get, client } = await setUp()
  await edit('coredns', 'Corefile', 'cache 30', 'cache 99')
  await edit('kube-proxy', 'config.conf', 'strictARP: false', 'strictARP: true')
  await edit('kube-proxy', 'kubeconfig.conf', '192.0.2.1', 'lb.example')
  const metadata = { labels: { mine: 'a' }, annotations: { mine: 'b' } }
  await patch(configMaps, 'kube-proxy', { metadata, data: { notes: 'mine' } })
  await patch(resources.services, 'kube-dns', { spec: { trafficDistribution: 'PreferClose' } })
  await patch(resources.serviceAccounts, 'coredns', { imagePullSecrets: [{ name: 'mine' }] })
  await client.resource(configMaps).delete('kube-system', 'quorate-network')

  expect(await upgrade()).toEqual(['kubeconfig.conf'])

  expect((await get<ConfigMap>(configMaps, 'coredns')).data?.Corefile).toContain('cache 99')
  const data = {
    'config.conf': expect.stringContaining('strictARP: true'),
    'kubeconfig.conf': expect.stringContaining('lb.example'),
    notes: 'mine',
  }
  expect(await get(configMaps, 'kube-proxy')).toMatchObject({ metadata, data })
  expect(await get(resources.services, 'kube-dns')).toMatchObject({ spec: { trafficDistribution: 'PreferClose' } })
  expect(await get(resources.serviceAccounts, 'coredns')).toMatchObject({ imagePullSecrets: [{ name: 'mine' }] })
  expect(await get(configMaps, 'quorate-network')).toMatchObject({ data: { 'kubeconfig.conf': expect.stringContaining('192.0.2.1') } })
})

it('switches the pods to a first endpoint, and restores a missing kubeconfig', async () => {
  const { upgrade, context, specs, get, patch } = await setUp(false)
  await patch(configMaps, 'quorate-network', { data: null })
  expect(await upgrade({ cluster: { ...context.cluster, controlPlaneEndpoint: 'lb.example:6443' } })).toEqual([])
  for (const name of ['kube-proxy', 'quorate-network'])
    expect(JSON.stringify(await get(configMaps, name))).toContain('server: https://lb.example')
  expect(JSON.stringify(await specs()).match(/lb\.example/g)).toHaveLength(2)
})

it("applies a changed KubeProxyConfiguration and replaces the pods, unless they run another image than Quorate's", async () => {
  const { upgrade, client, context, specs, get, patch } = await setUp(false)
  const withFile = async (oomScoreAdj: number) => ({
    proxyConfig: await readSharedChange(client, 'KubeProxyConfiguration', context.cluster, { ...proxyDocument, oomScoreAdj }),
  })
  for (const value of [-500, -600]) {
    const [, before] = await specs()
    expect(await upgrade(await withFile(value))).toEqual([])
    expect((await get<ConfigMap>(configMaps, 'kube-proxy')).data?.['config.conf']).toContain(`oomScoreAdj: ${value}`)
    expect((await specs())[1]?.template.metadata).not.toEqual(before?.template.metadata)
  }
  await patch(daemonSets, 'kube-proxy', inPod({ containers: [{ name: 'kube-proxy', image: 'registry.k8s.io/kube-proxy' }] }))
  expect(await upgrade(await withFile(-600))).toEqual([])
  await expect(upgrade(await withFile(-700))).rejects.toThrow(/KubeProxyConfiguration cannot change.*\+oomScoreAdj: -700/s)
})
