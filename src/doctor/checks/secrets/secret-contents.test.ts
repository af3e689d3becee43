import { expect, onTestFinished, test } from 'vitest'
import { dayMs } from '../../../base/duration.js'
import { createCa, createLeaf } from '../../../pki/certificates.js'
import { examineCluster } from '../../run/doctor.js'
import { deploymentOf, resources, startPatient } from '../../testdata/patient.js'
import { withScriptedLogs } from '../../testdata/scripted-logs.js'

const metadata = { namespace: 'default', name: 'web' }

async function start() {
  const patient = await startPatient({ nodes: 1 })
  onTestFinished(() => patient.stop())
  const examine = (readsSecrets: boolean) => examineCluster(withScriptedLogs(patient.client), { nowMs: patient.clock.now(), readsSecrets })
  return { ...patient, examine }
}

test.each([
  ['hunter2\n', /^key url of Secret default\/web ends in a newline/],
  ['hunter2 ', /ends in whitespace/],
  ['hunter2', /^container main/],
  ['hunter2\nsecond line\n', /^container main/],
])('a failing container with the variable %j', async (url, cause) => {
  const { client, clock, examine } = await start()
  await client.resource(resources.secrets).create({ metadata, stringData: { url } })
  const spec = { containers: [{ name: 'main', image: 'app:1', envFrom: [{ secretRef: { name: 'web' } }] }] }
  await client.resource(resources.deployments).create(deploymentOf('web', 1, { annotations: { 'sim.quorate.dev/exit-code': '1' }, spec }))
  await clock.advance(120_000)
  const diagnosis = await examine(true)
  expect(diagnosis.causes).toMatchObject([{ cause: expect.stringMatching(cause) }])
  expect(JSON.stringify(diagnosis)).not.toContain('hunter2')
  const withoutFlag = await examine(false)
  expect(withoutFlag.causes).toMatchObject([{ check: 'crash-loop' }])
  expect(withoutFlag.notChecked).toEqual([{ check: 'secret-contents', why: expect.stringContaining('--read-secrets') }])
})

test.each([
  ['registry.example.com', 'image-pull'],
  ['other.example.com', 'secret-contents'],
])('a rejected pull with credentials for %s', async (server, check) => {
  const { client, clock, examine } = await start()
  const config = JSON.stringify({ auths: { [server]: { auth: btoa('user:hunter2') } } })
  await client.resource(resources.secrets).create({ metadata, stringData: { '.dockerconfigjson': config } })
  const annotations = { 'sim.quorate.dev/image-pull-error': '401 Unauthorized' }
  await client
    .resource(resources.deployments)
    .create(deploymentOf('web', 1, { annotations, spec: { imagePullSecrets: [{ name: 'web' }] } }))
  await clock.advance(60_000)
  expect((await examine(true)).causes).toMatchObject([{ check }])
})

test.each([
  ['*.example.com', 0, false, undefined],
  ['other.example.com', 0, false, /not valid for shop.example.com, only for DNS:other.example.com/],
  ['shop.example.com', 400, false, /expired at/],
  ['shop.example.com', 0, true, /tls.key that does not belong/],
])('an Ingress with a certificate for %s that is %d days old', async (name, days, hasOtherKey, cause) => {
  const { client, clock, examine } = await start()
  const nowMs = clock.now() - days * dayMs
  const ca = await createCa('ca', { nowMs })
  const { cert, key } = await createLeaf(ca, { commonName: 'web', usages: ['server'], dnsNames: [name], nowMs })
  await client.resource(resources.secrets).create({ metadata, stringData: { 'tls.crt': cert, 'tls.key': hasOtherKey ? ca.key : key } })
  const defaultBackend = { service: { name: 'kubernetes', port: { number: 443 } } }
  const tls = [{ hosts: ['shop.example.com'], secretName: 'web' }]
  await client.resource(resources.ingresses).create({ metadata, spec: { defaultBackend, tls } })
  const found = (await examine(true)).causes.filter(({ check }) => check === 'secret-contents')
  expect(found).toMatchObject(cause ? [{ cause: expect.stringMatching(cause) }] : [])
})
