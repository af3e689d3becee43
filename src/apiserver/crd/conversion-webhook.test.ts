/** Tests custom resources with a conversion webhook. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import type { CustomResourceDefinition } from '../../api/types/apiextensions-v1.js'
import { realClock } from '../../base/real-clock.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

interface Review {
  readonly request: { readonly uid: string; readonly desiredAPIVersion: string; readonly objects: readonly UnknownObject[] }
}
type Gadget = UnknownObject & { spec?: Record<string, unknown> }

const definitions = { group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' }
const v1 = { group: 'example.com', version: 'v1', resource: 'gadgets' }
const v2 = { ...v1, version: 'v2' }

const version = (name: string, properties: object, storage = false) => ({
  name,
  served: true,
  storage,
  schema: { openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties } } } } as never,
})
const definition: CustomResourceDefinition = {
  metadata: { name: 'gadgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'gadgets', kind: 'Gadget' },
    // v1's hostPort is split into host and port in v2.
    versions: [
      version('v1', { hostPort: { type: 'string' } }, true),
      version('v2', { host: { type: 'string' }, port: { type: 'string' } }),
    ],
    conversion: {
      strategy: 'Webhook',
      webhook: { conversionReviewVersions: ['v1'], clientConfig: { url: 'https://hooks.example.com/convert' } },
    },
  },
}

function converted(object: UnknownObject, apiVersion: string): UnknownObject {
  const { hostPort, host, port } = (object as Gadget).spec ?? {}
  const [first, second] = String(hostPort).split(':')
  return { ...object, apiVersion, spec: apiVersion.endsWith('v2') ? { host: first, port: second } : { hostPort: `${host}:${port}` } }
}

describe('versions that a webhook converts', () => {
  let api: TestApiServer
  const reviews: Review[] = []
  let answer: (review: Review) => object
  const gadgets = (of = v1) => api.client.resource<Gadget>(of)
  const gadget = (name: string, spec: Record<string, unknown>): Gadget => ({
    apiVersion: `example.com/${'host' in spec ? 'v2' : 'v1'}`,
    kind: 'Gadget',
    metadata: { name, namespace: 'default' },
    spec,
  })

  beforeEach(async () => {
    reviews.length = 0
    answer = ({ request: { uid, objects, desiredAPIVersion } }) => ({
      uid,
      result: { status: 'Success' },
      convertedObjects: objects.map((object) => converted(object, desiredAPIVersion)),
    })
    api = await testApiServer(realClock(), {
      webhooks: (call) => {
        const review = JSON.parse(call.body) as Review
        reviews.push(review)
        return Promise.resolve(
          JSON.stringify({ kind: 'ConversionReview', apiVersion: 'apiextensions.k8s.io/v1', response: answer(review) }),
        )
      },
    })
    await api.client.resource<CustomResourceDefinition>(definitions).create(definition)
    await expect.poll(() => api.server.resources.find(v2) !== undefined).toBe(true)
  })
  afterEach(() => api.stop())

  it('show the same objects, however they were written', async () => {
    await gadgets(v1).create(gadget('a', { hostPort: 'here:1' }))
    expect(reviews).toEqual([])
    const made = await gadgets(v2).create(gadget('b', { host: 'there', port: '2' }))
    expect(made).toMatchObject({ apiVersion: 'example.com/v2', spec: { host: 'there', port: '2' } })
    expect((await gadgets(v1).get('default', 'b')).spec).toEqual({ hostPort: 'there:2' })
    const { items } = await gadgets(v2).list()
    expect(items.map(({ metadata, spec }) => [metadata.name, spec])).toEqual([
      ['a', { host: 'here', port: '1' }],
      ['b', { host: 'there', port: '2' }],
    ])
    // A list is converted in a single call.
    expect(reviews.filter(({ request }) => request.desiredAPIVersion === 'example.com/v2').at(-1)?.request.objects).toHaveLength(2)
    const patched = await gadgets(v2).patch('default', 'a', { type: 'merge', body: { spec: { port: '3' } } })
    expect(patched.spec).toEqual({ host: 'here', port: '3' })
    expect((await gadgets(v1).get('default', 'a')).spec).toEqual({ hostPort: 'here:3' })
  })

  it('get the defaults of the storage version when written in another version', async () => {
    const size = { type: 'integer', default: 3 }
    const versions = [version('v1', { hostPort: { type: 'string' }, size }, true), ...definition.spec.versions.slice(1)]
    await api.client.resource(definitions).patch('', 'gadgets.example.com', { type: 'merge', body: { spec: { versions } } })
    await gadgets(v1).create(gadget('first', { hostPort: 'here:1' }))
    await expect.poll(async () => (await gadgets(v1).get('default', 'first')).spec).toMatchObject({ size: 3 })
    await gadgets(v2).create(gadget('a', { host: 'there', port: '2' }))
    await expect.poll(async () => (await gadgets(v1).get('default', 'a')).spec).toEqual({ hostPort: 'there:2', size: 3 })
  })

  it('are watched in the requested version', async () => {
    const { resourceVersion } = await gadgets(v2).list()
    await gadgets(v1).create(gadget('a', { hostPort: 'here:1' }))
    for await (const { type, object } of gadgets(v2).watch({ resourceVersion })) {
      expect([type, object.apiVersion, object.spec]).toEqual(['ADDED', 'example.com/v2', { host: 'here', port: '1' }])
      break
    }
  })

  it('keep the metadata that a webhook may not change', async () => {
    answer = ({ request: { uid, objects, desiredAPIVersion } }) => ({
      uid,
      result: { status: 'Success' },
      convertedObjects: objects.map((object) => ({
        ...converted(object, desiredAPIVersion),
        metadata: { ...object.metadata, labels: { by: 'webhook' }, finalizers: ['example.com/no'], generation: 99 },
      })),
    })
    await gadgets(v1).create(gadget('a', { hostPort: 'here:1' }))
    const { metadata } = await gadgets(v2).get('default', 'a')
    expect(metadata).toMatchObject({ labels: { by: 'webhook' }, generation: 1 })
    expect(metadata.finalizers).toBeUndefined()
  })

  it('reports an invalid label that the webhook only passed on as a validation error', async () => {
    await gadgets(v1).create(gadget('a', { hostPort: 'here:1' }))
    const headers = { 'content-type': 'application/apply-patch+yaml' }
    const body = new TextEncoder().encode('{"apiVersion":"example.com/v2","kind":"Gadget","metadata":{"labels":{"a b":""}}}')
    const path = '/apis/example.com/v2/namespaces/default/gadgets/a?fieldManager=m'
    expect((await api.transport.request({ method: 'PATCH', path, headers, body })).status).toBe(422)
  })

  it.each<[string, (review: Review) => object]>([
    ['says no', ({ request: { uid } }) => ({ uid, result: { status: 'Failed', message: 'says no' } })],
    ['expected response.uid', () => ({ uid: 'x', result: { status: 'Success' } })],
    ['returned 0 objects, expected 1', ({ request: { uid } }) => ({ uid, result: { status: 'Success' }, convertedObjects: [] })],
    [
      'must have the same name',
      ({ request: { uid, objects, desiredAPIVersion } }) => ({
        uid,
        result: { status: 'Success' },
        convertedObjects: objects.map((object) => ({ ...object, apiVersion: desiredAPIVersion, metadata: { name: 'other' } })),
      }),
    ],
  ])('report a conversion failure on reads and writes: %s', async (why, wrong) => {
    const right = answer
    await gadgets(v1).create(gadget('a', { hostPort: 'here:1' }))
    answer = wrong
    const wanted = { code: 500, message: expect.stringContaining(why) as string }
    await expect(gadgets(v2).get('default', 'a')).rejects.toMatchObject({ ...wanted, reason: 'InternalError' })
    await expect(gadgets(v2).create(gadget('b', { host: 'there', port: '2' }))).rejects.toMatchObject(wanted)
    // A dry run fails where the write would.
    await expect(gadgets(v2).create(gadget('b', { host: 'there', port: '2' }), { dryRun: true })).rejects.toMatchObject(wanted)
    // The storage version needs no webhook, and the other version recovers when the webhook does.
    expect((await gadgets(v1).get('default', 'a')).spec).toEqual({ hostPort: 'here:1' })
    answer = right
    expect((await gadgets(v2).get('default', 'a')).spec).toEqual({ host: 'here', port: '1' })
  })
})
