import { expect, it } from 'vitest'
import { savedFile } from './manifest.js'
import { lab, simulation } from './testdata/manifests.js'
import { neededTrust } from './trust.js'

const withNode = (cluster, change) => ({ ...cluster, nodes: [{ ...cluster.nodes[0], ...change }] })
const withFile = (path: string, text = '') => withNode(simulation, { files: [savedFile(path, text)] })
const port = (address: string) => ({ settings: { ports: [{ address, hostPort: 80, nodePort: 80 }] } })
const apiServerFlag = { components: { 'kube-apiserver': { args: [{ name: 'audit-log-path', value: '/home/user/.bashrc' }] } } }

function withKubeconfig({ cluster = {}, user = {}, ...others }) {
  const config = {
    clusters: [{ name: 'a', cluster: { server: 'https://172.18.0.2:20020', 'certificate-authority-data': 'eA==', ...cluster } }],
    users: [{ name: 'a', user: { 'client-certificate-data': 'eA==', 'client-key-data': 'eA==', ...user } }],
    ...others,
  }
  return withFile('etc/kubernetes/scheduler.conf', JSON.stringify(config))
}

it.each([
  ['a plain lab', lab],
  ['loopback ports', { ...withNode(lab, port('127.0.0.1')), settings: { apiAddress: '::1' } }],
  ["a lab's component flags", { ...lab, settings: apiServerFlag }],
  ['an HTTPS mirror', { ...lab, settings: { mirrors: [{ registry: 'docker.io', url: 'https://mirror.example.com' }] } }],
  ['a certificate', withFile('etc/kubernetes/pki/etcd/peer.crt')],
  ['a plain kubeconfig', withKubeconfig({})],
  ['a copy', { ...simulation, settings: { components: { 'kube-controller-manager': { args: [{ name: 'controllers', value: '*' }] } } } }],
])('needs no trust for %s', (_, cluster) => expect(neededTrust(cluster)).toEqual([]))

it.each([
  ['mount / at /host on cp-1', withNode(lab, { settings: { mounts: [{ source: '/', target: '/host', readOnly: false }] } })],
  ['listen on port 80 of 0.0.0.0 for cp-1', withNode(lab, port('0.0.0.0'))],
  ['publish the API on 0.0.0.0', { ...lab, settings: { apiAddress: '0.0.0.0' } }],
  ['let pods load kernel modules', { ...lab, settings: { kernelModules: true } }],
  ['connect the nodes to localhost:2375 through this machine', { ...lab, settings: { registry: 'localhost:2375' } }],
  ['run the binaries of Kubernetes v1.34.3 as your user', { ...simulation, settings: { upstream: { version: 'v1.34.3' } } }],
  ['pass its own flags to the control plane', { ...simulation, settings: apiServerFlag }],
  ['pass its own flags to the control plane', { ...simulation, settings: { components: { 'kube-scheduler': { env: [{ name: 'A' }] } } } }],
  ['pass its own settings to the kubelets', { ...simulation, settings: { kubelet: { address: '0.0.0.0' } } }],
  ['pass its own settings to the kubelets', withNode(simulation, { settings: { kubeletArgs: [{ name: 'root-dir', value: '/' }] } })],
  ['use its own /etc/kubernetes/manifests/own.yaml on cp-1', withFile('etc/kubernetes/manifests/own.yaml')],
  ['use its own /machine.json on cp-1', withFile('machine.json')],
])('needs trust to %s', (need, cluster) => expect(neededTrust(cluster)).toEqual([need]))

it.each([
  { user: { exec: { command: 'sh' } } },
  { user: { tokenFile: '/home/user/.ssh/id_rsa' } },
  { cluster: { server: 'https://example.com' } },
  { cluster: { 'proxy-url': 'http://example.com' } },
  { Users: [] },
  { users: 'invalid' },
])('needs trust for a kubeconfig with %j', (change) => {
  expect(neededTrust(withKubeconfig(change))).toEqual(['use its own /etc/kubernetes/scheduler.conf on cp-1'])
})
