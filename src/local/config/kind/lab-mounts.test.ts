import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { KindNode } from './config-file.js'
import { planKindCluster } from './plan.js'

function directoryWith(...files: string[]): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-mount-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const file of files) {
    mkdirSync(dirname(join(directory, file)), { recursive: true })
    writeFileSync(join(directory, file), 'mine')
  }
  return directory
}

const plan = (nodes: KindNode[], { isNew = true, upstream = undefined as string | undefined } = {}) =>
  planKindCluster({ nodes }, 'hosts', 'kind.yaml', upstream, { hasEngine: true, isNew })

const nodeWith = (containerPath: string, files: string[] = [], readOnly = false): KindNode => ({
  extraMounts: [{ hostPath: directoryWith(...files), containerPath, readOnly }],
})

it.each([
  { target: '/var/lib/etcd', files: ['member/snap/db'], reason: 'would overwrite' },
  { target: '/var/lib', files: ['etcd/member/snap/db'], reason: 'would overwrite' },
  { target: '/etc/kubernetes', files: ['admin.conf'], reason: 'would overwrite' },
  { target: '/etc/kubernetes/manifests/', files: ['etcd.yaml'], reason: 'would overwrite' },
  { target: '/etc/kubernetes/pki', files: ['sa.pub'], reason: 'would overwrite' },
  { target: '/root', files: ['kubeadm.yaml'], reason: 'would overwrite' },
  { target: '/etc/kubernetes/pki', readOnly: true, reason: 'must write' },
  { target: '/var/local-path-provisioner', readOnly: true, reason: 'stores its volumes there' },
  { target: '/var/lib/kubelet/config.yaml', reason: 'would replace it' },
  { target: '/etc', reason: 'would hide' },
  { target: '/var/run', reason: 'would hide' },
  { target: '/bin/kubelet', reason: 'installs this program' },
  { target: '/kind/manifests/default-cni.yaml', reason: "only kind's node image" },
])('rejects $target with $files: $reason', async ({ target, files, readOnly, reason }) => {
  await expect(plan([nodeWith(target, files, readOnly)])).rejects.toThrow(reason)
})

it.each([
  { target: '/var/lib/etcd', files: ['.gitkeep'] },
  { target: '/etc/kubernetes/pki', files: ['ca.crt', 'ca.key', 'sa.key', 'sa.pub'] },
  { target: '/etc/kubernetes/pki/oidc', readOnly: true },
  { target: '/etc/kubernetes/manifests', files: ['mine.yaml'] },
  { target: '/etc/containerd', files: ['config.toml'] },
  { target: '/etc/resolv.conf' },
  { target: '/lib/modules', readOnly: true },
  { target: '/var/lib/kubelet/config.json', readOnly: true },
  { target: '/var/lib/kubelet/pods' },
  { target: '/var/run/docker.sock' },
])('accepts $target with $files', async ({ target, files, readOnly }) => {
  expect((await plan([nodeWith(target, files, readOnly)])).ignored).toEqual([])
})

it('accepts a key pair as two mounted files on the first node, but not on a node that downloads it', async () => {
  const keys = directoryWith('sa.key', 'sa.pub')
  const extraMounts = ['sa.key', 'sa.pub'].map((name) => ({ hostPath: join(keys, name), containerPath: `/etc/kubernetes/pki/${name}` }))

  expect((await plan([{ extraMounts }, {}])).ignored).toEqual([])
  await expect(plan([{}, { extraMounts }])).rejects.toThrow('nodes[1].extraMounts: cannot mount /etc/kubernetes/pki/sa.key')
})

it('rejects one etcd directory for two nodes', async () => {
  const node = nodeWith('/var/lib/etcd')

  await expect(plan([node, node])).rejects.toThrow('nodes[0] also writes')
})

it('accepts the files that an existing cluster has written', async () => {
  expect((await plan([nodeWith('/var/lib/etcd', ['member/snap/db'])], { isNew: false })).ignored).toEqual([])
})

it("warns that upstream's kubelet does not enforce readOnly", async () => {
  const { ignored } = await plan([nodeWith('/data', [], true)], { upstream: 'v1.34.0' })

  expect(ignored).toMatchObject([
    { field: 'readOnly of /data in nodes[0].extraMounts', reason: expect.stringContaining('a pod can write') },
  ])
})
