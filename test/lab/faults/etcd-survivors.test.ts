/** Recovers bare etcd members on loopback. The `versions` suite runs this file with the newest etcd too. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { memberHost } from '../../../src/adm/etcd/member-host.js'
import type { MemberMachine } from '../../../src/adm/etcd/member-machine.js'
import { recoverCluster } from '../../../src/adm/etcd/recover.js'
import { saveSnapshot } from '../../../src/adm/etcd/save.js'
import { memberMachine, restoreToolsMissing } from '../../../src/adm/etcd/testdata/member-machine.js'
import { realClock } from '../../../src/base/real-clock.js'
import { replacementKey } from '../../../src/storage/etcd/fence/records.js'
import { readSnapshot, storedClientUrls } from '../../../src/storage/etcd/snapshot/snapshot-file.js'
import { startEtcd } from '../../../src/storage/etcd/testdata/etcd-process.js'

const soon = { timeout: 60_000, interval: 100 }
const alive = { code: 'ClusterAlive' }
const recover = (machine: MemberMachine, { dryRun = false, afterStart } = {}) =>
  recoverCluster(memberHost(machine, 'recover'), { dryRun, lost: ['m0', 'm1', 'm2'] }, afterStart)

interface Answer {
  readonly header: { readonly cluster_id: string; readonly member_id: string; readonly revision: string }
  readonly kvs?: readonly { readonly key: string }[]
}

async function threeMembers() {
  const cluster = await startEtcd(3)
  onTestFinished(() => cluster.end())
  const call = async (index: number, path: string, body: object): Promise<Answer> => {
    const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(5_000) }
    const response = await fetch(`${cluster.endpoints[index]}/v3/${path}`, request)
    if (!response.ok) throw new Error(await response.text())
    return (await response.json()) as Answer
  }
  const until = (...args: Parameters<typeof call>) => vi.waitFor(() => call(...args), soon)
  const database = (index: number) => join(cluster.dataDir(index), 'member/snap/db')
  /** Returns once the member has the key on its disk. */
  const put = async (index: number, key: string, value = '') => {
    const { header } = await until(index, 'kv/put', { key: btoa(key), value: btoa(value) })
    const stored = () => readSnapshot(database(index), { checkDigest: false }).revision
    await vi.waitFor(() => expect(stored()).toBeGreaterThanOrEqual(Number(header.revision)), soon)
    return header
  }
  const keys = async (index: number) =>
    (await until(index, 'kv/range', { key: btoa('/'), range_end: btoa('0') })).kvs?.map(({ key }) => atob(key))
  const kill = (...indexes: number[]) => Promise.all(indexes.map((index) => cluster.signal(index, 'SIGKILL')))
  for (const index of [0, 1, 2]) await vi.waitFor(() => expect(storedClientUrls(database(index))).toHaveLength(3), soon)
  const header = await put(0, '/a')
  const survey = { access: { endpoints: cluster.endpoints }, clock: realClock(), timeoutMs: 3_000 }
  const [first, second] = await Promise.all([memberMachine(cluster, 0, survey), memberMachine(cluster, 1, survey)])
  return { cluster, dir: cluster.dataDir(0), call, until, database, put, keys, kill, header, first, second }
}

describe.skipIf(restoreToolsMissing !== undefined)(
  `etcd's survivors (skipped: ${restoreToolsMissing ?? 'no'})`,
  { timeout: 180_000 },
  () => {
    it('recovers the writes that are only in the log, as a new cluster without history, and keeps the old data', async () => {
      const { cluster, dir, call, database, put, keys, kill, header, first, second } = await threeMembers()
      const lagging = readFileSync(database(0))
      const last = await put(0, '/b')
      // The log records that an entry is committed together with the next entry.
      await put(0, 'next')
      await kill(0, 1, 2)
      writeFileSync(database(0), lagging)
      await recover(first, { dryRun: true })
      expect(readdirSync(dir)).toEqual(['member'])
      expect(await recover(first)).toMatchObject({ member: 'm0', toRejoin: cluster.endpoints.slice(1).toSorted() })
      expect(await keys(0)).toEqual(['/a', '/b'])
      expect((await put(0, '/c')).cluster_id).not.toBe(header.cluster_id)
      await expect(call(0, 'kv/range', { key: btoa('/a'), revision: Number(last.revision) + 1_000_000 })).rejects.toThrow('compacted')
      const [, old = ''] = readdirSync(dir).toSorted()
      expect(readFileSync(join(dir, old, 'snap/db')).equals(lagging)).toBe(true)
      await expect(recover(second)).rejects.toMatchObject({
        ...alive,
        remedy: expect.stringContaining(`--endpoints ${cluster.endpoints[0]}`),
      })
    })

    it('rejects a recovery while the others have quorum, and then uses the more recent member', async () => {
      const { put, keys, kill, first } = await threeMembers()
      await expect(recover(first)).rejects.toMatchObject(alive)
      await kill(0)
      await put(1, '/b')
      await expect(recover(first)).rejects.toMatchObject(alive)
      await kill(2)
      expect(await recover(first)).toMatchObject({ member: 'm1' })
      expect(await keys(0)).toEqual(['/a', '/b'])
    })

    it('changes nothing if quorum returns while it reads the data', async () => {
      const { cluster, dir, kill, first } = await threeMembers()
      await kill(0)
      const signal = (name: NodeJS.Signals) => Promise.all([cluster.signal(1, name), cluster.signal(2, name)])
      await signal('SIGSTOP')
      const print = (line: string) => void (line.includes('Reading') && signal('SIGCONT'))
      await expect(recover({ ...first, print })).rejects.toMatchObject(alive)
      expect(readdirSync(dir)).toEqual(['member'])
    })

    it('saves from the quorum if there is one, and otherwise from a restarted survivor, which it also recovers', async () => {
      const { cluster, put, keys, kill, first, second } = await threeMembers()
      const save = (host: MemberMachine) => saveSnapshot(host.files.locate('/now.db'), host.survey, [memberHost(host, 'save').directory])
      await kill(0)
      const revision = Number((await put(1, '/b')).revision)
      expect(await save(first)).toMatchObject({ hasQuorum: true, revision })
      await kill(1, 2)
      cluster.start(1)
      expect(await save(second)).toMatchObject({ hasQuorum: false, revision, member: 'm1' })
      await recover(second)
      expect(await keys(1)).toEqual(['/a', '/b'])
    })

    it('accepts writes after recovering a full database, and drops its history', async () => {
      const { until, database, put, kill, header, first } = await threeMembers()
      for (let count = 0; count < 4; count++) await put(0, '/a', 'x'.repeat(1_000_000))
      await until(0, 'maintenance/alarm', { action: 'ACTIVATE', memberID: header.member_id, alarm: 'NOSPACE' })
      await kill(1, 2)
      await recover(first)
      await put(0, '/b')
      expect(readSnapshot(database(0), { checkDigest: false }).totalKeys).toBeLessThan(4)
    })

    it('does not use data that is marked as corrupt, damaged or missing', async () => {
      const { dir, until, database, kill, header, first } = await threeMembers()
      await until(0, 'maintenance/alarm', { action: 'ACTIVATE', memberID: header.member_id, alarm: 'CORRUPT' })
      await kill(1, 2)
      await expect(recover(first)).rejects.toThrow('CORRUPT alarm')
      await kill(0)
      writeFileSync(database(0), Buffer.alloc(65_536, 1))
      await expect(recover(first)).rejects.toThrow(/cannot open a copy.*invalid database/)
      rmSync(join(dir, 'member/wal'), { recursive: true })
      await expect(recover(first)).rejects.toThrow('has no etcd data')
    })

    it('does not recover a fenced member, even if the successor is unreachable', async () => {
      const { cluster, put, kill, header, first } = await threeMembers()
      await put(0, replacementKey, JSON.stringify({ clusterId: header.cluster_id, successorId: '1', endpoint: cluster.endpoints[2] }))
      await kill(2)
      await expect(recover(first)).rejects.toThrow('already been recovered')
      await kill(0, 1)
      await expect(recover(first)).rejects.toThrow('already been recovered')
    })

    it('continues after an interruption, unless the old members have quorum again', async () => {
      const { cluster, dir, put, keys, kill, first } = await threeMembers()
      await kill(0, 1, 2)
      await new Promise<void>((reached, failed) => {
        recover({ ...first, service: { ...first.service, start: () => new Promise(() => reached()) } }).catch(failed)
      })
      // This is the state between the two renames.
      cpSync(join(dir, 'member'), join(dir, 'quorate-restoring/data/member'), { recursive: true })
      rmSync(join(dir, 'member'), { recursive: true })
      for (const index of [1, 2]) cluster.start(index)
      await keys(1)
      await expect(recover(first)).rejects.toMatchObject(alive)
      await kill(1, 2)
      await new Promise<void>((reached, failed) => {
        recover(first, { afterStart: () => new Promise(() => reached()) }).catch(failed)
      })
      await put(0, '/b')
      expect(await recover(first)).toMatchObject({ resumed: true })
      expect(await keys(0)).toEqual(['/a', '/b'])
      expect(existsSync(join(dir, 'quorate-restoring'))).toBe(false)
      await expect(recover(first)).rejects.toMatchObject(alive)
    })

    it('ignores the note of an earlier recovery that members have joined since', async () => {
      const { dir, kill, first } = await threeMembers()
      await kill(0, 1, 2)
      writeFileSync(join(dir, 'member/quorate-unfinished-restore'), JSON.stringify({ member: 'm0', revision: 1, toRejoin: [] }))
      expect(await recover(first, { dryRun: true })).toMatchObject({ resumed: false })
    })
  },
)
