/**
 * Compares the whole report for each failure that the guides teach, so that a stray line shows up in a diff. A live report changes as the
 * failure spreads, so the tests replay bundles that were recorded after it had. To record them again, which needs kubectl and etcd, run:
 *   RECORD_REPORTS=1 npx vitest run test/system/doctor/whole-reports.test.ts --update
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { clusterIn, upCluster } from '../../support/cluster.js'

/** `effect` is the last one to appear. */
const failures = [
  { name: 'dead-balancer', commands: ['kill lb'], effect: 'gets no logs' },
  { name: 'lost-quorum', commands: ['kill cp-2', 'kill cp-3'], effect: 'kube-apiserver on cp-1 is not ready: ' },
  { name: 'full-etcd', commands: ['drill start stocktake'], effect: 'space quota' },
]

const scratch = mkdtempSync(join(tmpdir(), 'quorate-reports-'))
const stored = (file) => join(import.meta.dirname, 'reports', file)

async function record() {
  const cluster = await upCluster('ha', '--etcd=stacked', '--workers=1')
  const file = join(scratch, 'recorded.json')
  try {
    for (const [name, replicas] of Object.entries({ web: 4, api: 2 }))
      await cluster.kubectl('create', 'deployment', name, '--image=nginx', `--replicas=${replicas}`)
    for (const { name, commands, effect } of failures) {
      await cluster.quorate('up', 'ha')
      await vi.waitFor(() => cluster.quorate('doctor'), { timeout: 120_000, interval: 2_000 })
      await cluster.kubectl('wait', 'deployment', '--all', '--for=condition=Available', '--timeout=2m')
      for (const command of commands) await cluster.quorate(...command.split(' '))
      const hasSpread = async () => expect((await cluster.tryQuorate('doctor')).stdout).toContain(effect)
      await vi.waitFor(hasSpread, { timeout: 120_000, interval: 10_000 })
      await cluster.tryQuorate('doctor', '--bundle', file)
      writeFileSync(stored(`${name}.json.gz`), gzipSync(readFileSync(file, 'utf8').replaceAll(cluster.home, '/home/user/.quorate')))
    }
  } finally {
    await cluster.remove()
  }
}

beforeAll(() => process.env.RECORD_REPORTS && record(), 900_000)
afterAll(() => rmSync(scratch, { recursive: true }))

/** Masks what differs between recordings, and the number of checks, which differs between releases. */
const masked = (report) =>
  report
    .replace(/(?<=127\.0\.0\.1:)\d+/g, 'PORT')
    .replace(/\/home\/user\/\.quorate\/clusters\/ha/g, 'CLUSTER')
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME')
    .replace(/\b\d{8}\b/g, 'BYTES')
    .replace(/\d+(?= checks)/g, 'N')

test.each(failures)('the whole report for $name is as recorded', { timeout: 60_000 }, async ({ name }) => {
  const file = join(scratch, `${name}.json`)
  writeFileSync(file, gunzipSync(readFileSync(stored(`${name}.json.gz`))))
  const { code, stdout } = await clusterIn(scratch, 'ha').tryQuorate('doctor', '--from-bundle', file)
  expect(code).toBe(1)
  await expect(masked(stdout)).toMatchFileSnapshot(stored(`${name}.txt`))
})
