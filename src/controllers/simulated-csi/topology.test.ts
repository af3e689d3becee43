import { expect, it } from 'vitest'
import { nodeSelectorMatcher } from '../../api/selectors/node.js'
import type { Node, PersistentVolume } from '../../api/types/core-v1.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import { hostnameLabel, zoneLabel } from '../../api/well-known.js'
import { affinityFor } from './topology.js'

const all = 'a1 a2 b1 c1'
const nodeOf = (name: string): Node => ({
  metadata: { name, labels: { [hostnameLabel]: name, [zoneLabel]: name.charAt(0), rack: name.charAt(1) } },
})
const nodes = all.split(' ').map(nodeOf)
const volumeIn = (key: string, ...values: string[]): PersistentVolume => ({
  metadata: {},
  spec: {
    storageClassName: 'fast',
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }] } },
  },
})
const regional = { 'replication-type': 'regional-pd' }
const allowedTopologies = [{ matchLabelExpressions: [{ key: zoneLabel, values: ['a', 'c'] }] }]

it.each<[string, string, Partial<StorageClass> & { volumes?: PersistentVolume[]; topologyKeys?: string[] }]>([
  ['ebs.csi.aws.com', 'a1 a2', {}],
  ['ebs.csi.eks.amazonaws.com', 'a1 a2', { topologyKeys: ['topology.ebs.csi.eks.amazonaws.com/zone'] }],
  ['cinder.csi.openstack.org', 'a1 a2', { volumes: [{ metadata: { name: 'static' }, spec: { storageClassName: 'fast' } }] }],
  ['efs.csi.aws.com', all, { topologyKeys: [zoneLabel] }],
  ['pd.csi.storage.gke.io', 'a1 a2 b1', { parameters: regional }],
  ['pd.csi.storage.gke.io', 'a1 a2 c1', { parameters: regional, allowedTopologies }],
  ['filestore.csi.storage.gke.io', all, { allowedTopologies }],
  ['disk.csi.azure.com', 'a1 a2', { parameters: { skuName: 'Premium_LRS' } }],
  ['disk.csi.azure.com', all, { parameters: { skuname: 'StandardSSD_ZRS' } }],
  ['file.csi.azure.com', all, {}],
  ['openshift-storage.rbd.csi.ceph.com', all, {}],
  ['openebs.io/local', 'a1', {}],
  ['racks.example.com', 'a1 b1 c1', { topologyKeys: ['rack'] }],
  ['allowed.example.com', 'a1 a2', { allowedTopologies }],
  ['hosts.example.com', 'a1', { volumes: [volumeIn(hostnameLabel, 'c1')], topologyKeys: ['rack'] }],
  ['mirrored.example.com', 'a1 a2 b1', { volumes: [volumeIn(zoneLabel, 'b', 'c')] }],
])('a volume of %s for node a1 is accessible from %s', (driver, expected, { volumes = [], topologyKeys, ...settings }) => {
  const storageClass = { metadata: { name: 'fast' }, provisioner: driver, ...settings }
  const csiNodes = topologyKeys ? [{ metadata: { name: 'c1' }, spec: { drivers: [{ name: driver, nodeID: 'c1', topologyKeys }] } }] : []
  const required = affinityFor(nodeOf('a1'), { driver, storageClass, volumes, csiNodes, nodes })?.required
  const accessible = required ? nodes.filter(nodeSelectorMatcher(required)) : nodes
  expect(accessible.map(({ metadata }) => metadata.name).join(' ')).toBe(expected)
})
