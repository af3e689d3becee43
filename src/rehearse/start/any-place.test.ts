import { expect, it } from 'vitest'
import { provisionedByAnnotation, zoneLabel } from '../../api/well-known.js'
import { Inventory } from '../inventory.js'
import { apart, app, disk, mounting, node, spread } from '../testdata/clusters.js'
import { scenario, workload } from '../testdata/results.js'
import { withOutagesInAnyPlace } from './any-place.js'

const nodes = ['a1', 'b1'].map((name) => ({ ...node(name), status: { conditions: [{ type: 'Ready', status: 'True' }] } }))

function volume(annotations) {
  const [persistent, claim] = disk('data')
  return [
    { ...persistent, metadata: { name: 'data', annotations } },
    { ...claim, metadata: { namespace: 'shop', name: 'data' } },
  ]
}

/** Returns the workloads of the second scenario, after the first had the outcome `inA` for "web". */
function inOtherZone({
  options = {},
  objects = [],
  isExport = false,
  inA = 'down',
  inB = 'unaffected',
  names = ['lose zone=a', 'lose zone=b'],
}) {
  const { kind = 'Deployment' } = options
  const controller = { ...app('web', options), metadata: { namespace: 'shop', name: 'web', uid: 'web' } }
  const metadata = { namespace: 'shop', name: 'web-0', ownerReferences: [{ kind, name: 'web', uid: 'web', controller: true }] }
  const inventory = new Inventory([
    ...nodes,
    ...objects,
    controller,
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: controller.spec.template.spec },
  ])
  const results = [
    scenario(names[0], [workload('web', inA, { kind }), workload('other', 'down')]),
    scenario(names[1], [workload('other', 'unaffected'), workload('web', inB, { kind })], { nodes: ['b1'] }),
  ]
  const start = { inventory, replacements: { source: isExport ? inventory : new Inventory([]) } }
  return withOutagesInAnyPlace(results, start)[1].workloads.map(({ name, outcome }) => `${name} ${outcome}`)
}

it.each([
  ['no rule', {}],
  ['a volume that a StorageClass creates', { options: mounting('data'), objects: volume({ [provisionedByAnnotation]: 'disk' }) }],
])('a manifest with %s has its outage in every zone', (_, fields) => {
  expect(inOtherZone(fields)).toEqual(['web down', 'other unaffected'])
})

it.each([
  ['an export', { isExport: true }],
  ['a DaemonSet', { options: { kind: 'DaemonSet' } }],
  ['an affinity', { options: apart('web') }],
  ['a spread constraint', { options: spread('web') }],
  ['a node name', { options: { nodeName: 'a1' } }],
  ['a selector for its zone', { options: { nodeSelector: { [zoneLabel]: 'a' } } }],
  ['a volume of its own', { options: mounting('data'), objects: volume() }],
  ['a claim without a volume', { options: mounting('data') }],
  ['a result that is no outage', { inA: 'degraded' }],
  ['a drain', { names: ['drain zone=a', 'drain zone=b'] }],
  ['the loss of a node', { names: ['lose node=a1', 'lose zone=b'] }],
])('%s gives no outage to another zone', (_, fields) => {
  expect(inOtherZone(fields)).toEqual(['other unaffected', 'web unaffected'])
})

it('keeps the result that the other zone has of its own', () => {
  expect(inOtherZone({ inB: 'degraded' })).toEqual(['web degraded', 'other unaffected'])
})
