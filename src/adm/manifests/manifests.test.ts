import { expect, it } from 'vitest'
import { etcdVersionOf } from '../../manifests/etcd.js'
import { defaultCluster } from '../config/defaults.js'
import { nodeFiles } from '../machine/node-files.js'
import { componentPod, memberPod } from './manifests.js'

it("points the API server of an IPv6 node at an address on which the node's etcd listens", () => {
  const endpoint = { advertiseAddress: 'fd89::11', bindPort: 6443 }
  const owner = { cluster: defaultCluster({}), nodeName: 'cp-1', endpoint, startTimeout: '4m0s' }
  const urls = (pod: object, flag: string) => new RegExp(`--${flag}=([^"]*)`).exec(JSON.stringify(pod))?.[1]?.split(',') ?? []
  const [server] = urls(componentPod('kube-apiserver', owner, nodeFiles()), 'etcd-servers')
  expect(urls(memberPod(owner, etcdVersionOf('etcd Version: 3.6.0', 'etcd', '')), 'listen-client-urls')).toContain(server)
})

it("starts a cluster with another token than etcdctl's restore, so that a restored member gets other IDs", () => {
  const owner = {
    cluster: defaultCluster({}),
    nodeName: 'cp-1',
    endpoint: { advertiseAddress: '10.0.0.1', bindPort: 6443 },
    startTimeout: '4m0s',
  }
  expect(JSON.stringify(memberPod(owner, etcdVersionOf('etcd Version: 3.6.0', 'etcd', '')))).toContain('"--initial-cluster-token=quorate"')
})

it.each([
  ['api/all=true', true],
  ['batch/v1=false', false],
])('lets the API server start with a waived setting: %s', (value, isPermissive) => {
  const defaults = defaultCluster({})
  const cluster = { ...defaults, apiServer: { ...defaults.apiServer, extraArgs: [{ name: 'runtime-config', value }] } }
  const owner = { cluster, nodeName: 'cp-1', endpoint: { advertiseAddress: '10.0.0.1', bindPort: 6443 }, startTimeout: '4m0s' }
  expect(JSON.stringify(componentPod('kube-apiserver', owner, nodeFiles())).includes('--permissive-config=true')).toBe(isPermissive)
})
