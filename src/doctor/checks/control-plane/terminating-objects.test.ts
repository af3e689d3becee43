import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { checks } from '../checks.js'
import { terminatingObjects } from './terminating-objects.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

test('a finalizer is reported once it has held a deleted object for minutes', async () => {
  const configMaps = patient.client.resource(resources.configMaps)
  for (const name of ['held', 'alive'])
    await configMaps.create({ metadata: { name, namespace: 'default', finalizers: ['example.com/cleanup'] } })
  await configMaps.delete('default', 'held')
  expect(await patient.findings(terminatingObjects)).toEqual([])
  await patient.clock.advance(200_000)
  expect((await patient.diagnosis(checks, 'default')).causes.filter(({ isRisk }) => !isRisk)).toMatchObject([
    { cause: 'ConfigMap default/held cannot be deleted: no controller has removed the finalizer example.com/cleanup' },
  ])
})

test('a PVC that is in use names its pod, and keeps its finalizer', async () => {
  const claims = patient.client.resource(resources.persistentVolumeClaims)
  await claims.create({
    metadata: { name: 'data', namespace: 'default' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  })
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }]
  await patient.client.resource(resources.pods).create(podOf('db', { spec: { volumes } }))
  await patient.clock.advance(30_000)
  await claims.delete('default', 'data')
  await patient.clock.advance(200_000)
  expect((await patient.findings(terminatingObjects)).find(({ about }) => about[0]?.name === 'data')).toMatchObject({
    cause: 'PersistentVolumeClaim default/data cannot be deleted: pod default/db still uses it',
    commands: ['kubectl describe pod db -n default', expect.stringMatching(/^kubectl get pod db .* && kubectl delete pod db -n default$/)],
  })
})
