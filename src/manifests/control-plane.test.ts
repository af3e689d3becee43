import { describe, expect, it } from 'vitest'
import { kubeadmFacts } from '../adm/testdata/kubeadm-facts.js'
import { kubernetesVersion } from '../api/version.js'
import { controlPlaneComponents, type ControlPlaneOptions, controlPlanePod } from './control-plane.js'
import { etcdPod } from './etcd.js'
import type { StaticPod } from './static-pod.js'

const pki = '/etc/kubernetes/pki'
const options: ControlPlaneOptions = {
  advertiseAddress: '192.168.50.11',
  apiServerPort: 6443,
  certificatesDir: pki,
  clusterName: 'kubernetes',
  etcd: {
    servers: ['https://127.0.0.1:2379'],
    tls: { caFile: `${pki}/etcd/ca.crt`, certFile: `${pki}/apiserver-etcd-client.crt`, keyFile: `${pki}/apiserver-etcd-client.key` },
  },
  serviceSubnet: '10.96.0.0/12',
  podSubnet: '10.244.0.0/16',
  dnsDomain: 'cluster.local',
  image: (name) => `registry.k8s.io/${name}:${kubernetesVersion}`,
  hostAuthorities: [
    ['ca-certs', '/etc/ssl/certs', 'DirectoryOrCreate'],
    ['etc-ca-certificates', '/etc/ca-certificates', 'DirectoryOrCreate'],
    ['usr-local-share-ca-certificates', '/usr/local/share/ca-certificates', 'DirectoryOrCreate'],
    ['usr-share-ca-certificates', '/usr/share/ca-certificates', 'DirectoryOrCreate'],
  ],
}

interface Command {
  spec: { containers: [{ command: string[]; env?: unknown; volumeMounts: { name: string }[] }]; volumes: unknown[] }
}

const containerOf = (pod: StaticPod) => (pod as unknown as Command).spec.containers[0]

describe('extra settings of a component', () => {
  const pod = controlPlanePod('kube-scheduler', {
    ...options,
    extras: {
      'kube-scheduler': {
        args: [
          { name: 'leader-elect', value: 'false' },
          { name: 'v', value: '4' },
        ],
        env: [{ name: 'TZ', value: 'UTC' }],
        volumes: [{ name: 'policy', hostPath: '/etc/policy', mountPath: '/policy', readOnly: true, pathType: 'Directory' }],
      },
    },
  })

  it('override the default flags and are sorted by name', () => {
    expect(containerOf(pod).command.slice(-3)).toEqual(['--kubeconfig=/etc/kubernetes/scheduler.conf', '--leader-elect=false', '--v=4'])
  })

  it('replace the default authorization modes with an authorization configuration', () => {
    const extras = { 'kube-apiserver': { args: [{ name: 'authorization-config', value: '/authorization.yaml' }] } }
    const { command } = containerOf(controlPlanePod('kube-apiserver', { ...options, extras }))
    expect(command.filter((flag) => flag.startsWith('--authorization-'))).toEqual(['--authorization-config=/authorization.yaml'])
  })

  it('add volumes and environment variables to the defaults', () => {
    expect(containerOf(pod).env).toEqual([{ name: 'TZ', value: 'UTC' }])
    expect(containerOf(pod).volumeMounts.map(({ name }) => name)).toEqual(['kubeconfig', 'policy'])
    expect((pod as unknown as Command).spec.volumes.at(-1)).toEqual({
      hostPath: { path: '/etc/policy', type: 'Directory' },
      name: 'policy',
    })
  })
})

describe('beside those of kubeadm', () => {
  const theirs = (name: string): unknown => kubeadmFacts('static-pods')[`/etc/kubernetes/manifests/${name}.yaml`]

  it.each(controlPlaneComponents)('%s is the same pod but for one annotation', (name) => {
    const { metadata, ...pod } = theirs(name) as { metadata: { annotations?: object } }
    const annotations = { ...metadata.annotations, 'quorate.dev/current-flags': 'true' }
    expect(controlPlanePod(name, options)).toEqual({ ...pod, metadata: { ...metadata, annotations } })
  })

  it('etcd is the same pod but for its image and the path of its startup probe', () => {
    const pod = etcdPod({
      name: 'cp-1',
      clientUrl: 'https://192.168.50.11:2379',
      peerUrl: 'https://192.168.50.11:2380',
      metricsPort: 2381,
      localClientUrls: ['https://127.0.0.1:2379'],
      initialCluster: [{ name: 'cp-1', peerUrl: 'https://192.168.50.11:2380' }],
      pki: `${pki}/etcd`,
      dataDir: '/var/lib/etcd',
      version: { text: '3.6.8', major: 3, minor: 6, patch: 8 },
    })
    const expected = JSON.parse(JSON.stringify(theirs('etcd')).replace(/("startupProbe":.*?)\/readyz/, '$1/livez')) as Command
    // The order of the mounts does not matter.
    const comparable = ({ volumeMounts, ...rest }: Command['spec']['containers'][0]) => ({
      ...rest,
      image: '',
      volumeMounts: volumeMounts.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    })
    expect(comparable(containerOf(pod))).toEqual(comparable(expected.spec.containers[0]))
    expect((pod as unknown as Command).spec.volumes).toEqual(expected.spec.volumes)
  })
})

describe.each(['kube-controller-manager', 'kube-scheduler'] as const)('the probes of %s', (name) => {
  it.each([
    ['192.168.50.11', '192.168.50.11'],
    ['0.0.0.0', '127.0.0.1'],
    ['::', '127.0.0.1'],
  ])('reach --bind-address=%s at %s', (value, host) => {
    const pod = controlPlanePod(name, { ...options, extras: { [name]: { args: [{ name: 'bind-address', value }] } } })
    expect(containerOf(pod)).toMatchObject({ livenessProbe: { httpGet: { host } }, startupProbe: { httpGet: { host } } })
  })
})
