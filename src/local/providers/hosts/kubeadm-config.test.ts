import { describe, expect, it } from 'vitest'
import type { DistributionLab } from './distribution.js'
import { apiNames, internalApiUrl } from './drivers/containers/internal-api.js'
import { advertisePatch, initDocuments } from './kubeadm-config.js'
import { type LabState, planHosts } from './lab-state.js'
import { directTargets } from './pull-proxy.js'
import { upstreamDistribution } from './upstream/distribution.js'

describe("the configuration for upstream's kubeadm", () => {
  const settings = { upstream: { version: 'v1.34.3' }, noPodNetwork: true, kubelet: { featureGates: { Gate: true } } }
  const lab = { state: { portBlock: 20_000, settings } } as unknown as DistributionLab
  const documents = initDocuments(lab.state, upstreamDistribution(lab, settings.upstream).kubeadmSettings(), { addresses: ['10.89.0.11'] })

  it("has none of Quorate's own flags or documents", () => {
    expect(JSON.stringify(documents)).not.toMatch(/quorate|resource-metrics|load-balancer-cidr|hostpath/)
  })

  it('names the version, so that kubeadm does not look up another one', () => {
    expect(documents).toContainEqual(expect.objectContaining({ kubernetesVersion: 'v1.34.3', controlPlaneEndpoint: '10.89.0.5:6443' }))
  })

  it("gives kube-proxy the kubelet's feature gates", () => {
    expect(documents).toContainEqual(expect.objectContaining({ kind: 'KubeProxyConfiguration', featureGates: { Gate: true } }))
  })
})

it('names the addresses of a node only if they include IPv6', () => {
  const initOf = (...addresses: string[]) => initDocuments({ portBlock: 20_000 } as LabState, { documents: [] }, { addresses })[0]
  expect(initOf('10.89.0.11')).toMatchObject({ nodeRegistration: { kubeletExtraArgs: [] }, localAPIEndpoint: undefined })
  expect(initOf('fd89::11', '10.89.0.11')).toMatchObject({
    nodeRegistration: { kubeletExtraArgs: [{ name: 'node-ip', value: 'fd89::11,10.89.0.11' }] },
    localAPIEndpoint: { advertiseAddress: 'fd89::11' },
  })
})

it("has the cluster's domain, which bypasses a proxy, and the address of the user's kubeconfig", () => {
  const state = { portBlock: 20_000, settings: { dnsDomain: 'shop.test' } } as LabState
  const [, cluster] = initDocuments(state, { documents: [] }, { addresses: ['10.89.0.11'] })
  expect(cluster).toMatchObject({ networking: { dnsDomain: 'shop.test' }, apiServer: { certSANs: ['127.0.0.1'] } })
  expect(directTargets(state)).toContain('.shop.test')
})

it('uses only valid names with a long cluster name', () => {
  const name = 'a'.repeat(49)
  expect(planHosts([], 'control-plane', 1, name)[0]?.name).toHaveLength(63)
  expect(() => planHosts([], 'control-plane', 2, name)).toThrow('longer than 63 characters')
  const state = { name, hosts: [], containers: { kindNames: true, id: 'c0ffee' } } as unknown as LabState
  expect(apiNames(state)).toEqual(['quorate-c0ffee', 'localhost', '127.0.0.1'])
  expect(internalApiUrl(state)).toBe('https://quorate-c0ffee:6443')
})

it("announces the address that an engine has assigned, and keeps the lab's for etcd", () => {
  const state = { portBlock: 20_000 } as LabState
  const node = { addresses: ['198.19.0.11', 'fd89::11'], assignedIp: '172.18.0.2', isContainer: true }
  expect(initDocuments(state, { documents: [] }, node)[0]).toMatchObject({
    nodeRegistration: { kubeletExtraArgs: [{ name: 'node-ip', value: '172.18.0.2,fd89::11' }] },
    localAPIEndpoint: { advertiseAddress: '198.19.0.11' },
    patches: { directory: '/root/kubeadm-patches' },
  })
  expect(advertisePatch(state, node)).toContain('--advertise-address=172.18.0.2')
  expect(advertisePatch(state, { ...node, addresses: node.addresses.toReversed() })).toBeUndefined()
  const components = { 'kube-apiserver': { args: [{ name: 'advertise-address', value: '192.0.2.1' }] } }
  expect(advertisePatch({ ...state, settings: { components } }, node)).toBeUndefined()
})

it("gives the distribution's flags only to stacked etcd", () => {
  const etcdArgs = [{ name: 'max-request-bytes', value: '1' }]
  const etcdWith = (store: string) =>
    initDocuments({ portBlock: 20_000, store } as LabState, { etcdArgs, documents: [] }, { addresses: ['10.89.0.11'] })[1]
  expect(etcdWith('stacked')).toHaveProperty('etcd', { local: { extraArgs: etcdArgs } })
  expect(etcdWith('external')).not.toHaveProperty('etcd')
})
