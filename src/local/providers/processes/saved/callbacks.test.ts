import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { trustForStore } from './callbacks.js'
import { etcdSnapshot, fillStore } from './testdata/stores.js'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-callbacks-'))
})
afterEach(() => rmSync(dir, { recursive: true }))

const hostsIn = (snapshot: string, settings?: object) => trustForStore(snapshot, settings).map((need) => need.split(' at ')[1])
const hostsOf = async (objects: object, settings?: object) => hostsIn(await fillStore(dir, Object.entries(objects)), settings)
const webhooks = (...urls: string[]) => ({ webhooks: urls.map((url) => ({ clientConfig: { url } })) })
const slice = (service: string, address: string) => ({
  metadata: { labels: { 'kubernetes.io/service-name': service } },
  endpoints: [{ addresses: [address] }],
})

const service = { namespace: 'ns', name: 'hook' }
const callsService = { 'mutatingwebhookconfigurations/a': { webhooks: [{ clientConfig: { service } }] } }
const selectsPods = { 'services/specs/ns/hook': { spec: { selector: { app: 'hook' } } } }
const outsidePodsAndNodes = {
  'pods/ns/a': { status: { podIP: '192.0.2.1' } },
  'pods/ns/b': { status: { podIPs: [{ ip: '192.0.2.2' }] } },
  'pods/ns2/a': { status: { podIP: '192.0.2.3' } },
  'minions/a': { spec: { podCIDR: '198.51.100.0/24' }, status: {} },
  'minions/b': { spec: { podCIDRs: ['203.0.113.0/24'] } },
  'minions/c': {
    status: {
      addresses: [
        { type: 'InternalIP', address: '192.0.2.4' },
        { type: 'Hostname', address: 'c' },
      ],
    },
  },
}

it('finds the URLs of admission and conversion webhooks, each host once', async () => {
  const conversion = { webhook: { clientConfig: { url: 'https://[2001:db8::1]/' } } }
  const hosts = await hostsOf({
    'validatingwebhookconfigurations/a': webhooks('https://127.0.0.1.invalid/a', 'https://127.0.0.1.invalid/b'),
    'mutatingwebhookconfigurations/a': webhooks('https://192.0.2.1:8443'),
    'apiextensions.k8s.io/customresourcedefinitions/a': { spec: { conversion } },
  })
  expect(hosts).toEqual(['127.0.0.1.invalid', '192.0.2.1', '2001:db8::1'])
})

it('finds the hosts behind the Service of an aggregated API', async () => {
  const hosts = await hostsOf({
    'apiregistration.k8s.io/apiservices/a': { spec: { service } },
    'services/specs/ns/hook': { spec: { externalName: 'api.invalid' } },
    'services/endpoints/ns/hook': { subsets: [{ addresses: [{ ip: '192.0.2.8' }] }, {}] },
    'endpointslices/ns/a': slice('hook', '192.0.2.9'),
    'endpointslices/ns/empty': { ...slice('hook', ''), endpoints: null },
    'endpointslices/ns/other': slice('other', '192.0.2.10'),
    'endpointslices/ns/unlabeled': {},
    'endpointslices/ns2/a': slice('hook', '192.0.2.11'),
    ...outsidePodsAndNodes,
  })
  expect(hosts).toEqual(['api.invalid', '192.0.2.8', '192.0.2.9'])
})

it("finds the addresses that the pods of a webhook's Service can get", async () => {
  const hosts = await hostsOf({ ...callsService, ...selectsPods, ...outsidePodsAndNodes })
  expect(hosts).toEqual(['192.0.2.1', '192.0.2.2', '198.51.100.0', '203.0.113.0', '192.0.2.4'])
})

it.each([
  ['this machine', { 'mutatingwebhookconfigurations/a': webhooks('https://localhost:9443', 'https://127.0.0.2', 'https://[::1]') }],
  ['a missing Service', callsService],
  [
    'simulated pods',
    {
      ...callsService,
      ...selectsPods,
      'endpointslices/ns/a': slice('hook', '10.244.1.2'),
      'pods/ns/pending': {},
      'minions/a': { spec: { podCIDR: '10.244.1.0/24' }, status: { addresses: [{ type: 'InternalIP', address: '172.18.0.32' }] } },
    },
  ],
  [
    'nothing',
    {
      'mutatingwebhookconfigurations/empty': {},
      'apiextensions.k8s.io/customresourcedefinitions/a': { spec: {} },
      'apiextensions.k8s.io/customresourcedefinitions/b': { spec: { conversion: { strategy: 'None' } } },
      'apiregistration.k8s.io/apiservices/local': {},
      'services/specs/ns/hook': { spec: { externalName: 'database.invalid' } },
      ...outsidePodsAndNodes,
    },
  ],
])('needs no trust for a store that calls %s', async (_, objects) => expect(await hostsOf(objects)).toEqual([]))

it.each([
  [{ url: 'https://localhost:9443' }, undefined, []],
  [{ url: 'https://a.invalid' }, undefined, ['a.invalid']],
  [{ service }, undefined, []],
])('with a caBundle for %j and the settings %j, needs trust for %j', async (target, settings, hosts) => {
  const configuration = { webhooks: [{ clientConfig: { ...target, caBundle: 'Q0E=' } }] }
  expect(await hostsOf({ 'mutatingwebhookconfigurations/a': configuration }, settings)).toEqual(hosts)
})

it('needs no trust for a copy, whose hosts all lead to this machine', async () => {
  expect(await hostsOf({ 'mutatingwebhookconfigurations/a': webhooks('https://a.invalid') }, { copy: { hasNodes: false } })).toEqual([])
})

it('sees only the current objects of either kind of store', async () => {
  const [changed, deleted] = ['mutatingwebhookconfigurations/changed', 'mutatingwebhookconfigurations/deleted']
  const embedded = await fillStore(dir, [
    [changed, webhooks('https://former.invalid')],
    [deleted, webhooks('https://deleted.invalid')],
    [changed, webhooks('https://current.invalid')],
    [deleted, undefined],
  ])
  writeFileSync(join(dir, 'etcd.db'), etcdSnapshot())
  expect([hostsIn(embedded), hostsIn(join(dir, 'etcd.db'))]).toEqual([['current.invalid'], ['current.invalid']])
})
