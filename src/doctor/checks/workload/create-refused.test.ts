import { afterAll, beforeAll, expect, test } from 'vitest'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { createRefused } from './create-refused.js'
import { rejectionOf } from '../../errors/rejection.js'
import { unavailable } from './unavailable.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

test('an exhausted quota explains a Deployment without replicas, and a workload within quota is not reported', async () => {
  const quota = { metadata: { name: 'few', namespace: 'default' }, spec: { hard: { pods: '1' } } }
  await patient.client.resource(resources.resourceQuotas).create(quota)
  await patient.clock.advance(1_000)
  await patient.client.resource(resources.deployments).create(deploymentOf('small', 1))
  await patient.clock.advance(20_000)
  expect(await patient.findings(createRefused)).toEqual([])
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 2))
  await patient.clock.advance(240_000)
  const { causes } = await patient.diagnosis([createRefused, unavailable])
  expect(causes).toMatchObject([
    {
      cause: 'Deployment default/web cannot create pods: ResourceQuota few is exhausted (pods: 1 of 1 used, 1 more requested)',
      leadsTo: ['Deployment default/web has 0 of 2 replicas ready'],
    },
  ])
  await patient.client.resource(resources.resourceQuotas).delete('default', 'few')
  await patient.client.resource(resources.deployments).delete('default', 'web')
})

test('rejections for StatefulSets, DaemonSets and Jobs are read from events', async () => {
  const { metadata, spec } = podOf('x', { spec: { serviceAccountName: 'nobody' } })
  const template = { metadata: { labels: metadata.labels ?? {} }, spec: { containers: [], ...spec } }
  const selector = { matchLabels: metadata.labels ?? {} }
  const named = (name: string) => ({ metadata: { name, namespace: 'default' } })
  await patient.client.resource(resources.statefulSets).create({ ...named('db'), spec: { serviceName: 'db', selector, template } })
  await patient.client.resource(resources.daemonSets).create({ ...named('agent'), spec: { selector, template } })
  const once = { ...template, spec: { ...template.spec, restartPolicy: 'Never' as const } }
  await patient.client.resource(resources.jobs).create({ ...named('once'), spec: { template: once } })
  await patient.clock.advance(20_000)
  expect((await patient.findings(createRefused)).map(({ cause }) => cause).sort()).toEqual(
    ['DaemonSet default/agent', 'Job default/once', 'StatefulSet default/db'].map(
      (workload) => `${workload} cannot create pods: ServiceAccount default/nobody does not exist`,
    ),
  )
})

test.each([
  [
    'Internal error occurred: failed calling webhook "v.example.com": failed to call webhook: Post "https://guard.sec.svc:443/v?timeout=10s": context deadline exceeded',
    'the admission webhook v.example.com is not responding',
  ],
  [
    'admission webhook "v.example.com" denied the request: images must be signed',
    'the admission webhook v.example.com denies them: images must be signed',
  ],
  [
    'pods "web-1" is forbidden: violates PodSecurity "restricted:latest": runAsNonRoot != true (pod must set securityContext.runAsNonRoot=true)',
    'they violate Pod Security level restricted:latest in namespace shop: runAsNonRoot != true (pod must set securityContext.runAsNonRoot=true)',
  ],
  [
    'pods "web-1" is forbidden: maximum cpu usage per Container is 500m, but limit is 2',
    'they violate a LimitRange in namespace shop: maximum cpu usage per Container is 500m, but limit is 2',
  ],
  ['create Pod db-0 in StatefulSet db failed error: pods "db-0" is odd', 'pods "db-0" is odd'],
])('the source of the rejection is read from %s', (message, why) => {
  const rejection = rejectionOf(message, 'shop')

  expect([rejection.why, rejection.message].filter(Boolean).join(': ')).toBe(why)
})
