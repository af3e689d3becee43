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
const reserved = [kubelet({ kubeReserved: { cpu: '100m' } }), kubelet({ kubeReserved: { memory: '1Mi' } })]

it('accepts the file that created the cluster', async () => {
  const merged = { kubelet: { kubeReserved: { cpu: '100m', memory: '1Mi' } } }
  expect(await repeat(reserved, merged)).toEqual(expect.objectContaining({ differences: [] }))
})

it('still reports a changed or invalid file', async () => {
  const settings = { kubelet: { kubeReserved: { memory: '2Mi' } } }
  expect((await repeat(reserved, settings)).differences).toEqual(['--config does not match the cluster'])
  await expect(repeat([apiServer({ certSANs: 9 })], settings)).rejects.toThrow('must list DNS names')
})

it.each(['dual', 'ipv6'])('gives --runtime process IPv4 for a file with ipFamily %s, but rejects the flag', async (ipFamily) => {
  const { options, ignored } = await request({ networking: { ipFamily, podSubnet: 'fd01::/56' } }, { runtime: 'process' })
  expect(options.layout?.settings).toEqual(subnets)
  expect(ignored.map(({ field }) => field)).toEqual(['networking.ipFamily', 'networking.podSubnet (fd01::/56)'])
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
