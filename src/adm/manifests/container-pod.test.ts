import { expect, it } from 'vitest'
import type { PodSpec } from '../../api/types/core-v1.js'
import { type ComponentExtras, staticPod } from '../../manifests/static-pod.js'
import { loadBalancerPod, virtualIpPod } from '../endpoint/manifests.js'
import { containerPod } from './container-pod.js'

function apiServer(flags: Record<string, string>, extra: ComponentExtras = {}, image = 'quorate/kube-apiserver:v1') {
  const volumes = [['k8s-certs', '/etc/kubernetes/pki', 'DirectoryOrCreate']] as const
  return staticPod({ name: 'kube-apiserver', image, annotations: { a: 'b' }, flags, extra, probes: {}, requests: {}, volumes })
}

function mountsOf(pod: ReturnType<typeof apiServer>): string[] {
  const { containers, volumes = [] } = pod.spec as PodSpec
  return (containers[0]?.volumeMounts ?? []).map(({ name, mountPath, readOnly }) => {
    const { hostPath } = volumes.find((volume) => volume.name === name) ?? {}
    return `${hostPath?.type} ${hostPath?.path} ${mountPath} ${readOnly ? 'ro' : 'rw'}`
  })
}

it('marks the pod of a component, and leaves the pod of a real image as it is', () => {
  expect(containerPod(apiServer({})).metadata.annotations).toEqual({ a: 'b', 'quorate.dev/run-as': 'container' })
  const upstream = apiServer({ 'audit-policy-file': '/etc/audit.yaml' }, {}, 'registry.example/kube-apiserver:v1')
  expect(containerPod(upstream)).toBe(upstream)
})

it('mounts the files that flags name outside the volumes', () => {
  const pod = apiServer({
    'audit-log-path': '/var/log/audit/audit.log',
    'audit-policy-file': '/etc/kubernetes/audit.yaml',
    'client-ca-file': '/etc/kubernetes/pki/ca.crt',
    'etcd-prefix': '/registry',
    'tls-sni-cert-key': '/srv/a.crt,/srv/a.key:example.com',
  })
  expect(mountsOf(containerPod(pod)).slice(1)).toEqual([
    'DirectoryOrCreate /var/log/audit /var/log/audit rw',
    'File /etc/kubernetes/audit.yaml /etc/kubernetes/audit.yaml ro',
    'File /srv/a.crt /srv/a.crt ro',
    'File /srv/a.key /srv/a.key ro',
  ])
})

it('adds nothing for extraVolumes, or for a log that goes to standard output', () => {
  const volumes = [{ name: 'audit', hostPath: '/srv/audit', mountPath: '/audit/' }]
  const pod = apiServer({ 'audit-policy-file': '/audit/policy.yaml', 'audit-log-path': '/dev/stdout' }, { volumes })
  expect(mountsOf(containerPod(pod))).toEqual(mountsOf(pod))
})

it('gives the endpoint pods their CA and credentials, but not the CA key', () => {
  const caFile = '/etc/kubernetes/pki/ca.crt'
  const balancer = mountsOf(loadBalancerPod({ caFile, firstServer: '192.0.2.1:6443' }))
  expect(balancer).toContain('DirectoryOrCreate /var/lib/kubelet/pki /var/lib/kubelet/pki ro')
  for (const mounts of [balancer, mountsOf(virtualIpPod({ address: '192.0.2.5', caFile, nodeName: 'cp-1' }))])
    expect(mounts.filter((mount) => mount.includes('/etc/kubernetes/pki'))).toEqual([`File ${caFile} ${caFile} ro`])
})
