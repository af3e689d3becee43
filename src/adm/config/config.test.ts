import { describe, expect, it } from 'vitest'
import { kubeadmFacts } from '../testdata/kubeadm-facts.js'
import { defaultCluster, defaultInit, defaultJoin, defaultReset } from './defaults.js'
import { loadInit, loadJoin, loadReset, validateAll } from './load.js'

const facts = { hostname: 'CP-1', address: '10.0.0.11' }
const load = (text: string) => loadInit({ text, name: 'kubeadm.yaml' }, facts)
const check = (text: string) => validateAll(text, 'kubeadm.yaml', facts)
const head = 'apiVersion: kubeadm.k8s.io/v1beta4\n'

function errorsOf(run: () => unknown): string {
  try {
    run()
  } catch (error) {
    expect(error).toMatchObject({ code: 'BadConfig' })
    return (error as Error).message
  }
  throw new Error('nothing was refused')
}

describe('an empty configuration', () => {
  it('defaults to the lowercase hostname and the address of the default route', () => {
    const { init, cluster } = load(`${head}kind: InitConfiguration\n`)
    expect(init.nodeRegistration.name).toBe('cp-1')
    expect(init.localAPIEndpoint).toEqual({ advertiseAddress: '10.0.0.11', bindPort: 6443 })
    expect(cluster.networking).toEqual({ dnsDomain: 'cluster.local', serviceSubnet: '10.96.0.0/12' })
  })

  it('has the defaults that kubeadm prints', () => {
    const token = 'abcdef.0123456789abcdef'
    const documentOf = (kind: string) => {
      const text = JSON.stringify(kubeadmFacts('config-defaults')[kind], (name, value: unknown) =>
        name === 'taints' && value === null ? undefined : value,
      )
      return JSON.parse(text.replaceAll('<token>', token)) as Record<string, unknown>
    }
    const { kubernetesVersion: _, ...cluster } = defaultCluster({})
    const { kubernetesVersion: __, ...theirCluster } = documentOf('ClusterConfiguration')
    expect(cluster).toEqual(theirCluster)
    const init = documentOf('InitConfiguration')
    expect(defaultInit({ bootstrapTokens: [{ token }], nodeRegistration: { name: 'cp-1' } }, { ...facts, address: '1.2.3.4' })).toEqual(
      init,
    )
    const join = documentOf('JoinConfiguration')
    expect(defaultJoin({ discovery: join.discovery, nodeRegistration: { name: 'cp-1' } }, facts)).toEqual(join)
    expect(defaultReset({})).toEqual(documentOf('ResetConfiguration'))
  })
})

describe('a configuration file', () => {
  it('may have kubeadm’s documents and those of the kubelet and kube-proxy, in any order', () => {
    const loaded = load(`${head}kind: ClusterConfiguration
clusterName: prod
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
maxPods: 50
---
${head}kind: InitConfiguration
nodeRegistration: { name: host-1, taints: [] }
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: nftables
`)
    expect(loaded.cluster.clusterName).toBe('prod')
    expect(loaded.init.nodeRegistration).toMatchObject({ name: 'host-1', taints: [] })
    expect(loaded.kubelet).toMatchObject({ maxPods: 50 })
    expect(loaded.kubeProxy).toMatchObject({ mode: 'nftables' })
  })

  it("may set kubeadm's feature gates only to supported values", () => {
    const gates = (text: string) => load(`${head}kind: ClusterConfiguration\nfeatureGates: { ${text} }\n`).cluster
    expect(gates('PublicKeysECDSA: true, NodeLocalCRISocket: true').encryptionAlgorithm).toBe('ECDSA-P256')
    expect(errorsOf(() => gates('RootlessControlPlane: true'))).toContain('only false is supported')
    expect(errorsOf(() => gates('NoSuchGate: true'))).toMatch(
      /featureGates\[NoSuchGate\].*unknown feature gate \(known gates: ControlPlane/,
    )
  })

  it('is converted from v1beta3, with a warning', () => {
    const loaded = load(`apiVersion: kubeadm.k8s.io/v1beta3
kind: ClusterConfiguration
apiServer: { timeoutForControlPlane: 6m0s, extraArgs: { v: "4" } }
etcd: { local: { extraArgs: { quota-backend-bytes: "1" } } }
`)
    expect(loaded.cluster.apiServer).toEqual({ extraArgs: [{ name: 'v', value: '4' }] })
    expect(loaded.init.timeouts.controlPlaneComponentHealthCheck).toBe('6m0s')
    expect(loaded.cluster.etcd.local?.extraArgs).toEqual([{ name: 'quota-backend-bytes', value: '1' }])
    expect(loaded.warnings).toEqual([expect.stringContaining('config migrate')])
  })

  it('fails validation with the path of every unknown field and wrong type', () => {
    const message = errorsOf(() =>
      check(`${head}kind: ClusterConfiguration
networking: { podSubnett: 10.0.0.0/8 }
apiServer: { extraArgs: { v: "4" }, certSANs: [1] }
certificateValidityPeriod: tomorrow
`),
    )
    for (const error of [
      'networking.podSubnett: Invalid value: unknown field',
      'apiServer.extraArgs: Invalid value: {"v":"4"}: must be a list',
      'apiServer.certSANs[0]: Invalid value: 1: must be a string',
      'certificateValidityPeriod: Invalid value: "tomorrow": must be a duration',
    ])
      expect(message).toContain(`ClusterConfiguration: ${error}`)
  })

  it('is rejected for invalid YAML, an unknown kind, a duplicate kind or a duplicate key', () => {
    expect(errorsOf(() => load('a: ['))).toContain('kubeadm.yaml is not valid')
    expect(errorsOf(() => check('apiVersion: v1\nkind: Pod\n'))).toContain('unknown document type v1, Kind=Pod')
    expect(errorsOf(() => load(`${head}kind: InitConfiguration\n---\n${head}kind: InitConfiguration\n`))).toContain(
      'more than one document of kind',
    )
    expect(errorsOf(() => check(`${head}kind: InitConfiguration\nkind: InitConfiguration\n`))).toContain('Map keys must be unique')
    expect(errorsOf(() => check('---\n'))).toContain('no document with kind and apiVersion found')
    const kubelet = 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nclusterDoman: x\n'
    expect(errorsOf(() => check(kubelet))).toMatch(/KubeletConfiguration: .*clusterDoman/)
  })

  it('has its node name converted to lowercase', () => {
    expect(load(`${head}kind: InitConfiguration\nnodeRegistration: { name: Host-1 }\n`).init.nodeRegistration.name).toBe('host-1')
  })

  it.each([
    ['kubeadm.k8s.io/v1beta5', 'ClusterConfiguration', 'Use kubeadm.k8s.io/v1beta4'],
    ['kubelet.config.k8s.io/v1', 'KubeletConfiguration', 'Use kubelet.config.k8s.io/v1beta1'],
    ['kubeproxy.config.k8s.io/v1alpha1', 'ProxyConfiguration', 'Kind=KubeProxyConfiguration'],
    ['quorate.dev/v1alpha1', 'Endpoint', 'Kind=EndpointConfiguration'],
    ['kubeadm.k8s.io/v1beta4', 'EndpointConfiguration', 'Use quorate.dev/v1alpha1'],
    ['kubeadm.k8s.io/v1beta4', 'NetworkConfiguration', 'Use quorate.dev/v1alpha1'],
  ])('is not loaded without a document of %s, Kind=%s', (apiVersion, kind, advice) => {
    expect(() => load(`${head}kind: InitConfiguration\n---\napiVersion: ${apiVersion}\nkind: ${kind}\n`)).toThrow(advice)
  })

  it("is loaded without an unknown kind of kubeadm's group, as in kubeadm", () => {
    expect(load(`${head}kind: InitConfiguration\n---\n${head}kind: Other\n`).warnings).toEqual([expect.stringContaining('Kind=Other')])
  })

  it('is loaded without the hosts of the SSH provider', () => {
    const text = `${head}kind: InitConfiguration\n---\napiVersion: quorate.dev/v1alpha1\nkind: Hosts\n`
    expect(load(text).warnings).toEqual([expect.stringContaining('Kind=Hosts')])
  })

  it("is not loaded without a misspelled field of Quorate's own documents", () => {
    const text = 'apiVersion: quorate.dev/v1alpha1\nkind: EndpointConfiguration\nvirtualIp: 192.168.50.5\n'
    expect(() => load(text)).toThrow('virtualIp: Invalid value: unknown field')
  })

  it('is loaded without its unknown fields and documents, with warnings', () => {
    const loaded = load(`${head}kind: ClusterConfiguration
clusterName: a
clusterName: b
networking: { podSubnett: 10.0.0.0/8 }
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
clusterDoman: x
maxPods: 20
---
apiVersion: apps/v1
kind: Deployment
`)
    expect(loaded.cluster.clusterName).toBe('b')
    expect(loaded.cluster.networking).not.toHaveProperty('podSubnett')
    expect(loaded.kubelet).toEqual({ apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', maxPods: 20 })
    for (const doubt of [
      'Map keys must be unique',
      'podSubnett: Invalid value: unknown field',
      '"clusterDoman"',
      'apps/v1, Kind=Deployment',
    ])
      expect(loaded.warnings).toContainEqual(expect.stringContaining(doubt))
  })

  it('is rejected if it is for another command or older than v1beta3', () => {
    const join = `${head}kind: JoinConfiguration\n`
    expect(errorsOf(() => load(join))).toContain('no InitConfiguration or ClusterConfiguration document found')
    const of = (kind: string) => ({ text: `${head}kind: ${kind}\n`, name: 'c.yaml' })
    expect(errorsOf(() => loadJoin(of('InitConfiguration'), facts))).toContain('no JoinConfiguration document found')
    expect(errorsOf(() => loadReset(of('InitConfiguration')))).toContain('no ResetConfiguration document found')
    expect(errorsOf(() => load('apiVersion: kubeadm.k8s.io/v1beta2\nkind: ClusterConfiguration\n'))).toContain('kubeadm v1.22')
  })

  it('may have values that kubeadm normalizes: a version label, a wildcard address, no endpoint port, uppercase SANs', () => {
    const { cluster, init } = load(`${head}kind: ClusterConfiguration
kubernetesVersion: stable-1
controlPlaneEndpoint: api.example.com
apiServer: { certSANs: [LB.Example.com] }
---
${head}kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: 0.0.0.0, bindPort: 7443 }
`)
    expect(cluster.kubernetesVersion).toMatch(/^v1\.\d+\.\d+/)
    expect(cluster).toMatchObject({ controlPlaneEndpoint: 'api.example.com:7443', apiServer: { certSANs: ['lb.example.com'] } })
    expect(init.localAPIEndpoint.advertiseAddress).toBe(facts.address)
  })

  it('does not reach Object.prototype', () => {
    expect(errorsOf(() => check(`${head}kind: InitConfiguration\n__proto__: { polluted: true }\n`))).toContain(
      '__proto__: Invalid value: unknown field',
    )
    expect(({} as { polluted?: boolean }).polluted).toBeUndefined()
  })
})

describe('semantic validation', () => {
  const cluster = (fields: string) => errorsOf(() => load(`${head}kind: ClusterConfiguration\n${fields}\n`))
  const init = (fields: string) => errorsOf(() => load(`${head}kind: InitConfiguration\n${fields}\n`))

  it.each([
    [
      'networking: { serviceSubnet: 10.0.0.0/8 }',
      'networking.serviceSubnet: Invalid value: "10.0.0.0/8": specified service subnet is too large',
    ],
    ['networking: { serviceSubnet: 10.0.0.0/30 }', 'subnet with 4 address(es) is too small, the minimum is 10'],
    ['kubernetesVersion: v1.30.0', 'kubernetesVersion: Invalid value: "v1.30.0": must be 1.35.0 or later'],
    ['etcd: { local: {}, external: { endpoints: ["http://a:2379"] } }', 'etcd: Invalid value: local and external are mutually exclusive'],
    ['networking: { podSubnet: 10.0.0.0/28 }', 'networking.podSubnet'],
    ['networking: { podSubnet: "10.0.0.0/16,10.1.0.0/16" }', 'two CIDRs must be one IPv4 CIDR and one IPv6 CIDR'],
    ['networking: { podSubnet: nonsense }', 'must be a CIDR'],
    ['controlPlaneEndpoint: "a b"', 'controlPlaneEndpoint'],
    ['controlPlaneEndpoint: "api:70000"', 'the port must be from 1 to 65535'],
    ['encryptionAlgorithm: RSA-512', 'encryptionAlgorithm: Unsupported value: "RSA-512"'],
    ['encryptionAlgorithm: ML-DSA-65', 'encryptionAlgorithm: Unsupported value: "ML-DSA-65"'],
    ['certificatesDir: pki', 'certificatesDir: Invalid value: "pki": path is not absolute'],
    ['etcd: { external: { endpoints: [] } }', 'etcd.external.endpoints: Required value'],
    ['etcd: { external: { endpoints: ["https://a:2379"], certFile: /c } }', 'etcd.external.keyFile: Required value'],
    ['apiServer: { certSANs: ["not a name"] }', 'apiServer.certSANs[0]'],
  ])('ClusterConfiguration: %s', (fields, expected) => expect(cluster(fields)).toContain(expected))

  it.each([
    ['bootstrapTokens: [{ token: short }]', 'bootstrapTokens[0].token: Invalid value: "<hidden>"'],
    ['bootstrapTokens: [{ groups: [admins] }]', 'bootstrapTokens[0].groups[0]'],
    ['bootstrapTokens: [{ usages: [signing], groups: ["system:bootstrappers:a"] }]', 'unless --usages includes "authentication"'],
    ['localAPIEndpoint: { advertiseAddress: 127.0.0.1 }', 'localAPIEndpoint.advertiseAddress'],
    ['localAPIEndpoint: { bindPort: 0 }', 'localAPIEndpoint.bindPort'],
    ['nodeRegistration: { name: Not_A_Name }', 'nodeRegistration.name'],
    ['nodeRegistration: { criSocket: containerd }', 'nodeRegistration.criSocket'],
    ['certificateKey: abc', 'certificateKey: Invalid value: "<hidden>"'],
  ])('InitConfiguration: %s', (fields, expected) => expect(init(fields)).toContain(expected))

  it('JoinConfiguration: discovery needs a token with a CA hash, or a file', () => {
    const join = (fields: string) =>
      errorsOf(() => loadJoin({ text: `${head}kind: JoinConfiguration\n${fields}\n`, name: 'join.yaml' }, facts))
    expect(join('')).toContain('discovery: Required value')
    const token = 'token: abcdef.0123456789abcdef, apiServerEndpoint: "10.0.0.1:6443"'
    expect(join(`discovery: { bootstrapToken: { ${token} } }`)).toContain('caCertHashes: Required value')
    expect(join(`discovery: { bootstrapToken: { ${token}, caCertHashes: [md5:1] } }`)).toContain('caCertHashes[0]')
    const { join: good } = loadJoin(
      {
        text: `${head}kind: JoinConfiguration\ndiscovery: { bootstrapToken: { ${token}, unsafeSkipCAVerification: true } }\n`,
        name: 'join.yaml',
      },
      facts,
    )
    expect(good.discovery.tlsBootstrapToken).toBe('abcdef.0123456789abcdef')
  })
})
