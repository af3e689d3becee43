/** Tests the values of the series that kube-prometheus's API server alerts and dashboard read. */
import { expect, it, onTestFinished } from 'vitest'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { restClient } from '../client/rest-client.js'
import { testApiServer } from '../client/testdata/api-server.js'
import { widgetDefinition } from '../client/testdata/widgets.js'

const configMap = { metadata: { namespace: 'default', name: 'a' } }

/** Starts a server that allows one write at a time, and whose webhook calls take `webhookMs`. */
async function setUp(webhookMs = 0) {
  const clock = new VirtualClock()
  const { server, client } = await testApiServer(clock, {
    authorizationModes: ['AlwaysAllow'],
    limits: {
      maxRequestsInFlight: 0,
      maxMutatingRequestsInFlight: 1,
      maxRequestBytes: 1e6,
      requestTimeoutMs: 5_000,
      priorityAndFairness: false,
    },
    webhooks: () => clock.sleep(webhookMs).then(() => ''),
  })
  onTestFinished(() => server.stop())
  const webhook = {
    name: 'slow.example.com',
    clientConfig: { url: 'https://example.com' },
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    failurePolicy: 'Ignore',
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
  }
  const configuration = { metadata: { name: 'slow' }, webhooks: [webhook] }
  for (const resource of ['mutatingwebhookconfigurations', 'validatingwebhookconfigurations'])
    await client.resource({ group: 'admissionregistration.k8s.io', version: 'v1', resource }).create(configuration)
  await server.catchUp()
  const value = (series: string): number => Number(new RegExp(`^${series}.* (.*)$`, 'm').exec(server.metrics.text())?.[1])
  return { server, client, clock, value }
}

it('leaves the time in webhooks out of the latency SLI', async () => {
  const { client, clock, value } = await setUp(2_000)
  await Promise.all([client.resource(resources.configMaps).create(configMap), clock.advance(4_000)])
  expect(value('apiserver_request_duration_seconds_sum.*configmaps.*POST')).toBe(4)
  expect(value('apiserver_request_sli_duration_seconds_sum.*configmaps.*POST')).toBe(0)
})

it('counts timeouts and rejections by flow control as terminations', async () => {
  const { server, clock, value } = await setUp(4_000)
  const maps = restClient(server.transport({ name: 'alice', groups: [] })).resource(resources.configMaps)
  await Promise.allSettled([maps.create(configMap), maps.create(configMap), clock.advance(7_000)])
  expect([429, 504].map((code) => value(`apiserver_request_terminations_total.code="${code}".*configmaps`))).toEqual([1, 1])
})

it('reports the remaining lifetime of client certificates', async () => {
  const { server, clock, value } = await setUp()
  const certificate = { commonName: 'alice', organizations: [], notAfter: new Date(clock.now() + 3_000_000) }
  await server.transportOf({ certificate }).request({ method: 'GET', path: '/version' })
  expect([1800, 3600].map((le) => value(`apiserver_client_certificate_expiration_seconds_bucket.le="${le}"`))).toEqual([0, 1])
})

it("reports the server's own requests and the work of its CRD controller", async () => {
  const { client, value } = await setUp()
  expect(value('rest_client_requests_total.code="201"')).toBeGreaterThan(0)
  expect(value('workqueue_adds_total')).toBe(0)
  await client.resource(resources.customResourceDefinitions).create(widgetDefinition)
  await expect.poll(() => value('workqueue_work_duration_seconds_count')).toBeGreaterThan(0)
  await expect.poll(() => value('workqueue_depth')).toBe(0)
})
