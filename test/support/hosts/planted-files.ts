/** Plants the user's files in mounts at the paths that a lab uses, runs the commands that change nodes, and compares the files. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, vi } from 'vitest'
import { demoImage } from '../../../src/manifests/images.js'
import { createCa } from '../../../src/pki/certificates.js'
import type { TestCluster } from '../cluster.js'

const nodes = ['cp-1', 'cp-2']
const soon = { timeout: 180_000, interval: 1_000 }

/** The files of each mounted directory. */
const directories = {
  '/var/lib/etcd': { 'backup.db': 'earlier data\n' },
  '/etc/kubernetes/pki': { 'oidc.crt': 'issuer\n' },
  '/etc/kubernetes/manifests': { '.notes': 'mine\n' },
  '/etc/sysctl.d': { '99-kubernetes.conf': 'net.ipv4.ip_forward=1\n-kernel.no_such_key=1\n' },
  '/opt/cni/bin': { bandwidth: 'my plugin\n' },
  '/etc/containerd/certs.d': { 'registry.test/hosts.toml': '# mine\n' },
  '/var/local-path-provisioner': { 'pvc-earlier/rows': '41\n' },
  '/var/lib/kubelet/seccomp': { 'profile.json': '{}\n' },
}

const singleFiles = {
  '/etc/hosts': '127.0.0.1 localhost mine.test\n',
  '/etc/resolv.conf': 'nameserver 192.0.2.53\n',
  '/etc/crictl.yaml': '# mine\nruntime-endpoint: unix:///run/containerd/containerd.sock\n',
  '/usr/local/bin/k': 'my program\n',
  '/var/lib/kubelet/config.json': '{"auths":{}}\n',
}

const claimAndPod = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ledger}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: clerk}
spec:
  nodeSelector: {kubernetes.io/hostname: cp-1}
  tolerations: [{operator: Exists}]
  containers: [{name: clerk, image: "${demoImage}", volumeMounts: [{name: ledger, mountPath: /ledger}]}]
  volumes: [{name: ledger, persistentVolumeClaim: {claimName: ledger}}]
`

export async function expectPlantedFilesKept(lab: TestCluster, ...flags: string[]): Promise<void> {
  const source = (node: string, path: string): string => join(lab.home, 'mine', node, path)
  const ca = await createCa('kubernetes', { nowMs: Date.now() })
  const inDirectories = Object.entries(directories).flatMap(([directory, files]) =>
    Object.entries(files).map(([name, text]) => [`${directory}/${name}`, text] as const),
  )
  const planted = new Map([
    ...nodes.flatMap((node) =>
      [...inDirectories, ...Object.entries(singleFiles)].map(([path, text]) => [source(node, path), text] as const),
    ),
    [source('cp-1', '/etc/kubernetes/pki/ca.crt'), ca.cert],
    [source('cp-1', '/etc/kubernetes/pki/ca.key'), ca.key],
  ])
  for (const [file, text] of planted) plant(file, text)
  const expectKept = (step: string): void =>
    expect(new Map([...planted.keys()].map((file) => [file, existsSync(file) && readFileSync(file, 'utf8')])), step).toEqual(planted)

  const config = join(lab.home, 'kind.json')
  const mountsOf = (node: string): object[] =>
    Object.keys({ ...directories, ...singleFiles }).map((path) => ({ hostPath: source(node, path), containerPath: path }))
  plant(
    config,
    JSON.stringify({
      apiVersion: 'kind.x-k8s.io/v1alpha4',
      kind: 'Cluster',
      nodes: nodes.map((node) => ({ extraMounts: mountsOf(node) })),
    }),
  )
  const up = (): Promise<string> =>
    lab.quorate('up', lab.name, '--api-port=0', `--config=${config}`, '--registry-mirror=registry.test=https://mirror.test', ...flags)

  const member = source('cp-1', '/var/lib/etcd/member')
  plant(`${member}/snap/db`, 'another cluster')
  await expect(up()).rejects.toThrow(`would overwrite ${member}`)
  expect(await lab.quorate('kind', 'get', 'clusters')).toBe('')
  rmSync(member, { recursive: true })

  expect(await up()).toContain("overrides the cluster's registry settings")
  expectKept('up')
  expect(await lab.quorate('ssh', 'cp-1', '--', 'cat', ...Object.keys(singleFiles))).toBe(Object.values(singleFiles).join(''))
  expect(await lab.quorate('ssh', 'cp-2', '--', 'cat', '/etc/kubernetes/pki/ca.crt')).toBe(ca.cert)
  await lab.kubectlWith(claimAndPod, 'create', '-f', '-')
  await vi.waitFor(() => lab.kubectl('exec', 'clerk', '--', 'sh', '-c', 'echo 42 > /ledger/balance'), soon)

  await expect(lab.quorate('drill', 'start', 'yearend')).rejects.toThrow('it could change your files')

  const snapshot = join(lab.home, 'snapshot.db')
  await lab.quorate('etcd', 'snapshot', 'save', snapshot, '-c', lab.name)
  await lab.quorate('etcd', 'snapshot', 'restore', snapshot, '--force', '-c', lab.name)
  expectKept('restore')

  markUnfinished(lab, 'cp-2')
  await expect(up()).rejects.toThrow('cannot repeat the unfinished setup of cp-2')
  expectKept('a resumed up')

  await lab.quorate('node', 'remove', 'cp-2')
  expect(await lab.kubectl('get', 'nodes', '-o', 'name')).toBe('node/cp-1\n')
  expectKept('node remove')

  await lab.quorate('delete', lab.name)
  expectKept('delete')
  const claims = source('cp-1', '/var/local-path-provisioner')
  const ledgers = readdirSync(claims).filter((name) => name.endsWith('_default_ledger'))
  expect(ledgers.map((name) => readFileSync(join(claims, name, 'balance'), 'utf8'))).toEqual(['42\n'])
}

function plant(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
}

/** Leaves the state of a command that was killed at the end of `join`. */
function markUnfinished({ home, name }: TestCluster, node: string): void {
  const file = join(home, 'clusters', name, 'cluster.json')
  const state = JSON.parse(readFileSync(file, 'utf8'))
  state.hosts.find((host: { name: string }) => host.name === node).setup = 'started'
  writeFileSync(file, JSON.stringify(state))
}
