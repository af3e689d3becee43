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
