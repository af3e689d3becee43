import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Container } from '../../../api/types/core-v1.js'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { notReady } from './not-ready.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

const annotations = { 'sim.quorate.dev/ready-after': '1h' }
const withContainer = (more: Partial<Container>) => ({ containers: [{ name: 'main', image: 'app:1', ...more }] })
const about = async (name: string) => (await patient.findings(notReady)).filter((finding) => finding.about[0]?.name.startsWith(name))

test('a failing readiness probe is reported with its request and response', async () => {
  const spec = withContainer({ ports: [{ containerPort: 8080 }], readinessProbe: { httpGet: { path: '/ready', port: 8080 } } })
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 2, { annotations, spec }))
  await patient.client.resource(resources.pods).create(podOf('healthy'))
  await patient.clock.advance(30_000)
  expect(await patient.findings(notReady)).toEqual([])
  const pods = (await patient.client.resource(resources.pods).list({ namespace: 'default' })).items
  for (const { metadata } of pods.filter(({ metadata }) => metadata.name?.startsWith('web')))
    await patient.client.resource(resources.events).create({
      metadata: { name: metadata.name ?? '', namespace: 'default' },
      reason: 'Unhealthy',
      message: 'Readiness probe failed: HTTP probe failed with statuscode: 503',
      involvedObject: { kind: 'Pod', namespace: 'default', name: metadata.name ?? '', fieldPath: 'spec.containers{main}' },
    })
  await patient.clock.advance(40_000)
  const findings = await patient.findings(notReady)
  expect(findings.map(({ cause }) => cause)).toEqual([
    'container main of Deployment default/web is not ready: GET /ready on port 8080 fails: HTTP probe failed with statuscode: 503',
  ])
  expect(findings[0]?.about).toHaveLength(2)
  expect(findings[0]?.confidence).toBeUndefined()
})

test('a response that the path is unknown leads to advice about the path', async () => {
  const spec = withContainer({ readinessProbe: { httpGet: { path: '/ready', port: 8080 } } })
  await patient.client.resource(resources.pods).create(podOf('path', { annotations, spec }))
  await patient.client.resource(resources.events).create({
    metadata: { name: 'path', namespace: 'default' },
    reason: 'Unhealthy',
    message: 'Readiness probe failed: HTTP probe failed with statuscode: 404',
    involvedObject: { kind: 'Pod', namespace: 'default', name: 'path', fieldPath: 'spec.containers{main}' },
  })
  await patient.clock.advance(70_000)
  expect((await about('path'))[0]?.remedy).toBe('Correct the path of the readinessProbe, or make the application serve that path.')
})

test('a probe of an undeclared port gets a hint', async () => {
  const ports = [{ name: 'http', containerPort: 8080 }]
  const pods = patient.client.resource(resources.pods)
  await pods.create(podOf('number', { annotations, spec: withContainer({ ports, readinessProbe: { tcpSocket: { port: 80 } } }) }))
  await pods.create(podOf('named', { annotations, spec: withContainer({ ports, readinessProbe: { httpGet: { port: 'http' } } }) }))
  await patient.clock.advance(70_000)
  expect((await about('number'))[0]?.evidence).toContain('the container does not declare port 80 (declared ports: 8080 (http))')
  expect((await about('named'))[0]?.evidence.join()).not.toContain('declare')
})

test('a startup probe is given time', async () => {
  const spec = withContainer({ startupProbe: { exec: { command: ['up'] }, failureThreshold: 100 } })
  const pods = patient.client.resource(resources.pods)
  // The pod's node has no kubelet, so the test writes the status.
  await pods.create(podOf('starting', { spec: { ...spec, nodeName: 'elsewhere' } }))
  const runsFor = async (ms: number) => {
    const startedAt = new Date(patient.clock.now() - ms).toISOString()
    const status = {
      name: 'main',
      image: 'app:1',
      imageID: '',
      ready: false,
      started: false,
      restartCount: 0,
      state: { running: { startedAt } },
    }
    await pods.updateStatus({ ...(await pods.get('default', 'starting')), status: { phase: 'Running', containerStatuses: [status] } })
    return about('starting')
  }
  expect(await runsFor(240_000)).toEqual([])
  expect(await runsFor(310_000)).toMatchObject([{ confidence: 'likely' }])
})
