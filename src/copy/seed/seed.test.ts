import { expect, test } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import { kubeletEndpointAnnotation, kwokNodeAnnotation } from '../../api/well-known.js'
import { exportedAtMs, exportOf, stored } from '../testdata/exports.js'
import { isInferred } from './inferred.js'
import { seedOf } from './seed.js'

function seeded(kind: string, objects: UnknownObject[]): UnknownObject[] {
  return seedOf({ source: 'test', takenAtMs: exportedAtMs, objects, manifests: [], gaps: [] }).objects.filter((each) => each.kind === kind)
}

const without = (uid: string) => exportOf('kubeadm').filter(({ metadata }) => metadata.uid !== uid)

test('a node that only pods name offers no room next to known nodes', () => {
  expect(seeded('Node', without('Node-cp-2')).filter(isInferred)).toMatchObject([
    { metadata: { name: 'cp-2' }, spec: { unschedulable: true } },
  ])
})

test('a ServiceAccount that a complete list lacks stays missing', () => {
  expect(seeded('ServiceAccount', without('ServiceAccount-shop'))).toMatchObject([{ metadata: { name: 'default' } }])
})

test("a node forgets the address of its source's kubelet", () => {
  const [node] = seeded('Node', [stored('v1/Node', { name: 'a', annotations: { [kubeletEndpointAnnotation]: '127.0.0.1:1' } })])
  expect(node?.metadata.annotations).toEqual({ [kwokNodeAnnotation]: 'fake' })
})

test('a StatefulSet in a rollout gets two different revisions', () => {
  const status = { currentRevision: 'db-a', updateRevision: 'db-b' }
  const set = stored('apps/v1/StatefulSet', { namespace: 'shop', name: 'db' }, { spec: { template: {} }, status })
  const [current, update] = seeded('ControllerRevision', [set])
  expect([current, update]).toMatchObject([
    { metadata: { name: 'db-a' }, revision: 1 },
    { metadata: { name: 'db-b' }, revision: 2 },
  ])
  expect(current?.data).not.toEqual(update?.data)
})

test('unreadable policies are an omission only of a copy that enforces policies', () => {
  const gaps = ['ValidatingAdmissionPolicy', 'Deployment'].map((kind) => ({ kind, message: 'forbidden', omitted: [{ subject: kind }] }))
  const copy = { source: 'test', takenAtMs: exportedAtMs, objects: [], manifests: [], gaps }
  expect(seedOf(copy).gaps.flatMap(({ omitted = [] }) => omitted)).toEqual([{ subject: 'Deployment' }])
  expect(seedOf(copy, { keepsAllPolicies: true }).gaps).toEqual(gaps)
})

test('admission policies are enforced only on request', () => {
  const objects = [stored('admissionregistration.k8s.io/v1/ValidatingAdmissionPolicyBinding', { name: 'a' })]
  const copy = { source: 'test', takenAtMs: exportedAtMs, objects, manifests: [], gaps: [] }
  expect(seedOf(copy).objects).not.toContain(objects[0])
  expect(seedOf(copy).gaps).toEqual([{ kind: objects[0]?.kind, message: expect.stringContaining('does not enforce') }])
  expect(seedOf(copy, { keepsAllPolicies: true }).objects).toContain(objects[0])
})

test('a RuntimeClass is inferred only if the source did not list that kind', () => {
  const objects = [stored('v1/Pod', { namespace: 'shop', name: 'a' }, { spec: { runtimeClassName: 'sandbox' } })]
  const copy = { source: 'test', takenAtMs: exportedAtMs, objects, manifests: [], gaps: [] }
  expect(seeded('RuntimeClass', objects)).toHaveLength(1)
  expect(seedOf({ ...copy, listedKinds: ['RuntimeClass'] }).objects.map(({ kind }) => kind)).not.toContain('RuntimeClass')
})
