/** Tests corner cases of validation and the order of its errors, as kube-apiserver handles them (`make suite NAME=differential`). */
import { expect, it } from 'vitest'
import { apply, core, labels, merge, spec, useApiServer } from './testdata/requests.js'

const send = useApiServer()

it('reports a $retainKeys directive that has nothing to merge with as an unknown field', async () => {
  await send('POST', `${core}/podtemplates`, { metadata: { name: 'retained' }, template: { spec } })
  const patch = { template: { spec: { volumes: [{ name: 'v', $retainKeys: ['name'] }] } } }
  const { warnings } = await send('PATCH', `${core}/podtemplates/retained`, patch, {
    'content-type': 'application/strategic-merge-patch+json',
  })
  expect(warnings).toContain('template.spec.volumes[0].$retainKeys')
})

it('rejects a new invalid generateName in an update, but not a stored one', async () => {
  const migrations = '/apis/storagemigration.k8s.io/v1/storageversionmigrations'
  await send('POST', migrations, { metadata: { name: 'a' }, spec: { resource: { resource: 'things' } } })
  const patch = async (path: string, metadata: object) => (await send('PATCH', `${migrations}/${path}`, { metadata }, merge)).code
  expect(await patch('a', { generateName: 'A' })).toBe(422)
  expect(await patch('a/status', { generateName: 'A' })).toBe(200)
  expect(await patch('a', { labels })).toBe(200)
})

it('rejects an apply that creates an object with a malformed resourceVersion', async () => {
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', resourceVersion: 'a' } }
  expect((await send('PATCH', `${core}/configmaps/a?fieldManager=a`, object, apply)).code).toBe(500)
})

it.each(['clustertrustbundles', 'podcertificaterequests'])('cannot select %s by namespace', async (resource) => {
  expect((await send('GET', `/apis/certificates.k8s.io/v1/${resource}?fieldSelector=metadata.namespace=a`)).code).toBe(400)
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

it('converts an Event series without a count', async () => {
  await send('POST', `${core}/events`, { metadata: { name: 'series' }, series: {} })
  const path = '/apis/events.k8s.io/v1/namespaces/default/events/series'
  const { body } = await send('PATCH', path, { metadata: { labels } }, merge)
  expect(body).toMatchObject({ series: { count: 0 } })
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

it("reads a migration's state from its first condition of a type", async () => {
  const migrations = '/apis/storagemigration.k8s.io/v1/storageversionmigrations'
  await send('POST', migrations, { metadata: { name: 'repeated' }, spec: { resource: { resource: 'things' } } })
  const withFailed = async (...statuses: string[]) => {
    const conditions = [{ type: 'Succeeded', status: 'True' }, ...statuses.map((status) => ({ type: 'Failed', status }))]
    return (await send('PATCH', `${migrations}/repeated/status`, { status: { conditions } }, merge)).text
  }
  expect(await withFailed('True', 'False')).toContain('cannot be true at the same time')
  expect(await withFailed('False', 'True')).not.toContain('cannot be true at the same time')
})
