import { afterAll, beforeAll, expect, test } from 'vitest'
import { deploymentOf, type Patient, resources, startPatient } from '../../testdata/patient.js'
import { unavailable } from './unavailable.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

const about = async (name: string) => (await patient.findings(unavailable)).filter((finding) => finding.about[0]?.name === name)

test('a starting workload is not reported until it takes too long', async () => {
  const slow = deploymentOf('slow', 2, { annotations: { 'sim.quorate.dev/ready-after': '5m' } })
  await patient.client.resource(resources.deployments).create(slow)
  await patient.clock.advance(60_000)
  expect(await patient.findings(unavailable)).toEqual([])
  await patient.clock.advance(150_000)
  const [finding] = await about('slow')
  expect(finding).toMatchObject({ cause: 'Deployment default/slow has 0 of 2 replicas ready' })
  expect(finding?.because?.map(({ kind }) => kind)).toEqual(['Deployment', 'Pod', 'Pod', 'Machine', 'Machine'])
  await patient.clock.advance(120_000)
  expect(await patient.findings(unavailable)).toEqual([])
})

test('a container that cannot start is reported immediately', async () => {
  const broken = deploymentOf('broken', 1, { annotations: { 'sim.quorate.dev/image-pull-error': 'not found' } })
  await patient.client.resource(resources.deployments).create(broken)
  await patient.clock.advance(5_000)
  expect(await about('broken')).toMatchObject([{ cause: 'Deployment default/broken has 0 of 1 replicas ready' }])
})

test('a rollout past its deadline is stuck though its old pods are ready', async () => {
  const deployments = patient.client.resource(resources.deployments)
  await deployments.create(deploymentOf('web', 1))
  await patient.clock.advance(5_000)
  const next = deploymentOf('web', 1, { annotations: { 'sim.quorate.dev/image-pull-error': 'not found' } })
  await deployments.update({ ...(await deployments.get('default', 'web')), spec: next.spec })
  await patient.clock.advance(60_000)
  expect(await about('web')).toEqual([])
  await patient.clock.advance(600_000)
  const [finding] = await about('web')
  expect(finding?.cause).toBe('the rollout of Deployment default/web is stuck, and its old pods are still running')
  expect(finding?.evidence[0]).toContain('has timed out progressing')
})
