/** The flags and kubelet fields of a kind file reach the running components, and `up` names those that have no effect. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect, type ConnectionOptions } from 'node:tls'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { ClusterState } from '../../src/local/providers/processes/state.js'
import { clusterIn } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

vi.setConfig({ testTimeout: 60_000 })
const home = mkdtempSync(join(tmpdir(), 'quorate-settings-'))
const cluster = clusterIn(home, 'strict')

const config = `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
runtimeConfig: {api/all: "true"}
kubeadmConfigPatches:
- |
  kind: ClusterConfiguration
  apiServer: {extraArgs: {logging-format: json}}
  scheduler: {extraArgs: {tls-min-version: VersionTLS13}}
  ---
  kind: KubeletConfiguration
  authentication: {anonymous: {enabled: false}}
  enableDebuggingHandlers: false
  logging: {format: json}
  tlsCipherSuites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384]
nodes:
- role: control-plane
- role: control-plane
  kubeadmConfigPatches:
  - "{kind: JoinConfiguration, nodeRegistration: {kubeletExtraArgs: {enable-server: 'false'}}}"
- role: worker
`

/** Returns the negotiated cipher suite, or the code of the error. */
function handshake(port: number, options: ConnectionOptions = {}): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ...options }, () => {
      resolve(socket.getCipher().name)
      socket.destroy()
    })
    socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code))
  })
}

describe.skipIf(!isOnPath('kubectl'))('the component settings of a kind file (skipped without kubectl)', () => {
  let report: { directory: string; ignored: unknown[]; applied: string[] }
  const portsOf = (index: number) =>
    (JSON.parse(readFileSync(join(report.directory, 'cluster.json'), 'utf8')) as ClusterState).controlPlanes[index]!.ports
  beforeAll(async () => {
    writeFileSync(join(home, 'kind.yaml'), config)
    report = JSON.parse(await cluster.quorate('up', 'strict', '--config', join(home, 'kind.yaml'), '--best-effort', '-o', 'json'))
  }, 150_000)
  afterAll(async () => {
    await cluster.tryQuorate('delete', 'strict')
    rmSync(home, { recursive: true, force: true })
  })

  it('are listed as applied or ignored, and a later `up` without the file warns again', async () => {
    expect(report.ignored).toEqual([
      { field: 'runtimeConfig.api/all', reason: expect.stringContaining('resource.k8s.io/v1beta2') },
      { field: 'kubeadmConfigPatches[0].logging (on the workers)', reason: expect.any(String) },
    ])
    expect(report.applied).toContain('kubeadmConfigPatches[0].enableDebuggingHandlers')
    expect((await cluster.tryQuorate('up', 'strict')).stderr).toContain('--runtime-config=api/all=true of kube-apiserver is not honored')
  })

  it("turn off the kubelet's debugging endpoints, or its whole server", async () => {
    const get = (path: string) => cluster.kubectl('get', '--raw', `/api/v1/nodes/cp-1/proxy/${path}`)
    expect(await get('pods')).toContain('kube-apiserver-cp-1')
    await expect(get('containerLogs/kube-system/kube-apiserver-cp-1/kube-apiserver')).rejects.toThrow('MethodNotAllowed')
    const ofWorker = cluster.kubectl('get', '--raw', '/api/v1/nodes/worker-1/proxy/containerLogs/default/web/web')
    await expect(ofWorker).rejects.toThrow('MethodNotAllowed')
    await expect(get('configz')).rejects.toThrow('NotFound')
    expect(await handshake(portsOf(1).kubelet)).toBe('ECONNREFUSED')
  })

  it('restrict TLS', async () => {
    const { kubelet, scheduler } = portsOf(0)
    expect(await handshake(kubelet, { maxVersion: 'TLSv1.2' })).toMatch(/AES256-GCM-SHA384$/)
    expect(await handshake(scheduler, { maxVersion: 'TLSv1.2' })).toMatch(/PROTOCOL_VERSION/)
  })

  it.each(['kubelet/cp-1', 'kube-apiserver/cp-1'])('make %s log JSON', async (target) => {
    const lines = (await cluster.quorate('logs', target, '--cluster', 'strict')).trim().split('\n')
    expect(lines.map((line) => JSON.parse(line))).toContainEqual(expect.objectContaining({ msg: 'Serving securely', v: 0 }))
  })
})
