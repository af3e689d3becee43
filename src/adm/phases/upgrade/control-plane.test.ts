import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { loadInit } from '../../config/load.js'
import { type NodeFiles, nodeFiles } from '../../machine/node-files.js'
import type { KubeletService } from '../../service/kubelet-service.js'
import { parseVersion, type Version } from '../../upgrade/versions.js'
import { certsPhase } from '../init/certs.js'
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
