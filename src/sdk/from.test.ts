import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Pod, PodSpec } from '../api/types/core-v1.js'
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

test.each(['its own nodes', 'the default node'])('a copy with %s excuses only the references and sysctls of its source', async (nodes) => {
  const reading = (name: string, key = 'a') => ({
    containers: [{ name: 'app', image: 'app', env: [{ name: 'A', valueFrom: { secretKeyRef: { name, key } } }] }],
  })
  const setting = (name: string) => ({ containers: [{ name: 'app', image: 'app' }], securityContext: { sysctls: [{ name, value: '1' }] } })
  const labels = { app: 'copied' }
  const template = (spec: object) => ({ metadata: { labels }, spec })
  const workloads = [{ ...setting('kernel.sem'), ...reading('absent') }, reading('keyless')].map((spec, at) => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { ...shop, name: `copied-${at}` },
    spec: { selector: { matchLabels: labels }, template: template(spec) },
  }))
  const keyless = { apiVersion: 'v1', kind: 'Secret', metadata: { ...shop, name: 'keyless' } }
  const from = fileWith([...(nodes === 'its own nodes' ? exportOf('gke') : []), keyless, ...workloads])
  const cluster = await start({ from, clock: new VirtualClock() })
  const pods = cluster.client.resource<Pod>(resources.pods)
  await cluster.advance('10s')
  const { items } = await pods.list({ ...shop, labelSelector: 'app=copied' })
  expect(items.map(({ status }) => status?.phase)).toEqual(['Running', 'Running'])

  const cases: [PodSpec, string, string?][] = [
    [reading('absent', 'b'), 'Running'],
    [reading('absent'), 'CreateContainerConfigError', 'default'],
    [reading('other'), 'CreateContainerConfigError'],
    [reading('keyless', 'b'), 'CreateContainerConfigError'],
    [setting('kernel.sem'), 'Running'],
    [setting('net.core.somaxconn'), 'SysctlForbidden'],
  ]
  for (const [at, [spec, outcome, namespace = 'shop']] of cases.entries()) {
    await pods.create({ metadata: { namespace, name: `new-${at}` }, spec })
    await cluster.advance('5s')
    const { status } = await pods.get(namespace, `new-${at}`)
    expect([at, status?.reason ?? status?.containerStatuses?.[0]?.state?.waiting?.reason ?? status?.phase]).toEqual([at, outcome])
  }
})
