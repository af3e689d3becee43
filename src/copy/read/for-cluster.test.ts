import { expect, test } from 'vitest'
import { seedOf } from '../seed/seed.js'
import { sortGaps } from '../sort-gaps.js'
import { readFileCopy, readFilesForCluster } from './files.js'
import { exported, fileWith } from './testdata/files.js'

const node = exported('v1', 'Node', 'node')
const manifest = (apiVersion, kind, rest = {}, metadata = {}) => ({ apiVersion, kind, metadata: { name: 'a', ...metadata }, ...rest })
const stored = (object) => ({ ...object, metadata: { ...object.metadata, uid: 'a' } })
const data = { key: 'canaryAA' }
const configMap = manifest('v1', 'ConfigMap', { data })
const secret = manifest('v1', 'Secret', { data })
const crd = manifest('apiextensions.k8s.io/v1', 'CustomResourceDefinition')
const webhooks = manifest('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration')
const role = (name) => manifest('rbac.authorization.k8s.io/v1', 'ClusterRole', {}, { name })
const lease = (namespace, name) => manifest('coordination.k8s.io/v1', 'Lease', {}, { namespace, name })

async function seeded(...objects) {
  const seed = seedOf(await readFilesForCluster([node, ...objects].map((object) => fileWith(object))))
  const { omissions, warnings } = sortGaps(seed.gaps, ['cluster'])
  const kinds = [...seed.objects, ...seed.manifests].map(({ kind }) => kind)
  return { seed, kinds, result: omissions.length > 0 ? 'error' : warnings.length > 0 ? 'warning' : 'copied' }
}

test.each([
  ['the manifest of a ConfigMap', [configMap], 'warning'],
  ['an exported Secret', [stored(secret)], 'warning'],
  ['a Secret without values', [{ ...secret, data: { key: '' } }], 'copied'],
  ['an exported CRD', [stored(crd)], 'warning'],
  ['the manifest of a CRD', [crd], 'error'],
  ['the manifest of a webhook', [webhooks], 'error'],
  ['an exported webhook', [stored(webhooks)], 'copied'],
  ['the manifest of a role', [role('reader')], 'copied'],
  ["the manifest of a control plane's role", [role('kubeadm:get-nodes')], 'error'],
  ["an exported control plane's role", [stored(role('kubeadm:get-nodes'))], 'copied'],
])('%s gives: %s', async (_, objects, expected) => {
  expect((await seeded(...objects)).result).toBe(expected)
})

test('no value survives, and only a cluster reports that', async () => {
  const { seed } = await seeded(configMap, secret)
  expect(JSON.stringify(seed)).not.toContain('canary')
  const ofRehearsal = await readFileCopy([fileWith(configMap), fileWith(secret)])
  expect(ofRehearsal.gaps).toEqual([])
  expect(JSON.stringify(ofRehearsal)).not.toContain('canary')
})

test.each([
  ['shop', 'leader', true],
  ['shop', 'kube-scheduler', true],
  ['kube-system', 'cert-manager-controller', true],
  ['kube-system', 'kube-scheduler', false],
  ['kube-system', 'kube-controller-manager', false],
  ['kube-system', 'apiserver-abc', false],
  ['kube-node-lease', 'node', false],
])('the Lease %s/%s is copied: %s', async (namespace, name, isCopied) => {
  for (const object of [lease(namespace, name), stored(lease(namespace, name))])
    expect((await seeded(object)).kinds.includes('Lease')).toBe(isCopied)
})

test('the manifest of Endpoints is copied unless a controller writes them', async () => {
  const endpoints = manifest('v1', 'Endpoints', {}, { namespace: 'default' })
  const service = (spec) => manifest('v1', 'Service', { spec })
  expect((await seeded(endpoints, service({}))).kinds).toContain('Endpoints')
  expect((await seeded(endpoints, service({ selector: { app: 'a' } }))).kinds).not.toContain('Endpoints')
  expect((await seeded(stored(endpoints), service({}))).kinds).not.toContain('Endpoints')
})
