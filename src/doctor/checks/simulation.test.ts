/** Installations that the simulation blocks: the doctor names it, unless the cluster is permissive or the user made a mistake. */
import { expect, onTestFinished, test } from 'vitest'
import { closedPortMessage } from '../../api/simulation.js'
import { viewCluster } from '../reads/cluster-view.js'
import { diagnose } from '../verdict/diagnose.js'
import { examine } from '../findings/examination.js'
import { takeSnapshot } from '../snapshot/snapshot.js'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../testdata/patient.js'
import { checks } from './checks.js'

const advice = expect.stringMatching(/--runtime cri.*--permissive/)
const refused = { status: 503, body: 'error trying to reach service at 10.244.0.2:9443: connect ECONNREFUSED 127.0.0.1:9443' }

async function start(permissive = false): Promise<Patient> {
  const patient = await startPatient({ permissive })
  onTestFinished(() => patient.stop())
  await patient.clock.advance(1_000)
  return patient
}

/** An in-process cluster has no Service proxy, so the test supplies its response. */
async function causesOf({ client, clock }: Patient, proxied = refused) {
  const view = { ...viewCluster(client, { nowMs: clock.now() }), forwarded: async () => proxied }
  return diagnose([await examine(checks, await takeSnapshot(view))], 'default').causes
}

async function addWebhook({ client, clock }: Patient): Promise<void> {
  const metadata = { namespace: 'default', name: 'hook' }
  await client.resource(resources.pods).create(podOf('hook'))
  await client
    .resource(resources.services)
    .create({ metadata, spec: { selector: { app: 'hook' }, ports: [{ port: 443, targetPort: 9443 }] } })
  const rules = [{ apiGroups: ['batch'], apiVersions: ['v1'], operations: ['CREATE' as const], resources: ['cronjobs'] }]
  const webhook = { name: 'a.example.com', clientConfig: { service: metadata }, rules, admissionReviewVersions: ['v1'] }
  await client
    .resource(resources.validatingWebhookConfigurations)
    .create({ metadata: { name: 'hook' }, webhooks: [{ ...webhook, sideEffects: 'None' }] })
  await clock.advance(3_000)
}

function addConsumer({ client }: Patient, secretName: string) {
  const containers = [{ name: 'main', image: 'app', volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }]
  return client
    .resource(resources.deployments)
    .create(deploymentOf('app', 1, { spec: { containers, volumes: [{ name: 'tls', secret: { secretName } }] } }))
}

test('a new webhook whose pod is simulated is one finding, unless a server responds in its place', async () => {
  const patient = await start()
  await addWebhook(patient)
  expect(await causesOf(patient)).toMatchObject([{ cause: expect.stringMatching(/are simulated.*127.0.0.1:9443/), advice }])
  const closed = { status: 503, body: closedPortMessage({ host: '127.0.0.1', port: 9443, trustsCaBundles: true }, 'list it') }
  expect(await causesOf(patient, closed)).toMatchObject([{ cause: expect.stringMatching(/no trusted server listens on.*:9443/) }])
  expect(await causesOf(patient, { status: 404, body: '' })).toEqual([])
})

test('a Secret that a simulated Job names is one finding as soon as the Job has completed', async () => {
  const patient = await start()
  const containers = [{ name: 'main', image: 'certgen', args: ['create', '--secret-name=cert'] }]
  const spec = { template: { spec: { restartPolicy: 'Never' as const, containers } } }
  await patient.client.resource(resources.jobs).create({ metadata: { namespace: 'default', name: 'certgen' }, spec })
  await addConsumer(patient, 'cert')
  await patient.clock.advance(5_000)
  expect(await causesOf(patient)).toMatchObject([
    { cause: expect.stringContaining('Job default/certgen names it, but is simulated'), advice },
  ])
})

test('the simulation is mentioned for a Secret whose writer is unknown, but not for a misspelled one', async () => {
  const patient = await start()
  await addConsumer(patient, 'serving-crt')
  await patient.clock.advance(40_000)
  const cause = 'Secret default/serving-crt does not exist, so Deployment default/app cannot start'
  expect(await causesOf(patient)).toMatchObject([{ cause, advice }])
  await patient.client.resource(resources.secrets).create({ metadata: { namespace: 'default', name: 'serving-cert' } })
  const misspelled = `${cause}: the name in its volume tls is similar to Secret serving-cert`
  expect(await causesOf(patient)).toMatchObject([{ cause: misspelled, advice: expect.not.stringContaining('simulated') }])
})

test('a permissive cluster has neither finding', async () => {
  const patient = await start(true)
  await addWebhook(patient)
  await addConsumer(patient, 'cert')
  await patient.clock.advance(150_000)
  expect(await causesOf(patient)).toEqual([])
})
