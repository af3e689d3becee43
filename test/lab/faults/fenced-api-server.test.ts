/** API servers on real etcd members, one of which is restored. These tests need no lab, but take too long for CI. */
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { scaled } from '../../../src/base/timeout-scale.js'
import { etcdMissing } from '../../../src/storage/etcd/testdata/etcd-process.js'
import { etcdHosts, kill } from '../../support/etcd-hosts.js'

const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 60_000, interval: 200 })
const fenced = /^500 \[-\]fence failed/

async function savedCluster(...endpoints: number[]) {
  const etcd = await etcdHosts()
  const api = await etcd.apiServer(...endpoints)
  await eventually(api.readyz).toBe('200 ok')
  for (const host of [0, 1, 2]) await etcd.query(host, (client) => client.prove())
  await etcd.save()
  const untilStored = () => eventually(async () => (await etcd.query(0, (client) => client.view())).replacement).toBeDefined()
  return { etcd, api, untilStored }
}

describe.skipIf(etcdMissing)(`fencing (skipped: ${etcdMissing ?? 'no'})`, { timeout: 300_000 }, () => {
  it('fences a running server, ends its watches, and keeps it fenced while the successor is down', async () => {
    const { etcd, api, untilStored } = await savedCluster(0)
    const watch = text(await api.open('/api/v1/namespaces?watch=true'))
    await etcd.restore(2)
    await eventually(api.readyz).toMatch(fenced)
    await watch
    const advice = `quorate etcd rejoin --endpoints ${etcd.url(2)}`
    for (const response of [await api.write('lost'), await api.readCache()]) expect(response).toMatch(new RegExp(`^503 .*${advice}`, 's'))
    expect(api.log()).toContain(advice)
    expect(await api.call('/livez')).toBe('200 ok')
    expect((await api.open('/version')).resume().headers.connection).toBe('close')

    await untilStored()
    await kill(api.child, ...etcd.members)
    for (const host of [0, 1]) etcd.start(host)
    await eventually((await etcd.apiServer(1)).readyz).toContain(advice)
  })

  it('rejects the requests that were waiting for a frozen server', async () => {
    const { etcd, api } = await savedCluster(0)
    await Promise.all([api.write('before'), api.readCache(), api.readyz()])
    api.child.kill('SIGSTOP')
    const waiting = [api.write('lost'), api.readCache(), api.readyz()]
    // A shorter freeze counts as ordinary delay.
    await Promise.all([etcd.restore(2), setTimeout(scaled(3_500))])
    api.child.kill('SIGCONT')
    for (const response of await Promise.all(waiting)) expect(response).toMatch(/^50[03] .*is fenced/s)
  })

  it('starts beside a member that hangs or has another CA, and never becomes ready beside a successor', async () => {
    const { etcd, api, untilStored } = await savedCluster(0)
    await kill(api.child)
    await etcd.restore(2)
    await etcd.record(2)
    const expectOrdinaryStart = async () => {
      const server = await etcd.apiServer(0)
      await eventually(server.readyz).toBe('200 ok')
      expect(await server.write('kept')).toMatch(/^201/)
      await kill(server.child, etcd.members[2])
    }
    etcd.members[2].kill('SIGSTOP')
    await expectOrdinaryStart()
    etcd.start(2, 'other')
    await eventually(() => etcd.query(2, (client) => client.prove().catch(String))).toMatch(/certificate/)
    await expectOrdinaryStart()

    etcd.start(2)
    await etcd.query(2, (client) => client.prove())
    const late = await etcd.apiServer(0)
    const responses: string[] = []
    await eventually(async () => responses[responses.push(await late.write('lost'), await late.readyz()) - 1]).toMatch(fenced)
    expect(responses.filter((response) => response.startsWith('2'))).toEqual([])
    await untilStored()
  })

  it('follows a restore of external etcd, and never returns to the old members', async () => {
    const { etcd, api, untilStored } = await savedCluster(0, 1, 2)
    expect(await api.write('discarded')).toMatch(/^201/)
    await eventually(api.readCache).toContain('discarded')
    await kill(...etcd.members)
    await etcd.restore(2)
    await eventually(() => api.write('restored')).toMatch(/^201/)
    await eventually(api.readCache).toMatch(/^200 (?!.*discarded).*restored/s)

    for (const host of [0, 1]) etcd.start(host)
    const second = await etcd.apiServer(0, 1, 2)
    await eventually(second.readyz).toBe('200 ok')
    expect(await second.readCache()).toContain('restored')
    await untilStored()
    await kill(etcd.members[2], second.child)
    const third = await etcd.apiServer(0, 1, 2)
    expect(await api.write('lost')).toMatch(/^50/)
    await eventually(third.readyz).toMatch(fenced)
    etcd.start(2)
    for (const server of [api, third]) {
      await eventually(server.readyz).toBe('200 ok')
      await eventually(server.readCache).toMatch(/^200 (?!.*discarded).*restored/s)
    }
  })

  it('fences the first of two recoveries, although the clock of the second is behind', async () => {
    const { etcd, api } = await savedCluster(0)
    await kill(...etcd.members)
    await etcd.restore(0)
    await etcd.record(0)
    await eventually(() => api.write('first')).toMatch(/^201/)
    await etcd.restore(2)
    await etcd.record(2, { timeMs: 0, seen: [0] })
    await eventually(api.readyz).toMatch(fenced)
    await eventually((await etcd.apiServer(2)).readyz).toBe('200 ok')
  })
})
