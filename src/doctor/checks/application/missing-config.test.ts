import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Container, PodSpec } from '../../../api/types/core-v1.js'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { missingConfig } from './missing-config.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
  const metadata = { name: 'settings', namespace: 'default' }
  await patient.client.resource(resources.configMaps).create({ metadata, data: { colour: 'blue' } })
  await patient.client.resource(resources.secrets).create({ metadata, data: { token: 'eA==' } })
})
afterAll(() => patient.stop())

const withContainer = (more: Partial<Container>): Partial<PodSpec> => ({ containers: [{ name: 'main', image: 'app:1', ...more }] })
const keyOf = (kind: 'configMapKeyRef' | 'secretKeyRef', key: string, optional = false) =>
  withContainer({ env: [{ name: 'X', valueFrom: { [kind]: { name: 'settings', key, optional } } }] })
const about = async (name: string) => (await patient.findings(missingConfig)).filter((finding) => finding.about[0]?.name.startsWith(name))

test('a missing object is one finding for all its pods, and a volume source gets time to appear', async () => {
  const deployments = patient.client.resource(resources.deployments)
  const volumes = [{ name: 'config', configMap: { name: 'absent' } }]
  await deployments.create(deploymentOf('env', 2, { spec: withContainer({ envFrom: [{ configMapRef: { name: 'absent' } }] }) }))
  await deployments.create(
    deploymentOf('volume', 1, { spec: { ...withContainer({ volumeMounts: [{ name: 'config', mountPath: '/config' }] }), volumes } }),
  )
  await patient.clock.advance(10_000)
  expect(await patient.findings(missingConfig)).toMatchObject([
    { cause: expect.stringMatching(/so Deployment default\/env cannot start$/) },
  ])
  await patient.clock.advance(30_000)
  const findings = await patient.findings(missingConfig)
  expect(findings).toHaveLength(1)
  expect(findings[0]?.cause).toMatch(
    /^ConfigMap default\/absent does not exist, so Deployment default\/(env|volume), Deployment .* cannot start$/,
  )
  expect(findings[0]?.about).toHaveLength(3)
  expect(findings[0]?.evidence.join()).toContain('configmap "absent" not found')
})

test("a missing key is named, using the kubelet's error for a Secret", async () => {
  const pods = patient.client.resource(resources.pods)
  await pods.create(podOf('map-key', { spec: keyOf('configMapKeyRef', 'size') }))
  await pods.create(podOf('secret-key', { spec: keyOf('secretKeyRef', 'password') }))
  const secret = { secretName: 'settings', items: [{ key: 'cert', path: 'cert' }] }
  await pods.create(
    podOf('mounted-key', {
      spec: { ...withContainer({ volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }), volumes: [{ name: 'tls', secret }] },
    }),
  )
  await patient.clock.advance(40_000)
  const cause = async (name: string) => (await about(name))[0]?.cause
  expect(await cause('map-key')).toBe('ConfigMap default/settings has no key size, so Pod default/map-key cannot start')
  expect(await cause('secret-key')).toBe('Secret default/settings has no key password, so Pod default/secret-key cannot start')
  expect(await cause('mounted-key')).toContain('Secret default/settings has no key cert')
})

test('optional and existing objects are not reported, even if the pod is waiting', async () => {
  const pods = patient.client.resource(resources.pods)
  const annotations = { 'sim.quorate.dev/image-pull-error': 'not found' }
  await pods.create(podOf('optional', { annotations, spec: keyOf('configMapKeyRef', 'size', true) }))
  await pods.create(podOf('there', { annotations, spec: keyOf('secretKeyRef', 'token') }))
  await patient.clock.advance(40_000)
  expect([...(await about('optional')), ...(await about('there'))]).toEqual([])
})

test('a missing object is only a risk for an unscheduled pod', async () => {
  const spec = { ...withContainer({ envFrom: [{ secretRef: { name: 'later' } }] }), nodeSelector: { no: 'such' } }
  await patient.client.resource(resources.pods).create(podOf('unscheduled', { spec }))
  await patient.clock.advance(40_000)
  expect(await about('unscheduled')).toMatchObject([{ isRisk: true }])
})
