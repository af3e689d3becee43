/** Saves and restores the files of a simulated cluster. No process of a cluster runs. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../../../base/logger.js'
import { writeFileAtomically } from '../../../../base/node/files.js'
import { seededRandom } from '../../../../base/random.js'
import { realClock } from '../../../../base/real-clock.js'
import { etcd } from '../../../../components/etcd/main.js'
import { openEmbeddedStore } from '../../../../storage/embedded/embedded.js'
import { fieldValues } from '../../../api/kubeconfig-fields.js'
import { thisPlatform } from '../../../home/platform.js'
import { invalidField, savedFile } from '../../../saved/manifest.js'
import { manifestOf } from '../../../saved/testdata/manifests.js'
import { neededTrust } from '../../../saved/trust.js'
import { createCluster } from '../create.js'
import { setPausedWorkers } from '../fleet-nodes.js'
import { egressConfigFile } from '../node-process/upstream/config.js'
import { openProcessCluster } from '../process-cluster.js'
import { prepareProcess, processSpec } from '../process-specs.js'
import { restoreFiles } from './restore.js'
import { planSave } from './save.js'
import { etcdSnapshot, fillStore } from './testdata/stores.js'

const clock = realClock()
const isPosix = process.platform !== 'win32'
const labeled = { labels: { tier: 'one' } }
const scheduler = 'etc/kubernetes/manifests/kube-scheduler.yaml'
let context
let original
let messages: string[]
const progress = { working: () => undefined, done: (text: string) => messages.push(text) }
const work = { progress, signal: new AbortController().signal }

beforeEach(async () => {
  const home = mkdtempSync(join(tmpdir(), 'qs-'))
  context = { home, clock, platform: thisPlatform(), launcher: { node: 'node', entry: '' }, kubeconfigVariable: join(home, 'merged') }
  messages = []
  const layout = { settings: { dnsDomain: 'test.local' }, controlPlanes: [{}, labeled], workers: [labeled] }
  const shape = { name: 'dev', controlPlanes: 2, workers: 3, store: 'embedded', runtime: 'sim', apiPort: 6443, portBlock: 20_000, layout }
  original = await createCluster(context, shape)
  await fillStore(original.paths.store, [['secrets/default/a', { data: 'kept' }]])
})
afterEach(() => {
  vi.unstubAllEnvs()
  rmSync(context.home, { recursive: true })
})

const on = (cluster, path: string, node = 'cp-1') => join(cluster.paths.node(node), path)
const read = (path: string) => readFileSync(path, 'utf8')
const withState = (state: object) => ({ ...original, state: { ...original.state, ...state } })
const withProcesses = (running: string[], paused: string[] = [], cluster = original) => ({
  ...cluster,
  processes: { running: (name: string) => running.includes(name), isPaused: (name: string) => paused.includes(name) },
})

function save(cluster = original) {
  const plan = planSave(context, cluster, work)
  return plan.withParts(async ([part], needs) => ({ cluster: plan.cluster, part: part.name, snapshot: await buffer(part.open()), needs }))
}

/** The caller of `restoreFiles` creates the directory. */
function restore({ cluster, snapshot }, options = {}) {
  mkdirSync(join(context.home, 'clusters/copy'), { recursive: true, mode: 0o700 })
  const readParts = (names: string[], use) => Promise.all(names.map((name) => use(name, Readable.from([snapshot]))))
  const place = { name: 'copy', apiPort: 0, portBlock: 21_000, layout: { settings: cluster.settings } }
  return restoreFiles(context, { path: 'file', manifest: manifestOf(cluster), readParts }, { ...place, ...work, ...options })
}

async function keysIn({ paths }) {
  const store = await openEmbeddedStore({ dir: paths.store, clock })
  const { entries } = await store.range('/registry/')
  await store.close()
  return entries.map(({ key }) => key)
}

function filesIn(directory: string) {
  return readdirSync(directory, { recursive: true }).map((path) => join(directory, path))
}

describe('a copy', () => {
  it('has the data, the CAs, the nodes and the files of the original, and its own ports', async () => {
    const saved = await save()
    expect([invalidField(manifestOf(saved.cluster)), neededTrust(saved.cluster), saved.needs]).toEqual([undefined, [], []])
    expect(saved).toMatchObject({ part: 'store/snapshot.db', cluster: { wasStopped: true } })
    const copy = await restore(saved)

    const { state, paths } = openProcessCluster(context, 'copy')
    const { workers, controlPlanes, settings } = original.state
    expect([state.workers, state.settings, state.realNode, state.kwokNodes]).toEqual([workers, settings, undefined, undefined])
    expect(state.controlPlanes).toEqual(controlPlanes.map((node) => ({ ...node, ports: expect.anything() })))
    expect(state.controlPlanes.map(({ ports }) => ports.apiServer)).toEqual([21_020, 21_028])
    expect(await keysIn(copy)).toEqual(['/registry/secrets/default/a'])
    const names = ({ paths: { dir } }) => filesIn(dir).flatMap((path) => (path.includes('store') ? [] : relative(dir, path)))
    expect(names(copy).toSorted()).toEqual(names(original).toSorted())
    for (const path of ['pki/ca.key', 'pki/sa.key', 'nodes/cp-2/etc/kubernetes/pki/apiserver.key'])
      expect(read(join(paths.dir, path))).toBe(read(join(original.paths.dir, path)))
    const kubeconfigs = [paths.kubeconfig, on(copy, 'etc/kubernetes/admin.conf'), on(copy, 'etc/kubernetes/kubelet.conf', 'cp-2')]
    const servers = ['https://127.0.0.1:21000', 'https://127.0.0.1:21000', 'https://172.18.0.3:21028']
    expect(kubeconfigs.flatMap((path) => fieldValues(read(path), 'server'))).toEqual(servers)
    expect(read(on(copy, scheduler, 'cp-2'))).toContain('--secure-port=21032')
    expect(messages).toEqual(['Restored the cluster of 2027-01-01T00:00:00Z'])
  })

  it.runIf(isPosix)('can be read only by its owner, as can the snapshot on its way', async () => {
    const mode = (path: string) => statSync(path).mode & 0o777
    expect(await planSave(context, original, work).withParts(async () => mode(join(original.paths.dir, '.saving')))).toBe(0o700)
    const saved = await save()
    const { paths } = await restore(saved)
    const shared = filesIn(paths.dir).filter((path) => mode(path) & 0o077)
    expect([shared, mode(paths.store)]).toEqual([[], 0o700])

    await expect(restore({ ...saved, snapshot: Buffer.from('keys') })).rejects.toMatchObject({ code: 'SnapshotUnusable' })
    expect(mode(join(paths.dir, 'snapshot.db'))).toBe(0o600)
  })

  it("keeps the user's changes, and moves only the ports of the block in configuration files", async () => {
    const text = (...ports: number[]) => ports.map((port) => `port: ${port}\n`).join('')
    const [before, after] = [text(19_999, 20_000, 20_099, 20_100), text(19_999, 21_000, 21_099, 20_100)]
    const files = { [scheduler]: after, 'etc/a/b.json': after, 'etc/b.yml': after, 'etc/b.conf': after, 'etc/b.yaml.txt': before }
    for (const path of Object.keys(files)) writeFileAtomically(on(original, path), before)
    writeFileAtomically(on(original, egressConfigFile), 'has a path of this machine')
    const removed = ['etc/kubernetes/manifests/kube-apiserver.yaml', 'var/lib/kubelet/config.yaml']
    for (const path of removed) rmSync(on(original, path))

    const copy = await restore(await save())

    expect(Object.keys(files).map((path) => read(on(copy, path)))).toEqual(Object.values(files))
    expect([...removed, egressConfigFile].filter((path) => existsSync(on(copy, path)))).toEqual([])
  })

  it('keeps no server of the original in a kubeconfig, whatever ports the file claims', async () => {
    const servers = (...hosts: string[]) => hosts.map((host) => `https://${host}`)
    const clusters = servers('127.0.0.1:6443', '127.0.0.1:2320', '[::1]:2321/a', 'localhost:2322', 'a.invalid:2323').map((server) => ({
      cluster: { server },
    }))
    const { cluster, snapshot } = await save()
    const nodes = [{ ...cluster.nodes[0], files: [savedFile('etc/a.conf', JSON.stringify({ clusters }))] }]
    const copy = await restore({ snapshot, cluster: { ...cluster, portBlock: 2300, nodes } })
    expect(fieldValues(read(on(copy, 'etc/a.conf')), 'server')).toEqual(
      servers('127.0.0.1:21000', '127.0.0.1:21020', '[::1]:21021/a', 'localhost:21022', 'a.invalid:2323'),
    )
  })

  it('keeps the stopped workers and the killed kwok nodes', async () => {
    const kwok = (name: string) => ({ name, uid: name, address: '172.18.1.1' })
    const kwokNodes = [
      { ...kwok('dead'), state: 'killed' },
      { ...kwok('frozen'), state: 'paused' },
    ]
    const [first, second, third] = original.state.workers
    const cluster = withState({ kwokNodes, workers: [first, second, { ...third, stopped: true }] })
    setPausedWorkers(cluster, ['worker-2', 'frozen'])
    const powers = (...processes) => planSave(context, withProcesses(...processes, cluster), work).cluster.nodes.map(({ power }) => power)
    expect(powers([], [])).toEqual(['on', 'on', 'on', 'paused', 'off'])
    expect(powers(['cp-1'], []).slice(0, 2)).toEqual(['on', 'off'])
    expect(powers(['cp-1', 'cp-2'], ['cp-2']).slice(0, 2)).toEqual(['on', 'paused'])

    const saved = await save(withProcesses(['cp-1'], [], cluster))
    const { state } = await restore(saved)

    expect([saved.cluster.wasStopped, state.workers, state.kwokNodes]).toEqual([undefined, cluster.state.workers, kwokNodes.slice(0, 1)])
  })

  it('needs --trust if its store calls a host outside this machine', async () => {
    await fillStore(original.paths.store, [
      ['mutatingwebhookconfigurations/a', { webhooks: [{ clientConfig: { url: 'https://a.invalid' } }] }],
    ])
    const saved = await save()
    expect(saved.needs).toEqual(['call a webhook or an aggregated API at a.invalid'])
    await expect(restore(saved)).rejects.toMatchObject({ code: 'TrustRequired' })
    expect(await keysIn(await restore(saved, { trust: true }))).toHaveLength(2)
  })

  it('reports an interruption, a snapshot that it cannot write, and one of the other store', async () => {
    const saved = await save()
    await expect(restore({ ...saved, snapshot: etcdSnapshot() })).rejects.toThrow('cannot be restored to the embedded store')
    await expect(restore(saved, { name: 'missing' })).rejects.toMatchObject({ code: 'FileUnwritable' })
    await expect(restore(saved, { signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'Interrupted' })
  })
})

describe('saving', () => {
  it.each([{ realNode: { runtime: 'process' } }, { movedFrom: 22_000 }])('rejects a cluster with %j', (state) => {
    expect(() => planSave(context, withState(state), work)).toThrow(expect.objectContaining({ code: 'NotSupported' }))
  })

  it('removes its own snapshot after a failure, and first that of a killed command', async () => {
    const directory = join(original.paths.dir, '.saving')
    writeFileAtomically(join(directory, 'leftover'), '')
    const fail = () => Promise.reject(new Error(`has the leftover: ${existsSync(join(directory, 'leftover'))}`))
    await expect(planSave(context, original, work).withParts(fail)).rejects.toThrow('has the leftover: false')
    expect(existsSync(directory)).toBe(false)
  })

  it('fails instead of saving an empty store if the data file is missing', async () => {
    rmSync(original.paths.store, { recursive: true })
    await expect(save()).rejects.toThrow('data.mdb')
  })

  it("includes the writes that are only in a paused store's log", async () => {
    const store = await openEmbeddedStore({ dir: original.paths.store, clock })
    await store.commit({ key: '/registry/last', expect: 'any', value: Buffer.from('{}') })
    onTestFinished(() => store.close())
    const saved = await save(withProcesses(['store'], ['store']))
    expect(await keysIn(await restore(saved))).toContain('/registry/last')
  })

  it('asks a running store for its snapshot, because its files can change while they are copied', async () => {
    const dir = join(context.home, 'served')
    await fillStore(dir, [['served', {}]])
    mkdirSync(original.paths.run)
    const flags = processSpec(context, original, 'store').args.filter((arg) => arg.startsWith('--listen-'))
    const store = etcd.start([`--data-dir=${dir}`, ...flags], { clock, random: seededRandom(1), logger: silentLogger, resolvePath: String })
    await store.ready
    onTestFinished(() => store.stop())
    const saved = await save(withProcesses(['store']))
    expect(messages).toEqual([])
    expect(await keysIn(await restore(saved))).toEqual(['/registry/served'])
  })

  it("records etcd's version, and never takes the files of the embedded store for its data", async () => {
    const plan = planSave(context, withState({ store: 'external', etcdVersion: { minor: 5 } }), work)
    expect(plan.cluster).toMatchObject({ store: 'external', etcdMinor: 5 })
    await expect(plan.withParts(async () => undefined)).rejects.toThrow(/etcd/)
  })
})

describe.runIf(isPosix)('a copy with etcd', () => {
  /** The restore tool fails with its arguments, because real members would take seconds. */
  async function restoreOnEtcd(store: string, etcdMinor: number) {
    const script = 'case $1 in *version) echo "etcd Version: 3.5.1" ;; *) echo "Error: $*" >&2; exit 1 ;; esac'
    for (const name of ['etcd', 'etcdutl']) writeFileSync(join(context.home, name), `#!/bin/sh\n${script}\n`, { mode: 0o700 })
    vi.stubEnv('QUORATE_ETCD', join(context.home, 'etcd'))
    const { cluster } = await save()
    const nodes = cluster.nodes.slice(0, 2).map((node) => ({ ...node, generated: ['etc/kubernetes/manifests/etcd.yaml'] }))
    return restore({ cluster: { ...cluster, store, etcdMinor, nodes }, snapshot: etcdSnapshot() }, { trust: true })
  }
  const hasFile = (path: string) => existsSync(join(context.home, 'clusters/copy/nodes', path))

  it('gets stacked members on its own ports', async () => {
    await expect(restoreOnEtcd('stacked', 5)).rejects.toThrow('--initial-cluster=cp-1=https://127.0.0.1:21026,cp-2=https://127.0.0.1:21034')
    expect(read(join(context.home, 'clusters/copy/nodes/cp-2/etc/kubernetes/manifests/etcd.yaml'))).toContain('127.0.0.1:21034')
  })

  it('gets external members with new certificates', async () => {
    await expect(restoreOnEtcd('external', 4)).rejects.toThrow('--name=etcd-1')
    expect(['etcd-3/etc/kubernetes/pki/etcd/peer.key', 'cp-1/etc/kubernetes/manifests/etcd.yaml'].map(hasFile)).toEqual([true, false])
  })

  it('rejects an older etcd than the one that wrote the data', async () => {
    await expect(restoreOnEtcd('stacked', 6)).rejects.toMatchObject({ code: 'EtcdUnusable' })
  })
})

it.each([
  [{}, true],
  [{ trust: true }, false],
  [{ trust: true, layout: { settings: { copy: { hasNodes: false } } } }, true],
])('after a restore with %j, the nodes distrust the caBundles: %s', async (options, isUntrusted) => {
  await restore(await save(), options)
  const cluster = openProcessCluster(context, 'copy')
  prepareProcess(context, cluster, 'cp-1')
  expect(JSON.parse(read(on(cluster, 'machine.json'))).localPorts).toMatchObject({ isUntrusted })
})
