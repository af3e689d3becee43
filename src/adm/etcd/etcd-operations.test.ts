/** Tests the operations of `quorate etcd` on real members, including the loss of one member and then two. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { Channel } from '../../base/node/grpc/channel.js'
import { freePort } from '../../base/testdata/free-ports.js'
import { alarmRequest, methods, putRequest } from '../../storage/etcd/rpc.js'
import { readSnapshot } from '../../storage/etcd/snapshot/snapshot-file.js'
import { type EtcdCluster, etcdMissing, startEtcd } from '../../storage/etcd/testdata/etcd-process.js'
import { currentState, quorumText, surveyCluster } from './cluster-state.js'
import { changeMembers, defragment, disarm, findMember, moveLeader } from './operations.js'
import { saveSnapshot } from './save.js'
import type { SurveyOptions } from './survey.js'

describe.skipIf(etcdMissing !== undefined)(`an etcd cluster of three${etcdMissing ? ` (${etcdMissing})` : ''}`, () => {
  let cluster: EtcdCluster
  let options: SurveyOptions
  const dir = mkdtempSync(join(tmpdir(), 'quorate-etcd-ops-'))
  const state = () => surveyCluster(options)
  const healthy = (count: number) =>
    vi.waitFor(async () => expect((await state()).quorum.healthy).toBe(count), { timeout: 20_000, interval: 100 })

  beforeAll(async () => {
    cluster = await startEtcd(3)
    options = { access: { endpoints: cluster.endpoints }, clock: realClock(), timeoutMs: 2_000 }
    await healthy(3)
  }, 30_000)
  afterAll(async () => {
    await cluster?.end()
    rmSync(dir, { recursive: true })
  })

  it('reports the leader, the quota of each member and the failure margin', async () => {
    const { members, quorum, leader, alarms } = await state()
    expect(quorum).toEqual({ voters: 3, needed: 2, healthy: 3, margin: 1 })
    expect(members.map(({ role }) => role).toSorted()).toEqual(['follower', 'follower', 'leader'])
    expect(members.find(({ role }) => role === 'leader')?.name).toBe(leader)
    // etcd's own default is 2 GiB.
    for (const each of members) expect(each).toMatchObject({ quotaBytes: 2 * 2 ** 30, healthy: true })
    expect(alarms).toEqual([])
  })

  it('reports a split only if an endpoint belongs to another cluster', async ({ onTestFinished }) => {
    const other = await startEtcd(1)
    onTestFinished(() => other.end())
    const withEndpoint = (url: string) => surveyCluster({ ...options, access: { endpoints: [...cluster.endpoints, url] } })
    expect((await withEndpoint(`${cluster.endpoints[0]}/`)).split).toBeUndefined()
    const split = async () => expect(quorumText(await withEndpoint(other.endpoints[0]))).toContain('split into 2 clusters')
    await vi.waitFor(split, { timeout: 20_000 })
  }, 40_000)

  it('transfers leadership to the named member, or to any follower by default', async () => {
    const { from, to } = await moveLeader(undefined, options)
    expect(to).not.toBe(from)
    await vi.waitFor(async () => expect((await state()).leader).toBe(to))
    await moveLeader(from, options)
    await vi.waitFor(async () => expect((await state()).leader).toBe(from))
    await expect(moveLeader('m9', options)).rejects.toMatchObject({
      code: 'TargetUnknown',
      remedy: expect.stringMatching(/m0 .*m1 .*m2/),
    })
  })

  it('saves a snapshot that etcdctl can read, and detects a corrupted byte', async () => {
    const file = join(dir, 'backup.db')
    const saved = await saveSnapshot(file, options)
    expect(saved).toMatchObject({ hasQuorum: true, sizeBytes: expect.any(Number) })
    expect(saved.members.map(({ name }) => name).toSorted()).toEqual(['m0', 'm1', 'm2'])
    const env = { ...process.env, ETCDCTL_API: '3' }
    const tool = spawnSync('etcdutl', ['version']).error ? 'etcdctl' : 'etcdutl'
    const theirs = spawnSync(tool, ['snapshot', 'status', file, '-w', 'json'], { env, encoding: 'utf8' })
    if (theirs.status === 0) expect(saved.revision).toBe((JSON.parse(theirs.stdout) as { revision: number }).revision)
    const bytes = readFileSync(file)
    bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 1
    writeFileSync(file, bytes)
    expect(() => readSnapshot(file)).toThrow(/does not match its checksum/)
    writeFileSync(file, 'something else')
    expect(() => readSnapshot(file)).toThrow(/is not a valid etcd database/)
  })

  it('keeps one whole snapshot when several saves to one path overlap', async () => {
    const file = join(dir, 'shared.db')
    const saves = await Promise.all([1, 2, 3].map(() => saveSnapshot(file, options)))
    expect(saves.map(({ revision }) => revision)).toContain(readSnapshot(file).revision)
    expect(readdirSync(dir).filter((name) => name.startsWith('shared.db'))).toEqual(['shared.db'])
  })

  it('defragments every member, and the leader last', async () => {
    const { leader } = await state()
    const order: string[] = []
    expect(await defragment(options, (member) => order.push(member))).toBe(0)
    expect(order).toHaveLength(3)
    expect(order.at(-1)).toBe(leader)
  })

  it('recovers from a NOSPACE alarm by compacting, defragmenting and disarming', { timeout: 60_000 }, async () => {
    const { id } = (await currentState(options)).members[0].member
    const channel = new Channel({ url: cluster.endpoints[0] ?? '', clock: options.clock })
    const megabyte = 2 ** 20
    const value = new Uint8Array(megabyte)
    for (let times = 0; times < 8; times++)
      await channel.unary(methods.put, putRequest.encode({ key: Buffer.from('again and again'), value }), 10_000)
    const sizes = async () => (await state()).members.map(({ dbSizeBytes = 0 }) => dbSizeBytes)
    // Without an alarm, defragmentation does not compact the history.
    expect(await defragment(options, () => undefined)).toBe(0)
    expect(Math.min(...(await sizes()))).toBeGreaterThan(8 * megabyte)
    // Raise the alarm as a full member does. Action 1 is ACTIVATE.
    await channel.unary(methods.alarm, alarmRequest.encode({ action: 1, memberId: id, alarm: 1 }), 5_000)
    channel.close()
    expect((await state()).alarms).toEqual([{ member: expect.stringMatching(/^m\d$/), alarm: 'NOSPACE' }])
    for (let times = 0; times < 2; times++) expect(await defragment(options, () => undefined)).toBe(0)
    expect(Math.max(...(await sizes()))).toBeLessThan(4 * megabyte)
    expect(await disarm(options)).toEqual([{ memberId: id, alarm: 'NOSPACE' }])
    expect((await state()).alarms).toEqual([])
  })

  it('disarms the alarms of all members when the first endpoint is down', async () => {
    const channel = new Channel({ url: cluster.endpoints[0] ?? '', clock: options.clock })
    for (const { member } of (await currentState(options)).members)
      await channel.unary(methods.alarm, alarmRequest.encode({ action: 1, memberId: member.id, alarm: 1 }), 5_000)
    channel.close()
    const endpoints = [`http://127.0.0.1:${await freePort()}`, ...cluster.endpoints]
    expect(await disarm({ ...options, access: { endpoints } })).toHaveLength(3)
    expect((await state()).alarms).toEqual([])
  })

  it('tolerates and names one failed member, and reports lost quorum after two', { timeout: 60_000 }, async () => {
    await cluster.signal(2, 'SIGKILL')
    await healthy(2)
    const one = await state()
    expect(one.quorum.margin).toBe(0)
    expect(one.members.find(({ name }) => name === 'm2')).toMatchObject({ healthy: false, fault: expect.stringContaining('ECONNREFUSED') })
    await cluster.signal(1, 'SIGKILL')
    await healthy(0)
    const two = await state()
    expect(quorumText(two)).toBe('No quorum: 1 of 3 members running but without a leader, 2 needed. etcd cannot accept writes.')
    await expect(changeMembers(options, (members, known) => members.remove(findMember(known, 'm2').id))).rejects.toMatchObject({
      code: 'NoQuorum',
    })
    // The remaining member can still provide a snapshot, and the result reports the lost quorum.
    expect(await saveSnapshot(join(dir, 'rest.db'), options)).toMatchObject({ member: 'm0', hasQuorum: false })
  })
})
