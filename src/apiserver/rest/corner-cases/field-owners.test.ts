/** Tests corner cases of managedFields and the last-applied annotation, as kube-apiserver handles them (`make suite NAME=differential`). */
import { expect, it } from 'vitest'
import { apply, core, labels, merge, spec, useApiServer } from './testdata/requests.js'

const send = useApiServer()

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

it('lets the writer of a device taint own its default timeAdded', async () => {
  const rule = { metadata: { name: 'a' }, spec: { taint: { key: 'a', effect: 'None' } } }
  const { body } = await send('POST', '/apis/resource.k8s.io/v1/devicetaintrules', rule)
  expect(body).toMatchObject({ metadata: { managedFields: [{ fieldsV1: { 'f:spec': { 'f:taint': { 'f:timeAdded': {} } } } }] } })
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

it("defaults a node's empty allocatable resources without an owner", async () => {
  const capacity = { pods: '110' }
  await send('POST', '/api/v1/nodes', { metadata: { name: 'a', labels } })
  const patch = (status: object) => send('PATCH', '/api/v1/nodes/a/status', { status }, merge)
  expect((await patch({ capacity })).text).toContain('f:allocatable')
  const { body, text } = await patch({ allocatable: { pods: null } })
  expect(body).toHaveProperty('status.allocatable', capacity)
  expect(text).not.toContain('f:allocatable')
})
