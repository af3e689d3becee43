import { expect, it } from 'vitest'
import { withEvaluablePolicies } from './in-cluster.js'
import { removedValuesFor } from './removed-values.js'

const owner = "object.metadata.annotations['example.com/owner'] != 'ops'"
const annotations = { 'example.com/note': 'true', 'example.com/owner': 'removed-12' }
const object = (kind: string, fields: object = {}, apiVersion = 'v1') => ({ apiVersion, kind, metadata: { name: 'a' }, ...fields })
const annotated = (kind: string) => object(kind, { metadata: { name: 'a', annotations } })
const storage = (fields: object) => object('StorageClass', fields, 'storage.k8s.io/v1')
const volume = object('PersistentVolume', { spec: { csi: { driver: 'a', volumeAttributes: { a: 'removed-1' } } } })

function policy(expression: string, ...rules: object[]) {
  const resourceRules = (rules.length > 0 ? rules : [{}]).map((rule) => ({
    apiGroups: ['*'],
    resources: ['*'],
    operations: ['CREATE', 'UPDATE'],
    ...rule,
  }))
  return object(
    'ValidatingAdmissionPolicy',
    { spec: { matchConstraints: { resourceRules }, validations: [{ expression }] } },
    'admissionregistration.k8s.io/v1',
  )
}
const inStored = (each: object, stored: object) => removedValuesFor(each, { objects: [stored], manifests: [] })

it.each([
  [owner, annotated('Service')],
  ["object.metadata.annotations.all(key, object.metadata.annotations[key] != 'ops')", annotated('Service')],
  ["object.data['a'] != 'b'", object('ConfigMap', { data: { a: '' } })],
  ["object.data['a'] != 'b'", object('Secret', { stringData: { a: '' } })],
  ["object.binaryData['a'] != 'b'", object('ConfigMap', { binaryData: { a: '' } })],
  ["object.parameters.encrypted == 'true'", storage({ parameters: { encrypted: 'removed-1' } })],
  ["!('soft' in object.mountOptions)", storage({ mountOptions: ['removed-1'] })],
  ["object.spec.csi.volumeAttributes.a == 'b'", volume],
  ["object.spec.flexVolume.options.a == 'b'", object('PersistentVolume', { spec: { flexVolume: { options: { a: 'removed-1' } } } })],
  [
    "object.status.attachmentMetadata.a == 'b'",
    object('VolumeAttachment', { status: { attachmentMetadata: { a: 'removed-1' } } }, 'storage.k8s.io/v1'),
  ],
])('%s would read a removed value', (expression, stored) => {
  expect(inStored(policy(expression), stored)).toBe(`the removed values of ${stored.kind} a`)
})

it.each([
  [owner, object('Service')],
  ["object.metadata.annotations['example.com/note'] != 'ops'", annotated('Service')],
  ["'example.com/owner' in object.metadata.annotations", annotated('Service')],
  ["object.data['a'] != 'b'", object('ConfigMap', { data: {} })],
  ["object.data['a'] != 'b'", object('ControllerRevision', { data: { a: 'c' } }, 'apps/v1')],
  ['object.immutable', object('Secret', { data: { a: '' } })],
  ["object.parameters.type == 'gp3'", storage({ parameters: { type: 'gp3' } })],
  ["object.spec.csi.driver == 'a'", volume],
  ['not (valid', annotated('Service')],
])('%s reads none in %j', (expression, stored) => expect(inStored(policy(expression), stored)).toBeUndefined())

it.each([
  [[{ apiGroups: ['apps', ''], resources: ['pods', 'services/status'] }], true],
  [[{ resources: ['secrets'] }, { operations: ['DELETE'] }], true],
  [[{ apiGroups: ['apps'] }], false],
  [[{ resources: ['secrets'] }], false],
  [[{ operations: ['CREATE'] }], false],
])('the rules %j see a stored Service: %s', (rules, isSeen) => {
  expect(inStored(policy(owner, ...rules), annotated('Service')) !== undefined).toBe(isSeen)
})

it.each([undefined, {}, { matchConstraints: {} }])('a policy with the spec %j reads nothing', (spec) => {
  expect(inStored(object('ValidatingAdmissionPolicy', { spec }), annotated('Service'))).toBeUndefined()
})

it('sees a manifest when it is created', () => {
  const copy = { objects: [], manifests: [annotated('Service')] }
  expect(removedValuesFor(policy(owner, { operations: ['CREATE'] }), copy)).toContain('Service a')
  expect(removedValuesFor(policy(owner, { resources: ['secrets'] }), copy)).toBeUndefined()
})

it('sees the Namespace of a request only through namespaceObject', () => {
  const rule = { resources: ['secrets'] }
  const ofNamespace = policy(owner.replace('object', 'namespaceObject'), rule)
  expect(inStored(ofNamespace, annotated('Namespace'))).toContain('Namespace a')
  expect(inStored(ofNamespace, annotated('Service'))).toBeUndefined()
  expect(inStored(policy(owner, rule), annotated('Namespace'))).toBeUndefined()
})

it('a copy enforces such a policy only if none of its objects lacks the value', () => {
  const guard = policy(owner, { apiGroups: [''], resources: ['services'] })
  const copyWith = (service: object) => withEvaluablePolicies({ objects: [guard, service], manifests: [], gaps: [] })
  expect(copyWith(object('Service'))).toMatchObject({ objects: [guard, {}], gaps: [] })
  expect(copyWith(annotated('Service')).gaps).toMatchObject([{ message: expect.stringContaining('the removed values of Service a') }])
})
