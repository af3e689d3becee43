import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { decodeJwt } from 'jose'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import type { ConfigMap, Node, Secret, Service } from '../../../api/types/core-v1.js'
import type { DaemonSet } from '../../../api/types/apps-v1.js'
import type { Role } from '../../../api/types/rbac-v1.js'
import type { TransportRequest } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { restClient } from '../../../client/rest-client.js'
import { answer } from '../../../client/testdata/faulty-transport.js'
import { transportWithRetries } from '../../machine/retries.js'
import { testApiServer, type TestApiServer } from '../../../client/testdata/api-server.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { KubeletService } from '../../service/kubelet-service.js'
import { createCa, createSigningKey } from '../../../pki/certificates.js'
import { nativeImage } from '../../../manifests/images.js'
import { loadInit } from '../../config/load.js'
import { nodeFiles } from '../../machine/node-files.js'
import { tokenOf } from '../../objects/bootstrap-token.js'
import { assertShared, writeShared } from '../../objects/kubeadm-certs.js'
import { readClusterConfiguration } from '../../objects/kubeadm-config.js'
import { hasBuiltInNetwork, installedBackend } from '../../objects/network-backend.js'
import { runPhases } from '../phase.js'
import { upgradeAddonPhase } from '../upgrade/addon.js'
import type { UpgradeContext } from '../upgrade/context.js'
import { addonPhase, showJoinCommandPhase } from './addon.js'
import { certsPhase } from './certs.js'
import { bootstrapTokenPhase, markControlPlanePhase } from './cluster.js'
import type { InitContext } from './context.js'
import { uploadCertsPhase, uploadConfigPhase } from './upload.js'
import { defaultCluster } from '../../config/defaults.js'
import { realClock } from '../../../base/real-clock.js'
import { kubeconfigPhase } from './kubeconfig.js'
import { controlPlanePhase, etcdPhase } from './control-plane.js'
import { kubeletStartPhase } from './kubelet.js'
import { hostedAddons } from '../../../components/kubelet/addon-tokens.js'
import { isCompactNode } from '../../compact/node.js'
import { manifestDirectory } from '../../manifests/manifests.js'

const nowMs = Date.UTC(2026, 0, 1)
const text = `
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
encryptionAlgorithm: ECDSA-P256
controlPlaneEndpoint: api.example:6443
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
bootstrapTokens: [{ token: abcdef.0123456789abcdef, ttl: 1h0m0s }]
`
const { key: signingKeyPem } = await createSigningKey()
const roots: string[] = []
let api: TestApiServer
beforeEach(async () => {
  const serviceAccounts = { issuers: ['https://issuer'], keyPems: [], signingKeyPem }
  api = await testApiServer(undefined, {
    authentication: { clientCertificates: true, bootstrapTokens: false, anonymous: true, serviceAccounts },
  })
  for (const name of ['kube-system', 'kube-public'])
    await api.client
      .resource(resources.namespaces)
      .create({ metadata: { name } })
      .catch(() => undefined)
})
afterEach(async () => {
  await api.stop()
  for (const root of roots.splice(0)) rmSync(root, { recursive: true })
})

async function context(): Promise<InitContext> {
  const root = mkdtempSync(join(tmpdir(), 'quorate-adm-'))
  roots.push(root)
  const { init, cluster } = loadInit({ text, name: 'config.yaml' }, { hostname: 'cp-1', address: '192.168.50.11' })
  const made: InitContext = {
    launcher: { node: 'node', entry: 'quorate.js' },
    init,
    cluster,
    files: nodeFiles(root),
    nowMs,
    uploadCerts: true,
    print: () => undefined,
    clock: new VirtualClock(),
    hostname: 'cp-1',
    service: {} as KubeletService,
    ignoredErrors: [],
    etcdVersion: () => ({ text: '3.6.8', major: 3, minor: 6, patch: 8 }),
    client: async () => api.client,
  }
  await runPhases([certsPhase], made)
  return made
}

function withPodSubnet(made: InitContext): InitContext {
  return { ...made, cluster: { ...made.cluster, networking: { ...made.cluster.networking, podSubnet: '10.244.0.0/16' } } }
}

describe('the last message of init', () => {
  it('says how to get a pod network only if none was installed', async () => {
    const printed = async (made: InitContext) => {
      const lines: string[] = []
      await runPhases([showJoinCommandPhase], { ...made, print: (line) => lines.push(line) })
      return lines.join('\n')
    }
    const made = await context()
    expect(await printed(made)).toMatch(/still needs a pod network.*--pod-network-cidr/s)
    expect(await printed(withPodSubnet(made))).not.toContain('pod network')
  })
})

const get = <T extends { metadata: object }>(of: (typeof resources)[keyof typeof resources], namespace: string, name: string) =>
  api.client.resource<T & Secret>(of).get(namespace, name) as Promise<unknown> as Promise<T>

describe('the backend of the pod network', () => {
  const daemonSet = () => get<DaemonSet>(resources.daemonSets, 'kube-system', 'quorate-network')
  const backendFlags = async () => (await daemonSet()).spec?.template.spec?.containers[0]?.command?.filter((word) => /backend/.test(word))
  const edit = async (command: readonly string[], args: readonly string[] = []) => {
    const found = await daemonSet()
    const edited = JSON.parse(JSON.stringify(found))
    Object.assign(edited.spec.template.spec.containers[0], { command, args })
    await api.client.resource<DaemonSet>(resources.daemonSets).update(edited)
  }

  it('is VXLAN in a new cluster, and changes when the administrator names another', async () => {
    const made = withPodSubnet(await context())
    await runPhases([addonPhase], made)
    expect(await backendFlags()).toEqual(['--backend=vxlan'])
    await runPhases([addonPhase], { ...made, network: { backend: 'host-gw' } })
    expect(await backendFlags()).toEqual(['--backend=host-gw'])
  })

  it('survives the addon phases of init and upgrade, however the DaemonSet was edited', async () => {
    const made = withPodSubnet(await context())
    const reruns = [
      () => runPhases([addonPhase], made, ['addon/coredns', 'addon/kube-proxy']),
      () => runPhases([upgradeAddonPhase], { ...made, isControlPlane: true } as UpgradeContext, ['addon/coredns']),
    ]
    await runPhases([addonPhase], made)
    for (const rerun of reruns) {
      for (const [command, args, kept] of [
        [['network', '--backend=auto'], [], 'auto'],
        [['network'], [], 'auto'],
        [['network', '--backend=auto'], ['--backend', 'host-gw'], 'host-gw'],
      ] as const) {
        await edit(command, args)
        await rerun()
        expect(await backendFlags()).toEqual([`--backend=${kept}`])
      }
      await edit(['network', '--backend=$(BACKEND)'])
      await expect(rerun()).rejects.toThrow('unknown backend "$(BACKEND)"')
    }
  })
})

describe('addons that init leaves out', () => {
  const installed = async () => {
    const lists = [resources.deployments, resources.daemonSets].map((of) => api.client.resource(of).list({ namespace: 'kube-system' }))
    return (await Promise.all(lists)).flatMap(({ items }) => items.map(({ metadata }) => metadata.name))
  }
  const upgrade = async (made: InitContext): Promise<string> => {
    const lines: string[] = []
    const { network: _, skippedPhases: __, ...rest } = made
    const cluster = await readClusterConfiguration(api.client)
    await runPhases([upgradeAddonPhase], { ...rest, cluster, isControlPlane: true, print: (line) => lines.push(line) } as UpgradeContext)
    return lines.join('\n')
  }

  it.each([
    ['addon/kube-proxy', ['coredns', 'quorate-network'], [undefined, true]],
    ['addon/coredns', ['kube-proxy', 'quorate-network'], [true, undefined]],
    ['addon/network', ['coredns', 'kube-proxy'], [undefined, undefined]],
    ['addon', [], [true, true]],
  ])('stay out of an upgrade after --skip-phases %s', async (phase, names, disabled) => {
    const made = { ...withPodSubnet(await context()), skippedPhases: [phase] }
    await runPhases([uploadConfigPhase, addonPhase], made, [phase])
    const { dns, proxy } = await readClusterConfiguration(api.client)
    expect([dns.disabled, proxy.disabled]).toEqual(disabled)
    expect(await upgrade(made)).toContain('Skipping the addon/')
    expect(await installed()).toEqual(names)
  })

  it('include the pod network if it is disabled, and init then prints the next step', async () => {
    const lines: string[] = []
    const made = { ...withPodSubnet(await context()), network: { disabled: true } }
    await runPhases([uploadConfigPhase, addonPhase, showJoinCommandPhase], { ...made, print: (line) => lines.push(line) })
    expect(lines.join('\n')).toMatch(/still needs a pod network.*configured for the pod CIDR 10\.244\.0\.0\/16/s)
    await upgrade(made)
    expect(await installed()).toEqual(['coredns', 'kube-proxy'])
    expect(await hasBuiltInNetwork(api.client)).toBe(false)
  })

  it('stay out of the upgrade of a cluster that did not record them', async () => {
    const made = withPodSubnet(await context())
    await runPhases([uploadConfigPhase], made)
    await upgrade(made)
    expect(await installed()).toEqual([])
  })

  it("keep the administrator's own workload of the same name", async () => {
    const made = withPodSubnet(await context())
    await runPhases([uploadConfigPhase, addonPhase], made)
    const setImage = (of: typeof resources.deployments | typeof resources.daemonSets, name: string, image: string) =>
      api.client
        .resource(of)
        .patch('kube-system', name, { type: 'strategic', body: { spec: { template: { spec: { containers: [{ name, image }] } } } } })
    const imageOf = async (of: typeof resources.deployments | typeof resources.daemonSets, name: string) =>
      (await get<DaemonSet>(of, 'kube-system', name)).spec?.template.spec?.containers[0]?.image
    await setImage(resources.deployments, 'coredns', 'example.com/coredns:1')
    await setImage(resources.daemonSets, 'kube-proxy', 'quorate/kube-proxy:old')
    expect(await upgrade(made)).toContain("coredns does not run Quorate's image")
    expect(await imageOf(resources.deployments, 'coredns')).toBe('example.com/coredns:1')
    expect(await imageOf(resources.daemonSets, 'kube-proxy')).toBe(nativeImage('kube-proxy'))
  })
})

describe('phases of init that use the API', () => {
  it('publish the configuration to joining nodes only', async () => {
    const made = await context()
    await runPhases([uploadConfigPhase], made)
    // A second run updates the existing objects.
    await runPhases([uploadConfigPhase], made)
    const { data } = await get<ConfigMap>(resources.configMaps, 'kube-system', 'kubeadm-config')
    expect(parse(data?.ClusterConfiguration ?? '')).toMatchObject({
      kind: 'ClusterConfiguration',
      controlPlaneEndpoint: 'api.example:6443',
    })
    const kubelet = await get<ConfigMap>(resources.configMaps, 'kube-system', 'kubelet-config')
    expect(parse(kubelet.data?.kubelet ?? '')).toMatchObject({ clusterDNS: ['10.96.0.10'], staticPodPath: '/etc/kubernetes/manifests' })
    const { rules } = await get<Role>(resources.roles, 'kube-system', 'kubeadm:nodes-kubeadm-config')
    expect(rules).toEqual([{ apiGroups: [''], resources: ['configmaps'], resourceNames: ['kubeadm-config'], verbs: ['get'] }])
  })

  it('encrypt the shared certificates, so that another host needs the printed key', async () => {
    const made = await context()
    await runPhases([uploadCertsPhase], made)
    const { data = {}, metadata } = await get<Secret>(resources.secrets, 'kube-system', 'kubeadm-certs')
    expect(metadata.ownerReferences).toMatchObject([{ kind: 'Secret', name: expect.stringMatching(/^bootstrap-token-/) }])
    const other = mkdtempSync(join(tmpdir(), 'quorate-adm-'))
    roots.push(other)
    const files = nodeFiles(other)
    expect(() => writeShared(data, { cluster: made.cluster, files, keyHex: '0'.repeat(64) })).toThrow(/cannot decrypt the certificates/)
    expect(files.list('/etc/kubernetes/pki')).toEqual([])
    writeShared(data, { cluster: made.cluster, files, keyHex: made.certificateKey ?? '' })
    for (const file of ['ca.crt', 'ca.key', 'sa.pub', 'etcd/ca.key', 'front-proxy-ca.key'])
      expect(files.read(`/etc/kubernetes/pki/${file}`), file).toBe(made.files.read(`/etc/kubernetes/pki/${file}`))
  })

  it('require the shared certificates on a joining control plane node, but not the CA keys', async () => {
    const { cluster, files } = await context()
    const caPem = files.read('/etc/kubernetes/pki/ca.crt') ?? ''
    const checkWith = (authority: string) => () => assertShared({ cluster, files, caPem: authority })
    files.remove('/etc/kubernetes/pki/ca.key')
    expect(checkWith(caPem)).not.toThrow()
    expect(checkWith((await createCa('kubernetes', { nowMs })).cert)).toThrow(/ca.crt is the CA certificate of a different cluster/)
    files.remove('/etc/kubernetes/pki/sa.key')
    files.remove('/etc/kubernetes/pki/ca.crt')
    expect(checkWith(caPem)).toThrow(/keys are missing: \/etc\/kubernetes\/pki\/ca.crt, \/etc\/kubernetes\/pki\/sa.key$/)
  })

  it('create the token and the public cluster-info ConfigMap', async () => {
    const made = await context()
    await runPhases([bootstrapTokenPhase], made)
    const secret = await get<Secret>(resources.secrets, 'kube-system', 'bootstrap-token-abcdef')
    expect(tokenOf(secret)).toEqual({
      token: 'abcdef.0123456789abcdef',
      expires: '2026-01-01T01:00:00Z',
      usages: ['authentication', 'signing'],
      groups: ['system:bootstrappers:kubeadm:default-node-token'],
      description: '',
    })
    expect(made.joinToken).toBe('abcdef.0123456789abcdef')
    const { data } = await get<ConfigMap>(resources.configMaps, 'kube-public', 'cluster-info')
    expect(parse(data?.kubeconfig ?? '')).toMatchObject({ clusters: [{ cluster: { server: 'https://api.example:6443' } }] })
  })

  it('reinstall DNS although its Service already holds the cluster IP', async () => {
    const made = await context()
    for (let times = 0; times < 2; times++) await runPhases([addonPhase], made, ['addon/kube-proxy', 'addon/network'])
    expect((await get<Service>(resources.services, 'kube-system', 'kube-dns')).spec?.clusterIP).toBe('10.96.0.10')
  })

  it('mark the control plane and leave other taints', async () => {
    const made = await context()
    const other = { key: 'example.com/own', effect: 'NoExecute' as const }
    await api.client.resource<Node>(resources.nodes).create({ metadata: { name: 'cp-1' }, spec: { taints: [other] } } as Node)
    await runPhases([markControlPlanePhase], made)
    await runPhases([markControlPlanePhase], made)
    const { metadata, spec } = await get<Node>(resources.nodes, '', 'cp-1')
    expect(metadata.labels).toMatchObject({ 'node-role.kubernetes.io/control-plane': '' })
    const taints = (spec?.taints ?? []).map(({ key, effect }) => `${key}:${effect}`)
    expect(taints).toEqual(expect.arrayContaining(['example.com/own:NoExecute', 'node-role.kubernetes.io/control-plane:NoSchedule']))
    expect(new Set(taints).size).toBe(taints.length)
  })
})

describe('a cluster of compact nodes', () => {
  it('has hosted static pods with their own tokens in place of DaemonSets', async () => {
    const base = await context()
    const cluster = defaultCluster({ featureGates: { CompactNodes: true }, networking: { podSubnet: '10.244.0.0/16' } })
    const service = { ...base.service, start: async () => undefined }
    const made: InitContext = { ...base, cluster, service, clock: realClock(), network: { backend: 'host-gw' } }
    await runPhases([kubeconfigPhase, etcdPhase, controlPlanePhase, kubeletStartPhase], made)
    await api.client.resource(resources.nodes).create({ metadata: { name: 'cp-1' } })
    await runPhases([addonPhase], made)

    const { files } = made
    const manifests = files.list(manifestDirectory).map((name) => files.read(`${manifestDirectory}/${name}`))
    expect(manifests).toHaveLength(6)
    expect(manifests.join()).not.toContain('run-as')
    expect(manifests.join()).toContain('--backend=host-gw')
    expect(await installedBackend(api.client)).toBe('host-gw')
    expect(isCompactNode(files)).toBe(true)
    expect(cluster.encryptionAlgorithm).toBe('ECDSA-P256')
    for (const name of hostedAddons)
      expect(decodeJwt(files.read(`/var/lib/quorate/${name}/token`) ?? '')).toMatchObject({
        'kubernetes.io': { serviceaccount: { name }, node: { name: 'cp-1' } },
      })
    expect((await api.client.resource(resources.daemonSets).list({})).items).toEqual([])
    expect(await api.client.resource(resources.deployments).get('kube-system', 'coredns')).toMatchObject({ spec: { replicas: 1 } })
  })
})

it.each(['before', 'after'])('finishes the phases of init and upgrade with a 503 %s each request is applied', async (when) => {
  const failed = new Set<TransportRequest>()
  const request = async (sent: TransportRequest) => {
    if (failed.has(sent)) return api.transport.request(sent)
    failed.add(sent)
    if (when === 'after') await api.transport.request(sent)
    return answer(503, {})
  }
  const client = restClient(transportWithRetries({ request }, { clock: { monotonic: () => 0, sleep: async () => undefined } }))
  const made = { ...withPodSubnet(await context()), client: async () => client }
  await api.client.resource(resources.nodes).create({ metadata: { name: 'cp-1' } })

  await runPhases([uploadConfigPhase, uploadCertsPhase, markControlPlanePhase, bootstrapTokenPhase, addonPhase], made)
  await runPhases([uploadConfigPhase, bootstrapTokenPhase, upgradeAddonPhase], {
    ...made,
    kubelet: { maxPods: 50 },
    isControlPlane: true,
  } as UpgradeContext)

  expect(new Set([...failed].map(({ method }) => method))).toEqual(new Set(['GET', 'POST', 'PUT', 'PATCH']))
  // The bootstrap token, the uploaded certificates, and the token that owns them.
  expect((await api.client.resource(resources.secrets).list({ namespace: 'kube-system' })).items).toHaveLength(3)
  expect((await get<Node>(resources.nodes, '', 'cp-1')).spec?.taints?.filter(({ key }) => key.includes('control-plane'))).toHaveLength(1)
})
