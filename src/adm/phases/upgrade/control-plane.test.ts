import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import type { KubeObject } from '../../../api/object.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { Client } from '../../../client/client.js'
import { renew } from '../../certs/renew.js'
import { type LeafSpec, leaves } from '../../certs/specs.js'
import { loadInit } from '../../config/load.js'
import { withEndpoint } from '../../endpoint/configuration.js'
import { type NodeFiles, nodeFiles } from '../../machine/node-files.js'
import { appliedDirectory } from '../../manifests/applied.js'
import type { KubeletService } from '../../service/kubelet-service.js'
import { parseVersion, type Version } from '../../upgrade/versions.js'
import { certsPhase } from '../init/certs.js'
import { certificatesOf, ownerOf } from '../init/context.js'
import { controlPlanePhase } from '../init/control-plane.js'
import { runPhases } from '../phase.js'
import type { UpgradeContext } from './context.js'
import { upgradeControlPlanePhase } from './control-plane.js'
import { interruptedRollback, recoverNode } from './recovery.js'

const text = `
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
encryptionAlgorithm: ECDSA-P256
etcd: { external: { endpoints: ['http://127.0.0.1:1'] } }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
timeouts: { upgradeManifests: 10s }
`
const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml'
let root: string
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'quorate-upgrade-'))
})
afterEach(() => rmSync(root, { recursive: true }))

function context(files: NodeFiles, clock: VirtualClock, started: string[]): UpgradeContext {
  const loaded = loadInit({ text, name: 'config.yaml' }, { hostname: 'cp-1', address: '192.168.50.11' })
  // Nothing listens on this port.
  const init = { ...loaded.init, localAPIEndpoint: { advertiseAddress: '127.0.0.1', bindPort: 1 } }
  const version = parseVersion('v1.36.0') as Version
  const service = {
    logs: '',
    launched: async () => undefined,
    stop: async () => undefined,
    start: async () => void started.push(files.read(manifest) ?? ''),
  }
  return {
    init,
    cluster: loaded.cluster,
    previous: loaded.cluster,
    rejectedChanges: [],
    files,
    clock,
    nowMs: Date.UTC(2026, 0, 1),
    hostname: 'cp-1',
    service: service as unknown as KubeletService,
    ignoredErrors: [],
    uploadCerts: false,
    isControlPlane: true,
    renewsCertificates: false,
    changesEtcd: true,
    force: false,
    launcher: { node: '', entry: '' },
    plan: { target: version, cluster: version, nodes: [], errors: [] },
    etcdVersion: () => ({ text: '3.6.8', major: 3, minor: 6, patch: 8 }),
    client: () => Promise.reject(new Error('no API')),
    confirmed: async () => true,
    print: () => undefined,
  }
}

async function withTimePassing(clock: VirtualClock, work: Promise<void>): Promise<void> {
  let ended = false
  void work.finally(() => (ended = true)).catch(() => undefined)
  while (!ended) {
    await new Promise((resolve) => setImmediate(resolve))
    await clock.advance(100)
  }
  return work
}

it.each([
  ['the recovery', recoverNode],
  ['the repeated phase', (made: UpgradeContext) => runPhases([upgradeControlPlanePhase], made)],
])('after an interruption, %s starts the kubelet and can restore the original manifests', async (_, resume) => {
  const files = nodeFiles(root)
  const started: string[] = []
  const clock = new VirtualClock()
  const made = context(files, clock, started)
  await runPhases([certsPhase, controlPlanePhase], made)
  files.write(manifest, '# original')
  // The first run never gets past starting the kubelet.
  await new Promise<void>((reached, failed) => {
    const service = { ...made.service, start: () => new Promise<void>(() => reached()) }
    runPhases([upgradeControlPlanePhase], { ...made, service }).catch(failed)
  })
  await expect(withTimePassing(clock, resume(made))).rejects.toMatchObject({ code: 'UpgradeFailed' })
  expect(started).toEqual([expect.stringContaining('kube-apiserver'), '# original'])
  expect(interruptedRollback(files)).toBeUndefined()
})

it('a control plane that does not become healthy is rolled back and restarted', async () => {
  const files = nodeFiles(root)
  const started: string[] = []
  const clock = new VirtualClock()
  const made = context(files, clock, started)
  await runPhases([certsPhase, controlPlanePhase], made)
  const old = `${files.read(manifest) ?? ''}# of the version before\n`
  files.write(manifest, old)
  const upgrade = withTimePassing(clock, runPhases([upgradeControlPlanePhase], made))
  await expect(upgrade).rejects.toThrow(/failed and was rolled back: kube-apiserver did not become healthy/)
  expect(started).toHaveLength(2)
  expect(started[0]).not.toContain('of the version before')
  expect(started[1]).toBe(old)
})

it('a failed change restores the names and the records, and removes the virtual IP', async () => {
  const clock = new VirtualClock()
  const made = context(nodeFiles(root), clock, [])
  await runPhases([certsPhase, controlPlanePhase], made)
  const state = () =>
    [made.cluster.certificatesDir, '/etc/kubernetes/manifests', appliedDirectory].flatMap((directory) =>
      made.files.list(directory).map((name) => [name, made.files.read(`${directory}/${name}`)]),
    )
  const before = state()
  const endpoint = { virtualIP: '192.0.2.5' }
  const names: unknown[] = []
  const upgrade = runPhases([upgradeControlPlanePhase], {
    ...made,
    endpoint,
    cluster: withEndpoint(made.cluster, endpoint, made.init.localAPIEndpoint),
    service: { ...made.service, start: async () => void names.push(certificatesOf(made).certificateOf('apiserver')?.checkIP('192.0.2.5')) },
    client: async () => ({ resource: () => ({ create: async () => undefined }) }) as unknown as Client,
  })
  await expect(withTimePassing(clock, upgrade)).rejects.toMatchObject({ code: 'UpgradeFailed' })
  expect(names).toEqual(['192.0.2.5', undefined])
  expect(state()).toEqual(before)
})

it('a change that cannot be applied stops the phase before it writes a file', async () => {
  const made = context(nodeFiles(root), new VirtualClock(), [])
  await runPhases([certsPhase, controlPlanePhase], made)
  const cluster = { ...made.cluster, networking: { ...made.cluster.networking, dnsDomain: 'example' } }
  await expect(runPhases([upgradeControlPlanePhase], { ...made, cluster })).rejects.toThrow('networking.dnsDomain cannot change')
  expect(made.files.list('/etc/kubernetes').toSorted()).toEqual(['manifests', 'pki'])
})

it('the kubelet client certificate keeps its group until an upgrade has created its binding', async () => {
  const clock = new VirtualClock()
  const made = context(nodeFiles(root), clock, [])
  await runPhases([certsPhase, controlPlanePhase], made)
  const spec = leaves.find(({ name }) => name === 'apiserver-kubelet-client') as LeafSpec
  const subject = () => certificatesOf(made).certificateOf(spec.file)?.subject
  await certificatesOf(made).makeLeaf(spec, ownerOf(made), { organizations: ['kubeadm:cluster-admins'] })
  await renew(spec.name, ownerOf(made), made.files)
  const created: unknown[] = []
  const client = { resource: () => ({ create: async ({ metadata }: KubeObject) => created.push([metadata.name, subject()]) }) }
  const upgrade = runPhases([upgradeControlPlanePhase], {
    ...made,
    renewsCertificates: true,
    client: async () => client as unknown as Client,
  })
  await expect(withTimePassing(clock, upgrade)).rejects.toMatchObject({ code: 'UpgradeFailed' })
  expect(created).toEqual([['kubeadm:apiserver-kubelet-client', 'O=kubeadm:cluster-admins\nCN=kube-apiserver-kubelet-client']])
  expect(subject()).toBe('CN=kube-apiserver-kubelet-client')
  await renew(spec.name, ownerOf(made), made.files)
  expect(subject()).toBe('CN=kube-apiserver-kubelet-client')
})
