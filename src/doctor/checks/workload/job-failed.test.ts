import { afterAll, beforeAll, expect, test } from 'vitest'
import { viewCluster } from '../../reads/cluster-view.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { jobFailed } from './job-failed.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

function jobSpec(annotations: Record<string, string> = {}, spec: object = {}) {
  const pod = podOf('x', { annotations, spec: { restartPolicy: 'Never' } })
  return { backoffLimit: 0, template: { metadata: { annotations }, spec: { containers: [], ...pod.spec } }, ...spec }
}
const create = (name: string, spec: ReturnType<typeof jobSpec>) =>
  patient.client.resource(resources.jobs).create({ metadata: { name, namespace: 'default' }, spec })

test('a recently failed Job is reported with its exit code, but a successful or old one is not', async () => {
  await create('fine', jobSpec())
  await create('report', jobSpec({ 'sim.quorate.dev/exit-code': '3' }))
  await create('slow', jobSpec({ 'sim.quorate.dev/exit-after': '1h' }, { activeDeadlineSeconds: 30 }))
  await patient.clock.advance(60_000)
  const findings = await patient.findings(jobFailed)
  expect(findings.map(({ cause }) => cause).sort()).toEqual([
    'Job default/report has failed: container main exited with code 3',
    'Job default/slow has failed: it exceeded its activeDeadlineSeconds (30)',
  ])
  expect(findings.find(({ cause }) => cause.includes('report'))?.evidence[0]).toContain('Job default/report: BackoffLimitExceeded')
  const later = viewCluster(patient.client, { nowMs: patient.clock.now() + 48 * 3_600_000 })
  expect(await jobFailed.run(await takeSnapshot(later))).toEqual([])
  for (const name of ['report', 'slow'])
    await patient.client.resource(resources.jobs).delete('default', name, { propagationPolicy: 'Background' })
})

test('only the latest runs of a CronJob count', async () => {
  const template = { spec: jobSpec({ 'sim.quorate.dev/exit-code': '1' }) }
  const cronJobs = patient.client.resource(resources.cronJobs)
  const spec = { schedule: '* * * * *', failedJobsHistoryLimit: 5, jobTemplate: template }
  const cronJob = await cronJobs.create({ metadata: { name: 'backup', namespace: 'default' }, spec })
  await patient.clock.advance(130_000)
  expect(await patient.findings(jobFailed)).toMatchObject([
    { cause: 'CronJob default/backup has failed 2 times in a row: container main exited with code 1' },
  ])
  await cronJobs.patch('default', 'backup', { type: 'merge', body: { spec: { suspend: true } } })
  expect(await patient.findings(jobFailed)).toMatchObject([{ isObservation: true }])
  const repaired = { ...(await cronJobs.get('default', 'backup')), spec: { ...cronJob.spec, ...spec, jobTemplate: { spec: jobSpec() } } }
  await cronJobs.update(repaired)
  await patient.clock.advance(70_000)
  expect(await patient.findings(jobFailed)).toEqual([])
})

/** Returns whether a failed Job is still a failure after another has succeeded. Each is a name and its arguments. */
async function stillFails(failed: string, succeeded: string, ownerReferences: object[] = []) {
  const nowMs = patient.clock.now()
  const jobs = [failed, succeeded].map((text, at) => {
    const [name, ...args] = text.split(' ')
    const time = new Date(nowMs - (2 - at) * 60_000).toISOString()
    return {
      metadata: { name, namespace: 'default', uid: name, ownerReferences },
      spec: { template: { spec: { containers: [{ name: 'main', args }] } } },
      status: { startTime: time, conditions: [{ type: at === 0 ? 'Failed' : 'Complete', status: 'True', lastTransitionTime: time }] },
    }
  })
  const list = async (resource) => (resource === resources.jobs ? jobs : [])
  const findings = await jobFailed.run(await takeSnapshot({ ...viewCluster(patient.client, { nowMs }), list }))
  return findings.some(({ isObservation }) => !isObservation)
}

test.each([
  ['shard-1', 'shard-2'],
  ['load-part-1-x7k2p', 'load-part-2-b9z4q'],
  ['import-1 users_01.csv', 'import-2 users_02.csv'],
  ['batch-20300101 20300101', 'batch-20300102 20300102'],
  ['export-x7k2p --table=users', 'export-b9z4q --table=orders'],
])('the failure of %s is not excused by %s, which does other work', async (failed, succeeded) => {
  expect(await stillFails(failed, succeeded)).toBe(true)
})

test.each([
  ['shard-1', 'shard-1-retry'],
  ['migrate-1 --tries=1', 'migrate-2 --tries=5'],
  ['batch-20300101', 'batch-20300102'],
  ['load-7 --file=typo', 'load-7-retry --file=right'],
])('the failure of %s is excused by %s, which repeats it', async (failed, succeeded) => {
  expect(await stillFails(failed, succeeded)).toBe(false)
})

test('the shards of one controller do not excuse each other', async () => {
  const owners = [{ kind: 'JobSet', name: 'load', controller: true }]
  expect(await stillFails('shard-1', 'shard-2', owners)).toBe(true)
  expect(await stillFails('schema migrate', 'cache warm', owners)).toBe(true)
  expect(await stillFails('load-first', 'load-again', owners)).toBe(false)
})
