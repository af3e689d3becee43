/** Tests writes to a custom resource whose clients, field managers, webhooks and policies use different versions. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import { realClock } from '../../base/real-clock.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

type Spec = Record<string, unknown>
type Gadget = UnknownObject & { spec?: Spec }
interface Request {
  readonly uid: string
  readonly desiredAPIVersion?: string
  readonly objects: readonly Gadget[]
  readonly object: Gadget | null
  readonly oldObject: Gadget | null
}

const group = 'example.com'
const resourceIn = (version: string) => ({ group, version, resource: 'gadgets' })
const definitions = { group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' }

/** Each version appends its name to its fields, such as `size_v1`. */
function versionOf(name: string, served = true): object {
  const properties = { [`size_${name}`]: { type: 'integer' }, [`color_${name}`]: { type: 'string' } }
  const status = { type: 'object', properties: { size: { type: 'integer' } } }
  return {
    name,
    served,
    storage: name === 'v1',
    schema: { openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties }, status } } },
    subresources: { status: {}, scale: { specReplicasPath: `.spec.size_${name}`, statusReplicasPath: '.status.size' } },
    selectableFields: [{ jsonPath: `.spec.color_${name}` }],
  }
}

/** The conversion is lossy, because it changes colors to lowercase. */
function converted(object: Gadget, apiVersion: string): Gadget {
  const fields = Object.entries(object.spec ?? {}).map(([name, value]) => [
    name.slice(0, -2) + apiVersion.slice(-2),
    typeof value === 'string' ? value.toLowerCase() : value,
  ])
  return { ...object, apiVersion, spec: Object.fromEntries(fields) as Spec }
}

let api: TestApiServer
let admitted: Request[]
let patch: object[] | undefined
let isConversionDown: boolean

function respond(request: Request): object {
  const { uid, desiredAPIVersion, objects } = request
  if (!desiredAPIVersion) {
    admitted.push(request)
    return { uid, allowed: true, ...(patch && { patchType: 'JSONPatch', patch: btoa(JSON.stringify(patch)) }) }
  }
  if (isConversionDown || objects.some(({ metadata }) => metadata.name === 'broken'))
    return { uid, result: { status: 'Failed', message: 'conversion is down' } }
  return { uid, result: { status: 'Success' }, convertedObjects: objects.map((object) => converted(object, desiredAPIVersion)) }
}

const gadgets = (version: string) => api.client.resource<Gadget>(resourceIn(version))
const gadget = (version: string, spec: Spec): Gadget => ({
  apiVersion: `${group}/${version}`,
  kind: 'Gadget',
  metadata: { name: 'a', namespace: 'default' },
  spec,
})
const create = (version: string, spec: Spec) => gadgets(version).create(gadget(version, spec))
const apply = (fieldManager: string, version: string, spec: Spec, force = false) =>
  gadgets(version).patch('default', 'a', { type: 'apply', body: gadget(version, spec), force }, { fieldManager })
const merge = (fieldManager: string, version: string, spec: Spec, subresource?: string) =>
  gadgets(version).patch('default', 'a', { type: 'merge', body: { spec } }, { fieldManager, subresource })

function owners({ metadata }: Gadget): Record<string, string[]> {
  return Object.fromEntries(
    (metadata.managedFields ?? []).map(({ manager = '', fieldsV1 }) => [manager, Object.keys((fieldsV1 as Spec)['f:spec'] ?? {})]),
  )
}

async function changeDefinition(spec: Spec): Promise<void> {
  const before = api.server.resources.find(resourceIn('v1'))
  await api.client.resource(definitions).patch('', 'gadgets.example.com', { type: 'merge', body: { spec } })
  await expect.poll(() => api.server.resources.find(resourceIn('v1')) !== before).toBe(true)
}

async function configure(resource: string, fields: Spec): Promise<void> {
  const client = api.client.resource<UnknownObject>({ group: 'admissionregistration.k8s.io', version: 'v1', resource })
  await client.create({ metadata: { name: 'test' }, ...fields })
  // A list waits for the watch cache, which admission reads.
  await client.list()
}

const rulesFor = (version: string, resource = 'gadgets') => [
  { apiGroups: [group], apiVersions: [version], resources: [resource], operations: ['*'] },
]

function addWebhook(type: 'mutating' | 'validating', fields: Spec): Promise<void> {
  const webhook = {
    name: 'a.example.com',
    clientConfig: { url: 'https://hooks.example.com' },
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  }
  return configure(`${type}webhookconfigurations`, { webhooks: [{ ...webhook, ...fields }] })
}

beforeEach(async () => {
  admitted = []
  patch = undefined
  isConversionDown = false
  api = await testApiServer(realClock(), {
    webhooks: ({ body }) => {
      const { request, ...review } = JSON.parse(body) as { request: Request }
      return Promise.resolve(JSON.stringify({ ...review, response: respond(request) }))
    },
  })
  await api.client.resource<UnknownObject>(definitions).create({
    metadata: { name: 'gadgets.example.com' },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural: 'gadgets', kind: 'Gadget' },
      versions: [versionOf('v1'), versionOf('v2'), versionOf('v3', false)],
      conversion: {
        strategy: 'Webhook',
        webhook: { conversionReviewVersions: ['v1'], clientConfig: { url: 'https://hooks.example.com' } },
      },
    },
  })
  await expect.poll(() => api.server.resources.find(resourceIn('v2')) !== undefined).toBe(true)
})
afterEach(() => api.stop())

describe('admission', () => {
  it.each(['v1', 'v3'])('converts to and from a mutating webhook for %s', async (version) => {
    await addWebhook('mutating', { rules: rulesFor(version) })
    patch = [
      { op: 'add', path: `/spec/color_${version}`, value: 'red' },
      { op: 'add', path: '/status', value: { size: 9 } },
    ]
    const { spec, status } = await create('v2', { size_v2: 1 })
    expect([spec, status]).toEqual([{ size_v2: 1, color_v2: 'red' }, undefined])
    expect(admitted[0]?.object?.spec).toEqual({ [`size_${version}`]: 1 })
  })

  it('converts both objects for a validating webhook and its match conditions', async () => {
    await create('v2', { size_v2: 1 })
    await addWebhook('validating', {
      rules: rulesFor('v1'),
      matchConditions: [{ name: 'large', expression: 'oldObject.spec.size_v1 > 1' }],
    })
    await merge('a', 'v2', { size_v2: 2 })
    await merge('a', 'v2', { size_v2: 3 })
    await gadgets('v2').delete('default', 'a')
    expect(admitted.map(({ oldObject, object }) => [oldObject?.spec?.size_v1, object?.spec?.size_v1])).toEqual([
      [2, 3],
      [3, undefined],
    ])
  })

  it('sends a Scale to a webhook for the scale of another version', async () => {
    await apply('a', 'v1', { size_v1: 1, color_v1: 'red' })
    await addWebhook('validating', { rules: rulesFor('v1', 'gadgets/scale') })
    await merge('b', 'v2', { replicas: 4 }, 'scale')
    expect(admitted[0]?.object).toMatchObject({ kind: 'Scale', apiVersion: 'autoscaling/v1', spec: { replicas: 4 } })
    expect(owners(await gadgets('v1').get('default', 'a'))).toEqual({ a: ['f:color_v1'], b: ['f:size_v2'] })
  })

  it('lets a webhook mutate a Scale, and rejects a patch that leaves the replicas unset', async () => {
    await create('v1', { color_v1: 'red' })
    await expect(merge('b', 'v2', {}, 'scale')).rejects.toThrow('".spec.size_v2" cannot be empty')
    await addWebhook('mutating', { rules: rulesFor('v1', 'gadgets/scale') })
    patch = [{ op: 'replace', path: '/spec/replicas', value: 2 }]
    await merge('b', 'v2', { replicas: 4 }, 'scale')
    expect((await gadgets('v1').get('default', 'a')).spec).toEqual({ size_v1: 2, color_v1: 'red' })
  })

  it('fails if the conversion fails, even with failurePolicy Ignore', async () => {
    await addWebhook('validating', { rules: rulesFor('v2'), failurePolicy: 'Ignore' })
    isConversionDown = true
    await expect(create('v1', { size_v1: 1 })).rejects.toThrow('conversion is down')
  })

  it("keeps fields that the webhook's version lacks with the strategy None", async () => {
    await changeDefinition({ conversion: { strategy: 'None', webhook: null } })
    await addWebhook('mutating', { rules: rulesFor('v2') })
    patch = [{ op: 'add', path: '/spec/color_v2', value: 'red' }]
    expect((await create('v1', { size_v1: 1 })).spec).toEqual({ size_v1: 1 })
    expect(admitted).toHaveLength(1)
  })

  it('converts for mutating and validating policies', async () => {
    const expression = 'Object{spec: Object.spec{size_v1: object.spec.size_v1 * 2}}'
    const mutations = [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }]
    await configure('mutatingadmissionpolicies', {
      spec: { matchConstraints: { resourceRules: rulesFor('v1') }, reinvocationPolicy: 'Never', mutations },
    })
    await configure('mutatingadmissionpolicybindings', { spec: { policyName: 'test' } })
    const validations = [{ expression: 'object.spec.size_v3 < 5', message: 'too large' }]
    await configure('validatingadmissionpolicies', { spec: { matchConstraints: { resourceRules: rulesFor('v3') }, validations } })
    await configure('validatingadmissionpolicybindings', { spec: { policyName: 'test', validationActions: ['Deny'] } })
    await expect(create('v2', { size_v2: 3 })).rejects.toThrow('too large')
    expect((await create('v2', { size_v2: 2, color_v2: 'red' })).spec).toEqual({ size_v2: 4, color_v2: 'red' })
  })

  it('gives a policy its parameters in the version of paramKind', async () => {
    await api.client.resource<UnknownObject>({ group: 'autoscaling', version: 'v1', resource: 'horizontalpodautoscalers' }).create({
      metadata: { name: 'limit', namespace: 'default' },
      spec: {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' },
        maxReplicas: 2,
        targetCPUUtilizationPercentage: 50,
      },
    })
    const paramKind = { apiVersion: 'autoscaling/v1', kind: 'HorizontalPodAutoscaler' }
    const validations = [{ expression: 'object.spec.size_v1 < params.spec.targetCPUUtilizationPercentage', message: 'too large' }]
    await configure('validatingadmissionpolicies', {
      spec: { matchConstraints: { resourceRules: rulesFor('v1') }, paramKind, validations },
    })
    const paramRef = { name: 'limit', parameterNotFoundAction: 'Deny' }
    await configure('validatingadmissionpolicybindings', { spec: { policyName: 'test', paramRef, validationActions: ['Deny'] } })
    await expect(create('v1', { size_v1: 60 })).rejects.toThrow('too large')
  })
})

describe('field management', () => {
  it('removes a field that the manager applied in another version', async () => {
    await apply('a', 'v1', { size_v1: 1, color_v1: 'red' })
    expect((await apply('a', 'v2', { size_v2: 1 })).spec).toEqual({ size_v2: 1 })
  })

  it('keeps a field that a manager of another version shares', async () => {
    await apply('a', 'v1', { size_v1: 1, color_v1: 'red' })
    await apply('b', 'v2', { color_v2: 'red' })
    expect((await apply('a', 'v1', { size_v1: 1 })).spec).toEqual({ size_v1: 1, color_v1: 'red' })
  })

  it("reports a conflict in the owner's version", async () => {
    await apply('a', 'v1', { size_v1: 1, color_v1: 'red' })
    await expect(apply('b', 'v2', { size_v2: 2 })).rejects.toThrow('conflict with "a": .spec.size_v1')
    expect(owners(await apply('b', 'v2', { size_v2: 2 }, true))).toEqual({ a: ['f:color_v1'], b: ['f:size_v2'] })
  })

  it('takes only the changed fields from a manager whose version is no longer served', async () => {
    await apply('a', 'v2', { size_v2: 1, color_v2: 'red' })
    await changeDefinition({ versions: [versionOf('v1'), versionOf('v2', false)] })
    expect(owners(await merge('b', 'v1', { size_v1: 2 }))).toEqual({ a: ['f:color_v2'], b: ['f:size_v1'] })
  })

  it('rejects every apply until the entries of a removed version are gone', async () => {
    await apply('a', 'v2', { size_v2: 1 })
    await changeDefinition({ versions: [versionOf('v1')], conversion: { strategy: 'None', webhook: null } })
    const removed = 'request to convert CR to an invalid group/version: example.com/v2'
    await expect(apply('b', 'v1', { color_v1: 'red' })).rejects.toThrow(removed)
    expect(owners(await merge('b', 'v1', { size_v1: 2 }))).toEqual({ a: ['f:size_v2'] })
    await expect(apply('a', 'v1', { color_v1: 'red' }, true)).rejects.toThrow(removed)
    await gadgets('v1').patch('default', 'a', { type: 'merge', body: { metadata: { managedFields: [{}] } } })
    expect((await apply('b', 'v1', { color_v1: 'red' })).spec).toEqual({ size_v1: 2, color_v1: 'red' })
  })

  it('fails an apply and keeps the entries on an update if the conversion fails', async () => {
    await apply('a', 'v2', { size_v2: 1 })
    isConversionDown = true
    await expect(apply('b', 'v1', { color_v1: 'red' })).rejects.toThrow('conversion is down')
    expect(owners(await merge('b', 'v1', { size_v1: 2 }))).toEqual({ a: ['f:size_v2'] })
  })
})

describe('with the strategy None, a write in another version', () => {
  beforeEach(() => changeDefinition({ conversion: { strategy: 'None', webhook: null } }))

  it.each([
    ['status', { status: { size: 1 } }],
    [undefined, { metadata: { labels: { a: 'b' } } }],
  ])('drops the fields that it cannot see and keeps the generation (%s)', async (subresource, body) => {
    await create('v1', { size_v1: 1 })
    await gadgets('v2').patch('default', 'a', { type: 'merge', body }, { subresource })
    const { spec, metadata } = await gadgets('v1').get('default', 'a')
    expect([spec, metadata.generation]).toEqual([{}, 1])
  })

  it('also drops them if it marks the object for deletion', async () => {
    await gadgets('v1').create({ ...gadget('v1', { size_v1: 1 }), metadata: { name: 'a', namespace: 'default', finalizers: ['a.io/b'] } })
    await gadgets('v2').delete('default', 'a')
    expect((await gadgets('v1').get('default', 'a')).spec).toEqual({})
  })
})

describe('reads', () => {
  it('return the result of a lossy conversion, as the write did', async () => {
    await gadgets('v2').list()
    const created = await create('v2', { color_v2: 'RED' })
    expect(created.spec).toEqual({ color_v2: 'red' })
    expect((await gadgets('v2').list()).items).toEqual([created])
    expect(await gadgets('v2').update(created)).toEqual(created)
  })

  it('return an object while another one cannot be converted', async () => {
    await create('v1', { size_v1: 1 })
    await gadgets('v1').create({ ...gadget('v1', {}), metadata: { name: 'broken', namespace: 'default' } })
    await expect(gadgets('v2').list()).rejects.toThrow('conversion is down')
    expect((await gadgets('v2').get('default', 'a')).spec).toEqual({ size_v2: 1 })
  })

  it('select only by the fields of the requested version', async () => {
    await create('v1', { color_v1: 'red' })
    expect((await gadgets('v2').list({ fieldSelector: 'spec.color_v2=red' })).items).toHaveLength(1)
    await expect(gadgets('v2').list({ fieldSelector: 'spec.color_v1=red' })).rejects.toThrow('field label not supported')
  })
})
