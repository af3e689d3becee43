import { expect, it } from 'vitest'
import { planKindCluster } from './plan.js'

const plan = (containerPath: string, runtime: 'sim' | 'cri', hasStackedEtcd = false) =>
  planKindCluster({ nodes: [{ extraMounts: [{ hostPath: import.meta.dirname, containerPath }] }] }, runtime, 'kind.yaml', undefined, {
    isNew: true,
    hasStackedEtcd,
  })

it.each([
  ['/var/lib/etcd', 'sim', 'Pass --etcd stacked'],
  ['/etc/kubernetes/pki', 'sim', 'only its generated files'],
  ['/etc/kubernetes/manifests/mine.yaml', 'sim', 'only its generated files'],
  ['/var/run', 'cri', 'only its generated files'],
  ['/etc/containerd/config.toml', 'cri', 'would ignore'],
  ['/var/lib/kubelet/pods', 'cri', 'would delete'],
] as const)('rejects %s with --runtime %s', async (target, runtime, reason) => {
  await expect(plan(target, runtime)).rejects.toThrow(reason)
})

it.each(['/var/lib/etcd', '/etc/kubernetes/audit', '/etc/containerd/certs.d', '/var/local-path-provisioner'])(
  'accepts %s',
  async (target) => {
    expect((await plan(target, 'cri', true)).ignored).toEqual([])
  },
)

it('reports that simulated volumes are not stored in a mount', async () => {
  expect((await plan('/var/local-path-provisioner', 'sim')).ignored).toMatchObject([{ reason: expect.stringContaining('have no files') }])
})

it.each([
  [true, false],
  [false, true],
])('rejects an audit log in a read-only mount (%s) or volume (%s)', async (isMountReadOnly, isVolumeReadOnly) => {
  const withLog = (path: string) => {
    const extraVolumes = [{ name: 'a', hostPath: '/a', mountPath: '/a', readOnly: isVolumeReadOnly }]
    const patch = { kind: 'ClusterConfiguration', apiServer: { extraArgs: { 'audit-log-path': path }, extraVolumes } }
    const extraMounts = [{ hostPath: import.meta.dirname, containerPath: '/a', readOnly: isMountReadOnly }]
    return planKindCluster({ kubeadmConfigPatches: [JSON.stringify(patch)], nodes: [{ extraMounts }] }, 'sim', 'f', undefined, {
      isNew: true,
    })
  }
  await expect(withLog('/a/audit.log')).rejects.toThrow('is in a read-only mount')
  await expect(withLog('/b/audit.log')).resolves.toMatchObject({ ignored: [] })
})
