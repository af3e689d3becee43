import { expect, it } from 'vitest'
import { planKindCluster } from '../kind/plan.js'
import { fleetKubeletFlags, sharedKubeletArgs, workerKubelets } from './simulated-kubelet.js'

const fields = JSON.stringify({
  kind: 'KubeletConfiguration',
  maxPods: 200,
  allowedUnsafeSysctls: ['kernel.sem'],
  crashLoopBackOff: { maxContainerRestartPeriod: '2s' },
})
const flags = (kind: string): string =>
  JSON.stringify({ kind, nodeRegistration: { kubeletExtraArgs: { 'allowed-unsafe-sysctls': 'net.*,user.*', 'max-pods': '7' } } })

async function clusterOf(ofCluster: string[], ofFirstWorker: string[] = []) {
  const nodes = [{}, { role: 'worker', kubeadmConfigPatches: ofFirstWorker }, { role: 'worker' }]
  const { layout, ignored } = await planKindCluster({ kubeadmConfigPatches: ofCluster, nodes }, 'sim', 'kind.yaml')
  expect(ignored).toEqual([])
  const stored = (list = []) => list.map((settings) => ({ name: 'node', settings }))
  return { settings: layout.settings, controlPlanes: stored(layout.controlPlanes), workers: stored(layout.workers) }
}

it('passes the KubeletConfiguration to the fleet and to a worker without settings', async () => {
  const cluster = await clusterOf([fields])

  expect(fleetKubeletFlags(cluster.settings)).toEqual(['--allowed-unsafe-sysctls=kernel.sem', '--max-container-restart-period=2s'])
  expect(workerKubelets(cluster)()).toEqual({ capacity: { pods: '200' } })
})

it("lets one worker's flags replace the fields on that worker only", async () => {
  const cluster = await clusterOf([fields], [flags('JoinConfiguration')])

  expect(cluster.workers.map(({ settings }) => workerKubelets(cluster)(settings))).toEqual([
    { capacity: { pods: '7' }, allowedUnsafeSysctls: ['net.*', 'user.*'] },
    { capacity: { pods: '200' }, allowedUnsafeSysctls: ['kernel.sem'] },
  ])
  expect(sharedKubeletArgs(cluster)).toBeUndefined()
})

it("keeps a control plane node's sysctls from the workers", async () => {
  const cluster = await clusterOf([flags('InitConfiguration')])

  expect(workerKubelets(cluster)()).toEqual({ allowedUnsafeSysctls: [] })
})

it('gives an added worker the sysctls of all other workers', async () => {
  const cluster = await clusterOf([flags('JoinConfiguration')])

  expect(sharedKubeletArgs(cluster)).toEqual([{ name: 'allowed-unsafe-sysctls', value: 'net.*,user.*' }])
})

it('restricts the API of simulated workers as it does that of a kubelet', () => {
  const kubelet = { enableDebuggingHandlers: false, tlsMinVersion: 'VersionTLS13', tlsCipherSuites: ['TLS_AES_128_GCM_SHA256', 'x'] }
  expect(fleetKubeletFlags({ kubelet })).toEqual([
    '--enable-debugging-handlers=false',
    '--tls-min-version=VersionTLS13',
    '--tls-cipher-suites=TLS_AES_128_GCM_SHA256',
  ])
  expect(fleetKubeletFlags({ kubelet: { enableDebuggingHandlers: true, tlsMinVersion: 'VersionTLS10' } })).toEqual([])
})

it("lowers a worker's allocatable resources by the reservations, whose maps its flags replace", async () => {
  const reservations = {
    kubeReserved: { cpu: '1' },
    evictionHard: { 'memory.available': '4Gi', 'nodefs.available': '100%' },
    podsPerCore: 2,
  }
  const join = { kind: 'JoinConfiguration', nodeRegistration: { kubeletExtraArgs: { 'kube-reserved': 'memory=1Gi' } } }
  const cluster = await clusterOf([JSON.stringify({ kind: 'KubeletConfiguration', ...reservations })], [JSON.stringify(join)])

  expect(cluster.workers.map(({ settings }) => workerKubelets(cluster)(settings))).toMatchObject([
    { capacity: { memory: '8Gi', pods: '8' }, allocatable: { cpu: '4', memory: '3Gi', 'ephemeral-storage': String(100 * 2 ** 30) } },
    { allocatable: { cpu: '3', memory: '4Gi', pods: '8' } },
  ])
})

it.each([
  [{ evictionHard: { 'memory.available': '1Gi', 'nodefs.available': '1%' } }, { 'memory.available': '1Gi' }],
  [{ mergeDefaultEvictionSettings: true }, { 'memory.available': '100Mi' }],
  [{ evictionHard: { 'nodefs.available': '1%' } }, undefined],
])('gives a worker the memory threshold of %j', async (kubelet, evictionHard) => {
  const cluster = await clusterOf([JSON.stringify({ kind: 'KubeletConfiguration', ...kubelet })])

  expect(workerKubelets(cluster)().evictionHard).toEqual(evictionHard)
})

it.each([
  [{ nodeLeaseDurationSeconds: 8 }, '--node-lease-duration-seconds=8'],
  [{ nodeStatusUpdateFrequency: '4s' }, '--node-status-report-frequency=4000ms'],
  [{ nodeStatusUpdateFrequency: '4s', nodeStatusReportFrequency: '1m' }, '--node-status-report-frequency=60000ms'],
  [{ nodeStatusUpdateFrequency: '0s', nodeStatusReportFrequency: '1s' }, '--node-status-report-frequency=10000ms'],
])('gives simulated workers the heartbeats of %j', (kubelet, flag) => {
  expect(fleetKubeletFlags({ kubelet })).toEqual([flag])
})
