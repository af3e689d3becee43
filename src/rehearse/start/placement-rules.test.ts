import { expect, it } from 'vitest'
import { hostnameLabel, zoneLabel } from '../../api/well-known.js'
import { Inventory } from '../inventory.js'
import { apart, node, spread } from '../testdata/clusters.js'
import { hasPlacement, missingRuleOf, placementCaveats } from './placement-rules.js'

const noPods = new Inventory([])
const soft = (topologyKey) => spread('web', { whenUnsatisfiable: 'ScheduleAnyway', topologyKey })
const term = (more) => ({ topologyKey: zoneLabel, labelSelector: { matchLabels: { 'k8s-app': 'web' } }, ...more })
const shy = { affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: term() }] } } }
const inNamespaces = (namespaces) => ({
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term({ namespaces })] } },
})

function clusterWith(rules, on = ['a1', 'b1'], kind = 'Deployment') {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name: 'web', uid: 'web', controller: true }]
  const pods = on.map((nodeName, at) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'shop', name: `web-${at}`, labels: { 'k8s-app': 'web' }, ownerReferences },
    spec: { ...rules, nodeName },
  }))
  const controller = { apiVersion: 'apps/v1', kind, metadata: { namespace: 'shop', name: 'web', uid: 'web' } }
  return new Inventory([...['a1', 'a2', 'b1'].map((name) => node(name)), controller, ...pods])
}

const ruleMissingIn = ({ workloads }, source = noPods) => missingRuleOf([...workloads.values()][0], source)

it.each([
  [{}, 'No topology spread constraint'],
  [apart('other'), 'No topology spread constraint'],
  [inNamespaces(['other']), 'No topology spread constraint'],
  [spread('other'), 'The labelSelector of its topology spread constraint does not match'],
  [apart('web'), 'but not in different zones'],
])('names the rule that %j lacks', (rules, sentence) => {
  expect(ruleMissingIn(clusterWith(rules))).toContain(sentence)
})

it.each([
  ['a rule for zones', clusterWith(spread('web'))],
  ['rules for nodes and zones', clusterWith({ ...apart('web'), ...spread('web') })],
  ['a rule for its own namespace', clusterWith(inNamespaces(['other', 'shop']))],
  ['a preferred rule', clusterWith(shy)],
  ['one replica', clusterWith({}, ['a1'])],
  ['a pod on each node', clusterWith({}, ['a1', 'b1'], 'DaemonSet')],
])('misses no rule of a workload with %s', (_, cluster) => {
  expect(ruleMissingIn(cluster)).toBeUndefined()
})

it('says nothing about the real placement of an export', () => {
  const cluster = clusterWith({})
  expect([ruleMissingIn(cluster, cluster), placementCaveats(cluster, cluster, [])]).toEqual([undefined, []])
  expect(hasPlacement('Deployment shop/web', clusterWith({}, []))).toBe(false)
})

const [preferred, noRule] = ['The pass rests on preferred rules', 'No rule spreads Deployment shop/web']

it.each([
  [spread('web'), ['a1', 'b1'], []],
  [apart('web', zoneLabel), ['a1', 'b1'], []],
  [{ ...shy, ...spread('web') }, ['a1', 'b1'], []],
  [shy, ['a1', 'b1'], [preferred]],
  [{ ...apart('web'), ...soft(zoneLabel) }, ['a1', 'b1'], [preferred]],
  [soft(hostnameLabel), ['a1', 'b1'], [preferred, noRule]],
  [soft(hostnameLabel), ['a1', 'a2'], [preferred]],
  [apart('web'), ['a1', 'b1'], [noRule]],
  [apart('web'), ['a1', 'a2'], []],
  [{}, ['a1', 'b1'], [noRule]],
  [{}, ['a1', 'a1', undefined], []],
  [{}, [], []],
])('a pass with %j on %j has the caveats %j', (rules, on, caveats) => {
  expect(placementCaveats(clusterWith(rules, on), noPods, ['shop'])).toEqual(caveats.map((each) => expect.stringContaining(each)))
})

it('has no caveat for a DaemonSet, or for another namespace', () => {
  expect(placementCaveats(clusterWith({}, ['a1', 'b1'], 'DaemonSet'), noPods, [])).toEqual([])
  expect(placementCaveats(clusterWith({}), noPods, ['other'])).toEqual([])
})
