/** Manifests that have every field. */
import { lab, manifestOf, simulation } from './manifests.js'

const args = [{ name: 'v', value: '2' }]
const mirrors = [{ registry: 'docker.io', url: 'https://mirror.example' }]
const component = {
  args,
  volumes: [{ name: 'a', hostPath: '/a', mountPath: '/a', readOnly: true, pathType: 'File' }],
  env: [{ name: 'A', value: '1' }],
}
const files = [{ path: 'etc/.a/b.conf', base64: 'YQ==' }]

const settings = {
  upstream: { version: 'v1.34.0' },
  controlPlaneServices: true,
  compact: true,
  ipFamily: 'dual',
  podSubnet: '10.244.0.0/16,fd00:10:244::/56',
  serviceSubnet: '10.96.0.0/16',
  dnsDomain: 'cluster.test',
  dnsSearch: ['a'],
  noPodNetwork: true,
  noKubeProxy: true,
  kubeProxy: { metricsBindAddress: '0.0.0.0' },
  etcdArgs: args,
  kubeadm: { clusterName: 'a' },
  apiAddress: '127.0.0.2',
  kernelModules: true,
  zones: ['a'],
  copy: { hasNodes: true },
  permissive: true,
  faults: true,
  registry: 'localhost:5000',
  mirrors,
  directMirrors: mirrors,
  registryTls: { a: 'skip_verify = true' },
  containerdPatch: 'version = 2',
  components: { 'kube-apiserver': component, 'kube-controller-manager': component, 'kube-scheduler': component },
  certSans: ['a'],
  kubelet: { maxPods: 1 },
}

const nodeSettings = {
  labels: { a: 'b' },
  taints: ['NoSchedule', 'PreferNoSchedule', 'NoExecute'].map((effect) => ({ key: 'a', value: 'b', effect, timeAdded: 'noon' })),
  capacity: { cpu: '1' },
  kubeletArgs: args,
  kubeadm: { timeouts: { discovery: '9m' } },
  mounts: [{ source: '/a', target: '/b', readOnly: false, options: ['rslave'] }],
  ports: ['udp', 'sctp'].map((protocol) => ({ address: '::1', hostPort: 0, nodePort: 65_535, protocol })),
}

const services = { containerd: 'start', etcd: 'stop', kubelet: 'stop', 'kube-proxy': 'stop' }
const controlPlane = { 'kube-apiserver': 'stop', 'kube-controller-manager': 'stop', 'kube-scheduler': 'stop' }
const host = { ...lab.nodes[0], settings: nodeSettings, partition: 1, omittedLayers: [`sha256:${'a1'.repeat(32)}`], files }

export const fullLab = {
  ...manifestOf({
    ...lab,
    wasStopped: true,
    settings,
    prebuiltImage: 'node:1',
    loadedVersions: ['v1.34.1'],
    files,
    nodes: [
      { ...host, services: { ...services, ...controlPlane } },
      { ...host, name: 'worker-20', role: 'worker', index: 20, power: 'off' },
      { ...host, name: 'etcd-1', role: 'etcd', power: 'paused' },
    ],
  }),
  name: 'a.b-1',
  kindContext: true,
  claimMounts: ['/a'],
  health: { nodes: [{ name: 'cp-1', reached: ['tcp://10.96.0.10:53', 'tls://[fd00::7]:443'] }], workloads: { a: 1 }, hasControllers: true },
}

export const fullSimulation = manifestOf({
  ...simulation,
  etcdMinor: 6,
  pki: files,
  nodes: [
    { ...simulation.nodes[0], files, generated: ['etc/a'] },
    { role: 'worker', name: 'worker-1', power: 'on', address: '172.18.0.3', settings: nodeSettings },
  ],
  killedKwokNodes: [{ name: 'a', uid: 'b', address: 'c', zone: 'd' }],
})
