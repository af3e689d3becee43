import { afterAll, beforeAll, expect, test } from 'vitest'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { imagePull } from './image-pull.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

test('an image that cannot be pulled is one finding for all pods of a Deployment', async () => {
  const annotations = { 'sim.quorate.dev/image-pull-error': 'not found' }
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 3, { annotations }))
  await patient.client.resource(resources.pods).create(podOf('healthy'))
  await patient.clock.advance(5_000)
  const findings = await patient.findings(imagePull)
  expect(findings).toHaveLength(1)
  expect(findings[0]).toMatchObject({
    cause: 'image registry.example.com/app:1 of Deployment default/web cannot be pulled: registry.example.com has no such image or tag',
  })
  expect(findings[0]?.about).toHaveLength(3)
  expect(findings[0]?.evidence[0]).toMatch(
    /^3 pods \(default\/web-\S+ ...\): container main is waiting: (ErrImagePull|ImagePullBackOff): .*not found/,
  )
})

test('an image that exists on the node is pulled only because of its pull policy', async () => {
  const nodes = patient.client.resource(resources.nodes)
  const node = await nodes.get('', 'node-1')
  const names = ['docker.io/library/app:latest']
  await nodes.updateStatus({ ...node, status: { ...node.status, images: [{ names, sizeBytes: 1 }] } })
  const spec = { nodeName: 'node-1', containers: [{ name: 'main', image: 'app' }] }
  await patient.client
    .resource(resources.pods)
    .create(podOf('local', { annotations: { 'sim.quorate.dev/image-pull-error': 'denied' }, spec }))
  await patient.clock.advance(5_000)
  const [finding] = (await patient.findings(imagePull)).filter(({ about }) => about[0]?.name === 'local')
  expect(finding?.remedy).toMatch(/^Set imagePullPolicy: IfNotPresent\..*the policy Always forces a pull/)
})

test('a pull secret that does not exist is named', async () => {
  const spec = { imagePullSecrets: [{ name: 'registry' }] }
  await patient.client
    .resource(resources.pods)
    .create(podOf('private', { annotations: { 'sim.quorate.dev/image-pull-error': 'unauthorized' }, spec }))
  await patient.clock.advance(5_000)
  const [finding] = (await patient.findings(imagePull)).filter(({ about }) => about[0]?.name === 'private')
  expect(finding?.cause).toContain('image pull Secret registry does not exist')
})
