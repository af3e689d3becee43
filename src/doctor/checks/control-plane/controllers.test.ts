import { expect, test } from 'vitest'
import { deploymentOf, podOf, resources, startPatient } from '../../testdata/patient.js'
import { missingConfig } from '../application/missing-config.js'
import { unavailable } from '../workload/unavailable.js'
import { controllers } from './controllers.js'

test('a missing controller manager is detected from unreconciled workloads', async () => {
  const patient = await startPatient({ controllers: ['serviceaccount-controller'] })
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 2))
  const sources = [{ configMap: { name: 'kube-root-ca.crt' } }]
  const containers = [{ name: 'main', image: 'app:1', volumeMounts: [{ name: 'ca', mountPath: '/ca' }] }]
  await patient.client
    .resource(resources.pods)
    .create(podOf('bare', { spec: { containers, volumes: [{ name: 'ca', projected: { sources } }] } }))
  await patient.clock.advance(60_000)
  expect(await patient.findings(controllers)).toEqual([])
  await patient.clock.advance(180_000)
  const { causes } = await patient.diagnosis([controllers, missingConfig, unavailable])
  expect(causes).toHaveLength(1)
  expect(causes[0]).toMatchObject({
    cause: expect.stringContaining('kube-controller-manager is not reconciling workloads') as string,
    leadsTo: [expect.stringContaining('kube-root-ca.crt'), 'Deployment default/web has 0 of 2 replicas ready'],
  })
  await patient.stop()
})

test('a reconciled Deployment is not reported, regardless of its pods', async () => {
  const patient = await startPatient()
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 2, { annotations: { 'sim.quorate.dev/exit-code': '1' } }))
  await patient.clock.advance(180_000)
  expect(await patient.findings(controllers)).toEqual([])
  await patient.stop()
})
