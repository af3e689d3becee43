import { expect, test } from 'vitest'
import { Inventory } from '../inventory.js'
import { scenario, workload } from '../testdata/results.js'
import { declaredScalable, isScalable, scalableAnnotation, withScalingHints } from './scalable.js'

const id = 'Deployment shop/web'
const annotated = (value: string) => ({ annotations: { [scalableAnnotation]: value } })

function objectsOf({ kind = 'Deployment', metadata = {}, template = {}, replicas = 1 } = {}) {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name: 'web', uid: 'web', controller: true }]
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
  const spec = { replicas, template: { metadata: template, spec: { containers: [] } } }
  return [
    { apiVersion: 'apps/v1', kind, metadata: { namespace: 'shop', name: 'web', uid: 'web', ...metadata }, spec },
    { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'shop', name: 'web-0', ownerReferences }, status },
  ]
}

test.each([
  [{}, undefined, [], false],
  [{ replicas: 2 }, undefined, [], true],
  [{}, { spec: { maxReplicas: 2 } }, [], true],
  [{}, { spec: { maxReplicas: 1 } }, [], false],
  [{}, undefined, ['web'], true],
  [{}, undefined, ['shop/web'], true],
  [{ metadata: annotated('true') }, undefined, [], true],
  [{ template: annotated('true') }, undefined, [], true],
  [{ metadata: annotated('false') }, undefined, [], false],
])('%j with the autoscaler %j and --scalable %j is scalable: %s', (fields, autoscaler, flags, expected) => {
  const inventory = new Inventory(objectsOf(fields))
  expect(isScalable(inventory.workloads.get(id), autoscaler, declaredScalable(flags, inventory))).toBe(expected)
})

test.each([
  ['requiredDuringSchedulingIgnoredDuringExecution', true],
  ['preferredDuringSchedulingIgnoredDuringExecution', false],
])('a single replica that repels its own pods with %s is scalable: %s', (field, expected) => {
  const [deployment, pod] = objectsOf()
  const spec = { affinity: { podAntiAffinity: { [field]: [{ topologyKey: 'kubernetes.io/hostname', labelSelector: {} }] } } }
  expect(isScalable(new Inventory([deployment, { ...pod, spec }]).workloads.get(id), undefined, new Set())).toBe(expected)
})

test.each([
  ['a/b/c', 'Deployment', 'names no Deployment'],
  ['other/web', 'Deployment', '--scalable other/web matches no workload'],
  ['web', 'StatefulSet', 'names no Deployment'],
])('--scalable %s is rejected for a %s', (flag, kind, message) => {
  expect(() => declaredScalable([flag], new Inventory(objectsOf({ kind })))).toThrow(message)
})

const fixed = {
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata: { namespace: 'shop' },
  spec: { scaleTargetRef: { kind: 'Deployment', name: 'web' }, maxReplicas: 1 },
}

test.each([
  ['lacks only evidence', objectsOf(), {}, [true, true]],
  ['has evidence', objectsOf({ metadata: annotated('true') }), {}, [false, false]],
  ['has an owner', objectsOf({ metadata: { ownerReferences: [{ kind: 'Store' }] } }), {}, [false, false]],
  ['has no ready pod', objectsOf().slice(0, 1), {}, [false, false]],
  ['is held at one replica by an autoscaler', [...objectsOf(), fixed], {}, [false, false]],
  ['has a proven fix', objectsOf(), { fixId: 'web' }, [false, false]],
  ['needs another kind of fix', objectsOf(), { fixType: undefined, budgets: ['a', 'b'] }, [false, false]],
  ['is one of several in a service', objectsOf(), { replicas: { total: 3 } }, [false, true]],
])('the advice for a workload that %s shows how to ask for a patch', (_, objects, fields, expected) => {
  const failure = { fixType: 'redundancy', replicas: { total: 1 }, workload: id, budgets: ['a'], fix: 'Run 2 replicas.', ...fields }
  const drain = scenario('drain all', [workload('web', 'interrupted', failure)], { blockers: [failure] })
  const [{ workloads, blockers }] = withScalingHints([drain], new Inventory(objects), new Set())
  expect([...workloads, ...blockers].map(({ fix }) => fix.includes('--scalable'))).toEqual(expected)
})
