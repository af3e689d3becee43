/** Tests responses that were established by comparison with kube-apiserver (`make differential`). */
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import type { TransportRequest } from '../../client/client.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

const core = '/api/v1/namespaces/default'
const deployments = '/apis/apps/v1/namespaces/default/deployments'
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
const merge = { 'content-type': 'application/merge-patch+json' }
const apply = { 'content-type': 'application/apply-patch+yaml' }
const labels = { app: 'a' }
const spec = { containers: [{ name: 'c', image: 'i' }] }

let api: TestApiServer
beforeAll(async () => {
  api = await testApiServer()
})
afterAll(() => api.stop())

async function send(method: TransportRequest['method'], path: string, body?: object, more: Record<string, string> = {}) {
  const bytes = body ? { body: new TextEncoder().encode(JSON.stringify(body)) } : {}
  const headers = { accept: 'application/json', 'content-type': 'application/json', ...more }
  const response = await api.transport.request({ method, path, headers, ...bytes })
  const text = new TextDecoder().decode(response.body)
  return { code: response.status, body: JSON.parse(text) as unknown, text, warnings: String(response.headers['warning'] ?? '') }
}

it('computes the QoS class of a new pod, and has no Table for its resize subresource', async () => {
  await send('POST', `${core}/serviceaccounts`, { metadata: { name: 'default' } })
  const { body } = await send('POST', `${core}/pods`, { metadata: { name: 'a' }, spec, status: { qosClass: 'Guaranteed' } })
  expect(body).toHaveProperty('status.qosClass', 'BestEffort')
  const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io'
  expect((await send('GET', `${core}/pods/a/resize`, undefined, { accept })).code).toBe(406)
})

it('lets a resize omit pod-level resources, but not add claims or empty resources', async () => {
  await send('POST', `${core}/pods`, { metadata: { name: 'sized' }, spec: { ...spec, resources: { requests: { cpu: '1' } } } })
  await send('POST', `${core}/pods`, { metadata: { name: 'unsized' }, spec })
  const resize = async (name: string, resources: object | null) =>
    (await send('PATCH', `${core}/pods/${name}/resize`, { spec: { resources } }, merge)).text
  expect(await resize('sized', null)).toContain('"requests":{"cpu":"1"}')
  expect(await resize('sized', { claims: [{ name: 'a' }] })).toContain('only cpu and memory resources are mutable at pod-level')
  expect(await resize('unsized', {})).toContain('only cpu and memory resources are mutable')
})

it('keeps the order of finalizers in a deletion, and the selfLink and resourceVersion in the update that completes it', async () => {
  const path = `${core}/configmaps/finalized`
  const finalizers = ['orphan', 'example.com/a']
  await send('POST', `${core}/configmaps`, { metadata: { name: 'finalized', finalizers } })
  const { metadata } = (await send('DELETE', path, { propagationPolicy: 'Orphan' })).body as UnknownObject
  expect(metadata.finalizers).toEqual(finalizers)
  const { body } = await send('PATCH', path, { metadata: { finalizers: null, selfLink: '/a' } }, merge)
  expect(body).toMatchObject({ metadata: { selfLink: '/a', resourceVersion: metadata.resourceVersion } })
})

it.each([
  ['dependencies', { dependencies: {} }],
  ['anyOf[0].type', { anyOf: [{ type: 'integer', required: [] }, { type: 'string' }] }],
  ['properties[metadata]', { properties: { metadata: { type: 'object', required: [] } } }],
])('counts an empty keyword in a CRD schema as set, and forbids %s', async (field, keywords) => {
  const versions = [{ schema: { openAPIV3Schema: { type: 'object', ...keywords } } }]
  expect((await send('POST', definitions, { spec: { versions } })).text).toContain(`openAPIV3Schema.${field}: Forbidden`)
})

it('drops a managedFields entry that owns nothing', async () => {
  await send('POST', `${core}/configmaps`, { metadata: { name: 'unowned' } })
  const managedFields = [{ manager: 'a', operation: 'Update', apiVersion: 'v1', fieldsType: 'FieldsV1' }]
  expect((await send('PATCH', `${core}/configmaps/unowned`, { metadata: { managedFields } }, merge)).text).not.toContain('managedFields')
})

it.each([
  [null, '{"name":"applied"}'],
  [{ a: null, b: '<' }, '{"annotations":{"a":"","b":"\\u003c"},"name":"applied"}'],
])('renews the last-applied annotation for the annotations %o', async (annotations, recorded) => {
  const [key, type] = ['kubectl.kubernetes.io/last-applied-configuration', { apiVersion: 'v1', kind: 'ConfigMap' }]
  await send('POST', `${core}/configmaps`, { metadata: { name: 'applied', annotations: { [key]: '{}' } } })
  const configuration = { ...type, metadata: { name: 'applied', annotations } }
  const { body } = await send('PATCH', `${core}/configmaps/applied?fieldManager=kubectl&dryRun=All`, configuration, apply)
  expect(body).toHaveProperty(['metadata', 'annotations', key], `{"apiVersion":"v1","kind":"ConfigMap","metadata":${recorded}}\n`)
})

it('reports a $retainKeys directive that has nothing to merge with as an unknown field', async () => {
  await send('POST', `${core}/podtemplates`, { metadata: { name: 'retained' }, template: { spec } })
  const patch = { template: { spec: { volumes: [{ name: 'v', $retainKeys: ['name'] }] } } }
  const { warnings } = await send('PATCH', `${core}/podtemplates/retained`, patch, {
    'content-type': 'application/strategic-merge-patch+json',
  })
  expect(warnings).toContain('template.spec.volumes[0].$retainKeys')
})

it('honors orphanDependents in an eviction', async () => {
  await send('POST', `${core}/pods`, { metadata: { name: 'evicted' }, spec })
  await send('POST', `${core}/pods/evicted/eviction`, { metadata: { name: 'evicted' }, deleteOptions: { orphanDependents: true } })
  expect((await send('GET', `${core}/pods/evicted`)).body).toHaveProperty('metadata.finalizers', ['orphan'])
})

it('validates an incomplete metric in an apply to an autoscaler that has a manager in another version', async () => {
  const path = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }
  await send('POST', path('v1'), { metadata: { name: 'a' }, spec: { scaleTargetRef, maxReplicas: 2 } })
  const applied = { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', spec: { metrics: [{ type: 'Pods', pods: {} }] } }
  expect((await send('PATCH', `${path('v2')}/a?fieldManager=a&force=true`, applied, apply)).code).toBe(422)
})

it('drops the disabled fields of an ephemeral container', async () => {
  await send('POST', `${core}/pods`, { metadata: { name: 'b' }, spec })
  const ephemeralContainers = [{ name: 'e', image: 'i', lifecycle: { stopSignal: 'SIGUSR1' } }]
  expect((await send('PATCH', `${core}/pods/b/ephemeralcontainers`, { spec: { ephemeralContainers } }, merge)).code).toBe(200)
})

it('rejects a patch of a Scale with another UID, and keeps the replicas of a manager that applies an empty spec', async () => {
  await send('POST', deployments, {
    metadata: { name: 'a' },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  })
  expect((await send('PATCH', `${deployments}/a/scale`, { metadata: { uid: 'other' } }, merge)).code).toBe(409)
  for (const applied of [{ replicas: 2 }, {}]) {
    const scale = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'a' }, spec: applied }
    await send('PATCH', `${deployments}/a/scale?fieldManager=bob&force=true`, scale, apply)
  }
  expect((await send('GET', `${deployments}/a`)).text).toContain('"manager":"bob"')
})

it('lets a patch of a Scale read its managedFields, but not change them', async () => {
  const metadata = { name: 'b' }
  await send('POST', deployments, { metadata, spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } } })
  const patch = [{ op: 'replace', path: '/metadata/managedFields/0/manager', value: 'mallory' }]
  expect((await send('PATCH', `${deployments}/b/scale`, patch, { 'content-type': 'application/json-patch+json' })).code).toBe(200)
  expect((await send('GET', `${deployments}/b`)).text).not.toContain('mallory')
})

it('rejects a new invalid generateName in an update, but not a stored one', async () => {
  const migrations = '/apis/storagemigration.k8s.io/v1/storageversionmigrations'
  await send('POST', migrations, { metadata: { name: 'a' }, spec: { resource: { resource: 'things' } } })
  const patch = async (path: string, metadata: object) => (await send('PATCH', `${migrations}/${path}`, { metadata }, merge)).code
  expect(await patch('a', { generateName: 'A' })).toBe(422)
  expect(await patch('a/status', { generateName: 'A' })).toBe(200)
  expect(await patch('a', { labels })).toBe(200)
})

it('ignores the propagation policy of a repeated deletion of a Namespace', async () => {
  await send('POST', '/api/v1/namespaces', { metadata: { name: 'a' } })
  await send('DELETE', '/api/v1/namespaces/a')
  const { code, body } = await send('DELETE', '/api/v1/namespaces/a', { propagationPolicy: 'Orphan' })
  expect(code).toBe(200)
  expect(body).not.toHaveProperty('metadata.finalizers')
})

it('rejects an apply that creates an object with a malformed resourceVersion', async () => {
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', resourceVersion: 'a' } }
  expect((await send('PATCH', `${core}/configmaps/a?fieldManager=a`, object, apply)).code).toBe(500)
})

it('counts an emptied list inside an atomic struct as a change', async () => {
  const quota = (more: object) => ({
    metadata: { name: 'a' },
    spec: { scopeSelector: { matchExpressions: [{ scopeName: 'PriorityClass', operator: 'Exists', ...more }] } },
  })
  await send('POST', `${core}/resourcequotas?fieldManager=alice`, quota({}))
  expect((await send('PUT', `${core}/resourcequotas/a?fieldManager=bob`, quota({ values: [] }))).text).toContain('"manager":"bob"')
})

it("does not count a LimitRange's empty defaults for containers as a change", async () => {
  const range = (more: object) => ({ metadata: { name: 'empty' }, spec: { limits: [{ type: 'Container', ...more }] } })
  await send('POST', `${core}/limitranges?fieldManager=alice`, range({}))
  const { text } = await send('PUT', `${core}/limitranges/empty?fieldManager=bob`, range({ default: {} }))
  expect(text.match(/"manager":"\w+"/g)).toEqual(['"manager":"alice"'])
})

it.each(['clustertrustbundles', 'podcertificaterequests'])('cannot select %s by namespace', async (resource) => {
  expect((await send('GET', `/apis/certificates.k8s.io/v1/${resource}?fieldSelector=metadata.namespace=a`)).code).toBe(400)
})

it('forbids creating the default PriorityClass again', async () => {
  const create = () => send('POST', '/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name: 'a' }, globalDefault: true })
  await create()
  await expect.poll(async () => (await create()).code).toBe(403)
})

it('ignores the system metadata of a review', async () => {
  const review = { metadata: { uid: 'a' }, spec: { nonResourceAttributes: { path: '/', verb: 'get' } } }
  expect((await send('POST', '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', review)).code).toBe(201)
})

it('validates the metadata of an Event only if the rest is valid', async () => {
  const { text } = await send('POST', `${core}/events`, {
    metadata: { name: 'a', labels: { '-': '' } },
    involvedObject: { namespace: 'b' },
  })
  expect(text).toContain('involvedObject.namespace')
  expect(text).not.toContain('metadata.labels')
})

it("warns that kwok's objects are ignored, and ignores the UID in a patch of their status", async () => {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  await send('POST', definitions, {
    metadata: { name: 'stages.kwok.x-k8s.io' },
    spec: {
      group: 'kwok.x-k8s.io',
      scope: 'Cluster',
      names: { plural: 'stages', kind: 'Stage' },
      versions: [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }],
    },
  })
  const stages = '/apis/kwok.x-k8s.io/v1/stages'
  await expect.poll(async () => (await send('GET', stages)).code).toBe(200)
  const { warnings } = await send('POST', stages, { apiVersion: 'kwok.x-k8s.io/v1', kind: 'Stage', metadata: { name: 'a' } })
  expect(warnings).toContain("ignore kwok's Stage objects")
  expect((await send('PATCH', `${stages}/a/status`, { metadata: { uid: 'other' } }, merge)).code).toBe(200)
  const { body } = await send('DELETE', `${definitions}/stages.kwok.x-k8s.io`, { preconditions: { uid: 'other' } })
  expect(body).toHaveProperty('details.kind', 'customresourcedefinitions')
  expect((await send('DELETE', `${definitions}/stages.kwok.x-k8s.io`, { propagationPolicy: 'Orphan' })).text).not.toContain('"orphan"')
})

it('words the warning about a finalizer by its dots, and rejects an applied null outside the storage version', async () => {
  const schema = {
    openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties: { size: { type: 'integer' } } } } },
  }
  const versions = ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema }))
  const names = { plural: 'things', kind: 'Thing' }
  await send('POST', definitions, { metadata: { name: 'things.a.com' }, spec: { group: 'a.com', scope: 'Cluster', names, versions } })
  const things = '/apis/a.com/v2/things'
  await expect.poll(async () => (await send('GET', things)).code).toBe(200)
  const thing = (content: object) => ({
    apiVersion: 'a.com/v2',
    kind: 'Thing',
    metadata: { name: 'a', finalizers: ['a', 'b.c'] },
    spec: content,
  })
  const { warnings } = await send('PATCH', `${things}/a?fieldManager=a`, thing({ size: 1 }), apply)
  expect(warnings).toMatch(/"a\\": [\w -]+ name to avoid.*"b\.c\\": [\w -]+ name including a path/)
  expect((await send('PATCH', `${things}/a?fieldManager=a`, thing({}), apply)).code).toBe(422)
})

it('lets the writer of a device taint own its default timeAdded', async () => {
  const rule = { metadata: { name: 'a' }, spec: { taint: { key: 'a', effect: 'None' } } }
  const { body } = await send('POST', '/apis/resource.k8s.io/v1/devicetaintrules', rule)
  expect(body).toMatchObject({ metadata: { managedFields: [{ fieldsV1: { 'f:spec': { 'f:taint': { 'f:timeAdded': {} } } } }] } })
})

it('converts an Event series without a count', async () => {
  await send('POST', `${core}/events`, { metadata: { name: 'series' }, series: {} })
  const path = '/apis/events.k8s.io/v1/namespaces/default/events/series'
  const { body } = await send('PATCH', path, { metadata: { labels } }, merge)
  expect(body).toMatchObject({ series: { count: 0 } })
})

it('removes a terminating Namespace without finalizers on any update', async () => {
  const path = '/api/v1/namespaces/idle'
  await send('POST', '/api/v1/namespaces', { metadata: { name: 'idle' } })
  expect((await send('PUT', `${path}/finalize`, { metadata: { name: 'idle', generateName: 'A' } })).code).toBe(200)
  await send('DELETE', path, {})
  await send('PATCH', path, {}, merge)
  expect((await send('GET', path)).code).toBe(404)
})

it('sets the grace period of a Namespace in its second deletion', async () => {
  const path = '/api/v1/namespaces/held'
  const metadata = { name: 'held', finalizers: ['example.com/a'] }
  await send('POST', '/api/v1/namespaces', { metadata })
  await send('PUT', `${path}/finalize`, { metadata })
  await send('DELETE', path, {})
  expect((await send('DELETE', path, {})).body).toMatchObject({ metadata: { deletionGracePeriodSeconds: 0 } })
})

it('returns the Namespace from the deletion that removes it', async () => {
  const path = '/api/v1/namespaces'
  await send('POST', path, { metadata: { name: 'bare' } })
  await send('PUT', `${path}/bare/finalize`, { metadata: { name: 'bare' } })
  await send('DELETE', `${path}/bare`, {})
  expect((await send('DELETE', `${path}/bare`, {})).body).toMatchObject({ kind: 'Namespace' })
})

it('keeps the order of metrics if an apply in autoscaling/v1 changes nothing', async () => {
  const autoscalers = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`
  const metrics = ['cpu', 'memory'].map((name) => ({
    type: 'Resource',
    resource: { name, target: { type: 'Utilization', averageUtilization: 50 } },
  }))
  const target = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }, maxReplicas: 5 }
  await send('POST', autoscalers('v2'), { metadata: { name: 'ordered' }, spec: { ...target, metrics } })
  const configuration = { apiVersion: 'autoscaling/v1', kind: 'HorizontalPodAutoscaler', metadata: { name: 'ordered' }, spec: target }
  expect((await send('PATCH', `${autoscalers('v1')}/ordered?fieldManager=bob`, configuration, apply)).text).toContain('"manager":"bob"')
  expect(JSON.parse((await send('GET', `${autoscalers('v2')}/ordered`)).text).spec.metrics).toEqual(metrics)
})

it('gives the claim templates to a writer who adds an empty field to their status', async () => {
  const sets = '/apis/apps/v1/namespaces/default/statefulsets'
  const claim = { metadata: { name: 'a' }, spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } }
  const template = { metadata: { labels }, spec }
  await send('POST', sets, {
    metadata: { name: 'a' },
    spec: { selector: { matchLabels: labels }, template, volumeClaimTemplates: [claim] },
  })
  const patch = { spec: { volumeClaimTemplates: [{ ...claim, status: { capacity: {} } }] } }
  expect((await send('PATCH', `${sets}/a?fieldManager=bob`, patch, merge)).text).toContain('"manager":"bob"')
})

it('checks the UID, the name and the resourceVersion in that order if an apply or an update creates the object', async () => {
  const limits = (metadata: object) => ({ apiVersion: 'v1', kind: 'LimitRange', metadata })
  const path = `${core}/limitranges/missing?fieldManager=bob`
  expect((await send('PATCH', path, limits({ uid: 'a', resourceVersion: 'a' }), apply)).code).toBe(409)
  expect((await send('PATCH', path, limits({ resourceVersion: 'a' }), apply)).code).toBe(400)
  expect((await send('PATCH', path, limits({ name: 'missing', resourceVersion: 'a' }), apply)).code).toBe(500)
  expect((await send('PUT', path, limits({ name: 'missing', resourceVersion: 'a' }))).code).toBe(500)
})

it.each([
  ['/apis/resource.k8s.io/v1/deviceclasses', {}],
  [`${core}/replicationcontrollers`, { template: { metadata: { labels }, spec } }],
])('validates a generateName in %s only if the rest is valid', async (path, content) => {
  const create = async (metadata: object) => (await send('POST', path, { metadata, spec: content })).body
  expect(await create({ generateName: 'a/b' })).toMatchObject({ details: { causes: [{ field: 'metadata.name' }] } })
  expect(await create({ generateName: 'a/b', name: 'a' })).toMatchObject({ details: { causes: [{ field: 'metadata.generateName' }] } })
})

it.each(['../a', 'system-node-critical/'])('finds no PriorityClass by the name %s', async (priorityClassName) => {
  const { text } = await send('POST', `${core}/pods`, { metadata: { name: 'urgent' }, spec: { ...spec, priorityClassName } })
  expect(text).toContain(`no PriorityClass with name ${priorityClassName} was found`)
})

it("rejects an ephemeral container after the pod's ServiceAccount is deleted", async () => {
  await send('POST', `${core}/serviceaccounts`, { metadata: { name: 'brief' } })
  await send('POST', `${core}/pods`, { metadata: { name: 'brief' }, spec: { ...spec, serviceAccountName: 'brief' } })
  const debug = { spec: { ephemeralContainers: [{ name: 'debug', image: 'i' }] } }
  const add = async () => (await send('PATCH', `${core}/pods/brief/ephemeralcontainers?dryRun=All`, debug, merge)).code
  expect(await add()).toBe(200)
  await send('DELETE', `${core}/serviceaccounts/brief`)
  await expect.poll(add).toBe(403)
})

it.each([
  ['Node', { 'topology.kubernetes.io/zone': 'a' }],
  ['', undefined],
])('gives a pod that is bound to a target of kind "%s" the labels %o', async (kind, expected) => {
  const metadata = { name: `zoned${kind.toLowerCase()}` }
  await send('POST', '/api/v1/nodes', { metadata: { ...metadata, labels: { 'topology.kubernetes.io/zone': 'a' } } })
  const onNode = { metadata, spec: { ...spec, nodeName: metadata.name } }
  await expect.poll(async () => (await send('POST', `${core}/pods?dryRun=All`, onNode)).text).toContain('topology.kubernetes.io/zone')
  await send('POST', `${core}/pods`, { metadata, spec })
  expect((await send('POST', `${core}/pods/${metadata.name}/binding`, { metadata, target: { kind, ...metadata } })).code).toBe(201)
  expect(JSON.parse((await send('GET', `${core}/pods/${metadata.name}`)).text).metadata.labels).toEqual(expected)
})

it('drops an applied null when it prunes an object that has managers in another version', async () => {
  const autoscalers = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`
  const target = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }, maxReplicas: 5 }
  await send('POST', autoscalers('v2'), { metadata: { name: 'pruned' }, spec: target })
  const inV2 = { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', spec: target }
  await send('PATCH', `${autoscalers('v2')}/pruned?fieldManager=alice`, inV2, apply)
  const metadata = { name: 'pruned', deletionTimestamp: null }
  const configuration = { apiVersion: 'autoscaling/v1', kind: 'HorizontalPodAutoscaler', metadata, spec: target }
  for (const manager of ['bob', 'alice', 'bob'])
    expect((await send('PATCH', `${autoscalers('v1')}/pruned?fieldManager=${manager}`, configuration, apply)).code).toBe(200)
})
