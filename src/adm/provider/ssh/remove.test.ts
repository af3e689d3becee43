import { expect, it } from 'vitest'
import { loadBalancerUrl } from '../../endpoint/configuration.js'
import { identityOf } from './identity.js'
import { removeCluster } from './remove.js'
import { controlPlane, type FakeHost, fakeHosts, otherCa, ownCa, ownServer, worker } from './testdata/fake-hosts.js'

const own = identityOf(ownServer, ownCa)
const other = identityOf(ownServer, otherCa)
const failedInit: FakeHost = { ...worker, facts: ['unfinished-init'] }

it.each([
  { name: 'a whole cluster', hosts: { 'cp-1': controlPlane, 'worker-1': worker }, clusters: [other, own], deleted: [own] },
  { name: 'a node that rotates its CA', hosts: { 'cp-1': { ...controlPlane, ca: otherCa + ownCa } }, clusters: [own], deleted: [own] },
  { name: 'a node with a load balancer', hosts: { 'worker-1': { ...worker, server: loadBalancerUrl } }, clusters: [own], deleted: [own] },
  { name: 'a failed join', hosts: { 'worker-1': { ca: ownCa } }, clusters: [own], deleted: [own] },
  { name: 'a failed init', hosts: { 'cp-1': failedInit }, clusters: [], deleted: [] },
  { name: 'hosts without a cluster', hosts: {}, clusters: [], deleted: [] },
])('resets $name, starting with the workers', async ({ hosts, clusters, deleted }) => {
  const { file, deps, log } = fakeHosts(hosts)

  expect(await removeCluster(file, { path: 'kubeconfig', clusters }, deps)).toEqual(deleted)
  expect(log).toEqual(['worker-1', 'cp-3', 'cp-2', 'cp-1'].map((name) => `${name}: quorate reset --force`))
})

it.each([
  { name: 'a worker has another CA', hosts: { 'cp-1': controlPlane, 'worker-1': { ...worker, ca: otherCa } } },
  { name: 'a worker uses another API', hosts: { 'cp-1': controlPlane, 'worker-1': { ...worker, server: 'https://10.0.9.9:6443' } } },
  { name: "a worker is another cluster's, after a failed init", hosts: { 'cp-1': failedInit, 'worker-1': { ...worker, ca: otherCa } } },
  { name: 'all hosts have a new cluster', hosts: { 'worker-1': { ...worker, ca: otherCa } } },
  { name: 'the CA of a node is damaged', hosts: { 'worker-1': { ...worker, ca: ownCa.replace('MII', 'AAA') } } },
  { name: 'a host is a member of an external etcd', hosts: { 'cp-1': controlPlane, 'worker-1': { facts: ['etcd-data'] } } },
])('resets no host if $name', async ({ hosts }) => {
  const { file, deps, log } = fakeHosts(hosts)

  await expect(removeCluster(file, { path: 'kubeconfig', clusters: [own] }, deps)).rejects.toMatchObject({
    code: 'ClusterDiffers',
    message: 'worker-1 (10.0.0.21) belongs to another cluster than the one in kubeconfig. No host was changed',
  })
  expect(log).toEqual([])
})

it.each([
  { name: 'no kubeconfig identifies the cluster', hosts: { 'cp-1': controlPlane }, code: 'ClusterUnknown' },
  { name: 'a host cannot be inspected', hosts: { 'cp-1': { failing: 'quorate version' } }, code: 'HostFailed' },
])('resets no host if $name', async ({ hosts, code }) => {
  const { file, deps, log } = fakeHosts(hosts)

  await expect(removeCluster(file, { path: 'kubeconfig', clusters: [] }, deps)).rejects.toMatchObject({ code })
  expect(log).toEqual([])
})
