import { describe, expect, it } from 'vitest'
import { CertificateDirectory, specOf } from '../certs/directory.js'
import { type LeafSpec, leaves } from '../certs/specs.js'
import type { EndpointConfiguration } from '../endpoint/configuration.js'
import type { NodeFiles } from '../machine/node-files.js'
import { fixedSettingErrors } from './fixed-settings.js'
import { manifestPath } from '../manifests/manifests.js'
import { changesOf, clusterWith, edit, endpoint as ownEndpoint, nodeOf, ownerWith } from './testdata/node.js'

const podSubnet = '10.244.0.0/16'
const external = { etcd: { external: { endpoints: ['http://etcd.example:2379'] } } }

async function errorsOf(
  files: NodeFiles,
  fields: Record<string, unknown>,
  endpoint: EndpointConfiguration = ownEndpoint,
): Promise<string[]> {
  const [previous, cluster] = [clusterWith(), clusterWith(fields)]
  const certificates = new CertificateDirectory(files, previous, Date.UTC(2026, 0, 1), 'ECDSA-P256')
  await certificates.ensureCa(specOf('ca'))
  await certificates.makeLeaf(leaves[0] as LeafSpec, ownerWith(previous))
  return fixedSettingErrors({ files, certificates, previous, cluster, endpoint, manifests: changesOf(files, cluster) })
}

describe.each(['0.6.0', 'record-format-1'] as const)('a node of %s', (fixture) => {
  it.each([
    ['networking.serviceSubnet', { networking: { podSubnet, serviceSubnet: '10.100.0.0/16' } }],
    ['networking.serviceSubnet', { apiServer: { extraArgs: [{ name: 'service-cluster-ip-range', value: '10.100.0.0/16' }] } }],
    ['networking.podSubnet', { networking: {} }],
    ['networking.dnsDomain', { networking: { podSubnet, dnsDomain: 'example' } }],
    ['certificatesDir', { certificatesDir: '/pki' }],
    ['etcd.local.dataDir', { etcd: { local: { dataDir: '/data' } } }],
    ['etcd', external],
    ['caCertificateValidityPeriod', { caCertificateValidityPeriod: '1h' }],
    ['featureGates.CompactNodes', { featureGates: { CompactNodes: true } }],
  ])('rejects a change of %s', async (field, fields) => {
    expect(await errorsOf(nodeOf(fixture), fields)).toEqual([expect.stringContaining(`${field} cannot change from`)])
  })

  it('rejects a change of the built-in endpoint, but accepts a first virtual IP', async () => {
    const files = nodeOf(fixture)
    expect(await errorsOf(files, {}, { virtualIP: '192.0.2.6' })).toEqual([
      'nodeLoadBalancer cannot change from true to false',
      'virtualIP cannot change from 192.0.2.5 to 192.0.2.6',
    ])
    files.remove(manifestPath('quorate-virtual-ip'))
    expect(await errorsOf(files, {})).toEqual([])
  })

  it('accepts a restored data directory, and a configuration that follows a migration by hand', async () => {
    const files = nodeOf(fixture)
    edit(files, 'etcd', '--data-dir=/var/lib/etcd', '--data-dir=/var/lib/restored')
    edit(files, 'kube-apiserver', '10.96.0.0/12', '10.96.0.0/13')
    const networking = { podSubnet, serviceSubnet: '10.96.0.0/13' }
    expect(await errorsOf(files, { networking })).toEqual([])
    edit(files, 'kube-apiserver', 'https://127.0.0.1:2379', 'http://etcd.example:2379')
    files.remove(manifestPath('etcd'))
    expect(await errorsOf(files, { networking, ...external })).toEqual([])
    expect(await errorsOf(files, { networking })).toEqual(['etcd cannot change from external to local'])
  })
})
