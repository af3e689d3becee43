import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { resources } from '../../../client/resources.js'
import type { DrillContext } from '../../drill.js'
import { type Rehearsal, startRehearsal } from '../../testdata/rehearse.js'
import { mobileapp } from '../mobileapp.js'
import { outlet } from '../outlet.js'
import { gatewayObject, resourceOf } from './objects.js'

let rehearsal: Rehearsal
let context: DrillContext
beforeAll(async () => {
  rehearsal = await startRehearsal()
  context = await rehearsal.begin(mobileapp)
  // The end of another task must not remove the CRDs.
  await rehearsal.end(outlet, await rehearsal.begin(outlet))
})
afterAll(() => rehearsal.stop())

const answer = `
Gateway: {gatewayClassName: shop, listeners: [{name: http, port: 80, protocol: HTTP}]}
HTTPRoute:
  parentRefs: [{name: mobile}]
  hostnames: [app.example.com]
  rules: [{backendRefs: [{name: api-v1, port: 80}]}, {matches: [{path: {value: /v2}}], backendRefs: [{port: 80, name: api-v2}]}]`
const [accepted, unrouted] = [/^$/, /do not reach Service api-v2/]
const rewrite = '{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}'

async function createAnswer(text: string, replacement: string): Promise<void> {
  const specs = parse(answer.replace(text, replacement))
  for (const kind of ['Gateway', 'HTTPRoute'] as const) {
    const objects = context.client.resource(resourceOf(kind))
    await objects.create({ ...gatewayObject(kind, 'mobile', specs[kind]), metadata: { name: 'mobile', namespace: context.namespace } })
    onTestFinished(() => objects.delete(context.namespace, 'mobile'))
  }
}

test('the class that the task names exists, and shows that no controller has accepted it', async () => {
  const found = await context.client.resource(resourceOf('GatewayClass')).get('', 'shop')
  expect(found).toMatchObject({ status: { conditions: [{ type: 'Accepted', status: 'Unknown' }] } })
})

test.each([
  ['/v2', '/v2/', accepted],
  ['name: api-v2', '$&, namespace: drill-mobileapp}, {name: api-v1, port: 80, weight: 0', accepted],
  ['name: mobile', '$&, sectionName: http, port: 80', accepted],
  ['matches', 'timeouts: {request: 2s}, filters: [{type: RequestHeaderModifier, requestHeaderModifier: {remove: [a]}}], $&', accepted],
  ['listeners: [', '$&{name: other, port: 80, protocol: HTTP, hostname: other.example.com}, ', accepted],
  ['name: mobile', '$&, sectionName: other}, {$&, sectionName: http', accepted],
  ['path:', 'method: POST, $&', unrouted],
  ['path:', 'method: GET, $&', unrouted],
  ['path:', 'headers: [{name: a, value: b}], $&', unrouted],
  ['name: api-v2', '$&, namespace: default', unrouted],
  ['name: api-v2', '$&, weight: 0', unrouted],
  ['name: api-v2', '$&, kind: Deployment', unrouted],
  ['name: api-v2', '$&}, {name: api-v1, port: 80', unrouted],
  ['name: mobile', '$&, port: 443', unrouted],
  ['name: mobile', '$&, kind: Service', unrouted],
  ['matches', `filters: [${rewrite}], $&`, unrouted],
  ['name: http', '$&, allowedRoutes: {kinds: [{kind: GRPCRoute}]}', unrouted],
  ['name: http', '$&, allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {a: b}}}}', unrouted],
  ['matches: [', '$&{queryParams: [{name: a, value: b}]}, ', /^other requests/],
  ['app.example.com', '"*.example.com"', /also serves hosts other/],
  ['value:', 'type: RegularExpression, $&', /depends on the controller/],
])('replacing %j with %j', async (text, replacement, symptoms) => {
  await createAnswer(text, replacement)
  expect((await mobileapp.faults(context)).join('; ')).toMatch(symptoms)
})

test.each([
  ['value:', 'type: Prefix, $&', /path.type: Unsupported value: "Prefix"/],
  ['/v2', 'v2', /absolute URL path/],
  ['port: 80, name', 'name', /needs a port/],
  ['[{name: mobile}]', 'mobile', /parentRefs.*must be of type array/],
  ['matches: [', `filters: [${rewrite}], $&{path: {value: /a}}, `, /needs exactly one match/],
  ['matches', 'filters: [{type: RequestRedirect, requestRedirect: {port: 443}}], $&', /cannot have backendRefs/],
  ['{name: mobile}', '$&, $&', /different sectionName/],
  ['listeners: [', '$&{name: other, port: 80, protocol: HTTP}, ', /same port, protocol and hostname/],
  ['name: http', 'name: HTTP', /spec.listeners\[0\].name/],
  ['name: http', '$&, tls: {certificateRefs: [{name: a}]}', /cannot have tls/],
])('the API server rejects replacing %j with %j', async (text, replacement, error) => {
  await expect(createAnswer(text, replacement)).rejects.toThrow(error)
})

test('a drill with the CRDs of an earlier release asks for a new start, and can be ended', async () => {
  const definitions = context.client.resource(resources.customResourceDefinitions)
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  const body = { spec: { versions: [{ name: 'v1', served: true, storage: true, schema }] } }
  await definitions.patch('', 'httproutes.gateway.networking.k8s.io', { type: 'merge', body })
  await rehearsal.during(definitions.delete('', 'gatewayclasses.gateway.networking.k8s.io'))
  await rehearsal.clock.advance(5_000)
  expect(await mobileapp.faults(context)).toEqual([expect.stringContaining('start it again')])
  await rehearsal.end(mobileapp, context)
  expect((await definitions.list()).items).toEqual([])
})
