import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { KubeObject, UnknownObject } from '../../api/object.js'
import type { CustomResourceDefinition, CustomResourceDefinitionVersion } from '../../api/types/apiextensions-v1.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import type { Client } from '../../client/client.js'
import { realClock } from '../../base/real-clock.js'
import { openMemoryStore } from '../../storage/memory/memory.js'

const definitions = { group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' }
const widgets = { group: 'example.com', version: 'v1', resource: 'widgets' }

const version = (
  name: string,
  properties: object,
  more: Partial<CustomResourceDefinitionVersion> = {},
): CustomResourceDefinitionVersion => ({
  name,
  served: true,
  storage: name === 'v1',
  schema: {
    openAPIV3Schema: {
      type: 'object',
      properties: { spec: { type: 'object', properties }, status: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
    },
  } as never,
  ...more,
})

const definition = (versions: CustomResourceDefinitionVersion[], names: object = {}): CustomResourceDefinition => ({
  metadata: { name: 'widgets.example.com' },
  spec: { group: 'example.com', scope: 'Namespaced', names: { plural: 'widgets', kind: 'Widget', ...names }, versions },
})

type Widget = KubeObject & { spec?: Record<string, unknown>; status?: unknown }
const type = { apiVersion: 'example.com/v1', kind: 'Widget' }
const widget = (name: string, spec: Record<string, unknown>): Widget => ({ ...type, metadata: { name, namespace: 'default' }, spec })

describe('custom resources', () => {
  let api: TestApiServer
  let client: Client
  beforeEach(async () => {
    api = await testApiServer()
    client = api.client
  })
  afterEach(() => api.stop())

  const crds = () => client.resource<CustomResourceDefinition>(definitions)
  /** Watches the CRD until it satisfies `wanted`. */
  const until = async (name: string, wanted: (definition: CustomResourceDefinition | undefined) => boolean) => {
    const { items, resourceVersion } = await crds().list()
    if (wanted(items.find(({ metadata }) => metadata.name === name))) return
    for await (const { type, object } of crds().watch({ resourceVersion }))
      if (object.metadata.name === name && wanted(type === 'DELETED' ? undefined : object)) return
  }
  const condition = (found: CustomResourceDefinition | undefined, type: string) =>
    found?.status?.conditions?.find((each) => each.type === type)
  const define = async (wanted: CustomResourceDefinition) => {
    await crds().create(wanted)
    await until(wanted.metadata.name ?? '', (found) => condition(found, 'Established')?.status === 'True')
    // The server learns of the change through its own watch.
    await expect.poll(() => api.server.resources.find(widgets) !== undefined).toBe(true)
  }
  const color = { type: 'string', enum: ['red', 'blue'], default: 'red' }

  it("cannot be applied with fields that another field manager's version lacks", async () => {
    const [color, size] = [{ type: 'string' }, { type: 'integer' }]
    await define(definition([version('v1', { color }), version('v2', { color, size })]))
    const apply = (version: string, spec: object) => {
      const body = { apiVersion: `example.com/${version}`, kind: 'Widget', metadata: { name: 'a' }, spec }
      return client.resource<Widget>({ ...widgets, version }).patch('default', 'a', { type: 'apply', body }, { fieldManager: version })
    }
    await apply('v1', { color: 'red' })
    await apply('v2', { color: 'red' })
    await expect(apply('v2', { color: 'red', size: 1 })).rejects.toMatchObject({ message: expect.stringContaining('size') as string })
  })

  it('get a new managedFields time from an apply with empty metadata fields', async () => {
    await define(definition([version('v1', { size: { type: 'integer' } })]))
    const store = client.resource<Widget>(widgets)
    const apply = (metadata: object) => {
      const body = { ...type, metadata: { name: 'a', ...metadata }, spec: { size: 1 } }
      return store.patch('default', 'a', { type: 'apply', body }, { fieldManager: 'one' })
    }
    const first = await apply({ labels: {} })
    const { managedFields = [] } = first.metadata
    const long = managedFields.map((entry) => ({ ...entry, time: '2020-01-01T00:00:00Z' }))
    const annotations = { so: 'that it is written' }
    const { metadata: earlier } = await store.update({ ...first, metadata: { ...first.metadata, annotations, managedFields: long } })
    expect(earlier.managedFields?.some(({ time }) => time === '2020-01-01T00:00:00Z')).toBe(true)
    expect((await apply({ labels: {} })).metadata.resourceVersion).not.toBe(earlier.resourceVersion)
    const { metadata: again } = await apply({})
    expect((await apply({ creationTimestamp: null })).metadata.resourceVersion).toBe(again.resourceVersion)
  })

  it('are pruned, defaulted, validated, selected and printed once their CRD is established', async () => {
    await define(
      definition([
        version(
          'v1',
          { color, size: { type: 'integer', maximum: 9 }, name: { type: 'string', pattern: '^(a+)+$' } },
          {
            selectableFields: [{ jsonPath: '.spec.color' }],
            additionalPrinterColumns: [{ name: 'Color', type: 'string', jsonPath: '.spec.color' }],
          },
        ),
      ]),
    )
    const made = await client.resource<Widget>(widgets).create(widget('a', { size: 3, unknown: true }))
    expect(made.spec).toEqual({ size: 3, color: 'red' })
    await client.resource<Widget>(widgets).create(widget('b', { color: 'blue' }))
    const blue = await client.resource<Widget>(widgets).list({ fieldSelector: 'spec.color=blue' })
    expect(blue.items.map(({ metadata }) => metadata.name)).toEqual(['b'])
    await expect(
      client.resource<Widget>(widgets).create(widget('c', { size: 10, color: 'green', name: `${'a'.repeat(40)}b` })),
    ).rejects.toMatchObject({
      status: {
        reason: 'Invalid',
        details: {
          causes: [
            { reason: 'FieldValueInvalid', field: 'spec.size' },
            { reason: 'FieldValueNotSupported', field: 'spec.color' },
            { reason: 'FieldValueInvalid', field: 'spec.name' },
          ],
        },
      },
    })
    const table = await client.raw({
      method: 'GET',
      path: '/apis/example.com/v1/namespaces/default/widgets',
      headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
    })
    expect((JSON.parse(new TextDecoder().decode(table.body)) as { rows: { cells: unknown[] }[] }).rows.map(({ cells }) => cells)).toEqual([
      ['a', 'red'],
      ['b', 'blue'],
    ])
  })

  it('have a discovery endpoint that accepts any method', async () => {
    const ask = async (method: 'GET' | 'POST', path: string) => (await api.transport.request({ method, path })).status
    await define(definition([version('v1', { color })]))
    expect([await ask('POST', '/apis/example.com/v1'), await ask('POST', '/apis/apps/v1')]).toEqual([200, 405])
  })

  it('have status and scale subresources if the CRD enables them', async () => {
    const scale = { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas', labelSelectorPath: '.status.selector' }
    await define(definition([version('v1', { replicas: { type: 'integer' } }, { subresources: { status: {}, scale } })]))
    const resource = client.resource<Widget>(widgets)
    const made = await resource.create({ ...widget('a', { replicas: 1 }), status: { replicas: 7 } })
    expect(made.status).toBeUndefined()
    // A dropped status is not validated. If it violates the schema, the object gets no managedFields.
    const odd = await resource.create({ ...widget('b', { replicas: 1 }), status: 7 as never })
    expect([made.metadata.managedFields?.length, odd.metadata.managedFields]).toEqual([1, undefined])
    const withoutStatus = { type: 'apply', body: { ...widget('a', {}), status: null } } as const
    expect(
      await resource.patch('default', 'a', withoutStatus, { subresource: 'status', fieldManager: 'm', dryRun: true }),
    ).not.toHaveProperty('status')
    const emptied = await resource.patch('default', 'a', { type: 'merge', body: { metadata: { managedFields: [] } } })
    expect(emptied.metadata.managedFields).toEqual(made.metadata.managedFields)
    const misfit = '.status.replicas accessor error: x is of the type string, expected int64'
    await expect(resource.updateStatus({ ...made, status: { replicas: 'x' } })).rejects.toMatchObject({
      status: { details: { causes: [{ field: '.status.replicas', message: `Invalid value: 0: ${misfit}` }] } },
    })
    const updated = await resource.updateStatus({ ...made, spec: { replicas: 5 }, status: { replicas: 1, selector: 'app=a' } })
    expect(updated).toMatchObject({ spec: { replicas: 1 }, status: { replicas: 1 }, metadata: { generation: 1 } })
    const body = { metadata: { uid: 'ignored' }, spec: { replicas: 3 } }
    const scaled = await resource.patch('default', 'a', { type: 'merge', body }, { subresource: 'scale' })
    expect(scaled).toMatchObject({ kind: 'Scale', spec: { replicas: 3 }, status: { replicas: 1, selector: 'app=a' } })
    const unconditional = { type: 'merge', body: { metadata: { resourceVersion: '0' } } } as const
    await expect(resource.patch('default', 'a', unconditional, { subresource: 'scale' })).rejects.toThrow('must be specified')
    expect(await resource.get('default', 'a')).toMatchObject({ spec: { replicas: 3 }, metadata: { generation: 2 } })
  })

  it.each(['__proto__', 'constructor.prototype'])('do not reach Object.prototype through %s in a scale path', async (inherited) => {
    onTestFinished(() => void Reflect.deleteProperty(Object.prototype, 'polluted'))
    const scale = { specReplicasPath: `.spec.${inherited}.polluted`, statusReplicasPath: '.status.replicas' }
    await define(definition([version('v1', {}, { subresources: { scale } })]))
    const resource = client.resource<Widget>(widgets)
    await resource.create(widget('a', {}))
    await resource.patch('default', 'a', { type: 'merge', body: { spec: { replicas: 3 } } }, { subresource: 'scale' })
    expect('polluted' in {}).toBe(false)
  })

  it('are one object in every version that is served', async () => {
    const fields = { color, size: { type: 'integer' } }
    await define(definition([version('v1', fields), version('v2', { ...fields, extra: { type: 'string', default: 'x' } })]))
    const second = client.resource<Widget>({ ...widgets, version: 'v2' })
    await client.resource<Widget>(widgets).create(widget('a', { size: 1 }))
    expect(await second.get('default', 'a')).toMatchObject({ apiVersion: 'example.com/v2', spec: { size: 1, color: 'red' } })
    await second.create({ ...widget('b', { size: 2, extra: 'y' }), apiVersion: 'example.com/v2' })
    expect((await client.resource<Widget>(widgets).get('default', 'b')).spec).toEqual({ size: 2, color: 'red' })
  })

  it('are validated in the request version and get the defaults of the storage version', async () => {
    const mode = { type: 'object', properties: { extra: { type: 'string' } }, required: ['extra'] }
    await define(definition([version('v1', { color, mode: { type: 'object' } }), version('v2', { color: { type: 'string' }, mode })]))
    const second = client.resource<Widget>({ ...widgets, version: 'v2' })
    const other = (name: string, spec: Widget['spec']) => ({ ...widget(name, { ...spec }), apiVersion: 'example.com/v2' })
    expect((await second.create(other('a', { mode: { extra: 'x' } }))).spec).toEqual({ color: 'red', mode: {} })
    await expect(second.create(other('b', { mode: {} }))).rejects.toMatchObject({ reason: 'Invalid' })
  })

  it('expose no fields of another version to the validation rules of the request version', async () => {
    const second = version('v2', { size: { type: 'integer' } })
    const schema = second.schema?.openAPIV3Schema as NonNullable<NonNullable<typeof second.schema>['openAPIV3Schema']>
    schema['x-kubernetes-validations'] = [{ rule: 'self.spec == oldSelf.spec' }]
    await define(definition([version('v1', { color, size: { type: 'integer' } }), second]))
    await client.resource<Widget>(widgets).create(widget('a', { size: 1 }))
    const resource = client.resource<Widget>({ ...widgets, version: 'v2' })
    const sent = { ...widget('a', { size: 1 }), apiVersion: 'example.com/v2' }
    const { metadata } = await resource.get('default', 'a')
    await resource.update({ ...sent, metadata })
    await expect(resource.patch('default', 'a', { type: 'merge', body: { spec: { size: 2 } } })).rejects.toMatchObject({
      reason: 'Invalid',
    })
  })

  it('require apiVersion and kind in the body, unlike built-in kinds', async () => {
    await define(definition([version('v1', {})]))
    const create = (told: object) => client.resource<Widget>(widgets).create({ metadata: { name: 'a', namespace: 'default' }, ...told })
    await expect(create({})).rejects.toMatchObject({ code: 400 })
    await expect(create({ kind: 'Widget' })).rejects.toMatchObject({ code: 400 })
    const causes = [{ reason: 'FieldValueInvalid', field: 'kind' }]
    await expect(create({ ...type, kind: 'Gadget' })).rejects.toMatchObject({ code: 422, status: { details: { causes } } })
  })

  it('get new defaults on read after the CRD changes', async () => {
    await define(definition([version('v1', { size: { type: 'integer' } })]))
    await client.resource<Widget>(widgets).create(widget('a', { size: 1 }))
    const before = api.server.resources.find(widgets)
    const found = await crds().get('', 'widgets.example.com')
    await crds().update({ ...found, spec: { ...found.spec, versions: [version('v1', { size: { type: 'integer' }, color })] } })
    await expect.poll(() => api.server.resources.find(widgets) !== before).toBe(true)
    expect((await client.resource<Widget>(widgets).get('default', 'a')).spec).toEqual({ size: 1, color: 'red' })
  })

  it('stay readable after an existing field becomes an embedded resource', async () => {
    const free = { 'x-kubernetes-preserve-unknown-fields': true }
    await define(definition([version('v1', { of: free })]))
    const of = { apiVersion: 1, kind: 'Pod', metadata: { name: 5, labels: { a: 'b' } } }
    await client.resource<Widget>(widgets).create(widget('a', { of }))
    const embedded = { ...free, type: 'object', 'x-kubernetes-embedded-resource': true }
    const body = { spec: { versions: [version('v1', { of: embedded })] } }
    await crds().patch('', 'widgets.example.com', { type: 'merge', body })
    const read = async () => (await client.resource<Widget>(widgets).get('default', 'a')).spec
    await expect.poll(read).toEqual({ of: { kind: 'Pod', metadata: { labels: { a: 'b' } } } })
  })

  it('keep the defaults of their stored version until a write, which increases the generation', async () => {
    const old = version('v1', { size: { type: 'integer' } })
    await define(definition([old]))
    await client.resource<Widget>(widgets).create(widget('a', { size: 1 }))
    const next = version('v2', { size: { type: 'integer' }, color }, { storage: true })
    await crds().patch('', 'widgets.example.com', { type: 'merge', body: { spec: { versions: [{ ...old, storage: false }, next] } } })
    const newer = client.resource<Widget>({ ...widgets, version: 'v2' })
    await expect.poll(() => newer.get('default', 'a').catch(() => undefined)).toMatchObject({ spec: { size: 1 } })
    expect((await newer.get('default', 'a')).spec).toEqual({ size: 1 })
    const { spec, metadata } = await newer.patch('default', 'a', { type: 'merge', body: { metadata: { labels: { a: 'b' } } } })
    expect([spec, metadata.generation]).toEqual([{ size: 1, color: 'red' }, 2])
    // The first manager's version has no color, so the objects cannot be compared in it and the entries stay as they were.
    expect(metadata.managedFields?.map(({ apiVersion }) => apiVersion)).toEqual(['example.com/v1'])
  })

  it('allow deleting a CRD whose storedVersions names an unknown version', async () => {
    await define(definition([version('v1', {})]))
    const status = { storedVersions: ['v1', 'v0'] }
    await crds().patch('', 'widgets.example.com', { type: 'merge', body: { status } }, { subresource: 'status' })
    await crds().delete('', 'widgets.example.com')
    await until('widgets.example.com', (found) => found === undefined)
  })

  it('have an APIService for each version, which is recreated if deleted and removed with the version', async () => {
    const services = client.resource({ group: 'apiregistration.k8s.io', version: 'v1', resource: 'apiservices' })
    const names = async () =>
      (await services.list()).items.map(({ metadata }) => metadata.name).filter((name) => name?.endsWith('example.com'))
    await define(definition([version('v1', {}), version('v2', {})]))
    await expect.poll(names).toEqual(['v1.example.com', 'v2.example.com'])
    await services.delete('', 'v1.example.com')
    await expect.poll(names).toEqual(['v1.example.com', 'v2.example.com'])
    await crds().patch('', 'widgets.example.com', { type: 'merge', body: { spec: { versions: [version('v1', {})] } } })
    await expect.poll(names).toEqual(['v1.example.com'])
  })

  it('are served by another server too when their schema has numbers beyond 2^53', async () => {
    const store = openMemoryStore({ clock: realClock() })
    const first = await testApiServer(realClock(), { store })
    const long = { type: 'integer', format: 'int64', maximum: 2 ** 63 - 1024 }
    const made = definition([version('v1', { long, other: { ...long, enum: [2 ** 60] } })])
    await first.client.resource<CustomResourceDefinition>(definitions).create(made)
    await expect.poll(() => first.server.resources.find(widgets) !== undefined).toBe(true)
    const second = await testApiServer(realClock(), { store })
    expect((await second.client.resource<Widget>(widgets).create(widget('a', { long: 5 }))).spec).toEqual({ long: 5 })
    for (const path of ['/openapi/v2', '/openapi/v3', '/openapi/v3/apis/example.com/v1'])
      expect((await second.transport.request({ method: 'GET', path, headers: { accept: 'application/json' } })).status).toBe(200)
    const accept = 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf'
    expect((await second.transport.request({ method: 'GET', path: '/openapi/v2', headers: { accept } })).status).toBe(200)
    await Promise.all([first.stop(), second.stop()])
  })

  it('move to a new storage version when they are written, even when nothing changes', async () => {
    const [first, second] = [version('v1', { size: { type: 'integer' } }), version('v2', { size: { type: 'integer' } })]
    await define(definition([first, second]))
    const made = await client.resource<Widget>(widgets).create(widget('a', { size: 1 }))
    const found = await crds().get('', 'widgets.example.com')
    const before = api.server.resources.find(widgets)
    const versions = [
      { ...first, storage: false },
      { ...second, storage: true },
    ]
    await crds().update({ ...found, spec: { ...found.spec, versions } })
    await expect.poll(() => api.server.resources.find(widgets) !== before).toBe(true)
    const moved = await client.resource<Widget>(widgets).update(made)
    expect(moved.metadata.resourceVersion).not.toBe(made.metadata.resourceVersion)
    const again = await client.resource<Widget>(widgets).update(moved)
    expect(again.metadata.resourceVersion).toBe(moved.metadata.resourceVersion)
  })

  it('are deleted with their CRD, which waits for their finalizers', async () => {
    await define(definition([version('v1', {})]))
    const resource = client.resource<UnknownObject>(widgets)
    await resource.create({ ...widget('free', {}) } as UnknownObject)
    await resource.create({ ...type, metadata: { name: 'held', namespace: 'default', finalizers: ['example.com/hold'] } })
    await crds().delete('', 'widgets.example.com')
    await until('widgets.example.com', (found) => condition(found, 'Terminating')?.status === 'True')
    await expect.poll(async () => (await resource.list()).items.map(({ metadata }) => metadata.name)).toEqual(['held'])
    await expect(resource.create({ ...type, metadata: { name: 'late', namespace: 'default' } })).rejects.toMatchObject({ code: 403 })
    await resource.patch('default', 'held', { type: 'merge', body: { metadata: { finalizers: null } } })
    await until('widgets.example.com', (found) => found === undefined)
    await expect.poll(() => api.server.resources.find(widgets)).toBeUndefined()
    await expect(resource.list()).rejects.toMatchObject({ reason: 'NotFound' })
  })

  it('are not served under a name that another CRD in the group uses', async () => {
    await define(definition([version('v1', {})], { shortNames: ['w'] }))
    const other = definition([version('v1', {})], { plural: 'gadgets', kind: 'Gadget', shortNames: ['w'] })
    await crds().create({ ...other, metadata: { name: 'gadgets.example.com' } })
    await until('gadgets.example.com', (found) => condition(found, 'NamesAccepted')?.reason === 'ShortNamesConflict')
    await crds().delete('', 'widgets.example.com')
    await until('gadgets.example.com', (found) => condition(found, 'Established')?.status === 'True')
  })

  it('are served once a conflicting name is removed from the CRD', async () => {
    await define(definition([version('v1', {})], { shortNames: ['w'] }))
    const other = definition([version('v1', {})], { plural: 'gadgets', kind: 'Gadget', shortNames: ['w'] })
    await crds().create({ ...other, metadata: { name: 'gadgets.example.com' } })
    await until('gadgets.example.com', (found) => condition(found, 'NamesAccepted')?.status === 'False')
    await crds().patch('', 'gadgets.example.com', { type: 'merge', body: { spec: { names: { shortNames: null } } } })
    await until('gadgets.example.com', (found) => condition(found, 'Established')?.status === 'True')
    expect(condition(await crds().get('', 'gadgets.example.com'), 'NamesAccepted')?.reason).toBe('NoConflicts')
  })

  it('rejects a non-structural schema and reports every error', async () => {
    const bad = definition([
      version('v1', {
        list: { type: 'array' },
        any: {},
        both: { type: 'object', properties: { a: color }, additionalProperties: { type: 'string' } },
      }),
    ])
    await expect(crds().create({ ...bad, spec: { ...bad.spec, scope: 'Galaxy' } })).rejects.toMatchObject({
      status: {
        details: {
          causes: [
            { reason: 'FieldValueNotSupported', field: 'spec.scope' },
            { reason: 'FieldValueRequired', field: 'spec.validation.openAPIV3Schema.properties[spec].properties[list].items' },
            { reason: 'FieldValueRequired', field: 'spec.validation.openAPIV3Schema.properties[spec].properties[any].type' },
            {
              reason: 'FieldValueForbidden',
              field: 'spec.validation.openAPIV3Schema.properties[spec].properties[both].additionalProperties',
            },
          ],
        },
      },
    })
  })
})
