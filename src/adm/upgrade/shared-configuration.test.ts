import { describe, expect, it } from 'vitest'
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { notFound } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { kubeProxyConfiguration } from '../../proxy/manifests.js'
import { defaultCluster } from '../config/defaults.js'
import { kubeletConfiguration } from '../kubelet/config.js'
import { appliedAnnotation, withRecord } from '../objects/applied.js'
import { readSharedChange } from './shared-configuration.js'
import { kubeletDocument, proxyDocument } from './testdata/cluster.js'

const cluster = defaultCluster({})
const creationTimestamp = '2026-01-01T00:00:00Z'

function clientWith(configMap: ConfigMap): Client {
  const get = async (namespace: string, name: string): Promise<ConfigMap> => {
    if (namespace === 'kube-system' && name === configMap.metadata.name) return configMap
    throw notFound(resources.configMaps, name)
  }
  return { resource: () => ({ get }) } as unknown as Client
}

describe.each([
  ['KubeletConfiguration', 'kubelet-config', 'kubelet', kubeletDocument, 'healthzBindAddress: 127.0.0.1'],
  ['KubeProxyConfiguration', 'kube-proxy', 'config.conf', proxyDocument, 'bindAddress: 0.0.0.0'],
] as const)('a %s', (kind, name, key, head, line) => {
  const first = { ...head, oomScoreAdj: -500, logging: { verbosity: 2 } }
  const second = { ...head, oomScoreAdj: -600 }
  const field = line.split(':')[0] as string

  /** The ConfigMap as `init` creates it for the first document. */
  function setUp(hasRecord: boolean) {
    const text = writeYaml(
      kind === 'KubeletConfiguration' ? kubeletConfiguration(cluster, first) : { ...kubeProxyConfiguration(''), ...first },
    )
    const owner = { manager: 'quorate', time: creationTimestamp, fieldsV1: { 'f:data': { [`f:${key}`]: {} } } }
    const created = { metadata: { name, creationTimestamp, managedFields: [owner] }, data: { [key]: text } }
    const configMap = hasRecord ? withRecord(created, { given: first }) : created
    return {
      configMap,
      read: (given?: typeof head) => readSharedChange(clientWith(configMap), kind, cluster, given),
      edit(): void {
        configMap.data[key] = text.replace(line, `${field}: 192.0.2.7`)
        owner.manager = 'kubectl-edit'
      },
    }
  }

  it.each([true, false])('changes only if the file has changed (record: %s)', async (hasRecord) => {
    const { read } = setUp(hasRecord)
    for (const given of [undefined, first])
      expect(await read(given)).toMatchObject({
        isChanged: false,
        kept: [],
        conflicts: [],
        document: first,
        given: first,
        earlier: [first],
      })
    const change = await read(second)
    expect(change).toMatchObject({ path: `ConfigMap kube-system/${name}`, isChanged: true, kept: [], conflicts: [], document: second })
    expect(change).toMatchObject({ given: second, earlier: [first] })
    expect(change?.document).not.toMatchObject({ logging: first.logging })
  })

  it.each([true, false])('keeps an edit of the ConfigMap that the file lacks (record: %s)', async (hasRecord) => {
    const { read, edit } = setUp(hasRecord)
    edit()
    expect(await read(first)).toMatchObject({ isChanged: false, kept: [field], conflicts: [], earlier: undefined })
    const change = await read({ ...first, [field]: '192.0.2.8' })
    expect(change).toMatchObject({ conflicts: [field], earlier: [{ kind }, { [field]: '192.0.2.7' }] })
  })

  it('takes a changed value next to an edit', async () => {
    const { read, edit } = setUp(true)
    edit()
    expect(await read(second)).toMatchObject({ conflicts: [], document: { ...second, [field]: '192.0.2.7' } })
  })

  it('is unknown without its ConfigMap or key', async () => {
    const { metadata } = setUp(true).configMap
    for (const client of [clientWith({ metadata }), clientWith({ metadata, data: {} }), clientWith({ metadata: { name: 'other' } })])
      expect(await readSharedChange(client, kind, cluster, first)).toBeUndefined()
  })
})

function read(metadata: ConfigMap['metadata']) {
  const configMap = { kind: 'ConfigMap', metadata: { ...metadata, name: 'kubelet-config' }, data: { kubelet: 'maxPods: 9' } } as const
  return readSharedChange(clientWith(configMap), 'KubeletConfiguration', cluster, undefined)
}

it.each([
  ['kubeadm', '00:00:01', { 'f:data': { 'f:kubelet': {} } }, true],
  [undefined, '00:00:00', { 'f:data': { 'f:kubelet': {} } }, true],
  ['kubeadm', '00:00:02', { 'f:data': { 'f:kubelet': {} } }, false],
  ['kubectl-replace', '00:00:00', { 'f:data': { 'f:kubelet': {} } }, false],
  ['kubeadm', '00:00:00', { 'f:data': { 'f:other': {} } }, false],
  ['kubeadm', '00:00:00', { 'f:metadata': {} }, false],
  ['kubeadm', '00:00:00', undefined, false],
])('a write by %s at %s of %j shows that the nodes have the stored configuration: %s', async (manager, time, fieldsV1, isKnown) => {
  const managedFields = [{ manager, time: `2026-01-01T${time}Z`, fieldsV1 }]
  const change = await read({ creationTimestamp, managedFields })
  expect(change?.earlier).toEqual(isKnown ? [{ maxPods: 9 }] : undefined)
  expect(change).toMatchObject({ document: { maxPods: 9 }, merged: kubeletConfiguration(cluster, { maxPods: 9 }) })
})

it('reads format 1 of the record, and rejects a damaged or later one', async () => {
  const annotated = (value: string) => read({ name: 'kubelet-config', annotations: { [appliedAnnotation]: value } })
  const format1 = 'eyJnaXZlbiI6eyJtYXhQb2RzIjo4fSwiZWFybGllciI6W3sibWF4UG9kcyI6N31dLCJmb3JtYXRWZXJzaW9uIjoxfQ=='
  const record = { given: { maxPods: 8 }, earlier: [{ maxPods: 7 }] }
  expect(await annotated(format1)).toMatchObject(record)
  expect(withRecord({ metadata: {} }, record).metadata).toEqual({ annotations: { [appliedAnnotation]: format1 } })
  for (const value of ['damaged', btoa('null'), btoa('{"formatVersion":2}')])
    await expect(annotated(value)).rejects.toMatchObject({
      code: 'BadConfig',
      message: expect.stringContaining('of configmap/kubelet-config cannot be read'),
      remedy: expect.stringContaining(`kubectl annotate -n kube-system configmap/kubelet-config ${appliedAnnotation}-`),
    })
})

it("gives kube-proxy the cluster's pod CIDR unless the file has another", async () => {
  const client = clientWith({ metadata: { name: 'kube-proxy' }, data: { 'config.conf': 'clusterCIDR: 10.244.0.0/16' } })
  const withSubnet = defaultCluster({ networking: { podSubnet: '10.244.0.0/16' } })
  expect(await readSharedChange(client, 'KubeProxyConfiguration', withSubnet, proxyDocument)).toMatchObject({ isChanged: false, kept: [] })
})

it.each([
  ['', undefined, ''],
  ['', '', ''],
  ['', 'iptables', 'iptables'],
  ['iptables', '', 'iptables'],
  ['nftables', '', 'iptables'],
])("with kube-proxy's stored mode %j, a file with the mode %j results in %j", async (stored, mode, expected) => {
  const first = { ...kubeProxyConfiguration(''), mode: stored }
  const configMap = withRecord({ metadata: { name: 'kube-proxy' }, data: { 'config.conf': writeYaml(first) } }, { given: first })
  const given = mode === undefined ? proxyDocument : { ...proxyDocument, mode }
  const change = await readSharedChange(clientWith(configMap), 'KubeProxyConfiguration', cluster, given)
  expect(change).toMatchObject({ isChanged: stored !== expected, conflicts: [], document: { mode: expected } })
})
