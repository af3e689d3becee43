import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test, vi } from 'vitest'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { exportOf } from '../copy/testdata/exports.js'
import { type ClusterOptions, startCluster } from './cluster.js'

function fileWith(items: readonly object[]): string {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-from-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  writeFileSync(join(dir, 'list.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
  return join(dir, 'list.json')
}

async function start(options: ClusterOptions) {
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined)
  onTestFinished(() => warnings.mockRestore())
  const cluster = await startCluster(options)
  onTestFinished(cluster.stop)
  return { ...cluster, warnings }
}

const shop = { namespace: 'shop' }

test('an export stays available on a clock that is behind it, and gets no default node', async () => {
  const cluster = await start({ from: pathToFileURL(fileWith(exportOf('gke'))), clock: new VirtualClock() })
  await cluster.advance('1m')
  await cluster.waitFor('deployment/web', { status: { availableReplicas: 2 } }, shop)
  expect((await cluster.client.resource(resources.nodes).list()).items).toHaveLength(3)
})

test('plain manifests run on the default node, and a live copy of that cluster keeps their UIDs', async () => {
  const spec = {
    containers: [{ name: 'app', image: 'app', envFrom: [{ secretRef: { name: 'absent' } }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  }
  const file = fileWith([
    { apiVersion: 'v1', kind: 'Pod', metadata: { ...shop, name: 'app' }, spec },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { ...shop, name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    },
    { apiVersion: 'v1', kind: 'Service', metadata: { ...shop, name: 'portless' }, spec: {} },
  ])
  await expect(startCluster({ from: file })).rejects.toThrow(/would lack parts.*shop\/portless.*permissive: true/s)
  const source = await start({ from: [file], permissive: true, serve: true, clock: new VirtualClock() })
  expect(source.warnings).toHaveBeenCalledWith(expect.stringContaining('shop/portless'), 'QuorateWarning')
  await source.advance('30s')
  const running = { spec: { nodeName: 'node-1' }, status: { phase: 'Running' } }
  const { metadata } = await source.waitFor('pod/app', running, shop)
  writeFileSync(file, source.served?.kubeconfig ?? '')
  const copy = await start({ from: { kubeconfig: file } })
  await copy.waitFor('pod/app', { ...running, metadata: { uid: metadata.uid } }, shop)
})

test('an exported workload that cannot be loaded is an error, and a missing kind of object is a warning', async () => {
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...shop, name: 'app', uid: 'u' },
    spec: { containers: [{ name: 'a', image: 'a' }] },
  }
  await expect(startCluster({ from: fileWith([pod, { ...pod, metadata: { ...shop, name: 'b', uid: 'v' }, spec: 7 }]) })).rejects.toThrow(
    /would lack parts.*shop\/b/s,
  )
  const { warnings } = await start({ from: fileWith([pod]) })
  expect(warnings).toHaveBeenCalledWith(expect.stringContaining('no PodDisruptionBudget'), 'QuorateWarning')
})

test.each([[''], [[]], [7], [null], [Promise.resolve('a')], [{ contxt: 'prod' }], [{ kubeconfig: 'kind: Config\n' }]])(
  'from rejects %j',
  async (from) => {
    vi.stubEnv('KUBECONFIG', fileWith([]))
    onTestFinished(() => void vi.unstubAllEnvs())
    await expect(startCluster({ from: from as never })).rejects.toThrow(TypeError)
  },
)
