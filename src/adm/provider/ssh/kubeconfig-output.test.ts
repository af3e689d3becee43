import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { errorCodeOf, scratchDirectory } from '../../../base/testdata/scratch.js'
import { kubeconfigData, parseKubeconfig } from '../../../client/kubeconfig/config.js'
import { exampleHostsFile, readHostsFile } from './hosts-file.js'
import { identityOf } from './identity.js'
import { checkKubeconfigOutput, clustersOn, distinctName, withoutCluster } from './kubeconfig-output.js'
import { otherCa, ownCa, ownServer } from './testdata/fake-hosts.js'

const hosts = {
  ...readHostsFile(exampleHostsFile, 'hosts.yaml'),
  controlPlanes: ['192.0.2.11', '2001:db8::11'].map((address) => ({ name: 'cp', address })),
  config: 'controlPlaneEndpoint: "API.example.com:8443"\napiServer: {certSANs: [ lb.example.com:443, ]}\n',
}
const admin = 'kubernetes-admin'
const cluster = (name: string, ca = ownCa, server = ownServer) => ({ name, cluster: { server, 'certificate-authority-data': btoa(ca) } })
const context = (name: string, clusterName: string, user: string) => ({ name, context: { cluster: clusterName, user } })
const user = (name: string) => ({ name, user: {} })
const parsed = (data: object) => parseKubeconfig(JSON.stringify(data), 'kubeconfig')
const adminConf = { clusters: [cluster('kubernetes')], users: [user(admin)], contexts: [context('admin', 'kubernetes', admin)] }

it.each([
  [['https://192.0.2.11:6443'], true],
  [['https://[2001:db8::11]:6443'], true],
  [['https://api.example.com:8443'], true],
  [['https://lb.example.com:443'], true],
  [['https://192.0.2.1:6443', 'https://192.0.2.11:6443'], true],
  [['https://api.example.com:6443'], false],
  [['https://192.0.2.1:6443'], false],
  [['no URL'], false],
  [[], false],
])('a kubeconfig for %j has a cluster on the hosts: %s', (servers, hasCluster) => {
  const data = { clusters: servers.map((server) => cluster(server, ownCa, server)) }
  const path = join(scratchDirectory({ kubeconfig: JSON.stringify(data) }), 'kubeconfig')

  expect(errorCodeOf(() => checkKubeconfigOutput(path, hosts))).toBe(hasCluster ? undefined : 'FileExists')
  expect(clustersOn(hosts, parsed(data))).toHaveLength(hasCluster ? 1 : 0)
})

describe('the names of admin.conf', () => {
  it.each([
    ['an empty file', {}],
    ['an earlier output', adminConf],
    ['a file with other names', { clusters: [cluster('a', otherCa)], users: [user('a')], contexts: [context('a', 'a', 'a')] }],
  ])('stay in %s', (_, existing) => {
    expect(distinctName(parsed(existing), parsed(adminConf))).toBeUndefined()
  })

  it.each([
    ['a cluster with another CA', { clusters: [cluster('kubernetes', otherCa)] }],
    ['a cluster with another server', { clusters: [cluster('kubernetes', ownCa, 'https://a')] }],
    [
      'a cluster whose CA is missing',
      { clusters: [{ name: 'kubernetes', cluster: { server: ownServer, 'certificate-authority': 'no' } }] },
    ],
    ['a context', { clusters: [cluster('a', otherCa)], contexts: [context('admin', 'a', 'a')] }],
    ['a user without a context', { users: [user(admin)] }],
    ['a user of two clusters', { ...adminConf, contexts: [...adminConf.contexts, context('a', 'a', admin)] }],
  ])('change if %s has one of them', (_, existing) => {
    expect(distinctName(parsed(existing), parsed(adminConf))).toMatch(/^kubernetes-[0-9a-f]{8}$/)
  })

  it('stay changed after the other cluster has left the file', () => {
    const name = distinctName(parsed({ users: [user(admin)] }), parsed(adminConf)) ?? ''

    expect(distinctName(parsed({ clusters: [cluster(name)] }), parsed(adminConf))).toBe(name)
  })
})

describe('deleting a cluster', () => {
  const without = (data: object) => kubeconfigData(withoutCluster(JSON.stringify(data), 'file', identityOf(ownServer, ownCa)), 'file')

  it('removes its entries and the current context', () => {
    expect(without({ ...adminConf, 'current-context': 'admin' })).toEqual({ clusters: [], users: [], contexts: [], 'current-context': '' })
  })

  it("keeps another cluster's entries", () => {
    const others = { ...adminConf, clusters: [cluster('kubernetes', otherCa)], 'current-context': 'admin' }
    const both = {
      ...others,
      clusters: [...others.clusters, cluster('b')],
      users: [...others.users, user('b')],
      contexts: [...others.contexts, context('b', 'b', 'b')],
    }

    expect(without(both)).toEqual(others)
  })

  it("keeps the entries that the user's own contexts need", () => {
    const contexts = [context('jane', 'kubernetes', 'jane'), context('a', 'a', admin)]

    expect(without({ ...adminConf, contexts: [...adminConf.contexts, ...contexts] })).toEqual({ ...adminConf, contexts })
  })
})
