import { afterAll, beforeAll, expect, test } from 'vitest'
import type { CustomResourceDefinitionSpec } from '../../api/types/apiextensions-v1.js'
import { ConnectionError, NotSent } from '../../client/client.js'
import type { Reply } from './reply.js'
import { collectBundle } from '../bundle/record.js'
import { diagnoseBundle } from '../bundle/replay.js'
import { clientOver, replyOf, requestKey } from '../bundle/replies.js'
import { type ExamineOptions, examineCluster } from '../run/doctor.js'
import { deploymentOf, type Patient, resources, startPatient } from '../testdata/patient.js'
import { throttlingRemedy } from './failed-reads.js'

const group = 'shop.test'
const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
let patient: Patient

function define(kind: string, names: readonly string[], more: Partial<CustomResourceDefinitionSpec> = {}) {
  const plural = `${kind.toLowerCase()}s`
  const versions = names.map((name, at) => ({ name, served: true, storage: at === 0, schema }))
  const spec = { group, scope: 'Namespaced', names: { kind, plural }, versions, ...more }
  return patient.client.resource(resources.customResourceDefinitions).create({ metadata: { name: `${plural}.${group}` }, spec })
}

const reports = () => patient.client.resource({ group, version: 'v1', resource: 'digests' })
const reportOf = (name: string, fields: object) => ({
  apiVersion: `${group}/v1`,
  kind: 'Digest',
  metadata: { name, namespace: 'default' },
  ...fields,
})

beforeAll(async () => {
  patient = await startPatient()
  const webhook = { conversionReviewVersions: ['v1'], clientConfig: { url: 'https://127.0.0.1:1/convert' } }
  await define('Widget', ['v1', 'v2'], { conversion: { strategy: 'Webhook', webhook } })
  await define('Digest', ['v1'])
  await patient.clock.advance(10_000)
  for (let at = 0; at < 12; at++) await reports().create(reportOf(`image-${at}`, { report: 'x'.repeat(5_000) }))
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 1))
  await patient.clock.advance(20_000)
})
afterAll(() => patient.stop())

type Fault = (path: string) => Reply | Error | false

function targetWith(fault: Fault = () => false) {
  const requests: string[] = []
  const client = clientOver(async (request) => {
    requests.push(requestKey(request))
    const reply = fault(request.path)
    if (reply instanceof Error) throw reply
    return reply || replyOf(request, await patient.client.raw(request))
  })
  const access = { server: 'https://127.0.0.1:1', insecureSkipVerify: false, headers: {} }
  return { requests, client, access, machines: { hosts: [], shared: [] } }
}

async function run(fault?: Fault, options: Partial<ExamineOptions> = {}) {
  const target = targetWith(fault)
  return { ...(await examineCluster(target, { nowMs: patient.clock.now(), ...options })), requests: target.requests }
}

const silence = new ConnectionError('no response')

test.each([/^\/apis$/, /^\/version/, /^\/readyz/, /\/log\?/, /\/digests\?/])(
  'a throttled or silent read of %s is no all-clear',
  async (pattern) => {
    const throttled = await run((path) => pattern.test(path) && { status: 429, text: '' })
    expect(throttled).toMatchObject({ verdict: 'inconclusive', causes: [] })
    expect(throttled.notChecked.flatMap(({ remedy }) => remedy ?? [])).toEqual([throttlingRemedy])
    expect(await run((path) => pattern.test(path) && silence)).toMatchObject({ verdict: 'inconclusive', causes: [] })
  },
)

test('a list that times out points to its conversion webhook, and is not repeated', async () => {
  const { causes, requests } = await run((path) => path.includes('/widgets?') && silence)
  expect(causes).toMatchObject([
    { cause: 'objects of widgets.shop.test cannot be listed: the conversion webhook at 127.0.0.1:1 does not respond' },
  ])
  expect(requests.filter((each) => each.includes('/widgets?'))).toHaveLength(1)
})

test('stale discovery that fails again points to the aggregated API', async () => {
  const metadata = { name: 'v1.far.test', creationTimestamp: new Date(patient.clock.now() - 600_000).toISOString() }
  const spec = { group: 'far.test', version: 'v1', service: { namespace: 'default', name: 'far' } }
  const replies: Record<string, Reply> = {
    '/apis': { status: 200, json: { items: [{ metadata: { name: 'far.test' }, versions: [{ version: 'v1', freshness: 'Stale' }] }] } },
    '/apis/far.test/v1': { status: 503, text: 'service unavailable' },
    '/apis/apiregistration.k8s.io/v1/apiservices?limit=500': { status: 200, json: { metadata: {}, items: [{ metadata, spec }] } },
  }
  expect((await run((path) => replies[path] ?? false)).causes).toMatchObject([{ check: 'api-services', confidence: 'likely' }])
})

test('one failed handshake is not an outage, but a server that stays silent is', async () => {
  let count = 0
  expect((await run(() => count++ === 0 && new NotSent('timed out'))).verdict).toBe('healthy')
  count = 0
  expect((await run(() => count++ > 5 && silence, { namespace: 'default' })).causes).toMatchObject([{ check: 'connection' }])
})

test('a run reads no built-in kind twice, and neither schemas nor reports that it does not need', async () => {
  const { verdict, requests } = await run()
  expect(verdict).toBe('healthy')
  expect(requests.filter((each) => requests.includes(each.replace(/]$/, ',"metadata"]')))).toEqual([])
  expect(requests.flatMap((each) => /(?:digests|definitions)\?.*/.exec(each) ?? []).sort()).toEqual([
    'definitions?fieldSelector=metadata.name%3Dwidgets.shop.test"]',
    'definitions?limit=500","metadata"]',
    'digests?limit=10"]',
    'digests?limit=500","metadata"]',
  ])
})

test('with a namespace, a numerous kind is listed only there, and the report says so', async () => {
  const { requests, notChecked } = await run(undefined, { namespace: 'kube-public' })
  expect(requests.filter((each) => each.includes('digests?limit=500'))).toEqual([expect.stringContaining('/namespaces/kube-public/')])
  expect(notChecked).toMatchObject([{ check: 'resource-status', why: expect.stringContaining('--complete') }])
})

test.each([{}, { namespace: 'default' }, { isComplete: true }])('a bundle replays the reads of a run with %j', async (options) => {
  const { diagnosis, bundle } = await collectBundle('prod', targetWith(), { nowMs: patient.clock.now(), ...options })
  expect(await diagnoseBundle(bundle, 'prod')).toMatchObject({ verdict: 'healthy', notChecked: diagnosis.notChecked })
})

test('a status beyond the first page of a kind is still read', async () => {
  await reports().create(reportOf('last', { status: { conditions: [{ type: 'Ready', status: 'False' }] } }))
  expect((await run()).tooYoung).toMatchObject([{ kind: 'Digest', name: 'last' }])
  await reports().delete('default', 'last')
})
