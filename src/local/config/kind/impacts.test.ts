/** Each setting that a cluster cannot honor either changes a result, which makes it an error, or has a reason to be a warning. */
import { describe, expect, it } from 'vitest'
import { kubernetesMinor } from '../../../api/version.js'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import type { Runtime } from '../../capabilities.js'
import type { KindConfig } from './config-file.js'
import { planKindCluster } from './plan.js'

const patched = (kind: string, fields: object): KindConfig => ({ kubeadmConfigPatches: [JSON.stringify({ kind, ...fields })] })
const cluster = (fields: object) => patched('ClusterConfiguration', fields)
const init = (fields: object) => patched('InitConfiguration', fields)
const proxy = (fields: object) => patched('KubeProxyConfiguration', fields)
const withWorker = { nodes: [{}, { role: 'worker' }] }
const kubelet = (fields: object) => ({ ...patched('KubeletConfiguration', fields), ...withWorker })
const workerFlags = (kubeletExtraArgs: object) => ({
  ...patched('JoinConfiguration', { nodeRegistration: { kubeletExtraArgs } }),
  ...withWorker,
})
const managerFlags = (extraArgs: object) => cluster({ controllerManager: { extraArgs } })
const etcdFlags = (extraArgs: object) => cluster({ etcd: { local: { extraArgs } } })
const volume = (path: string) =>
  cluster({ apiServer: { extraArgs: { 'audit-log-path': path }, extraVolumes: [{ name: 'a', hostPath: '/a', mountPath: '/b' }] } })
const jsonPatch = (kind: string, operation: object) => ({ kubeadmConfigPatchesJSON6902: [{ kind, patch: JSON.stringify([operation]) }] })
const registry = (line: string) => ({ containerdConfigPatches: [`[plugins."io.containerd.grpc.v1.cri".registry]\n${line}`] })
const port = (fields: object) => ({ nodes: [{ extraPortMappings: [{ containerPort: 80, hostPort: 8080, ...fields }] }] })
const mounted = (role: string, fields: object) => ({ nodes: [{}, { role, extraMounts: [{ hostPath: '/tmp', ...fields }] }] })
const etcdDirectory = (dataDir: string) => ({
  ...cluster({ etcd: { local: { dataDir } } }),
  ...mounted('control-plane', { containerPath: '/mnt/' }),
})
const unnamedVolume = (mountPath: string) => cluster({ apiServer: { extraVolumes: [{ name: 'a', hostPath: '/a', mountPath }] } })

async function outcome(runtime: Runtime, config: KindConfig): Promise<string> {
  const { ignored } = await planKindCluster(config, runtime, 'f.yaml')
  if (ignored.length === 0) return 'honored'
  return ignored.some(({ impact }) => impact === changesResult) ? 'error' : 'warning'
}

const cases: Record<string, [Runtime, KindConfig][]> = {
  error: [
    ['sim', { featureGates: { PodLevelResources: false } }],
    ['sim', { featureGates: { Typo: true } }],
    ['sim', { featureGates: { EphemeralContainers: false } }],
    ['sim', { networking: { disableDefaultCNI: true } }],
    ['sim', { networking: { apiServerAddress: '0.0.0.0' } }],
    ['sim', { nodes: [{ image: 'kindest/node:v1.34.0' }] }],
    ['sim', { nodes: [{ image: 'kindest/node:latest' }] }],
    ['sim', jsonPatch('ClusterConfiguration', { op: 'remove', path: '/apiServer/missing' })],
    ['sim', jsonPatch('KubeProxyConfiguration', { op: 'remove', path: '/missing' })],
    ['sim', cluster({ kubernetesVersion: 'v1.34.0' })],
    ['sim', cluster({ dns: { disabled: true } })],
    ['sim', cluster({ etcd: { local: { dataDir: '/tmp/etcd', extraArgs: [{ name: 'max-request-bytes', value: '9' }] } } })],
    ['sim', cluster({ apiServer: { extraArgs: { 'egress-selector-config-file': '/x' } } })],
    ['sim', cluster({ apiServer: { extraArgs: { 'secure-port': '7443' } } })],
    ['sim', volume('/b/audit.log')],
    ['sim', init({ patches: { directory: '/patches' } })],
    ['sim', init({ skipPhases: ['preflight', 'addon/coredns'] })],
    ['sim', kubelet({ enableServer: false })],
    ['sim', kubelet({ authorization: { mode: 'AlwaysAllow' } })],
    ['sim', kubelet({ serverTLSBootstrap: true })],
    ['sim', kubelet({ shutdownGracePeriod: '30s' })],
    ['sim', kubelet({ evictionSoft: { 'memory.available': '90%' }, evictionSoftGracePeriod: { 'memory.available': '1s' } })],
    ['sim', managerFlags({ 'bind-address': 'typo' })],
    ['sim', workerFlags({ 'rotate-server-certificates': 'true' })],
    ['sim', { runtimeConfig: { 'api/all': 'true' } }],
    ['sim', etcdFlags({ 'auto-compaction-retention': '10s' })],
    ['sim', etcdFlags({ 'auto-compaction-retention': '10', 'auto-compaction-mode': 'revision' })],
    ['sim', managerFlags({ 'concurrent-typo-syncs': '1' })],
    ['sim', managerFlags({ 'logging-format': 'xml' })],
    ['sim', cluster({ apiServer: { extraArgs: { 'endpoint-reconciler-type': 'typo' } } })],
    ['process', proxy({ conntrack: { tcpEstablishedTimeout: '10s' } })],
    ['sim', kubelet({ maxPods: 'many' })],
    ['sim', kubelet({ port: 10_251 })],
    ['sim', workerFlags({ 'enable-debugging-handlers': 'false' })],
    ['sim', workerFlags({ 'cloud-provider': 'external' })],
    ['sim', workerFlags({ 'feature-gates': 'EphemeralContainers=true,Typo=true' })],
    ['cri', { nodes: [{}, { role: 'worker' }, { role: 'worker' }] }],
    ['cri', { networking: { kubeProxyMode: 'none' } }],
    ['cri', { networking: { dnsSearch: [] } }],
    ['cri', port({ protocol: 'UDP' })],
    ['cri', port({ hostPort: 0 })],
    ['cri', registry('mirrors."docker.io".endpoint = ["http://mirror"]')],
    ['hosts', { networking: { kubeProxyMode: 'ipvs' } }],
    ['process', proxy({ iptables: { masqueradeAll: true } })],
    ['hosts', proxy({ featureGates: { Typo: true } })],
    ['hosts', proxy({ clientConnection: { kubeconfig: '/other.conf' } })],
    ['hosts', etcdFlags({ 'data-dir': '/tmp/etcd' })],
    ['hosts', cluster({ controlPlaneEndpoint: 'api.test:6443' })],
    ['hosts', cluster({ etcd: { external: { endpoints: ['http://etcd.test:2379'] } } })],
    ['hosts', cluster({ dns: { imageTag: 'v1.11.1' } })],
    ['hosts', cluster({ encryptionAlgorithm: 'typo' })],
    ['hosts', cluster({ featureGates: { CompactNodes: false } })],
    ['hosts', cluster({ featureGates: { RootlessControlPlane: true } })],
    ['hosts', cluster({ apiServer: { extraEnvs: [{ name: 'GOGC', value: '50' }] } })],
    ['hosts', init({ skipPhases: ['kubelet-start'] })],
    ['hosts', init({ localAPIEndpoint: { bindPort: 7443 } })],
    ['hosts', init({ timeouts: { discovery: 'long' } })],
    ['cri', managerFlags({ 'bind-address': '0.0.0.0' })],
    ['cri', etcdFlags({ 'listen-metrics-urls': 'http://0.0.0.0:2381' })],
    ['process', proxy({ metricsBindAddress: '0.0.0.0' })],
    ['hosts', etcdFlags({ 'listen-metrics-urls': 'https://0.0.0.0:2381' })],
    ['hosts', etcdFlags({ 'listen-metrics-urls': 'http://192.0.2.1:2381' })],
    ['cri', etcdFlags({ metrics: 'extensive' })],
    ['hosts', kubelet({ healthzBindAddress: '0.0.0.0' })],
    ['hosts', workerFlags({ 'healthz-port': '0' })],
    ['sim', kubelet({ cgroupDriver: 'typo' })],
    ['sim', kubelet({ cgroupRoot: 1 })],
    ['sim', kubelet({ port: 'typo' })],
    ['sim', kubelet({ containerRuntimeEndpoint: 'unix:///var/run/crio/crio.sock' })],
    ['sim', init({ nodeRegistration: { criSocket: 'unix:///var/run/cri-dockerd.sock' } })],
    ['sim', init({ timeouts: { kubeletHealthCheck: 'long' } })],
    ['sim', managerFlags({ 'cgroup-driver': 'systemd' })],
    ['sim', unnamedVolume('/etc/ssl/certs')],
    ['sim', etcdDirectory('/mnt/etcd')],
    ['sim', cluster({ controllerManager: { extraVolumes: [{ name: 'a', hostPath: '/a', mountPath: '/etc/localtime' }] } })],
    ['sim', mounted('worker', { containerPath: '/etc/kubernetes/manifests/web.yaml' })],
  ],
  warning: [
    ['sim', etcdFlags({ 'listen-metrics-urls': 'http://0.0.0.0:2381' })],
    ['sim', proxy({ metricsBindAddress: '0.0.0.0' })],
    ['cri', managerFlags({ 'bind-address': '127.0.0.1' })],
    ['cri', cluster({ apiServer: { extraArgs: { 'bind-address': '0.0.0.0' } } })],
    ['hosts', proxy({ typo: true })],
    ['hosts', kubelet({ healthzBindAddress: '127.0.0.1', healthzPort: 10_248, cgroupRoot: '/kubelet', cgroupDriver: 'cgroupfs' })],
    ['sim', kubelet({ healthzPort: 0 })],
    ['sim', init({ nodeRegistration: { criSocket: 'unix:///run/containerd/containerd.sock' }, timeouts: { kubeletHealthCheck: '9m' } })],
    ['sim', unnamedVolume('/etc/localtime')],
    ['sim', etcdDirectory('/tmp/etcd')],
    ['sim', mounted('worker', { containerPath: '/data' })],
    ['sim', { featureGates: { EphemeralContainers: true } }],
    ['sim', kubelet({ featureGates: { EphemeralContainers: true } })],
    ['sim', { networking: { kubeProxyMode: 'none', dnsSearch: [] } }],
    ['sim', { networking: { kubeProxyMode: 'ipvs' } }],
    ['sim', port({})],
    ['sim', registry('mirrors."docker.io".endpoint = ["http://mirror"]')],
    ['sim', proxy({ iptables: { masqueradeAll: true } })],
    ['sim', cluster({ schedulerExtraArgs: { v: '2' } })],
    ['sim', cluster({ etcd: { local: { dataDir: '/tmp/etcd', extraArgs: [{ name: 'unsafe-no-fsync', value: 'true' }] } } })],
    ['sim', managerFlags({ profiling: 'true', 'deployment-controller-sync-period': '10s', 'bind-address': '0.0.0.0' })],
    ['sim', volume('/a/audit.log')],
    ['sim', patched('Unknown', { a: 1 })],
    ['sim', kubelet({ shutdownGracePeriod: '0s', cgroupDriver: 'systemd', typo: 1, protectKernelDefaults: true })],
    ['sim', workerFlags({ v: '4', 'cgroup-driver': 'systemd', 'pod-max-pids': '9', 'anonymous-auth': 'false' })],
    ['sim', etcdFlags({ 'auto-compaction-retention': '1h', 'auto-compaction-mode': 'periodic' })],
    ['sim', workerFlags({ 'read-only-port': '0', 'rotate-server-certificates': 'false', 'registry-qps': '0' })],
    ['sim', cluster({ apiServer: { extraArgs: { 'endpoint-reconciler-type': 'master-count' } } })],
    ['hosts', proxy({ conntrack: { maxPerCore: 1, tcpEstablishedTimeout: '0s' } })],
    ['process', kubelet({ podPidsLimit: 9 })],
    ['process', proxy({ iptables: { minSyncPeriod: '5s' }, conntrack: { maxPerCore: 0 } })],
    ['sim', proxy({ featureGates: { Typo: true } })],
    ['hosts', proxy({ ipvs: { strictARP: true }, clientConnection: { qps: 50 } })],
    ['hosts', cluster({ dns: { type: 'CoreDNS' }, imageRepository: 'mirror.test', apiServer: { timeoutForControlPlane: '9m' } })],
    ['hosts', { ...proxy({ mode: 'ipvs' }), networking: { kubeProxyMode: 'none' } }],
  ],
  honored: [
    ['sim', kubelet({ systemReserved: { cpu: '1' }, evictionHard: { 'memory.available': '4Gi' }, nodeLeaseDurationSeconds: 8 })],
    ['sim', kubelet({ serverTLSBootstrap: false, cpuManagerPolicy: 'none', registryPullQPS: 0, nodeStatusUpdateFrequency: '4s' })],
    ['sim', workerFlags({ 'kube-reserved': 'memory=1Gi', 'pods-per-core': '2' })],
    ['process', kubelet({ podsPerCore: 1 })],
    ['sim', kubelet({ enableDebuggingHandlers: false, tlsMinVersion: 'VersionTLS13' })],
    ['sim', kubelet({ authentication: { anonymous: { enabled: false } }, address: '0.0.0.0', staticPodPath: '/etc/kubernetes/manifests' })],
    ['sim', init({ skipPhases: ['preflight'] })],
    ['sim', cluster({ kubernetesVersion: `1.${kubernetesMinor}` })],
    ['cri', registry('config_path = "/etc/containerd/certs.d"')],
    ['sim', kubelet({ evictionHard: { 'nodefs.available': '0%' } })],
    ['hosts', { networking: { kubeProxyMode: 'iptables' } }],
    ['hosts', proxy({ mode: 'nftables', metricsBindAddress: '' })],
    ['cri', proxy({ metricsBindAddress: '0.0.0.0' })],
    ['hosts', proxy({ iptables: { masqueradeAll: true }, conntrack: { maxPerCore: 0, tcpEstablishedTimeout: '10s' } })],
    ['hosts', etcdFlags({ 'listen-metrics-urls': 'http://0.0.0.0:2381', metrics: 'extensive', 'unsafe-no-fsync': 'true' })],
    ['hosts', kubelet({ maxParallelImagePulls: 5, serializeImagePulls: false })],
    ['sim', cluster({ featureGates: {}, dns: {}, controlPlaneEndpoint: '' })],
  ],
}

describe.each(Object.entries(cases))('the outcome is "%s"', (expected, configs) => {
  it.each(configs)('with the runtime %s for %j', async (runtime, config) => {
    expect(await outcome(runtime, config)).toBe(expected)
  })
})

it("takes a subnet from a patch in place of the file's own", async () => {
  const config = { ...cluster({ networking: { serviceSubnet: '10.0.0.0/16' } }), networking: { serviceSubnet: '10.1.0.0/16' } }
  expect((await planKindCluster(config, 'sim', 'f.yaml')).layout.settings?.serviceSubnet).toBe('10.0.0.0/16')
})

it.each([
  [etcdFlags({ 'listen-metrics-urls': 'http://0.0.0.0:2381' }), undefined, { hasExternalEtcd: true }],
  [{ networking: { kubeProxyMode: 'ipvs' } }, 'v1.34.3', {}],
])('cannot honor %j in a lab with the release %s and %j', async (config, release, options) => {
  const { ignored } = await planKindCluster(config, 'hosts', 'f.yaml', release, options)
  expect(ignored.map(({ impact }) => impact)).toEqual([changesResult])
})

it('skips a JSON patch that names a group without a version, as kind does', async () => {
  const patch = { group: 'kubelet.config.k8s.io', kind: 'KubeletConfiguration', patch: '[{op: add, path: /maxPods, value: 7}]' }
  const { layout, ignored } = await planKindCluster({ kubeadmConfigPatchesJSON6902: [patch] }, 'sim', 'f.yaml')
  expect([layout.settings?.kubelet, ignored]).toMatchObject([undefined, [{ impact: { sameAs: 'kind' } }]])
})

it.each([
  [{ networking: { kubeProxyMode: 'userspace' } }, 'must be iptables, nftables or ipvs'],
  [port({ protocol: 'HTTP' }), 'must be TCP, UDP or SCTP'],
  [mounted('worker', { containerPath: '/data', propagation: 'Shared' }), 'must be None, HostToContainer or Bidirectional'],
  [mounted('worker', { containerPath: 'data' }), 'an absolute containerPath'],
  [proxy({ metricsBindAddress: 'everywhere' }), 'must be an IP address'],
  [proxy({ iptables: { minSyncPeriod: '9s', syncPeriod: '1s' } }), 'must be at least minSyncPeriod'],
  [proxy({ bindAddressHardFail: 'yes' }), 'bindAddressHardFail'],
  [{ kubeadmConfigPatchesJSON6902: ['text'] }, 'must have a patch'],
])('rejects %j, as kind does', async (config, message) => {
  await expect(outcome('sim', config)).rejects.toThrow(message)
})

it('rejects reservations that leave a simulated worker no memory', async () => {
  await expect(outcome('sim', kubelet({ systemReserved: { memory: '8Gi' } }))).rejects.toThrow("all of the simulated worker's memory (8Gi)")
})

it("keeps the settings that a lab's kubelets cannot honor away from them", async () => {
  const featureGates = { EphemeralContainers: true, WatchList: true }
  const fields = await planKindCluster(kubelet({ cpuManagerPolicy: 'static', eventRecordQPS: 0, featureGates }), 'hosts', 'f.yaml')
  expect(fields.layout.settings?.kubelet).toEqual({ eventRecordQPS: 0, featureGates: { WatchList: true } })
  const flags = await planKindCluster(workerFlags({ 'logging-format': 'xml', 'max-pods': '9' }), 'hosts', 'f.yaml')
  expect(flags.layout.workers).toEqual([{ kubeletArgs: [{ name: 'max-pods', value: '9' }] }])
})

it.each<[KindConfig, string | undefined]>([
  [{}, undefined],
  [{ networking: { kubeProxyMode: 'nftables' } }, 'nftables'],
  [proxy({ mode: 'nftables' }), 'nftables'],
  [{ ...proxy({ mode: 'iptables' }), networking: { kubeProxyMode: 'nftables' } }, undefined],
])('takes the mode of kube-proxy from %j', async (config, expected) => {
  for (const runtime of ['hosts', 'cri'] as const)
    expect((await planKindCluster(config, runtime, 'f.yaml')).layout.settings?.kubeProxy?.mode).toBe(expected)
})

it('names the version that removed a gate whose value it cannot honor', async () => {
  const reasonFor = async (value: boolean) =>
    (await planKindCluster({ featureGates: { EphemeralContainers: value } }, 'sim', 'f.yaml')).ignored[0]?.reason
  expect(await reasonFor(false)).toContain('removed this gate in v1.27')
  expect(await reasonFor(true)).toContain('always behaves as its value asks')
})
