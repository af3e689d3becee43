import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { silentLogger } from '../../base/logger.js'
import { TcpProxy } from '../../base/testdata/tcp-proxy.js'
import { type CommitResult, type Store, StoreUnavailableError } from '../store.js'
import { openEtcdStore } from './etcd.js'
import { MemberClient } from './member-client.js'
import { type EtcdCluster, etcdMissing, startEtcd } from './testdata/etcd-process.js'

const clock = realClock()
const value = (text: string) => new TextEncoder().encode(text)

describe.skipIf(etcdMissing)(`etcd that loses members${etcdMissing ? ` (${etcdMissing})` : ''}`, () => {
  let cluster: EtcdCluster
  let store: Store
  const start = async () => {
    cluster = await startEtcd(3)
    store = openEtcdStore({ endpoints: cluster.endpoints, clock, logger: silentLogger })
    await store.ping()
  }
  afterEach(async () => {
    await store.close()
    await cluster.end()
  })

  /** Retries a create until the key exists, and returns the elapsed time. */
  const writeWithin = async (key: string, limitMs: number): Promise<number> => {
    const startedAtMs = clock.monotonic()
    for (;;) {
      try {
        const result = await store.commit({ key, expect: 'absent', value: value(key) })
        if (result.ok || result.current) return clock.monotonic() - startedAtMs
      } catch (error) {
        if (!(error instanceof StoreUnavailableError) || clock.monotonic() - startedAtMs > limitMs) throw error
      }
    }
  }

  it.each([
    ['killed', 'SIGKILL'],
    ['stopped, as if it hung', 'SIGSTOP'],
  ] as const)('fails over within seconds, without missing watch events, when its member is %s', async (_, signal) => {
    await start()
    const { revision } = await store.commit({ key: '/t/0', expect: 'absent', value: value('0') })
    const seen: string[] = []
    const aborted = new AbortController()
    const watching = (async () => {
      for await (const { events } of store.watch('/t/', { from: revision, signal: aborted.signal })) seen.push(...events.map((e) => e.key))
    })()
    await cluster.signal(0, signal)
    expect(await writeWithin('/t/1', 10_000)).toBeLessThan(8_000)
    const written = ['/t/0', '/t/1']
    for (let i = 2; i < 20; i++) {
      await writeWithin(`/t/${i}`, 5_000)
      written.push(`/t/${i}`)
    }
    const deadline = clock.monotonic() + 10_000
    while (seen.length < 20 && clock.monotonic() < deadline) await clock.sleep(20)
    expect(seen).toEqual(written)
    aborted.abort()
    await watching
    if (signal === 'SIGSTOP') await cluster.signal(0, 'SIGCONT')
  })

  it.each(['SIGKILL', 'SIGSTOP'] as const)(
    'applies and acknowledges each create in flight exactly once when the leader gets %s',
    async (signal) => {
      await start()
      // The store connects to the first member, so make another member the leader.
      const member = new MemberClient({ url: cluster.endpoints[0] ?? '', clock })
      const [known, { leaderId, memberId }] = [await member.members(), await member.status()]
      const nextId = leaderId === memberId ? (known.find(({ id }) => id !== memberId)?.id ?? '') : leaderId
      if (nextId !== leaderId) await member.moveLeader(nextId)
      member.close()
      const leader = Number(known.find(({ id }) => id === nextId)?.name.slice(1))
      const results: Promise<CommitResult>[] = []
      const create = () => results.push(store.commit({ key: `/c/${results.length}`, expect: 'absent', value: value(`${results.length}`) }))
      for (let i = 0; i < 100; i++) create()
      await cluster.signal(leader, signal)
      for (let i = 0; i < 100; i++) create()
      for (const result of await Promise.all(results)) expect(result).toMatchObject({ ok: true })
      expect((await store.range('/c/')).entries.filter(({ version }) => version !== 1)).toEqual([])
    },
    60_000,
  )

  it('leaves an endpoint that stalls, without failing a write or missing a watch event', async () => {
    // Two routes to one member cannot cause an election, which would be another reason to switch.
    cluster = await startEtcd(1)
    const [direct = ''] = cluster.endpoints
    store = openEtcdStore({ endpoints: [direct], clock, logger: silentLogger })
    await store.ping()
    await store.close()
    const proxy = await TcpProxy.start(Number(new URL(direct).port))
    const ended = new AbortController()
    onTestFinished(() => {
      ended.abort()
      return proxy.close()
    })
    const warn = vi.fn()
    store = openEtcdStore({ endpoints: [proxy.url, direct], clock, logger: { ...silentLogger, warn } })
    const seen: string[] = []
    const watching = (async () => {
      for await (const { events } of store.watch('/s/', { from: 1, signal: ended.signal })) seen.push(...events.map(({ key }) => key))
    })()
    const written: string[] = []
    const write = async () => {
      const key = `/s/${written.length}`
      written.push(key)
      // An unconditional write is never resent, so it fails if its connection is dropped.
      expect(await store.commit({ key, expect: 'any', value: value(key) })).toMatchObject({ ok: true })
      expect(await store.get(key)).toMatchObject({ version: 1 })
    }

    while (warn.mock.calls.length === 0) {
      proxy.freeze()
      await Promise.all([write(), clock.sleep(700).then(() => proxy.heal())])
    }
    proxy.freeze()
    await write()

    await expect.poll(() => seen).toEqual(written)
    expect(warn.mock.calls).toEqual([['The etcd member is much slower than its peers', { endpoint: proxy.url, next: direct }]])
    ended.abort()
    await watching
  }, 90_000)

  it('reports a lost quorum in time, recovers, and keeps all acknowledged writes', async () => {
    await start()
    const acknowledged: string[] = []
    const writers = new AbortController()
    let key = 0
    // A watch must also survive the outage and receive the later events.
    let healed = false
    const watching = new AbortController()
    const watch = (async () => {
      for await (const { events } of store.watch('/q/healed', { from: 1, signal: watching.signal })) healed ||= events.length > 0
    })()
    const writing = Array.from({ length: 8 }, async () => {
      while (!writers.signal.aborted) {
        const own = `/q/${key++}`
        try {
          const result = await store.commit({ key: own, expect: 'absent', value: value(own) })
          if (result.ok) acknowledged.push(own)
        } catch {
          await clock.sleep(20)
        }
      }
    })
    await clock.sleep(300)
    await cluster.signal(0, 'SIGKILL')
    await cluster.signal(1, 'SIGKILL')
    writers.abort()
    await Promise.all(writing)
    const startedAtMs = clock.monotonic()
    const failure = store.commit({ key: '/q/lost', expect: 'absent', value: value('x') })
    await expect(failure).rejects.toBeInstanceOf(StoreUnavailableError)
    await expect(store.ping()).rejects.toMatchObject({ message: expect.stringMatching(/^etcd is unavailable: /) })
    expect(clock.monotonic() - startedAtMs).toBeLessThan(20_000)
    cluster.start(0)
    cluster.start(1)
    await writeWithin('/q/healed', 15_000)
    const deadline = clock.monotonic() + 5_000
    while (!healed && clock.monotonic() < deadline) await clock.sleep(20)
    expect(healed).toBe(true)
    watching.abort()
    await watch
    const kept = new Set((await store.range('/q/')).entries.map((entry) => entry.key))
    expect(acknowledged.length).toBeGreaterThan(0)
    expect(acknowledged.filter((each) => !kept.has(each))).toEqual([])
  }, 60_000)
})
