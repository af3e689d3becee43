import { expect, onTestFinished, test } from 'vitest'
import { examineCluster } from '../run/doctor.js'
import { deploymentOf, resources, startPatient } from '../testdata/patient.js'
import { withScriptedLogs } from '../testdata/scripted-logs.js'
import { isClearedByExpiry } from './expiry.js'

const expired = 'fatal: Get "https://staging.example.com/keys": x509: certificate has expired or is not yet valid'
const changeOf = (data, kind = 'ConfigMap') => ({
  subject: { kind, namespace: 'default', name: 'settings' },
  differences: Object.entries(data).map(([key, after]) => ({ path: ['data', key], before: undefined, after })),
})

test.each([
  ['plain text', changeOf({ GREETING: 'Good morning.' }), true],
  ['an address', changeOf({ GREETING: 'Good morning.', GATEWAY: 'egress:3128' }), false],
  ['a file', changeOf({ settings: 'strict = on\nretries = 3' }), false],
  ['a word of the error', changeOf({ STAGE: 'staging' }), false],
  ['a setting of TLS', changeOf({ SKIP_VERIFY: 'false' }), false],
  ['a removed key', changeOf({ GREETING: undefined }), false],
  ['unknown fields', changeOf({}), false],
  ['another kind', changeOf({ GREETING: 'Good morning.' }, 'Gateway'), false],
])('an expired certificate clears a change of %s: %$', (_, change, isCleared) => {
  expect(isClearedByExpiry(change, expired)).toBe(isCleared)
})

test.each([
  [expired, 0],
  ['fatal: cannot render the page', 1],
])('a crash with "%s" lists %d changes of a greeting', async (log, count) => {
  const patient = await startPatient({ nodes: 1 })
  onTestFinished(() => patient.stop())
  const configMaps = patient.client.resource(resources.configMaps)
  await configMaps.create({ metadata: { namespace: 'default', name: 'settings' }, data: { GREETING: 'Hello' } })
  await patient.clock.advance(60_000)
  await configMaps.patch(
    'default',
    'settings',
    { type: 'merge', body: { data: { GREETING: 'Welcome' } } },
    { fieldManager: 'kubectl-edit' },
  )
  const annotations = { 'sim.quorate.dev/exit-code': '1', 'sim.quorate.dev/logs': log }
  const containers = [{ name: 'main', image: 'web:1', envFrom: [{ configMapRef: { name: 'settings' } }] }]
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 1, { annotations, spec: { containers } }))
  await patient.clock.advance(120_000)
  const { causes } = await examineCluster(withScriptedLogs(patient.client), { nowMs: patient.clock.now() })

  expect(causes[0].changes).toHaveLength(count)
})
