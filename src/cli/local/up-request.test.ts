/** A kind file that started a cluster with an earlier release still does. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { layoutDifferences } from '../../local/config/layout/differences.js'
import { writeState } from '../../local/home/cluster-state.js'
import { clusterPaths } from '../../local/home/paths.js'
import { localContext } from './context.js'
import { upRequest } from './up-request.js'

const subnets = { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16' }
const storedCluster = new URL('../../../test/system/testdata/home-format-2/cluster.json', import.meta.url)

function request(config, flags = {}, state?) {
  const home = mkdtempSync(join(tmpdir(), 'quorate-up-request-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  if (state) {
    const paths = clusterPaths(home, 'fixture')
    mkdirSync(paths.dir, { recursive: true })
    writeState(paths, state)
  }
  const work = { progress: { working: () => undefined, done: () => undefined }, signal: new AbortController().signal }
  return upRequest({ ...localContext(), home }, 'fixture', { init: true, wait: 0, ...flags }, { config, source: 'kind.yaml' }, work)
}

/** Returns the differences and the warnings of an `up` with the patches, on a cluster that has the settings. */
async function repeat(patches, settings, nodeSettings = {}) {
  const state = { ...JSON.parse(readFileSync(storedCluster, 'utf8')), workers: [], settings: { ...subnets, ...settings } }
  state.controlPlanes[0].settings = { taints: [], ...nodeSettings }
  const { options, ignored } = await request({ kubeadmConfigPatches: patches.map((patch) => JSON.stringify(patch)) }, {}, state)
  return { differences: layoutDifferences(options.layout, state), ignored: ignored.map(({ field }) => field) }
}

const kubelet = (fields) => ({ kind: 'KubeletConfiguration', ...fields })
const apiServer = (fields) => ({ kind: 'ClusterConfiguration', apiServer: fields })
const kubeletFlags = (kubeletExtraArgs) => ({ kind: 'InitConfiguration', nodeRegistration: { kubeletExtraArgs } })
const reserved = [kubelet({ kubeReserved: { cpu: '100m' } }), kubelet({ kubeReserved: { memory: '1Mi' } })]
const maxPods = (value) => ({ name: 'max-pods', value })
const warning = 'a part of kubeadmConfigPatches'

it.each([
  ['two patches of a map', reserved, { kubelet: { kubeReserved: { memory: '1Mi' } } }, {}],
  [
    'a removed field',
    [kubelet({ maxPods: 9, podsPerCore: 5 }), kubelet({ maxPods: null })],
    { kubelet: { maxPods: 9, podsPerCore: 5 } },
    {},
  ],
  ['a repeated SAN', [apiServer({ certSANs: ['a'] }), apiServer({ certSANs: ['a'] })], { certSans: ['a', 'a'] }, {}],
  ['a repeated flag', [kubeletFlags({ 'max-pods': '8' }), kubeletFlags({ 'max-pods': '9' })], {}, { kubeletArgs: ['8', '9'].map(maxPods) }],
  [
    'two lists of labels',
    [kubeletFlags({ 'node-labels': 'a=1' }), kubeletFlags({ 'node-labels': 'b=2' })],
    {},
    { labels: { a: '1', b: '2' } },
  ],
  ['flags that it lacked', [kubeletFlags({ 'tls-min-version': 'VersionTLS13', 'enable-server': 'false' })], {}, {}],
  ['a field that it lacked', [kubelet({ defaultPodSysctls: {} })], {}, {}],
])('accepts the file of a cluster that release 0.1.0 created with %s', async (_, patches, settings, nodeSettings) => {
  expect(await repeat(patches, settings, nodeSettings)).toEqual({ differences: [], ignored: expect.arrayContaining([warning]) })
})

it('accepts the file of a cluster that release 0.3.0 created without its flag for sysctls', async () => {
  const patches = [...reserved, kubeletFlags({ 'allowed-unsafe-sysctls': 'net.*' })]
  const merged = { kubelet: { kubeReserved: { cpu: '100m', memory: '1Mi' } } }

  expect(await repeat(patches, merged)).toEqual({ differences: [], ignored: expect.arrayContaining([warning]) })
})

it('does not warn if the cluster has the merged settings', async () => {
  const merged = { kubelet: { kubeReserved: { cpu: '100m', memory: '1Mi' } } }
  expect(await repeat(reserved, merged)).toEqual({ differences: [], ignored: expect.not.arrayContaining([warning]) })
})

it('still reports a changed or invalid file', async () => {
  const settings = { kubelet: { kubeReserved: { memory: '2Mi' } } }
  expect((await repeat(reserved, settings)).differences).toEqual(['--config does not match the cluster'])
  await expect(repeat([apiServer({ certSANs: 9 })], settings)).rejects.toThrow('must list DNS names')
})

it.each(['dual', 'ipv6'])('rejects the IP family %s with --runtime process', async (ipFamily) => {
  await expect(request({ networking: { ipFamily } }, { runtime: 'process' })).rejects.toThrow('is not available with --runtime process')
  await expect(request({}, { runtime: 'process', ipFamily })).rejects.toThrow('is not available with --runtime process')
})

it.each([
  [{ runtime: 'cri' }, 'works only in a lab'],
  [{ driver: 'docker', init: false }, 'has no effect if you run init and join yourself'],
  [{ driver: 'docker', kubernetesVersion: '1.34' }, "needs Quorate's own API server"],
])('rejects --control-plane compact with %j', async (flags, problem) => {
  await expect(request({}, { controlPlane: 'compact', ...flags })).rejects.toThrow(problem)
})

it.each([
  [{ offline: true }, '--offline works only in a lab'],
  [{ driver: 'docker', permissive: true }, '--permissive has no effect in a lab'],
  [{ driver: 'docker', faults: true }, '--faults is not available in a lab'],
  [{ registry: 'localhost:5001' }, '--registry needs nodes that pull images'],
  [{ config: 'kind.yaml', workers: 1 }, '--workers conflicts with --config'],
  [{ driver: 'namespaces', hostRoot: '/root', registry: 'localhost:5001' }, '--registry has no effect on hosts that you prepare'],
])('checks the needs of %j against the runtime and the other flags', async (flags, message) => {
  await expect(request({}, flags)).rejects.toThrow(message)
})

it('keeps the pod network of a lab that an earlier release created from a file with disableDefaultCNI', async () => {
  const lab = JSON.parse(readFileSync(new URL('../../local/providers/hosts/testdata/cluster-format-2.json', import.meta.url), 'utf8'))
  const outcome = async (settings) => {
    const { options, ignored } = await request({ networking: { disableDefaultCNI: true } }, {}, { ...lab, settings })
    return [options.layout.settings.noPodNetwork, ignored.some(({ field }) => field === 'networking.disableDefaultCNI')]
  }

  expect(await outcome({})).toEqual([undefined, true])
  expect(await outcome({ noPodNetwork: true })).toEqual([true, false])
})
