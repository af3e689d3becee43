import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { parseKindConfig } from './config-file.js'
import { createMountSource } from './mounts.js'
import { planKindCluster } from './plan.js'
import type { Review } from './review.js'

const head = 'kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n'
const plan = async (text: string, runtime: Review['runtime'] = 'sim') =>
  planKindCluster(parseKindConfig(head + text, 'f.yaml'), runtime, 'f.yaml')
const ignoredIn = async (text: string, runtime?: Review['runtime']) => (await plan(text, runtime)).ignored.map(({ field }) => field)
const patches = (...documents: object[]) => `kubeadmConfigPatches: ${JSON.stringify(documents.map((each) => JSON.stringify(each)))}\n`

const ingress = `nodes:
- role: worker
  labels: {tier: 1.10, fast: true, empty: }
- role: control-plane
  ${patches({ kind: 'InitConfiguration', nodeRegistration: { kubeletExtraArgs: { 'node-labels': 'edge=yes,rack=2' } } })}
  extraPortMappings: [{containerPort: 80, hostPort: 8080}]
- role: worker
  labels: {tier: back}
`

describe('nodes', () => {
  it('is one untainted control plane node by default, with the subnets of kind', async () => {
    expect(await plan('')).toEqual({
      controlPlanes: 1,
      workers: 0,
      apiPort: undefined,
      ignored: [],
      applied: [],
      missingDirectories: [],
      layout: { settings: { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16' }, controlPlanes: [{ taints: [] }], workers: [] },
    })
  })

  it('takes labels from the node and from its patches, as they are spelled', async () => {
    const { layout, ignored } = await plan(ingress, 'hosts')
    expect(layout.controlPlanes).toEqual([
      { labels: { edge: 'yes', rack: '2' }, ports: [{ address: '127.0.0.1', hostPort: 8080, nodePort: 80 }] },
    ])
    expect(layout.workers).toEqual([{ labels: { tier: '1.10', fast: 'true', empty: '' } }, { labels: { tier: 'back' } }])
    expect(ignored).toEqual([])
  })

  it('moves labels and ports to the one real node, and names what does not fit there', async () => {
    const { layout, workers } = await plan(ingress, 'cri')
    expect(workers).toBe(0)
    expect(layout.controlPlanes?.[0]?.labels).toBeUndefined()
    expect(layout.realNode).toMatchObject({ labels: { edge: 'yes', tier: '1.10' }, ports: [{ hostPort: 8080 }] })
    expect(await ignoredIn(ingress, 'cri')).toEqual(['the number of workers in nodes', 'nodes[2].labels.tier'])
  })

  it('applies a JoinConfiguration of the cluster to every node but the first, in the list form too', async () => {
    const kubeletExtraArgs = [
      { name: 'max-pods', value: '7' },
      { name: 'register-with-taints', value: 'a=b:NoExecute' },
    ]
    const text = `nodes: [{}, {}, {role: worker}]\n${patches({ kind: 'JoinConfiguration', nodeRegistration: { kubeletExtraArgs } })}`
    const taints = [{ key: 'a', value: 'b', effect: 'NoExecute' }]
    expect((await plan(text)).layout).toMatchObject({
      controlPlanes: [{}, { taints, kubeletArgs: [{ name: 'max-pods', value: '7' }] }],
      workers: [{ taints, capacity: { pods: '7' } }],
    })
  })

  it('resolves the path of a mount', async () => {
    const text = `nodes: [{extraMounts: [{hostPath: ${JSON.stringify(tmpdir())}, containerPath: /mnt/data/, readOnly: true}]}]`
    expect((await plan(text, 'cri')).layout.realNode?.mounts).toEqual([
      { source: realpathSync(tmpdir()), target: '/mnt/data', readOnly: true },
    ])
  })
})

describe('the control plane', () => {
  it('gets the feature gates, APIs, flags and names that Quorate supports', async () => {
    const extraArgs = { 'oidc-issuer-url': 'https://id.example.com', 'oidc-client-id': 'k8s', 'egress-selector-config-file': '/x' }
    const text = `featureGates: {APIServerIdentity: false, InPlacePodVerticalScaling: false, Typo: true}
runtimeConfig: {batch/v1: "false"}
networking: {apiServerPort: 7443, podSubnet: 10.10.0.0/16, serviceSubnet: 10.11.0.0/24}
${patches({ kind: 'ClusterConfiguration', metadata: { name: 'config' }, apiServer: { extraArgs, certSANs: ['api.example.com'] } })}`
    const { layout, apiPort } = await plan(text)
    expect(apiPort).toBe(7443)
    expect(layout.settings).toMatchObject({ podSubnet: '10.10.0.0/16', serviceSubnet: '10.11.0.0/24', certSans: ['api.example.com'] })
    expect(layout.settings?.components?.['kube-apiserver']?.args?.map(({ name, value }) => `${name}=${value}`)).toEqual([
      'feature-gates=APIServerIdentity=false',
      'runtime-config=batch/v1=false',
      'oidc-issuer-url=https://id.example.com',
      'oidc-client-id=k8s',
    ])
    expect(await ignoredIn(text)).toEqual([
      'featureGates.InPlacePodVerticalScaling',
      'featureGates.Typo',
      'kubeadmConfigPatches[0].apiServer.extraArgs.egress-selector-config-file',
    ])
  })

  it('merges a KubeletConfiguration', async () => {
    const text = patches({ kind: 'KubeletConfiguration', maxPods: 20, cgroupDriver: 'systemd', typo: 1 })
    expect((await plan(text)).layout.settings?.kubelet).toEqual({ maxPods: 20 })
    expect(await ignoredIn(text)).toEqual(['kubeadmConfigPatches[0].cgroupDriver', 'kubeadmConfigPatches[0].typo'])
  })
})

describe('several patches', () => {
  it('merge maps across documents and levels, and remove a value with null', async () => {
    const text = `kubeadmConfigPatches:
- |
  ---
  kind: KubeletConfiguration
  evictionHard: {memory.available: 1Mi, imagefs.available: 2%}
  clusterDNS: [10.0.0.1]
  maxPods: 7
  ---
  kind: KubeletConfiguration
  evictionHard: {nodefs.available: 1%}
nodes:
- ${patches({ kind: 'KubeletConfiguration', evictionHard: { 'imagefs.available': null }, clusterDNS: ['10.0.0.2'], maxPods: null })}`
    expect((await plan(text, 'hosts')).layout.settings?.kubelet).toEqual({
      evictionHard: { 'memory.available': '1Mi', 'nodefs.available': '1%' },
      clusterDNS: ['10.0.0.2'],
    })
  })

  it('merge flags by name in both forms, combine certSANs, and replace other lists', async () => {
    const volume = (name: string) => ({ name, hostPath: `/${name}`, mountPath: `/${name}` })
    const extraArgs = { 'enable-admission-plugins': 'AlwaysDeny', 'event-ttl': '2h', v: '2' }
    const first = { extraArgs, certSANs: ['a.test'], extraVolumes: [volume('a')] }
    const second = {
      extraArgs: [{ name: 'enable-admission-plugins', value: 'AlwaysAdmit' }],
      certSANs: ['b.test', 'a.test'],
      extraVolumes: [volume('b')],
    }
    const cluster = (apiServer: object) => ({ kind: 'ClusterConfiguration', apiServer })
    const removal = 'kubeadmConfigPatches: ["{kind: ClusterConfiguration, apiServer: {extraArgs: {v: null}}}"]'
    const { layout } = await plan(`${patches(cluster(first), cluster(second))}nodes: [{${removal}}]`)
    expect(layout.settings?.certSans).toEqual(['a.test', 'b.test'])
    expect(layout.settings?.components?.['kube-apiserver']).toEqual({
      args: [
        { name: 'event-ttl', value: '2h' },
        { name: 'enable-admission-plugins', value: 'AlwaysAdmit' },
      ],
      volumes: [volume('b')],
    })
  })

  it("let a node's kubelet flags replace the cluster's", async () => {
    const flags = (kubeletExtraArgs: object) => patches({ kind: 'InitConfiguration', nodeRegistration: { kubeletExtraArgs } })
    const { layout } = await plan(`${flags({ 'node-labels': 'a=1', 'max-pods': '7' })}nodes:\n- ${flags({ 'node-labels': 'b=2' })}`)
    expect(layout.controlPlanes).toEqual([{ taints: [], labels: { b: '2' }, kubeletArgs: [{ name: 'max-pods', value: '7' }] }])
  })
})

describe('mounts', () => {
  const directory = () => {
    const dir = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-mounts-')))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    return dir
  }
  const mounted = (hostPath: string) => `nodes: [{extraMounts: [{hostPath: ${JSON.stringify(hostPath)}, containerPath: /mnt/a}]}]\n`

  it('get a missing directory only on nodes that run containers', async () => {
    const missing = join(directory(), 'a', 'b')
    expect((await plan(mounted(missing))).missingDirectories).toEqual([])
    const before = await plan(mounted(missing), 'cri')
    expect(before).toMatchObject({ ignored: [], missingDirectories: [missing] })
    createMountSource(missing)
    expect(await plan(mounted(missing), 'cri')).toEqual({ ...before, missingDirectories: [] })
  })

  it('have their configuration files checked', async () => {
    const dir = directory()
    const text = mounted(dir) + patches({ kind: 'ClusterConfiguration', scheduler: { extraArgs: { config: '/mnt/a/s.yaml' } } })
    const write = (fields: string) =>
      writeFileSync(join(dir, 's.yaml'), `{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, ${fields}}`)
    write('parallelism: 4')
    expect(await ignoredIn(text)).toEqual(['parallelism in /mnt/a/s.yaml'])
    write('extenders: [{urlPrefix: "http://localhost", prioritizeVerb: score}]')
    await expect(plan(text)).rejects.toThrow('extenders[0].weight: Invalid value')
  })
})

it.each([
  ['nodes: [{image: kindest/node:v1.30.0}]', 'nodes[0].image'],
  ['nodes: [{extraPortMappings: [{containerPort: 80, hostPort: 80}]}]', 'nodes[0].extraPortMappings[0]'],
  ['nodes: [{}, {role: worker, extraMounts: [{hostPath: /, containerPath: /a}]}]', 'nodes[1].extraMounts[0]'],
  ['nodes: [{extraMounts: [{hostPath: ./missing, containerPath: /a}]}]', 'nodes[0].extraMounts[0].hostPath'],
  ['runtimeConfig: {api/all: "true"}', 'runtimeConfig.api/all'],
  ['featureGates: {AtomicFIFO: false}', 'featureGates.AtomicFIFO'],
  [patches({ kind: 'KubeletConfiguration', featureGates: { KMSv1: true } }), 'kubeadmConfigPatches[0].featureGates.KMSv1'],
  [patches({ kind: 'KubeletConfiguration', eventRecordQPS: 0 }), 'kubeadmConfigPatches[0].eventRecordQPS'],
  [patches({ kind: 'KubeletConfiguration', seccompDefault: true }), 'kubeadmConfigPatches[0].seccompDefault'],
  [
    patches({ kind: 'InitConfiguration', nodeRegistration: { kubeletExtraArgs: { 'pod-max-pids': '9' } } }),
    'kubeadmConfigPatches[0].nodeRegistration.kubeletExtraArgs.pod-max-pids',
  ],
  [
    patches({ kind: 'ClusterConfiguration', scheduler: { extraArgs: { profiling: 'true', v: '2' } } }),
    'kubeadmConfigPatches[0].scheduler.extraArgs.profiling',
  ],
  ['nodes: [{kubeadmConfigPatchesJSON6902: [{kind: X, patch: "[]"}]}]', 'nodes[0].kubeadmConfigPatchesJSON6902[0]'],
  [patches({ apiServer: {} }), 'kubeadmConfigPatches[0]'],
  [`nodes: [{${patches({ kind: 'JoinConfiguration', skipPhases: [] })}}]`, 'nodes[0].kubeadmConfigPatches[0].skipPhases'],
  ['networking: {ipFamily: ipv6, serviceSubnet: 10.96.0.0/16}', 'networking.serviceSubnet (10.96.0.0/16)'],
  ['networking: {podSubnet: "10.244.0.0/16,fd00::/56"}', 'networking.podSubnet (fd00::/56)'],
  ['networking: {apiServerAddress: 0.0.0.0}', 'networking.apiServerAddress'],
  ['networking: {disableDefaultCNI: true}', 'networking.disableDefaultCNI'],
  ['networking: {kubeProxyMode: ipvs}', 'networking.kubeProxyMode'],
  ['networking: {dnsSearch: [example.com]}', 'networking.dnsSearch'],
  ['containerdConfigPatches: [x]', 'containerdConfigPatches'],
  [patches({ kind: 'KubeProxyConfiguration', mode: 'ipvs' }), 'kubeadmConfigPatches[0].mode'],
  [patches({ kind: 'ClusterConfiguration', etcd: { local: { dataDir: '/x' } } }), 'kubeadmConfigPatches[0].etcd.local.dataDir'],
  [patches({ kind: 'InitConfiguration', nodeRegistration: { name: 'x' } }), 'kubeadmConfigPatches[0].nodeRegistration.name'],
  [
    patches({ kind: 'ClusterConfiguration', scheduler: { extraArgs: { 'bind-address': '0.0.0.0' } } }),
    'kubeadmConfigPatches[0].scheduler.extraArgs.bind-address',
  ],
])('names the field that it does not honor in %s', async (text, field) => {
  expect(await ignoredIn(text)).toEqual([field])
})

it.each([
  ['node: []', 'node: unknown field'],
  ['nodes: {role: worker}', 'nodes: must be a list'],
  ['nodes: [{role: master}]', 'nodes[0].role: must be control-plane or worker'],
  ['nodes: [{role: worker}]', 'must have between 1 and 9 nodes with the role control-plane'],
  ['nodes: [{labels: {"a b": c}}]', '"a b" is not a valid label key'],
  ['nodes: [{labels: {node-role.kubernetes.io/edge: ""}}]', "unknown 'kubernetes.io' or 'k8s.io' labels"],
  ['nodes: [{extraPortMappings: [{hostPort: 80}]}]', 'ports must be between 1 and 65535'],
  ['networking: {serviceSubnet: 10.244.8.0/24}', 'overlaps the pod subnet'],
  ['networking: {podSubnet: 172.16.0.0/12}', 'overlaps 172.18.0.0/16'],
  ['nodes: [{}, {role: worker}]\nnetworking: {podSubnet: 10.1.0.0/24}', 'is too small'],
  ['networking: {ipFamily: both}', 'must be ipv4, ipv6 or dual, not "both"'],
  ['networking: {ipFamily: dual, podSubnet: "fd01::/56,fd02::/56"}', 'must have only one IPv6 subnet'],
  ['networking: {ipFamily: ipv6, podSubnet: "fd01::/80"}', 'needs a /64'],
  ['networking: {ipFamily: dual, serviceSubnet: "fd01::/64"}', 'must be between a /108 and a /124'],
  ['networking: {ipFamily: ipv6, podSubnet: "fd00:172:18::/56"}', 'overlaps fd00:172:18::/64'],
  ['kubeadmConfigPatches: ["a: ["]', 'kubeadmConfigPatches[0]: line'],
  [patches({ kind: 'ClusterConfiguration', apiServer: { extraArgs: { 'enable-admission-plugins': 'Typo' } } }), 'Typo'],
])('rejects %s', async (text, message) => {
  await expect(plan(text)).rejects.toMatchObject({ code: 'BadConfig', message: expect.stringContaining(message) })
})

it.each([
  ['ipFamily: ipv6', 'fd00:10:244::/56', 'fd00:10:96::/112'],
  ['ipFamily: dual', '10.244.0.0/16,fd00:10:244::/56', '10.96.0.0/16,fd00:10:96::/112'],
  ['ipFamily: dual, podSubnet: "fd01::/56"', '10.244.0.0/16,fd01::/56', '10.96.0.0/16,fd00:10:96::/112'],
  ['ipFamily: dual, serviceSubnet: "fd02::/112, 10.1.0.0/16"', 'fd00:10:244::/56,10.244.0.0/16', 'fd02::/112,10.1.0.0/16'],
])('has a subnet of each family with %s, in the order of the Service subnets', async (fields, podSubnet, serviceSubnet) => {
  expect(await plan(`networking: {${fields}}`)).toMatchObject({ ignored: [], layout: { settings: { podSubnet, serviceSubnet } } })
})

it('points a kubeadm configuration to init', () => {
  expect(() => parseKindConfig('kind: ClusterConfiguration', 'f.yaml')).toThrow('f.yaml is not a kind configuration file')
})

it('leaves the pod network of a lab to the user with disableDefaultCNI', async () => {
  const { layout, ignored } = await plan('networking: {disableDefaultCNI: true, podSubnet: 192.168.0.0/16}', 'hosts')
  expect(ignored).toEqual([])
  expect(layout.settings).toMatchObject({ noPodNetwork: true, podSubnet: '192.168.0.0/16' })
})

describe('with the upstream distribution', () => {
  const file = `featureGates: {FromTheFuture: true}
runtimeConfig: {api/alpha: "true"}
nodes: [{role: control-plane, image: "kindest/node:v1.34.3"}, {role: worker, image: "kindest/node:v1.33.1"}]
${patches(
  { kind: 'ClusterConfiguration', scheduler: { extraArgs: { 'new-flag': 'x', kubeconfig: '/other' } } },
  { kind: 'KubeletConfiguration', newField: 1 },
)}`
  const planUpstream = (runtime: Review['runtime']) => planKindCluster(parseKindConfig(head + file, 'f.yaml'), runtime, 'f.yaml', 'v1.34.3')
  const gate = { name: 'feature-gates', value: 'FromTheFuture=true' }

  it("passes gates, APIs and flags to the control plane, but still validates the settings of Quorate's kubelet", async () => {
    const { layout, ignored } = await planUpstream('sim')
    expect(layout.settings?.components).toMatchObject({
      'kube-apiserver': { args: [gate, { name: 'runtime-config', value: 'api/alpha=true' }] },
      'kube-controller-manager': { args: [gate] },
      'kube-scheduler': { args: [gate, { name: 'new-flag', value: 'x' }] },
    })
    expect(ignored.map(({ field }) => field.split('.').at(-1))).toEqual(['image', 'kubeconfig', 'newField'])
    expect(ignored[0]).toMatchObject({ field: 'nodes[1].image', reason: expect.stringContaining('runs Kubernetes v1.34.3, not v1.33.1') })
  })

  it("passes gates and fields to a lab's kubelets", async () => {
    expect((await planUpstream('hosts')).layout.settings?.kubelet).toEqual({ newField: 1, featureGates: { FromTheFuture: true } })
  })

  it('is what the reasons for gates and APIs suggest otherwise', async () => {
    const reasons = (await plan(file)).ignored.filter(({ field }) => /^featureGates|^runtimeConfig/.test(field))
    expect(reasons.map(({ reason }) => reason)).toEqual(Array(2).fill(expect.stringContaining('--distribution upstream')))
  })
})
