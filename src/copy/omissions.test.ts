import { basename } from 'node:path'
import { expect, it } from 'vitest'
import { readChanges, readFileCopy } from './read/files.js'
import { Gaps } from './read/gaps.js'
import { sortGaps } from './sort-gaps.js'
import { directoryWith, exported, fileWith } from './read/testdata/files.js'

const node = exported('v1', 'Node', 'node')
const manifest = (apiVersion, kind, spec, metadata = {}) => ({
  apiVersion,
  kind,
  metadata: { namespace: 'shop', name: 'a', ...metadata },
  spec,
})
const custom = (kind, spec) => manifest('example.com/v1', kind, spec)
const omitted = async (path) =>
  (await readFileCopy([fileWith(node), path])).gaps.flatMap((gap) => gap.omitted ?? []).filter(({ limit }) => !limit)

it.each([
  manifest('apps/v1', 'Deployment', { replicas: '{{ .Values.replicas }}' }),
  manifest('apps/v1', 'Deploymnet', { replicas: 1 }),
  manifest('policy/v1beta1', 'PodDisruptionBudget', {}),
  custom('Service', { template: { spec: { containers: [] } } }),
  custom('Cluster', { instances: 3 }),
  custom('Elasticsearch', { nodeSets: [{ count: 3 }] }),
  custom('Prometheus', {}),
])('a $kind of $apiVersion that is left out is an omission', async (object) => {
  expect(await omitted(fileWith(object))).toEqual([{ subject: `${object.kind} shop/a`, namespace: 'shop' }])
})

it.each([
  ['apps/v1', 'DEPLOYMENT', 'Write the kind as Deployment.'],
  ['v1', 'service', 'Write the kind as Service.'],
  ['storage.k8s.io/v1', 'Storageclass', 'Write the kind as StorageClass.'],
  ['policy/v1', 'PodDisruptionBugdet', 'Correct the kind.'],
])('the misspelled kind in %s, %s, is an omission that blames no operator', async (apiVersion, kind, remedy) => {
  const copy = await readFileCopy([fileWith(node), fileWith(manifest(apiVersion, kind, { replicas: 1 }))])
  const gaps = copy.gaps.filter((gap) => gap.omitted)
  expect(gaps).toMatchObject([{ message: expect.stringContaining('has no such kind'), omitted: [{ subject: `${kind} shop/a` }] }])
  expect(gaps[0]?.message).toContain(remedy)
})

it('objects that decide nothing, or whose pods the source has, are routine', async () => {
  const objects = [
    custom('ServiceMonitor', { endpoints: [{ port: 80 }] }),
    custom('NODE', {}),
    manifest('policy/v1beta1', 'PodSecurityPolicy', {}),
    manifest('v1', 'Route', {}),
    custom('Certificate', { privateKey: { size: 2048 } }),
    custom('KafkaTopic', { replicas: 3 }),
    custom('ScaledObject', { scaleTargetRef: {}, fallback: { replicas: 2 } }),
    manifest('example.com/v1', 'Cluster', { instances: 1 }, { uid: 'a' }),
    exported('v1', 'Pod', 'a-1', {}, { namespace: 'shop', ownerReferences: [{ kind: 'Cluster', name: 'a' }] }),
    manifest('networking.k8s.io/v1', 'Ingress', { rules: 1 }),
    manifest('batch/v1', 'Job', { template: 1 }, { annotations: { 'helm.sh/hook': 'test' } }),
  ]
  expect(await omitted(fileWith(objects))).toEqual([])
  delete objects.find(({ kind }) => kind === 'Cluster').metadata.uid
  expect(await omitted(fileWith(objects))).toMatchObject([{ subject: 'Cluster shop/a' }])
})

it.each(['', '\ufeff# Source: a\r\n---\r\n', 'Error: no such chart\n'])('a named file with %j is an omission', async (text) => {
  const path = fileWith(text)
  expect(await omitted(path)).toEqual([{ subject: path }])
  await expect(readChanges([fileWith(node), path])).rejects.toThrow('no Kubernetes objects')
})

it('names the files of a directory that should have had objects', async () => {
  const broken = {
    'blank.yaml': '',
    'include.yaml': '{{ include "common.all" . }}\n',
    'nameless.yaml': { apiVersion: 'v1', kind: 'Pod' },
    'template.yaml': '{{- if .Values.enabled }}\nkind: Pod\n{{- end }}\n',
  }
  const routine = {
    'Chart.yaml': 'apiVersion: v2\nname: a\n',
    'list.json': { apiVersion: 'v1', kind: 'List', items: [] },
  }
  const bundle = { 'bundle/cluster-resources/pods/shop.json': '', 'bundle/cluster-resources/events/shop.json': '' }
  const subjects = (await omitted(directoryWith({ ...broken, ...routine, ...bundle }))).map(({ subject }) => basename(subject))
  expect(subjects.toSorted()).toEqual(['Pod objects in shop', ...Object.keys(broken)])
})

it.each([
  ['an unknown field of a budget', manifest('policy/v1', 'PodDisruptionBudget', { selectors: {} }), ['cluster', 'loss']],
  ['an unknown field of an Ingress', manifest('networking.k8s.io/v1', 'Ingress', { rule: [] }), ['cluster']],
  ['an unknown field in the status', { ...manifest('policy/v1', 'PodDisruptionBudget', {}), status: { later: 1 } }, []],
  ['an unknown field of an exported budget', manifest('policy/v1', 'PodDisruptionBudget', { later: 1 }, { uid: 'a' }), ['cluster', 'loss']],
  ['an unknown field of exported metadata', manifest('policy/v1', 'PodDisruptionBudget', {}, { uid: 'a', later: 1 }), []],
  ['an unknown field of an exported Ingress', manifest('networking.k8s.io/v1', 'Ingress', { later: 1 }, { uid: 'a' }), []],
  ['an earlier field of an exported device', manifest('resource.k8s.io/v1', 'DeviceClass', { suitableNodes: {} }, { uid: 'a' }), []],
  ['a removed version of an Ingress', manifest('extensions/v1beta1', 'Ingress', {}), ['cluster']],
  ['a removed version of an exported Ingress', manifest('extensions/v1beta1', 'Ingress', {}, { uid: 'a' }), []],
  ['an invalid CSIDriver', manifest('storage.k8s.io/v1', 'CSIDriver', { attachRequired: 1 }), ['cluster', 'loss']],
  ['the manifest of a CRD', manifest('apiextensions.k8s.io/v1', 'CustomResourceDefinition', {}), ['cluster']],
  ['an exported CRD', manifest('apiextensions.k8s.io/v1', 'CustomResourceDefinition', {}, { uid: 'a' }), []],
  ['a custom resource with the name of a built-in kind', custom('NetworkPolicy', {}), ['cluster']],
  [
    'the configuration of a tool',
    manifest('kpt.dev/v1', 'Kptfile', {}, { annotations: { 'config.kubernetes.io/local-config': 'true' } }),
    [],
  ],
])('%s is an omission of some uses, and a warning of the others', async (_, object, uses) => {
  const { gaps } = await readFileCopy([fileWith(node), fileWith(object)])
  for (const use of ['cluster', 'loss'] as const) {
    const { omissions, warnings } = sortGaps(gaps, [use])
    expect([omissions.length, warnings.length]).toEqual(uses.includes(use) ? [1, 0] : [0, 1])
  }
})

it('omissions beyond the limit concern every namespace', () => {
  const gaps = new Gaps()
  for (let at = 0; at < 10_005; at++) gaps.add('Pod', 'Invalid', `${at}`, '', { subject: `${at}`, namespace: 'shop' })
  expect(gaps.list()[0].omitted.slice(10_000)).toEqual([{ subject: 'additional objects' }])
})
