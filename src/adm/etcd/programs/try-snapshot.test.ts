import { createHash } from 'node:crypto'
import { existsSync, readdirSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { isWindows } from '../../../base/testdata/windows.js'
import { open, snapshotBytes } from '../../../storage/embedded/testdata/stores.js'
import { clock, etcdSnapshot, isRunning, script, standIns, storeWith } from './testdata/stand-ins.js'
import { trialBytes, trySnapshot } from './try-snapshot.js'

afterEach(() => vi.unstubAllEnvs())

const cluster = { '/registry/namespaces/kube-system': 'k8s', '/registry/secrets/a/b': 'k8s:enc:aescbc:v1:key:x' }
const contents = { revision: 3, keys: 2, encryptedKeys: 1, objects: { namespaces: 1, secrets: 1, pods: 0 } }

function setUp(file = etcdSnapshot()) {
  const programs = standIns()
  const temporary = scratchDirectory()
  vi.stubEnv('TMPDIR', temporary)
  const interrupted = new AbortController()
  const options = { file, checkDigest: true, etcd: programs.etcd, clock, signal: interrupted.signal }
  return { ...programs, options, interrupt: () => interrupted.abort(), left: () => readdirSync(temporary) }
}

async function embeddedSnapshot(values: Record<string, string>): Promise<string> {
  const store = await storeWith(values, await open(scratchDirectory()))
  const bytes = await snapshotBytes(store)
  await store.close()
  return join(scratchDirectory({ db: Buffer.concat([bytes, createHash('sha256').update(bytes).digest()]) }), 'db')
}

it("needs room for two copies of a snapshot, and for etcd's log", () => {
  expect(trialBytes(2 ** 30)).toBe(2 ** 31 + 192 * 2 ** 20)
})

describe.skipIf(isWindows)('testing a snapshot of etcd', () => {
  it('restores it as a cluster of one on loopback, reads it and cleans up', async () => {
    const { options, serve, toolCalls, left } = setUp()
    const [{ pid, flags }, tried] = await Promise.all([serve(await storeWith(cluster)), trySnapshot({ ...options, store: 'etcd' })])
    expect(tried).toMatchObject({ ...contents, store: 'etcd', etcdVersion: expect.stringMatching(/^3\./) })
    expect(toolCalls()).toMatchObject([{ 'initial-cluster': 'test=https://127.0.0.1:1', 'data-dir': flags['data-dir'] }])
    expect(flags).not.toHaveProperty('force-new-cluster')
    expect([isRunning(pid), left()]).toEqual([false, []])
  })

  it('fails if etcd does not start it', async () => {
    const { options, etcd, left } = setUp()
    script(etcd, 'exit 1')
    await expect(trySnapshot(options)).rejects.toMatchObject({ code: 'RestoreFailed' })
    expect(left()).toEqual([])
  })

  it.each([
    [{ store: 'embedded' as const }, 'SnapshotUnusable'],
    [{ etcd: '/missing/etcd' }, 'EtcdMissing'],
  ])('fails with %j', async (changes, code) => {
    await expect(trySnapshot({ ...setUp().options, ...changes })).rejects.toMatchObject({ code })
  })

  it.each([
    [32, 'EtcdMissing'],
    [33, 'SnapshotUnusable'],
  ])('without its last %i bytes and the checksum test, gets as far as %s', async (bytes, code) => {
    const { options } = setUp()
    truncateSync(options.file, statSync(options.file).size - bytes)
    await expect(trySnapshot({ ...options, checkDigest: false, etcd: '/missing/etcd' })).rejects.toMatchObject({ code })
  })

  it('stops etcd and cleans up when it is interrupted', async () => {
    const { options, started, interrupt, left } = setUp()
    const outcome = trySnapshot(options).catch(({ code }) => code)
    const { pid } = await started()
    interrupt()
    expect([await outcome, isRunning(pid), left()]).toEqual(['Interrupted', false, []])
  })

  it('stops the restore tool when it is interrupted', async () => {
    const { options, restoreTool, interrupt, left } = setUp()
    script(restoreTool, '[ "$1" = version ] && echo "version: 3.7" && exit; touch "$0.started"; exec sleep 600')
    const outcome = trySnapshot(options).catch(({ code }) => code)
    await vi.waitUntil(() => existsSync(`${restoreTool}.started`), { interval: 5, timeout: 10_000 })
    interrupt()
    expect([await outcome, left()]).toEqual(['Interrupted', []])
  })
})

describe.skipIf(isWindows)('testing a snapshot of the embedded store', () => {
  it('needs no etcd', async () => {
    const { options, left } = setUp(await embeddedSnapshot(cluster))
    expect(await trySnapshot({ ...options, etcd: '/missing/etcd' })).toMatchObject({ ...contents, store: 'embedded' })
    expect(left()).toEqual([])
  })

  it('fails without a checksum, unless that check is skipped', async () => {
    const { options } = setUp(await embeddedSnapshot(cluster))
    truncateSync(options.file, statSync(options.file).size - 32)
    await expect(trySnapshot(options)).rejects.toMatchObject({ code: 'SnapshotUnusable' })
    expect(await trySnapshot({ ...options, checkDigest: false })).toMatchObject(contents)
  })

  it('fails if it holds no cluster', async () => {
    const { options } = setUp(await embeddedSnapshot({ '/other': '' }))
    const error = { code: 'SnapshotUnusable', message: expect.stringContaining('no Kubernetes cluster') }
    await expect(trySnapshot(options)).rejects.toMatchObject(error)
  })
})
