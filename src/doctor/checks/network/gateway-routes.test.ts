import { afterAll, beforeAll, expect, test } from 'vitest'
import type { KubeObject } from '../../../api/object.js'
import { type Patient, resources, startPatient } from '../../testdata/patient.js'
import { gatewayGroup as group, type Reference } from '../../resources/gateway-api.js'
import { gatewayRoutes } from './gateway-routes.js'
import { serviceSelector } from './service-selector.js'
import { serviceOf } from './testdata/objects.js'

type Custom = KubeObject & { readonly spec: object; readonly status?: object }

let patient: Patient
const objects = (kind: string) => patient.client.resource<Custom>({ group, version: 'v1', resource: `${kind.toLowerCase()}s` })
const create = (kind: string, namespace: string, name: string, spec: object, status: object = {}) =>
  objects(kind).create({ apiVersion: `${group}/v1`, kind, metadata: { namespace, name }, spec, status })

beforeAll(async () => {
  patient = await startPatient()
  for (const kind of ['Gateway', 'HTTPRoute', 'ReferenceGrant']) {
    const plural = `${kind.toLowerCase()}s`
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
    await patient.client.resource(resources.customResourceDefinitions).create({
      metadata: { name: `${plural}.${group}`, annotations: { 'api-approved.kubernetes.io': 'unapproved, for tests' } },
      spec: { group, scope: 'Namespaced', names: { plural, kind }, versions: [{ name: 'v1', served: true, storage: true, schema }] },
    })
  }
  await patient.client.resource(resources.namespaces).create({ metadata: { name: 'edge' } })
  await patient.clock.advance(10_000)
  for (const namespace of ['default', 'edge']) await patient.client.resource(resources.services).create(serviceOf('web', {}, namespace))
  const labeled = { from: 'Selector', selector: { matchLabels: { public: 'yes' } } }
  await create('Gateway', 'edge', 'public', {
    listeners: [
      { name: 'open', port: 80, protocol: 'HTTP', hostname: '*.example.com', allowedRoutes: { namespaces: { from: 'All' } } },
      { name: 'own', port: 81, protocol: 'HTTP' },
      { name: 'labeled', port: 82, protocol: 'HTTP', allowedRoutes: { namespaces: labeled } },
      { name: 'raw', port: 83, protocol: 'TCP' },
    ],
  })
})
afterAll(() => patient.stop())

const parent = { namespace: 'edge', name: 'public' }
const backend = { name: 'web', port: 80 }
const specOf = (parentRef: Reference, backendRef: Reference, hostname = 'shop.example.com') => ({
  parentRefs: [parentRef],
  hostnames: [hostname],
  rules: [{ backendRefs: [backendRef] }],
})

async function causes(spec: object, status: object = {}): Promise<readonly string[]> {
  await create('HTTPRoute', 'default', 'shop', spec, status)
  await patient.clock.advance(61_000)
  const diagnosis = await patient.diagnosis([gatewayRoutes], 'default')
  await objects('HTTPRoute').delete('default', 'shop')
  expect(diagnosis.notChecked).toEqual([])
  return diagnosis.causes.map(({ cause }) => cause)
}

test('a route that one listener accepts is healthy, and a backend without weight need not exist', async () => {
  expect(await causes(specOf(parent, backend))).toEqual([])
  expect(await causes(specOf(parent, { name: 'next', port: 80, weight: 0 }))).toEqual([])
})

test.each([
  [specOf({ name: 'public' }, backend), 'it does not exist, but Gateway edge/public does'],
  [specOf({ ...parent, sectionName: 'https' }, backend), 'it has no listener named https'],
  [specOf({ ...parent, sectionName: 'own' }, backend), "listener own allows only routes from the Gateway's own namespace"],
  [specOf({ ...parent, port: 82 }, backend), 'allows only routes from namespaces with public=yes'],
  [specOf({ ...parent, sectionName: 'raw' }, backend), 'excludes HTTPRoutes'],
  [specOf({ ...parent, sectionName: 'open' }, backend, 'example.com'), 'no listener has a hostname that matches example.com'],
  [specOf(parent, { name: 'gone', port: 80 }), 'Service default/gone: it does not exist'],
  [specOf(parent, { name: 'web', port: 8080 }), 'port 8080 of Service default/web: it exposes 80'],
])('a broken route is one finding (%#)', async (spec, text) => {
  expect(await causes(spec)).toEqual([expect.stringContaining(text)])
})

test('a backend in another namespace needs a ReferenceGrant', async () => {
  const spec = specOf(parent, { ...backend, namespace: 'edge' })
  expect(await causes(spec)).toEqual([expect.stringContaining('no ReferenceGrant there allows HTTPRoutes from namespace default')])
  const from = [{ group, kind: 'HTTPRoute', namespace: 'default' }]
  await create('ReferenceGrant', 'edge', 'shop', { from, to: [{ group: '', kind: 'Service' }] })
  expect(await causes(spec)).toEqual([])
})

test("the controller's verdict counts only for the current spec", async () => {
  const statusOf = (observedGeneration: number) => ({
    parents: [{ parentRef: parent, conditions: [{ type: 'Accepted', status: 'False', reason: 'UnsupportedValue', observedGeneration }] }],
  })
  expect(await causes(specOf(parent, backend), statusOf(1))).toEqual([expect.stringContaining('Accepted=False (UnsupportedValue)')])
  expect(await causes(specOf(parent, backend), statusOf(0))).toEqual([])
})

test('a Service without pods is a failure once a route uses it', async () => {
  await create('HTTPRoute', 'default', 'user', specOf(parent, backend))
  const { causes: found } = await patient.diagnosis([serviceSelector])
  expect(found).toMatchObject([{ cause: expect.stringContaining('which HTTPRoute default/user uses') }])
})
