import { spawnSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import { componentMain } from '../../node/components/mains.js'
import { componentFaults, type Scope, validateComponents } from './components.js'
import { etcdArgErrors } from './etcd-args.js'
import { loadInit } from './load.js'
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
const faultsOf = (text: string, scope: Partial<Scope> = {}) =>
  componentFaults(loadInit({ text, name: 'kubeadm.yaml' }, facts), { skipPhases: [], ...scope })
const validate = (text: string) => validateComponents(text, 'kubeadm.yaml', facts)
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
    expect(await faultsOf(text)).toEqual(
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
    expect(await faultsOf(cluster({ [section]: { extraArgs: args(flags) } }))).toEqual([expect.stringContaining(error)])
  })

  it.skipIf(spawnSync('etcd', ['--version']).error)('include the flags of etcd (skipped without etcd)', async () => {
    const extraArgs = args({ nonsense: '1', 'snapshot-count': 'many', 'quota-backend-bytes': '8589934592' })
    const text = cluster({ etcd: { local: { extraArgs } } })
    expect(await faultsOf(text)).toEqual([
      expect.stringMatching(/^ClusterConfiguration: etcd.local.extraArgs: .*--nonsense: flag provided but not defined/),
      expect.stringMatching(/--snapshot-count: invalid value "many"/),
    ])
    expect(await faultsOf(text, { skipPhases: ['etcd'] })).toEqual([])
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
    expect(await validate(defaultsOf.init(componentKinds))).toEqual({ warnings: [] })
    const text =
      cluster({ apiServer: { extraArgs: args({ 'audit-policy-file': '/missing/policy.yaml' }) } }) +
      init({ nodeRegistration: { kubeletExtraArgs: args({ 'image-gc-high-threshold': '95' }) } }) +
      kubelet({ imageGCLowThresholdPercent: 90 }) +
      proxy({ detectLocalMode: 'BridgeInterface', detectLocal: { bridgeInterface: 'cni0' } })
    expect(await faultsOf(text)).toEqual([])
  })

  it('are ignored for other images and for components that the command does not set up', async () => {
    const controllerManager = { extraArgs: external }
    const ipvs = proxy({ mode: 'ipvs' })
    const text = cluster({ controllerManager }) + ipvs
    expect(await faultsOf(cluster({ controllerManager, imageRepository: 'example.com/k8s', proxy: { disabled: true } }) + ipvs)).toEqual([])
    expect(await faultsOf(text, { image: () => 'example.com/patched:1', skipPhases: ['addon/kube-proxy'] })).toEqual([])
    expect(await faultsOf(text, { phase: 'upload-certs' })).toEqual([])
    expect(await faultsOf(text, { phase: 'addon' })).toEqual([expect.stringContaining('ipvs')])
  })
})

describe('kubernetesVersion', () => {
  it('gets a warning if the built-in control plane serves another version', async () => {
    expect((await validate(cluster({ kubernetesVersion: 'v1.35.2' }))).warnings).toEqual([expect.stringMatching(/v1.35.2.*serves only/)])
    expect((await validate(cluster({ kubernetesVersion: 'stable' }))).warnings).toEqual([])
    expect((await validate(cluster({ kubernetesVersion: 'v1.35.2', imageRepository: 'example.com/k8s' }))).warnings).toEqual([])
  })
})
