/** Which kubeadm patches apply, and in which order. The expectations follow pkg/internal/patch of kind v0.32.0. */
import { describe, expect, it } from 'vitest'
import { layoutDifferences, type StoredLayout } from '../layout/differences.js'
import type { ClusterSettings } from '../layout/settings.js'
import type { KindConfig } from './config-file.js'
import { type KindPlan, planKindCluster } from './plan.js'
import { replanKindCluster } from './replan.js'
import type { ReviewOptions } from './review.js'

const plan = (config: KindConfig, options?: ReviewOptions, upstream?: string) =>
  planKindCluster(config, 'hosts', 'f.yaml', upstream, options)
const texts = (...documents: object[]) => documents.map((each) => JSON.stringify(each))
const ignoredIn = ({ ignored }: KindPlan) => ignored.map(({ field }) => field)
const flagsIn = ({ layout }: KindPlan) =>
  layout.settings?.components?.['kube-apiserver']?.args?.map(({ name, value }) => `${name}=${value}`)
const ttlPatch = (version: string, value: string) => ({
  kind: 'ClusterConfiguration',
  apiVersion: `kubeadm.k8s.io/${version}`,
  apiServer: { extraArgs: version === 'v1beta4' ? [{ name: 'event-ttl', value }] : { 'event-ttl': value } },
})
const everyVersion = texts(ttlPatch('v1beta4', '4h'), ttlPatch('v1beta3', '3h'), ttlPatch('v1beta2', '2h'))
const json = (kind: string, ...operations: object[]) => ({ kind, patch: JSON.stringify(operations) })

describe('the API version of a patch', () => {
  it.each([
    [undefined, undefined, '4h'],
    [undefined, 'v1.35.1', '3h'],
    ['node:v1.36.0', undefined, '4h'],
    ['node:v1.35.1', undefined, '3h'],
    ['node:v1.23.0', 'v1.36.0', '3h'],
    ['node:v1.22.17', undefined, '2h'],
  ])('must be the one that kind writes for the image %s, or else for the release %s', async (image, upstream, value) => {
    const result = await plan({ kubeadmConfigPatches: everyVersion, nodes: [image ? { image } : {}] }, {}, upstream)
    expect(flagsIn(result)).toEqual([`event-ttl=${value}`])
    expect(result.ignored.filter(({ reason }) => /kind skips it|sets the same field/.test(reason))).toHaveLength(2)
  })

  it.each([
    [undefined, 'v1beta3', ['event-ttl=1h']],
    [undefined, 'v1beta2', undefined],
    ['node:v1.36.0', 'v1beta3', undefined],
  ])('with the image %s, a lone patch for %s gives %j', async (image, version, flags) => {
    expect(flagsIn(await plan({ kubeadmConfigPatches: texts(ttlPatch(version, '1h')), nodes: [image ? { image } : {}] }))).toEqual(flags)
  })

  it("is the kubelet's own in a KubeletConfiguration", async () => {
    const kubelet = (apiVersion: string, maxPods: number) => ({ kind: 'KubeletConfiguration', apiVersion, maxPods })
    const result = await plan({
      kubeadmConfigPatches: texts(kubelet('kubelet.config.k8s.io/v1beta1', 7), kubelet('kubeadm.k8s.io/v1beta4', 8)),
    })
    expect(result.layout.settings?.kubelet).toEqual({ maxPods: 7 })
    expect(ignoredIn(result)).toEqual(['kubeadmConfigPatches[1]'])
  })

  it('decides the form of flags', async () => {
    const mapForList = await plan({ kubeadmConfigPatches: texts({ ...ttlPatch('v1beta3', '3h'), apiVersion: 'kubeadm.k8s.io/v1beta4' }) })
    expect([flagsIn(mapForList), ignoredIn(mapForList)]).toEqual([undefined, ['kubeadmConfigPatches[0].apiServer.extraArgs']])
    const kubeadmConfigPatches = [...everyVersion, ...texts({ kind: 'ClusterConfiguration', apiServer: { extraArgs: null } })]
    expect(flagsIn(await plan({ kubeadmConfigPatches }))).toEqual(['event-ttl=4h'])
    expect(flagsIn(await plan({ kubeadmConfigPatches }, { kubeadmVersion: 'v1beta3' }))).toBeUndefined()
  })
})

describe('JSON patches', () => {
  it.each([
    ['v1beta3', { op: 'add', path: '/apiServer/extraArgs/runtime-config', value: 'batch/v1=false' }],
    ['v1beta4', { op: 'add', path: '/apiServer/extraArgs/-', value: { name: 'runtime-config', value: 'batch/v1=false' } }],
    ['v1beta4', { op: 'replace', path: '/apiServer/extraArgs/0/value', value: 'batch/v1=false' }],
  ] as const)("address the flags of kind's %s document with %j", async (kubeadmVersion, operation) => {
    const patch = { group: 'kubeadm.k8s.io', version: kubeadmVersion, ...json('ClusterConfiguration', operation) }
    const result = await plan({ kubeadmConfigPatchesJSON6902: [patch] }, { kubeadmVersion })
    expect([flagsIn(result), result.ignored]).toEqual([['runtime-config=batch/v1=false'], []])
  })

  it("come after the merge patches of their level, and before a node's", async () => {
    const kubelet = (fields: object) => texts({ kind: 'KubeletConfiguration', ...fields })
    const copy = (from: string, path: string) => json('KubeletConfiguration', { op: 'copy', from, path })
    const { layout } = await plan({
      kubeadmConfigPatchesJSON6902: [copy('/maxPods', '/podsPerCore')],
      kubeadmConfigPatches: kubelet({ maxPods: 1 }),
      nodes: [{ kubeadmConfigPatchesJSON6902: [copy('/maxPods', '/podPidsLimit')], kubeadmConfigPatches: kubelet({ maxPods: 2 }) }],
    })
    expect(layout.settings?.kubelet).toEqual({ podsPerCore: 1, maxPods: 2, podPidsLimit: 2 })
  })

  it('remove flags and fields, and extend maps and lists', async () => {
    const result = await plan({
      kubeadmConfigPatches: texts(
        ttlPatch('v1beta4', '4h'),
        { kind: 'ClusterConfiguration', apiServer: { certSANs: ['a.test'] } },
        { kind: 'KubeletConfiguration', maxPods: 7 },
      ),
      kubeadmConfigPatchesJSON6902: [
        json('ClusterConfiguration', { op: 'remove', path: '/apiServer/extraArgs/1' }),
        json('ClusterConfiguration', { op: 'add', path: '/apiServer/certSANs/-', value: 'b.test' }),
        json('KubeletConfiguration', { op: 'remove', path: '/maxPods' }, { op: 'add', path: '/evictionHard/pid.available', value: '1%' }),
        json('JoinConfiguration', { op: 'replace', path: '/nodeRegistration/kubeletExtraArgs/2/value', value: 'a=b' }),
      ],
      nodes: [{}, { role: 'worker' }],
    })
    expect([flagsIn(result), result.ignored]).toEqual([undefined, []])
    expect(result.layout.settings?.certSans).toEqual(['a.test', 'localhost', '127.0.0.1', 'b.test'])
    expect(result.layout.settings?.kubelet).toEqual({ evictionHard: { 'pid.available': '1%' } })
    expect(result.layout).toMatchObject({ controlPlanes: [{}], workers: [{ labels: { a: 'b' } }] })
  })

  it.each([
    [{ group: 'kubeadm.k8s.io', version: 'v1beta2', ...json('ClusterConfiguration') }, 'kind skips it'],
    [json('Unknown'), 'kind writes no'],
    [json('ClusterConfiguration', { op: 'add', path: '/etcd/local/dataDir', value: '/x' }), 'missing path'],
    [json('ClusterConfiguration', { op: 'replace', path: '', value: [] }), 'does not leave'],
    [json('ClusterConfiguration', { op: 'replace', path: '/controlPlaneEndpoint', value: 'x' }), 'sets this field itself'],
    [json('ClusterConfiguration', { op: 'remove', path: '/apiServer/certSANs/0' }), 'can only add names'],
    [{ kind: 'ClusterConfiguration', patch: '[' }, 'does not apply'],
    [{ patch: '[]' }, 'Add a kind'],
  ])('are reported for %j', async (patch, reason) => {
    expect((await plan({ kubeadmConfigPatchesJSON6902: [patch] })).ignored).toMatchObject([
      { field: expect.stringContaining('kubeadmConfigPatchesJSON6902[0]'), reason: expect.stringContaining(reason) },
    ])
  })
})

describe("a patched flag for one of the file's own fields", () => {
  const own = { featureGates: { APIServerIdentity: false }, nodes: [{ labels: { a: '1' } }] }
  const gates = { name: 'feature-gates', value: 'PodLevelResources=true' }
  const labels = { name: 'node-labels', value: 'b=2' }

  it('replaces the field', async () => {
    const kubeadmConfigPatches = texts(
      { kind: 'ClusterConfiguration', apiServer: { extraArgs: [gates] } },
      { kind: 'InitConfiguration', nodeRegistration: { kubeletExtraArgs: [labels] } },
    )
    const result = await plan({ ...own, kubeadmConfigPatches })
    expect([flagsIn(result), result.layout.controlPlanes?.[0]?.labels]).toEqual([['feature-gates=PodLevelResources=true'], { b: '2' }])
    expect(ignoredIn(result)).toEqual(['nodes[0].labels', 'featureGates.APIServerIdentity'])
  })

  it('adds to the field if a JSON patch repeats the flag', async () => {
    const kubeadmConfigPatchesJSON6902 = [
      json('ClusterConfiguration', { op: 'add', path: '/apiServer/extraArgs/-', value: gates }),
      json('InitConfiguration', { op: 'add', path: '/nodeRegistration/kubeletExtraArgs/-', value: labels }),
    ]
    const result = await plan({ ...own, kubeadmConfigPatchesJSON6902 })
    expect(flagsIn(result)).toEqual(['feature-gates=APIServerIdentity=false', 'feature-gates=PodLevelResources=true'])
    expect([result.layout.controlPlanes?.[0]?.labels, result.ignored]).toEqual([{ a: '1', b: '2' }, []])
  })
})

const withDomain = (dnsDomain: unknown, ...others: object[]): KindConfig => ({
  kubeadmConfigPatches: texts({ kind: 'ClusterConfiguration', networking: { dnsDomain } }, ...others),
})

describe('networking.dnsDomain', () => {
  it('is stored unless it is the default, and must be valid', async () => {
    expect(await plan(withDomain('a.test'))).toMatchObject({ ignored: [], layout: { settings: { dnsDomain: 'a.test' } } })
    expect(await plan(withDomain('cluster.local'))).toEqual(await plan({}))
    for (const domain of ['a b', 7]) await expect(plan(withDomain(domain))).rejects.toThrow('dnsDomain: must be a domain name')
  })

  it("decides the kubelet's clusterDomain", async () => {
    const ignoredWith = async (clusterDomain: string) =>
      ignoredIn(await plan(withDomain('a.test', { kind: 'KubeletConfiguration', clusterDomain })))
    expect(await ignoredWith('a.test')).toEqual([])
    expect(await ignoredWith('b.test')).toEqual(['kubeadmConfigPatches[1].clusterDomain'])
  })
})

describe('an existing cluster', () => {
  const subnets = { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16' }
  const withFlags = (flags: Record<string, string>): ClusterSettings => ({
    components: { 'kube-apiserver': { args: Object.entries(flags).map(([name, value]) => ({ name, value })), volumes: [] } },
  })
  async function restart(config: KindConfig, settings: ClusterSettings): Promise<KindPlan> {
    const stored: StoredLayout = { settings: { ...subnets, ...settings }, controlPlanes: [], workers: [] }
    const result = await replanKindCluster((options) => plan(config, { ...options, hasEngine: true }), stored)
    expect(layoutDifferences(result.layout, stored)).toEqual([])
    return result
  }

  it('starts without the --image that selected its patches', async () => {
    const result = await restart({ kubeadmConfigPatches: everyVersion }, withFlags({ 'event-ttl': '3h' }))
    expect(ignoredIn(result)).toEqual(['kubeadmConfigPatches[0]', 'kubeadmConfigPatches[2]'])
  })

  it('does not report a patch as skipped that it has', async () => {
    const result = await restart({ kubeadmConfigPatches: texts(ttlPatch('v1beta2', '2h')) }, withFlags({ 'event-ttl': '2h' }))
    expect(result.ignored).toEqual([])
  })
})
