import { afterAll, beforeAll, expect, test } from 'vitest'
import { deploymentOf, type Patient, resources, startPatient } from '../../testdata/patient.js'
import { autoscaler } from './autoscaler.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
  // An APIService without a server hides the built-in metrics API.
  const service = { namespace: 'kube-system', name: 'metrics-server' }
  await patient.client.resource(resources.apiServices).create({
    metadata: { name: 'v1beta1.metrics.k8s.io' },
    spec: { group: 'metrics.k8s.io', version: 'v1beta1', groupPriorityMinimum: 100, versionPriority: 100, service },
  })
  for (const name of ['web', 'api']) await patient.client.resource(resources.deployments).create(deploymentOf(name, 1))
})
afterAll(() => patient.stop())

const autoscalers = () => patient.client.resource(resources.horizontalPodAutoscalers)
const create = (name: string) =>
  autoscalers().create({
    metadata: { name, namespace: 'default' },
    spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name } },
  })

test('a cluster without metrics is one finding for all autoscalers, once they had time', async () => {
  await create('web')
  await create('api')
  await patient.clock.advance(60_000)
  expect(await patient.findings(autoscaler)).toEqual([])
  await patient.clock.advance(240_000)
  const [finding, ...others] = await patient.findings(autoscaler)
  expect(others).toEqual([])
  expect(finding?.cause).toBe('2 HorizontalPodAutoscalers (default/api ...) cannot scale: the metrics API metrics.k8s.io is not responding')
  expect(finding?.because).toContainEqual({ kind: 'APIService', namespace: '', name: 'v1beta1.metrics.k8s.io' })
  for (const name of ['web', 'api']) await autoscalers().delete('default', name)
})

test('a target that does not exist is named', async () => {
  await create('gone')
  await patient.clock.advance(240_000)
  expect(await patient.findings(autoscaler)).toMatchObject([
    { cause: 'HorizontalPodAutoscaler default/gone cannot scale: its target Deployment default/gone does not exist' },
  ])
  await autoscalers().delete('default', 'gone')
})

test('containers without requests are named', async () => {
  const { metadata, spec } = await create('web')
  const condition = {
    type: 'ScalingActive',
    status: 'False' as const,
    reason: 'FailedGetResourceMetric',
    lastTransitionTime: '2025-12-31T00:00:00Z',
    message:
      'the HPA was unable to compute the replica count: failed to get cpu utilization: missing request for cpu in container main of Pod web-1',
  }
  await autoscalers().updateStatus({ metadata, spec, status: { currentReplicas: 1, desiredReplicas: 1, conditions: [condition] } } as never)
  expect(await patient.findings(autoscaler)).toMatchObject([
    { cause: expect.stringContaining('container main of Deployment default/web has no cpu request') },
  ])
})
