/** Tests corner cases of CRDs and custom resources, as kube-apiserver handles them (`make suite NAME=differential`). */
import { expect, it } from 'vitest'
import { apply, definitions, merge, useApiServer } from './testdata/requests.js'

const send = useApiServer()

it.each([
  ['dependencies', { dependencies: {} }],
  ['anyOf[0].type', { anyOf: [{ type: 'integer', required: [] }, { type: 'string' }] }],
  ['properties[metadata]', { properties: { metadata: { type: 'object', required: [] } } }],
])('counts an empty keyword in a CRD schema as set, and forbids %s', async (field, keywords) => {
  const versions = [{ schema: { openAPIV3Schema: { type: 'object', ...keywords } } }]
  expect((await send('POST', definitions, { spec: { versions } })).text).toContain(`openAPIV3Schema.${field}: Forbidden`)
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

it.each([
  ['first', 0, true],
  ['second', 1, false],
])('counts an empty keyword in the %s of two equal schemas (index %i) as a change: %s', async (group, index, isChange) => {
  const versions = (keywords: object) =>
    ['v1', 'v2'].map((name, at) => ({
      name,
      served: true,
      storage: at === 0,
      schema: { openAPIV3Schema: { type: 'object', ...(at === index ? keywords : {}) } },
    }))
  const name = `things.${group}.com`
  const names = { plural: 'things', kind: 'Thing' }
  await send('POST', definitions, { metadata: { name }, spec: { group: `${group}.com`, scope: 'Cluster', names, versions: versions({}) } })
  const { code, text } = await send(
    'PATCH',
    `${definitions}/${name}?fieldManager=bob`,
    { spec: { versions: versions({ enum: [] }) } },
    merge,
  )
  expect(code).toBe(200)
  expect(text.includes('"manager":"bob"')).toBe(isChange)
})
