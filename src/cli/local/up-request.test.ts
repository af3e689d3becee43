import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { layoutDifferences } from '../../local/config/layout/differences.js'
import { writeState } from '../../local/home/cluster-state.js'
import { clusterPaths } from '../../local/home/paths.js'
import { localContext } from './context.js'
import { upRequest } from './up-request.js'

const subnets = { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16' }
const storedCluster = new URL('../../../test/system/testdata/home-format-2/cluster.json', import.meta.url)

afterEach(() => vi.unstubAllEnvs())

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
const evictions = [kubelet({ evictionHard: { 'nodefs.available': '1%' } }), kubelet({ evictionHard: { 'memory.available': '1Mi' } })]

it('accepts the file that created the cluster', async () => {
  const merged = { kubelet: { evictionHard: { 'nodefs.available': '1%', 'memory.available': '1Mi' } } }
  expect(await repeat(evictions, merged)).toEqual(expect.objectContaining({ differences: [] }))
})

it('still reports a changed or invalid file', async () => {
  const settings = { kubelet: { evictionHard: { 'memory.available': '2Mi' } } }
  expect((await repeat(evictions, settings)).differences).toEqual(['--config does not match the cluster'])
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

describe('a pinned version', () => {
  const images = (...tags) => ({ nodes: tags.map((tag, at) => ({ role: at ? 'worker' : 'control-plane', image: `kindest/node:${tag}` })) })
  const existing = () => JSON.parse(readFileSync(storedCluster, 'utf8'))

  it.runIf(process.platform === 'linux').each([
    [images('v1.33.1', 'v1.33.1'), {}],
    [images('v1.20.0'), { image: 'kindest/node:v1.33.1' }],
    [images('v1.20.0'), { kubernetesVersion: 'v1.33.1' }],
  ])('runs with the file %j and the flags %j', async (config, flags) => {
    expect((await request(config, flags)).options.layout.settings.upstream).toEqual({ version: 'v1.33.1' })
  })

  it.runIf(process.platform === 'linux').each([
    [images('v1.30.0'), {}, 'v1.30.0 is not supported outside a lab'],
    [images('v1.23.0'), {}, 'v1.23.0 is not supported'],
    [images('v1.33.1', 'v1.32.0'), {}, 'nodes[1].image: the cluster runs Kubernetes v1.33.1, not v1.32.0'],
    [{}, { image: 'kindest/node:latest' }, '--image: its tag is not a Kubernetes version'],
    [images('v1.33.1'), { faults: true }, "needs Quorate's own API server"],
  ])('fails with the file %j and the flags %j', async (config, flags, message) => {
    await expect(request(config, flags)).rejects.toThrow(message)
  })

  it.each([{ distribution: 'quorate' }, { permissive: true }, { driver: 'docker', controlPlane: 'compact' }])(
    'only gets a warning with %j',
    async (flags) => {
      const { options, ignored } = await request(images('v1.20.0'), flags)
      expect(options.layout.settings.upstream).toBeUndefined()
      expect(ignored).toMatchObject([{ field: 'nodes[0].image', impact: { chosenWith: expect.any(String) } }])
    },
  )

  it('does not start an existing cluster of another version', async () => {
    await expect(request(images('v1.33.1'), {}, existing())).rejects.toThrow('not v1.33.1')
    vi.stubEnv('QUORATE_KUBERNETES_VERSION', '1.33')
    await expect(request({}, {}, existing())).rejects.toThrow('QUORATE_KUBERNETES_VERSION: the existing cluster')
    await expect(request({}, { distribution: 'quorate' }, existing())).resolves.toMatchObject({ ignored: [] })
  })
})
