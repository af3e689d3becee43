/** `quorate doctor` names what is wrong with the embedded store, and the next step. */
import { truncateSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { command, type TestCluster, upCluster } from '../support/cluster.js'
import { must } from '../support/programs.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await upCluster('dev', '--control-planes=1', '--workers=0')
}, 120_000)
afterAll(() => cluster?.remove())

async function causes(): Promise<unknown[]> {
  const { stdout } = await cluster.tryQuorate('doctor', '-o', 'json')
  return (JSON.parse(stdout) as { causes: unknown[] }).causes
}

test('a store that has exceeded its quota', async () => {
  await cluster.quorate('stop', 'store')
  await must(process.execPath, [command, 'start', 'store'], { env: { QUORATE_HOME: cluster.home, ETCD_QUOTA_BACKEND_BYTES: '1000' } })
  const expected = expect.objectContaining({
    cause: 'the store has exceeded its quota and rejects writes',
    remedy: expect.stringContaining('quorate etcd defrag -c dev && quorate etcd alarm disarm -c dev'),
  })
  await vi.waitFor(async () => expect(await causes()).toContainEqual(expected), { timeout: 40_000 })
}, 60_000)

test('a store that refuses to start because its data file is damaged', async () => {
  await cluster.quorate('stop', 'store')
  truncateSync(join(cluster.home, 'clusters/dev/store/data.mdb'), 100)
  await cluster.tryQuorate('start', 'store')
  const expected = expect.objectContaining({
    cause: expect.stringMatching(/^the cluster's store is down: .*data\.mdb is damaged/),
    remedy: expect.stringContaining('quorate etcd snapshot restore'),
  })
  await vi.waitFor(async () => expect(await causes()).toContainEqual(expected), { timeout: 40_000 })
}, 60_000)
