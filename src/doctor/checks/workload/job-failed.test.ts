import { afterAll, beforeAll, expect, test } from 'vitest'
import { viewCluster } from '../../cluster-view.js'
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
  expect(await jobFailed.run(later)).toEqual([])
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
