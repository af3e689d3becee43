import { readFileSync, statSync, truncateSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { isWindows } from '../../base/testdata/windows.js'
import { clock, etcdSnapshot, script, standIns, storeWith } from '../etcd/programs/testdata/stand-ins.js'
import { situation } from '../etcd/testdata/model/situations.js'
import { saveServing, servingEtcd, testSnapshot } from './snapshot.js'

const { signal } = new AbortController()

it('saves a cluster that has lost a minority', async () => {
  const s = await situation()
  s.off('a')
  const { survey } = s.on('b')
  expect(await saveServing('now', survey, await servingEtcd(survey), signal)).toMatchObject({ hasQuorum: true })
})

it.each([
  ['has no quorum', (s) => s.off('bc'), 'has a quorum'],
  ['is fenced', (s) => s.recoverOnC(), 'is fenced'],
  ['is corrupt', (s) => s.raise('a', 'CORRUPT'), 'CORRUPT'],
])('rejects a cluster that %s', async (_, prepare, why) => {
  const s = await situation()
  await prepare(s)
  await expect(servingEtcd(s.on('a').survey)).rejects.toMatchObject({ code: 'BackupFailed', message: expect.stringContaining(why) })
})

it('rejects a cluster that is corrupt and full', async () => {
  const s = await situation()
  for (const alarm of ['NOSPACE', 'CORRUPT']) s.raise('a', alarm)
  await expect(servingEtcd(s.on('a').survey)).rejects.toThrow('CORRUPT')
})

it('accepts a cluster whose database is full', async () => {
  const s = await situation()
  s.raise('a', 'NOSPACE')
  expect((await servingEtcd(s.on('a').survey)).alarms).toHaveLength(1)
})

it('rejects a snapshot if the cluster was replaced meanwhile', async () => {
  const s = await situation()
  const before = await servingEtcd(s.on('c').survey)
  await s.recoverOnC()
  await expect(saveServing('now', s.on('c').survey, before, signal)).rejects.toThrow('was restored during the snapshot')
})

it('rejects a snapshot that was taken without a quorum, although the quorum has returned', async () => {
  const s = await situation()
  const { survey } = s.on('a')
  const before = await servingEtcd(survey)
  s.off('bc')
  const { saveSnapshot } = survey.io
  survey.io.saveSnapshot = (file, member) => saveSnapshot(file, member).finally(() => s.boot('bc'))
  await expect(saveServing('now', survey, before, signal)).rejects.toThrow('lost its quorum')
})

describe.skipIf(isWindows)('the test of a snapshot', () => {
  const clusterOf = (version: string) => ({ members: [{}, { version }] })

  function installEtcd() {
    const programs = standIns()
    script(programs.etcd, `[ "$1" = --version ] && echo 'etcd Version: 3.7.0'\n${readFileSync(programs.etcd, 'utf8')}`)
    vi.stubEnv('QUORATE_ETCD', programs.etcd)
    onTestFinished(() => vi.unstubAllEnvs())
    return programs
  }

  it("runs in the backup's directory, and returns the version of etcd", async () => {
    const file = etcdSnapshot()
    const store = await storeWith({ '/registry/namespaces/kube-system': 'k8s' })
    const [{ flags }, version] = await Promise.all([installEtcd().serve(store), testSnapshot(file, clusterOf('3.7.1'), { clock, signal })])
    expect([version, flags['data-dir']]).toEqual([expect.stringMatching(/^3\./), expect.stringContaining(dirname(file))])
  })

  it('fails without a checksum', async () => {
    installEtcd()
    const file = etcdSnapshot()
    truncateSync(file, statSync(file).size - 32)
    await expect(testSnapshot(file, clusterOf('3.7.1'), { clock, signal })).rejects.toMatchObject({ code: 'SnapshotUnusable' })
  })

  it("is skipped if this host's etcd has another minor version", async () => {
    installEtcd()
    expect(await testSnapshot(etcdSnapshot(), clusterOf('3.6.8'), { clock, signal })).toBeUndefined()
  })
})
