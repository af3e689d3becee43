import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { kubernetesVersion, minorVersionOf } from '../../api/version.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import { componentMain } from '../../component-base/components/mains.js'
import { endpointApiVersion } from '../endpoint/configuration.js'
import { nodeFiles } from '../machine/node-files.js'
import { reviewComponents, type Scope, validateComponents } from './components.js'
import { etcdArgErrors } from './etcd-args.js'
import { loadInit, loadJoin, validateAll } from './load.js'
import { componentKinds, defaultsOf } from './print.js'

// The checks load components on demand. Compiling them is slow here, and must not count as the time of a test.
for (const name of [...controlPlaneComponents, 'kubelet']) await componentMain(name)

const facts = { hostname: 'cp-1', address: '192.168.50.11' }
const document = (apiVersion: string, kind: string) => (fields: object) => `---\n${JSON.stringify({ apiVersion, kind, ...fields })}\n`
const cluster = document('kubeadm.k8s.io/v1beta4', 'ClusterConfiguration')
const init = document('kubeadm.k8s.io/v1beta4', 'InitConfiguration')
const joining = document('kubeadm.k8s.io/v1beta4', 'JoinConfiguration')
const kubelet = document('kubelet.config.k8s.io/v1beta1', 'KubeletConfiguration')
const proxy = document('kubeproxy.config.k8s.io/v1alpha1', 'KubeProxyConfiguration')
const args = (flags: Record<string, string>) => Object.entries(flags).map(([name, value]) => ({ name, value }))
const root = mkdtempSync(join(tmpdir(), 'quorate-review-'))
afterAll(() => rmSync(root, { recursive: true }))
const files = nodeFiles(root)
const errorsOf = async (text: string, scope: Partial<Scope> = {}) => [
  ...(await reviewComponents({ ...loadInit({ text, name: 'kubeadm.yaml' }, facts), files }, { skipPhases: [], ...scope })).errors,
]
const validate = (text: string) => validateComponents(text, 'kubeadm.yaml', facts, files)
const matching = (...patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern))
/** Writes one patch to a directory of its own, and returns the InitConfiguration that names it. */
function patch(name: string, file: string, content: unknown): string {
  files.write(`/${name}/${file}`, JSON.stringify(content))
  return init({ patches: { directory: `/${name}` } })
}
const addArgs = (...words: string[]) => ({ spec: { containers: [{ name: 'kube-apiserver', args: words }] } })
const external = args({ 'cloud-provider': 'external' })

describe('settings that a component would reject', () => {
  it('are all named at once, each with its place in the file', async () => {
    const text =
      cluster({
        apiServer: { extraArgs: args({ nonsense: '1', 'tls-min-version': 'TLS9', 'enable-admission-plugins': 'Missing' }) },
        controllerManager: { extraArgs: [...external, ...args({ controllers: 'missing' })] },
        scheduler: { extraArgs: args({ 'feature-gates': 'Missing=true' }) },
      }) +
      init({ nodeRegistration: { kubeletExtraArgs: [...external, ...args({ 'node-labels': 'node-role.kubernetes.io/worker=' })] } }) +
      kubelet({ maxPods: -1 }) +
      proxy({ mode: 'ipvs', bindAddress: 'nowhere' })
    expect(await errorsOf(text)).toEqual(
      [
        /^ClusterConfiguration: apiServer.extraArgs: unknown flag: --nonsense/,
        /^ClusterConfiguration: apiServer.extraArgs: .*TLS9/,
        /^ClusterConfiguration: apiServer.extraArgs: unknown admission plugin "Missing"/,
        /^ClusterConfiguration: controllerManager.extraArgs: cannot use --cloud-provider/,
        /^ClusterConfiguration: controllerManager.extraArgs: --controllers: unknown/,
        /^ClusterConfiguration: scheduler.extraArgs: .*unrecognized feature gate: Missing/,
        /^InitConfiguration: nodeRegistration.kubeletExtraArgs: cannot use --cloud-provider/,
        /^InitConfiguration: nodeRegistration.kubeletExtraArgs: .*node-role.kubernetes.io\/worker/,
        /^KubeletConfiguration: .*maxPods/,
        /^KubeProxyConfiguration: cannot use proxy mode "ipvs".*set it to nftables/,
        /^KubeProxyConfiguration: bindAddress: Invalid value: "nowhere"/,
      ].map((pattern) => expect.stringMatching(pattern)),
    )
  })

  it.each<[string, Record<string, string>, string]>([
    ['apiServer', { 'authorization-mode': 'Node,RBCA' }, 'RBCA'],
    ['apiServer', { 'authorization-mode': 'Node,Webhook' }, '--authorization-webhook-config-file is required'],
    ['apiServer', { 'authorization-mode': 'RBAC', 'authorization-config': '/missing' }, 'cannot be combined'],
    ['apiServer', { 'oidc-issuer-url': 'http://example.com', 'oidc-client-id': 'k8s' }, 'URL scheme must be https'],
    ['apiServer', { 'authentication-token-webhook-config-file': '/missing', 'authentication-token-webhook-version': 'v2' }, '"v2"'],
    ['apiServer', { 'audit-log-path': '-', 'audit-log-format': 'xml' }, 'invalid audit log format'],
    ['apiServer', { 'audit-webhook-config-file': '/missing', 'audit-webhook-mode': 'fast' }, 'invalid audit webhook mode'],
    ['scheduler', { 'leader-elect-lease-duration': '5s' }, 'must be greater than --leader-elect-renew-deadline'],
  ])('include %s with %j', async (section, flags, error) => {
    expect(await errorsOf(cluster({ [section]: { extraArgs: args(flags) } }))).toEqual([expect.stringContaining(error)])
  })

  it.skipIf(spawnSync('etcd', ['--version']).error)('include the flags of etcd (skipped without etcd)', async () => {
    const extraArgs = args({ nonsense: '1', 'snapshot-count': 'many', 'quota-backend-bytes': '8589934592' })
    const text = cluster({ etcd: { local: { extraArgs } } })
    expect(await errorsOf(text)).toEqual([
      expect.stringMatching(/^ClusterConfiguration: etcd.local.extraArgs: .*--nonsense: flag provided but not defined/),
      expect.stringMatching(/--snapshot-count: invalid value "many"/),
    ])
    expect(await errorsOf(text, { skipPhases: ['etcd'] })).toEqual([])
  })

  it('are unknown for etcd if it is not installed', () => {
    expect(etcdArgErrors(args({ nonsense: '1' }), 'no-such-etcd')).toBeUndefined()
  })

  it('include the kubelet flags of a JoinConfiguration', async () => {
    await expect(validate(joining({ nodeRegistration: { kubeletExtraArgs: external } }))).rejects.toThrow(
      'JoinConfiguration: nodeRegistration.kubeletExtraArgs: cannot use --cloud-provider',
    )
  })

  it('do not include the defaults, files that do not exist yet, or fields that are valid together', async () => {
    expect(await validate(defaultsOf.init(componentKinds))).toEqual({ warnings: [], unchecked: [] })
    const text =
      cluster({ apiServer: { extraArgs: args({ 'audit-policy-file': '/missing/policy.yaml' }) } }) +
      init({ nodeRegistration: { kubeletExtraArgs: args({ 'image-gc-high-threshold': '95' }) } }) +
      kubelet({ imageGCLowThresholdPercent: 90 }) +
      proxy({ detectLocalMode: 'BridgeInterface', detectLocal: { bridgeInterface: 'cni0' } })
    expect(await errorsOf(text)).toEqual([])
  })

  it('are ignored for other images and for components that the command does not set up', async () => {
    const controllerManager = { extraArgs: external }
    const ipvs = proxy({ mode: 'ipvs' })
    const text = cluster({ controllerManager }) + ipvs
    expect(await errorsOf(cluster({ controllerManager, imageRepository: 'example.com/k8s', proxy: { disabled: true } }) + ipvs)).toEqual([])
    const image = { spec: { containers: [{ name: 'kube-controller-manager', image: 'example.com/patched:1' }] } }
    const patched = await validate(cluster({ controllerManager }) + patch('image', 'kube-controller-manager.json', image))
    expect(patched.unchecked).toEqual(matching(/the pod does not run Quorate's kube-controller-manager/))
    expect(await errorsOf(text, { phase: 'upload-certs' })).toEqual([])
    expect(await errorsOf(text, { phase: 'addon' })).toEqual([expect.stringContaining('ipvs')])
  })
})

describe('the command line that a component gets', () => {
  const apiServer = (flags: Record<string, string>, more: object = {}) => cluster({ apiServer: { extraArgs: args(flags), ...more } })

  it('is checked together with the flags that init sets', async () => {
    await expect(validate(apiServer({ 'disable-admission-plugins': 'NodeRestriction' }))).rejects.toThrow('both enabled and disabled')
  })

  it('must have the port of the probes', async () => {
    const text = cluster({ scheduler: { extraArgs: args({ 'secure-port': '7443' }) } })
    await expect(validate(text)).rejects.toThrow('probes use port 10259')
    const probe = { httpGet: { port: 7443 } }
    const container = { name: 'kube-scheduler', livenessProbe: probe, readinessProbe: probe, startupProbe: probe }
    expect((await validate(text + patch('probes', 'kube-scheduler.json', { spec: { containers: [container] } }))).warnings).toEqual([])
  })

  it('is checked after patches', async () => {
    const wrong = patch('flags', 'kube-apiserver.json', addArgs('--event-ttl', '2h', '--nonsense'))
    await expect(validate(wrong)).rejects.toThrow(/valid:\n {2}the patches of kube-apiserver: unknown flag: --nonsense[^\n]*$/)
    await expect(validate(patch('kubelet', 'kubeletconfiguration.json', { maxPods: -1 }))).rejects.toThrow('maxPods')
  })

  it('accepts a patch of a kubelet field that comes from the host', async () => {
    const operation = { op: 'replace', path: '/containerRuntimeEndpoint', value: 'unix:///run/crio/crio.sock' }
    expect(await validate(patch('socket', 'kubeletconfiguration+json.json', [operation]))).toEqual({ warnings: [], unchecked: [] })
  })

  it('has the files that it names checked, at their paths on the host', async () => {
    const extraVolumes = [{ name: 'audit', hostPath: '/srv/audit', mountPath: '/audit' }]
    const text = apiServer({ 'audit-policy-file': '/audit/policy.yaml' }, { extraVolumes })
    const policy = (level: string) =>
      files.write('/srv/audit/policy.yaml', `{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: ${level}}]}`)
    expect((await validate(text)).unchecked).toEqual(matching(/\/srv\/audit\/policy.yaml does not exist/))
    policy('Everything')
    await expect(validate(text)).rejects.toThrow('Everything')
    policy('Metadata')
    expect(await validate(text)).toEqual({ warnings: [], unchecked: [] })
  })

  it('is reported as unchecked where no check applies', async () => {
    files.write('/tokens.csv', '')
    const uncheckedIn = async (text: string) => (await validate(text)).unchecked
    expect(await uncheckedIn(apiServer({ 'token-auth-file': '/tokens.csv' }))).toEqual(matching(/contents of \/tokens.csv/))
    expect(await uncheckedIn(init({ patches: { directory: '/missing' } }))).toEqual(matching(/\/missing does not exist/))
    const unmounted = patch('unmounted', 'kube-apiserver.json', addArgs('--token-auth-file=/tokens.csv'))
    expect(await uncheckedIn(unmounted)).toEqual(matching(/no hostPath volume/))
  })
})

describe('settings without effect', () => {
  it('are rejected if they change a result, and otherwise get a warning, each with its place', async () => {
    const profiles = [{ plugins: { bind: { disabled: [{ name: 'DefaultBinder' }] } } }]
    const head = { apiVersion: 'kubescheduler.config.k8s.io/v1', kind: 'KubeSchedulerConfiguration' }
    files.write('/scheduler.yaml', JSON.stringify({ ...head, typo: 1, profiles }))
    const text =
      cluster({
        dns: { imageTag: 'v1.12.0' },
        apiServer: { extraArgs: args({ 'runtime-config': 'api/all=true', 'allow-privileged': 'false', profiling: 'false' }) },
        scheduler: { extraArgs: args({ config: '/scheduler.yaml' }) },
      }) +
      kubelet({ cpuManagerPolicy: 'static', featureGates: { KMSv1: true } }) +
      proxy({ typo: 1, ipvs: { strictARP: true }, featureGates: { Typo: true } })
    await expect(validate(text)).rejects.toThrow(/cannot honor.*api\/all=true/s)
    const { warnings } = await validate(text + init({ nodeRegistration: { ignorePreflightErrors: ['ComponentSettings'] } }))
    expect(new Set(warnings.map((line) => line.replace(/ is not honored: .*/, '')))).toEqual(
      new Set([
        'ClusterConfiguration: dns.imageTag',
        'ClusterConfiguration: apiServer.extraArgs: --runtime-config=api/all=true',
        'ClusterConfiguration: apiServer.extraArgs: --allow-privileged=false (for the add-ons)',
        'ClusterConfiguration: scheduler.extraArgs: typo in /scheduler.yaml',
        'ClusterConfiguration: scheduler.extraArgs: profiles[0].plugins.bind in /scheduler.yaml',
        'KubeletConfiguration: cpuManagerPolicy',
        'KubeletConfiguration: featureGates.KMSv1',
        'KubeProxyConfiguration: typo',
        'KubeProxyConfiguration: ipvs.strictARP',
        'KubeProxyConfiguration: featureGates.Typo',
      ]),
    )
  })

  it('include the proxy mode iptables, whose section is still validated', async () => {
    const withBit = (masqueradeBit: number) => cluster({}) + proxy({ mode: 'iptables', iptables: { masqueradeBit } })
    expect((await validate(withBit(13))).warnings).toEqual([])
    expect(await errorsOf(withBit(13))).toEqual([])
    expect(await errorsOf(withBit(32))).toEqual(matching(/iptables.masqueradeBit/))
  })

  it('include the documents that join takes from the cluster', () => {
    const text = joining({ discovery: { file: { kubeConfigPath: '/a.conf' } } }) + kubelet({ maxPods: 7 })
    expect(loadJoin({ text, name: 'join.yaml' }, facts).warnings).toEqual(matching(/KubeletConfiguration is not honored.*kubelet-config/))
  })
})

it('validates an EndpointConfiguration as init does', () => {
  const text = document(endpointApiVersion, 'EndpointConfiguration')({ virtualIP: 'nowhere' })
  expect(() => validateAll(text, 'kubeadm.yaml', facts)).toThrow('must be an IPv4 address')
})

describe('kubernetesVersion', () => {
  it.each(['v1.35.2', 'stable-1.36', 'v1.99.0'])(
    'is rejected as %s, where a built-in control plane would serve another',
    async (version) => {
      const text = cluster({ kubernetesVersion: version })
      await expect(validate(text)).rejects.toThrow('serves only')
      expect(await errorsOf(text, { phase: 'upload-certs' })).toEqual([])
      expect((await validate(cluster({ kubernetesVersion: version, imageRepository: 'example.com/k8s' }))).warnings).toEqual([])
    },
  )

  it('may be a label or the minor version of the release that is served', async () => {
    const minor = `1.${minorVersionOf(kubernetesVersion)}`
    for (const label of ['stable', `stable-${minor}`, `v${minor}`])
      expect((await validate(cluster({ kubernetesVersion: label }))).warnings).toEqual([])
  })

  it('may be another patch release only if the user ignores ComponentSettings', async () => {
    const text = cluster({ kubernetesVersion: `v1.${minorVersionOf(kubernetesVersion)}.99` })
    await expect(validate(text)).rejects.toThrow('serves only')
    const waiver = init({ nodeRegistration: { ignorePreflightErrors: ['ComponentSettings'] } })
    expect((await validate(text + waiver)).warnings).toEqual(matching(/serves only/))
  })
})

it('rejects a pinned version of CoreDNS or etcd, but not their mirrors', async () => {
  const images = (fields: object, more: object = {}) => cluster({ dns: { ...fields, ...more }, etcd: { local: fields } })
  await expect(validate(images({ imageTag: '1' }))).rejects.toThrow(/dns.imageTag.*etcd.local.imageTag/s)
  await expect(validate(images({ imageTag: '1' }, { disabled: true }))).rejects.not.toThrow('dns.imageTag')
  expect((await validate(images({ imageRepository: 'example.com' }))).warnings).toEqual(matching(/dns.imageRepo/, /etcd.local.imageRepo/))
})

it('rejects an advertise address that does not have the family of the first Service CIDR', async () => {
  const networking = { serviceSubnet: 'fd00:10:96::/112,10.96.0.0/16' }
  const text = cluster({ networking })
  expect(await errorsOf(text)).toEqual(matching(/the first Service CIDR is IPv6/))
  expect(await errorsOf(text + init({ localAPIEndpoint: { advertiseAddress: 'fd89::11' } }))).toEqual([])
  expect(await errorsOf(cluster({ networking, apiServer: { extraArgs: args({ 'endpoint-reconciler-type': 'none' }) } }))).toEqual([])
  expect((await validate(text)).warnings).toEqual([])
})
