import { once } from 'node:events'
import fs, { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { freePorts } from '../../base/testdata/free-ports.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { etcdFlags } from '../../manifests/etcd.js'
import { deferredMembers } from '../../storage/etcd/deferred/deferred-store.js'
import { MemberClient } from '../../storage/etcd/member-client.js'
import { etcdMissing } from '../../storage/etcd/testdata/etcd-process.js'
import { openStore } from '../../storage/open-store.js'
import { storeContract } from '../../storage/store.contract.js'
import { deferredEtcd } from './deferred.js'

const clock = realClock()
const deps = { clock, resolvePath: (path) => path }
const bytes = (text) => new TextEncoder().encode(text)
const walFile = 'member/wal/0000000000000000-0000000000000000.wal'

afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

async function newMember() {
  const dataDir = scratchDirectory()
  const ports = await freePorts(3)
  const [client, peer, metrics] = ports.map((port) => `http://127.0.0.1:${port}`)
  const args = [
    ...['--name=one', `--data-dir=${dataDir}`, `--initial-cluster=one=${peer}`, '--logger=zap', '--election-timeout=500'],
    ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`, `--listen-metrics-urls=${metrics}`],
    ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`],
  ]
  let output = ''
  const start = (etcd, more = []) => {
    const running = deferredEtcd(deps, etcd).start([...args, ...more], (_stream, text) => void (output += text))
    onTestFinished(async () => {
      running.kill()
      await running.exited
    })
    return running
  }
  const open = async () => {
    const store = await openStore({
      servers: [client],
      tls: {},
      prefix: '/registry',
      compactionIntervalMs: 0,
      logger: silentLogger,
      ...deps,
    })
    onTestFinished(() => store.close())
    return store
  }
  const hasEtcdRun = () => existsSync(join(dataDir, 'member/snap/db'))
  return { dataDir, ports, client, peer, metrics, start, open, hasEtcdRun, output: () => output }
}

/** Stands in for etcd's process. */
function fakeEtcd() {
  const starts = []
  const start = (args, write) => {
    let exit
    const exited = new Promise((resolve) => (exit = resolve))
    starts.push({ args, exit, write })
    return {
      ready: Promise.resolve(),
      exited,
      stop: () => exit({ code: 15 }),
      kill: () => exit({ code: 9 }),
      usage: () => ({ memoryBytes: 7 }),
    }
  }
  return { command: 'etcd', start, starts }
}

const put = (store, key, value, lease) => store.commit({ key, expect: 'any', value: bytes(value), lease })
const plain = ({ entries, revision }) => ({ revision, entries: entries.map((entry) => ({ ...entry, value: Buffer.from(entry.value) })) })

/** Returns the ID of a lease that is still active. */
async function writeHistory(store) {
  const [kept, revoked, empty] = await Promise.all([600, 600, 600].map((ttl) => store.grantLease(ttl)))
  // Values of each length cover every padding, and concurrent writes share a batch.
  await Promise.all(Array.from({ length: 20 }, (_, at) => put(store, `/k/${at}`, 'x'.repeat(at))))
  await put(store, '/k/1', 'again')
  await put(store, '/k/ключ', 'значение', kept)
  await store.commit({ key: '/k/2', expect: 'any' })
  await store.commit({ key: '/k/3', expect: 'absent', value: bytes('rejected') })
  await Promise.all([put(store, '/k/a', 'a', revoked), put(store, '/k/b', 'b', revoked), store.revokeLease(revoked)])
  await store.revokeLease(empty)
  await store.compact(5)
  await put(store, '/k/2', 'created again')
  return kept
}

describe.skipIf(process.platform === 'win32')('the etcd of a compact node', { timeout: 120_000 }, () => {
  storeContract('before etcd starts', async () => {
    const member = await newMember()
    await member.start(fakeEtcd()).ready
    return { store: await member.open(), elapse: (ms) => clock.sleep(ms), end: async () => undefined }
  })

  it.each([4, 5, 6])('is deferred with the flags that init writes for etcd 3.%d', async (minor) => {
    const { dataDir, client, peer, ports } = await newMember()
    const options = { name: 'one', clientUrl: client, peerUrl: peer, metricsPort: ports[2], pki: '/pki', dataDir, storesJson: true }
    const flags = etcdFlags({ ...options, version: { minor }, initialCluster: [options], initialClusterToken: 'quorate' })
    const etcd = fakeEtcd()
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`)
    const running = deferredEtcd(deps, etcd).start(args, () => true)
    await running.ready
    expect(running.usage().memoryBytes).toBe(0)
    running.stop()
    expect(await running.exited).toEqual({ code: 0 })
    expect(etcd.starts).toEqual([])
    expect(deferredMembers.has(client)).toBe(false)
    expect(statSync(join(dataDir, walFile)).mode & 0o777).toBe(0o600)
  })

  it.each([
    '--quota-backend-bytes=1000',
    '--max-request-bytes=1000',
    '--initial-cluster-state=existing',
    '--initial-cluster=one=http://127.0.0.1:1,two=http://127.0.0.1:2',
    '--listen-client-urls=unix://etcd:0',
    '--listen-metrics-urls=http://[:1',
    '--data-dir=relative',
    'word',
  ])('starts at once with %s', async (flag) => {
    const [member, etcd] = [await newMember(), fakeEtcd()]
    member.start(etcd, [flag])
    expect(etcd.starts).toHaveLength(1)
    expect(existsSync(join(member.dataDir, 'member'))).toBe(false)
  })

  it('starts at once if it has data, or a setting in its environment', async () => {
    const [withData, withVariable, etcd] = [await newMember(), await newMember(), fakeEtcd()]
    mkdirSync(join(withData.dataDir, 'member'))
    withData.start(etcd)
    vi.stubEnv('ETCD_QUOTA_BACKEND_BYTES', '1000')
    withVariable.start(etcd)
    expect(etcd.starts).toHaveLength(2)
    expect(existsSync(join(withData.dataDir, walFile))).toBe(false)
  })

  it('starts if another program has one of its ports, and then has the exit of etcd', async () => {
    const [member, etcd] = [await newMember(), fakeEtcd()]
    const other = createServer().listen(member.ports[1], '127.0.0.1')
    onTestFinished(() => void other.close())
    await once(other, 'listening')
    const running = member.start(etcd)
    await vi.waitFor(() => expect(etcd.starts).toHaveLength(1))
    expect(member.output()).toContain('EADDRINUSE')
    expect(running.usage().memoryBytes).toBe(7)
    running.stop()
    expect(await running.exited).toEqual({ code: 15 })
  })

  it("does not start for the kubelet's probes or a check of its port", async () => {
    const [member, etcd] = [await newMember(), fakeEtcd()]
    const running = member.start(etcd)
    await running.ready
    expect((await fetch(`${member.metrics}/livez`, { headers: { 'user-agent': 'kube-probe/1.38' } })).status).toBe(200)
    await once(connect(member.ports[0], '127.0.0.1').end().resume(), 'close')
    await put(await member.open(), '/k', 'v')
    running.kill()
    expect(await running.exited).toEqual({ code: 137 })
    expect(etcd.starts).toEqual([])
  })

  it('fails the write and exits if the disk is full', async () => {
    const [member, etcd] = [await newMember(), fakeEtcd()]
    const running = member.start(etcd)
    const store = await member.open()
    const write = vi.spyOn(fs, 'writeSync').mockImplementation(() => {
      throw Object.assign(new Error('no space'), { code: 'ENOSPC' })
    })
    syncBuiltinESMExports()
    onTestFinished(syncBuiltinESMExports)
    await expect(put(store, '/k', 'v')).rejects.toMatchObject({ unknownOutcome: true })
    write.mockRestore()
    expect(await running.exited).toEqual({ code: 1, message: expect.stringContaining('no space left on device') })
    expect(member.output()).toContain('no space left on device')
    expect(etcd.starts).toEqual([])
  })

  describe.skipIf(etcdMissing)('with a real etcd', () => {
    it('has the same data, revisions and leases after a client has connected', async () => {
      const member = await newMember()
      await member.start().ready
      const store = await member.open()
      const lease = await writeHistory(store)
      const before = await Promise.all([undefined, 10].map((at) => store.range('/k/', { at })))
      expect(member.hasEtcdRun()).toBe(false)

      const client = new MemberClient({ url: member.client, clock, timeoutMs: 60_000 })
      onTestFinished(() => client.close())
      expect(await client.status()).toMatchObject({ revision: before[0].revision })
      expect(await client.members()).toMatchObject([{ name: 'one', peerUrls: [member.peer] }])
      expect(member.output()).toContain('Starting etcd, because 127.0.0.1 has connected to it.')
      const after = await Promise.all([undefined, 10].map((at) => store.range('/k/', { at })))
      expect(after.map(plain)).toEqual(before.map(plain))
      await store.revokeLease(lease)
      expect(await store.get('/k/ключ')).toBeUndefined()
    })

    it.each([[[]], [['--initial-cluster-token=other']]])('has the IDs that etcd chooses with %j', async (flags) => {
      const member = await newMember()
      const idsWith = async (more) => {
        const running = member.start(undefined, [...flags, ...more])
        const client = new MemberClient({ url: member.client, clock })
        const { memberId, clusterId } = await vi.waitFor(() => client.status(), 60_000)
        client.close()
        running.kill()
        await running.exited
        rmSync(join(member.dataDir, 'member'), { recursive: true })
        return { memberId, clusterId }
      }
      const deferred = await idsWith([])
      expect(member.output()).toContain('Starting etcd')
      expect(await idsWith(['--log-level=error'])).toEqual(deferred)
    })

    it('fails no write, and repeats or skips no event, while etcd starts', async () => {
      const member = await newMember()
      await member.start().ready
      const store = await member.open()
      const end = new AbortController()
      const [seen, written] = [[], []]
      const watching = (async () => {
        for await (const { events } of store.watch('/k/', { from: 1, signal: end.signal }))
          seen.push(...events.map((each) => each.revision))
      })()
      let scrape
      const write = async (writer) => {
        for (let count = 0; count < 40; count++) {
          written.push((await put(store, `/k/${writer}`, String(count))).revision)
          if (count === 10) scrape ??= fetch(`${member.metrics}/metrics`).then((response) => response.text())
        }
      }
      await Promise.all([1, 2, 3, 4].map(write))
      expect(await scrape).toContain('etcd_server_has_leader 1')
      await write(5)
      await vi.waitFor(() => expect(seen).toHaveLength(200))
      expect(seen).toEqual(written.toSorted((a, b) => a - b))
      end.abort()
      await watching
    })

    it('delivers the progress that a reader requested while etcd started', async () => {
      const member = await newMember()
      await member.start().ready
      const store = await member.open()
      const { revision } = await put(store, '/other', 'v')
      const end = new AbortController()
      onTestFinished(() => end.abort())
      await deferredMembers.get(member.client).start('of a test')
      const batches = store.watch('/k/', { from: revision, signal: end.signal })[Symbol.asyncIterator]()
      expect((await batches.next()).value).toMatchObject({ events: [] })
    })

    it.each([
      ['complete', () => undefined],
      ['followed by a torn write', tearNextWrite],
    ])('runs on the log after a crash, if that is %s', async (_, damage) => {
      const member = await newMember()
      const first = member.start()
      const store = await member.open()
      await writeHistory(store)
      const before = await store.range('/k/')
      const size = await store.sizeBytes()
      first.kill()
      await first.exited
      damage(join(member.dataDir, walFile), size)
      member.start()
      await vi.waitFor(() => store.ping(), 60_000)
      expect(plain(await store.range('/k/'))).toEqual(plain(before))
    })

    it('lets etcd decide on a large value', async () => {
      const member = await newMember()
      await member.start().ready
      const store = await member.open()
      await put(store, '/k/1', 'x'.repeat(2 ** 20))
      expect(member.hasEtcdRun()).toBe(false)
      await expect(put(store, '/k/2', 'x'.repeat(1.6 * 2 ** 20))).rejects.toMatchObject({ code: 'RequestTooLarge' })
      expect(await put(store, '/k/3', 'x'.repeat(1.2 * 2 ** 20))).toMatchObject({ ok: true, revision: 3 })
    })

    it('tells the API server whether its limit was raised', async () => {
      const member = await newMember()
      await member.start(undefined, ['--max-request-bytes=8400000']).ready
      const store = await member.open()
      expect(store.limitsSize).toBe(true)
      expect(await store.isRaisedForJson()).toBe(true)
    })

    it('starts when the log is long', async () => {
      const member = await newMember()
      await member.start().ready
      const store = await member.open()
      for (let count = 0; count < 15; count++) await put(store, '/k', 'x'.repeat(2 ** 20))
      expect(member.output()).not.toContain('Starting etcd')
      await put(store, '/k', 'x'.repeat(2 ** 20))
      expect(await store.get('/k')).toMatchObject({ version: 16 })
      expect(member.output()).toContain('Starting etcd, because the log has reached 16 MiB.')
    })
  })
})

/** Writes the first half of a frame at the log's end. */
function tearNextWrite(path, end) {
  const log = readFileSync(path)
  log.writeUInt32LE(4096, end)
  log.fill(0x5a, end + 8, end + 2048)
  writeFileSync(path, log)
}
