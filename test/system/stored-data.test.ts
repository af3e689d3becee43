/** The data of an `up` cluster: homes of earlier releases and of every format version, backups, damage and the quota. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { kubernetesVersion } from '../../src/api/version.js'
import { command, type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath, must } from '../support/programs.js'

const testdata = join(import.meta.dirname, 'testdata')
/** The oldest format is last, so that the tests after it run on migrated data. */
const oldestHome = 'home-format-1'
const homes = [...readdirSync(testdata).filter((name) => name.startsWith('home-') && name !== oldestHome), oldestHome]

const filesIn = (dir: string) =>
  readdirSync(dir, { recursive: true, encoding: 'utf8' }).filter((file) => statSync(join(dir, file)).isFile())

async function configMaps(cluster: TestCluster) {
  const { items } = JSON.parse(await cluster.kubectl('get', 'configmaps', '-o', 'json')) as {
    items: { metadata: { name: string }; data?: { value?: string } }[]
  }
  return Object.fromEntries(items.flatMap(({ metadata, data }) => (data?.value ? [[metadata.name, data.value]] : [])))
}

const create = (cluster: TestCluster, name: string) =>
  cluster.kubectl('create', 'configmap', name, `--from-literal=value=value of ${name}`, '-o', 'jsonpath={.metadata.resourceVersion}')

async function expectBackupAndRestore(cluster: TestCluster) {
  const file = join(cluster.home, 'backup.db')
  const etcd = (...args: string[]) => cluster.tryQuorate('etcd', 'snapshot', ...args, '-c', cluster.name)
  const saved = await create(cluster, 'saved')
  const expected = await configMaps(cluster)
  expect(await etcd('save', file)).toMatchObject({ code: 0 })
  expect(statSync(file).mode & 0o777).toBe(0o600)
  expect(JSON.parse((await etcd('status', file, '-o', 'json')).stdout).revision).toBeGreaterThanOrEqual(Number(saved))
  const undone = await create(cluster, 'undone')

  writeFileSync(`${file}.bad`, readFileSync(file).fill(1, 9_000, 9_001))
  expect(await etcd('restore', `${file}.bad`, '--force')).toMatchObject({ code: 1, stderr: expect.stringContaining('checksum') })
  expect(await etcd('restore', file)).toMatchObject({ code: 1, stderr: expect.stringContaining('--force') })
  expect(await configMaps(cluster)).toHaveProperty('undone')

  const restored = await etcd('restore', file, '--force')
  expect(restored).toMatchObject({ code: 0 })
  expect(readdirSync(/The replaced data is in (.*)/.exec(restored.stdout)?.[1] ?? '')).not.toEqual([])
  expect(await configMaps(cluster)).toEqual(expected)
  expect(Number(await create(cluster, 'after'))).toBeGreaterThan(Number(undone))
  const watch = await cluster.tryKubectl(['get', '--raw', `/api/v1/configmaps?watch=1&timeoutSeconds=5&resourceVersion=${undone}`])
  expect(watch.stdout).toContain('"code":410')
}

describe.skipIf(!isOnPath('kubectl'))('a cluster with the embedded store (needs kubectl)', { timeout: 120_000 }, () => {
  let cluster: TestCluster
  let dir: string
  beforeAll(async () => {
    cluster = await upCluster('fixture', '--control-planes=1', '--workers=1')
    dir = join(cluster.home, 'clusters/fixture')
  }, 120_000)
  afterAll(() => cluster?.remove())

  /** Replaces everything but the credentials by a fixture, moved to the cluster's ports. */
  function installFixture(name: string) {
    const fixture = join(testdata, name)
    const [from = 0, to = 0] = [fixture, dir].map((each) => Number(JSON.parse(readFileSync(join(each, 'cluster.json'), 'utf8')).portBlock))
    const movePort = (digits: string) =>
      Number(digits) >= from && Number(digits) < from + 100 ? String(Number(digits) - from + to) : digits
    for (const file of filesIn(dir)) if (!/(\.(crt|key|pub|conf)|kubeconfig)$/.test(file)) rmSync(join(dir, file))
    for (const file of filesIn(fixture)) {
      const bytes = readFileSync(join(fixture, file))
      mkdirSync(dirname(join(dir, file)), { recursive: true })
      if (file.endsWith('.gz')) writeFileSync(join(dir, file.slice(0, -3)), gunzipSync(bytes))
      else
        writeFileSync(
          join(dir, file),
          bytes
            .toString()
            .replace(/\b\d{5}\b/g, movePort)
            .replaceAll('$HOME', cluster.home),
        )
    }
  }

  it.each(homes)('recovers all data of the killed cluster in %s', async (home) => {
    await cluster.quorate('down', 'fixture')
    installFixture(home)
    await cluster.quorate('up', 'fixture')
    expect(await configMaps(cluster)).toEqual({ 'in-data-file': 'value of in-data-file', 'in-log': 'value of in-log' })
    expect(await cluster.kubectl('get', 'deployment/web', '-o', 'jsonpath={.status.readyReplicas}')).toBe('2')
    expect(await cluster.kubectl('get', 'pods', '-o', 'jsonpath={.items[*].spec.nodeName}')).toBe('worker-1 worker-1')
    // The oldest fixtures are from Kubernetes v1.36.
    const { gitVersion } = JSON.parse(await cluster.kubectl('get', '--raw', '/version'))
    expect(gitVersion).toContain(kubernetesVersion)
    await cluster.kubectl('wait', 'nodes', '--all', `--for=jsonpath={.status.nodeInfo.kubeletVersion}=${gitVersion}`)
    await cluster.kubectl('get', 'clustertrustbundles,devicetaintrules,podcertificaterequests,storageversionmigrations')
    await cluster.kubectl('get', 'clusterrole,clusterrolebinding', 'system:controller:storage-version-migrator-controller')
  })

  it('is saved while it runs, and restored', () => expectBackupAndRestore(cluster))

  it('reports a full store to kubectl, and recovers by deleting and defragmenting', async () => {
    const env = { QUORATE_HOME: cluster.home, KUBECONFIG: cluster.kubeconfig, ETCD_QUOTA_BACKEND_BYTES: '2000000' }
    await cluster.quorate('down', 'fixture')
    await must(process.execPath, [command, 'up', 'fixture'], { env, timeoutMs: 120_000 })
    const items = [1, 2, 3].map((n) => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: `big-${n}` },
      data: { a: 'x'.repeat(1e6) },
    }))
    const filled = await cluster.tryKubectl(['create', '-f', '-'], { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) })
    expect(filled.stderr).toMatch(/database space exceeded.*quorate etcd defrag/)
    expect(await cluster.quorate('etcd', 'status', '-c', 'fixture')).toContain('ALARM NOSPACE')
    expect(await configMaps(cluster)).toHaveProperty('saved')
    await cluster.quorate('etcd', 'snapshot', 'save', join(cluster.home, 'full.db'), '-c', 'fixture')
    const fullBytes = statSync(join(dir, 'store/data.mdb')).size
    await cluster.kubectl('delete', 'configmap', 'big-1', 'big-2')
    await cluster.quorate('etcd', 'defrag', '-c', 'fixture')
    expect(statSync(join(dir, 'store/data.mdb')).size).toBeLessThan(fullBytes - 1_500_000)
    await create(cluster, 'fits')
  })

  it('does not start empty when its store directory is lost, and is restored from a backup', async () => {
    await cluster.quorate('down', 'fixture')
    rmSync(join(dir, 'store'), { recursive: true })
    expect(await cluster.tryQuorate('up', 'fixture')).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/store\/data\.mdb is missing[^]*quorate etcd snapshot restore/),
    })
    await cluster.quorate('etcd', 'snapshot', 'restore', join(cluster.home, 'backup.db'), '-c', 'fixture')
    expect(await configMaps(cluster)).toHaveProperty('saved')
  })
})

describe.skipIf(!['kubectl', 'etcd', 'etcdctl'].every(isOnPath))(
  'a cluster with etcd (needs kubectl, etcd and etcdctl)',
  { timeout: 180_000 },
  () => {
    it.each(['stacked', 'external'])('is saved and restored (%s)', async (kind) => {
      const cluster = await upCluster(kind, `--etcd=${kind}`, '--control-planes=1', '--workers=0')
      try {
        await expectBackupAndRestore(cluster)
      } finally {
        await cluster.remove()
      }
    })
  },
)
