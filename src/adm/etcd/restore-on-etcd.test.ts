/** Restores a snapshot to a running cluster that has lost a member. The other members stop, and later writes are discarded. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { openEtcdStore } from '../../storage/etcd/etcd.js'
import { type EtcdCluster, startEtcd } from '../../storage/etcd/testdata/etcd-process.js'
import { surveyCluster } from './cluster-state.js'
import { memberHost } from './member-host.js'
import { restoreCluster } from './restore.js'
import { saveSnapshot } from './save.js'
import { type SurveyOptions, withMember } from './survey.js'
import { memberMachine, restoreToolsMissing as missing } from './testdata/member-machine.js'

const clock = realClock()

describe.skipIf(missing !== undefined)(`restoring a snapshot${missing ? ` (${missing})` : ''}`, () => {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-restore-'))
  let cluster: EtcdCluster
  beforeEach(async () => {
    cluster = await startEtcd(3)
  })
  afterEach(async () => {
    await cluster.end()
    rmSync(dir, { recursive: true })
  })

  it("requires force while the cluster has quorum, resumes, and leaves one member with the snapshot's data", {
    timeout: 60_000,
  }, async () => {
    const survey: SurveyOptions = { access: { endpoints: cluster.endpoints }, clock, timeoutMs: 1_000 }
    const healthy = async () => (await surveyCluster(survey)).quorum.healthy
    await vi.waitFor(async () => expect(await healthy()).toBe(3), { timeout: 20_000 })
    const put = async (key: string, endpoints = cluster.endpoints) => {
      const store = openEtcdStore({ endpoints, clock, logger: silentLogger })
      await store.commit({ key, expect: 'absent', value: new Uint8Array([1]) })
      await store.close()
    }
    await put('/r/before')
    const file = join(dir, 'backup.db')
    await saveSnapshot(file, survey)
    await put('/r/after')
    await cluster.signal(2, 'SIGKILL')
    await vi.waitFor(async () => expect(await healthy()).toBe(2), { timeout: 20_000 })
    const machine = await memberMachine(cluster, 0, survey)
    const host = memberHost(machine, 'restore')
    await expect(restoreCluster(host, { file, force: false, checkDigest: true, lost: [] })).rejects.toMatchObject({ code: 'ClusterAlive' })
    // The first run never gets past its last step.
    await new Promise<void>((reached, failed) => {
      restoreCluster(host, { file, force: true, checkDigest: true, lost: [] }, () => new Promise(() => reached())).catch(failed)
    })
    await put('/r/meanwhile', cluster.endpoints.slice(0, 1))
    await machine.service.stop()
    await restoreCluster(host, { file, force: true, checkDigest: true, lost: [] })
    await expect(restoreCluster(host, { file, force: false, checkDigest: true, lost: [] })).rejects.toMatchObject({ code: 'ClusterAlive' })
    const state = await surveyCluster(machine.survey)
    expect(state).toMatchObject({ leader: 'm0', quorum: { voters: 1, healthy: 1 } })
    const { recovery } = await withMember(cluster.endpoints[0], survey, (member) => member.view())
    expect([recovery.voters, recovery.formerEndpoints.toSorted()]).toEqual([3, cluster.endpoints.toSorted()])
    const store = openEtcdStore({ endpoints: cluster.endpoints.slice(0, 1), clock, logger: silentLogger })
    expect((await store.range('/r/')).revision).toBeGreaterThan(1_000_000_000)
    expect((await store.range('/r/')).entries.map(({ key }) => key)).toEqual(['/r/before', '/r/meanwhile'])
    await store.close()
  })
})
