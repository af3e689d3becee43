import { expect, it } from 'vitest'
import { needsResponses, podRequestAfter, uncalledWarning, uncalledWebhook } from './uncalled.js'

it.each([
  'system:apiserver',
  'system:kube-controller-manager',
  'system:nodes',
  'system:node:a',
  'system:serviceaccount:kube-system:replicaset-controller',
  'quorate:fleet',
  'quorate-rehearse',
  'kubernetes-super-admin',
])('admits %s without a response', (name) => expect(needsResponses({ name, groups: [] }, {})).toBe(false))

it.each(['admin', 'kubernetes-admin', 'system:anonymous', 'system:serviceaccount:shop:operator', 'oidc:system:node:a', 'quorate:fleet2'])(
  'admits %s without a response only if the cluster is permissive',
  (name) => {
    const needs = [undefined, { isPermissive: false }, { isPermissive: true }].map((simulated) => needsResponses({ name }, { simulated }))
    expect(needs).toEqual([true, true, false])
  },
)

it.each(['system:apiserver2', 'system:nodes2', 'quorate-rehearse2', 'kubernetes-super-admin2'])('takes %s for a client', (name) => {
  expect(needsResponses({ name }, {})).toBe(true)
})

it('warns with the name of the webhook', () => {
  expect(uncalledWarning({ webhook: { name: 'a.example.com' } })).toContain('did not call webhook "a.example.com"')
})

const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [] } }
function requestFor(path: string, spec: object | undefined, oldSpec?: object) {
  const [group, resource, subresource = ''] = path.split('/')
  const objects = { object: spec && { spec }, oldObject: oldSpec && { spec: oldSpec } }
  return { operation: 'UPDATE', resource: { group, resource }, subresource, namespace: 'shop', name: 'web', ...objects }
}

it.each([
  [true, 'MutatingWebhookConfiguration guard'],
  [false, 'ValidatingWebhookConfiguration guard'],
])('names the webhook and its configuration', (mutates, owner) => {
  const error = uncalledWebhook(
    requestFor('/pods', {}),
    { mutates, configuration: 'guard', webhook: { name: 'a.example.com' } },
    'its pods',
  )
  expect(error.code).toBe(403)
  expect(error.message).toMatch(new RegExp(`"a.example.com".*its pods.*${owner}.*--permissive`))
})

it.each([
  ['apps/deployments', { template }],
  ['apps/daemonsets', { template }],
  ['/replicationcontrollers', { template }],
  ['batch/jobs', { template }],
  ['batch/cronjobs', { jobTemplate: { spec: { template } } }],
])('a new template of %s leads to a pod', (path, spec) => {
  const request = podRequestAfter(requestFor(path, spec, { template: {} }))
  expect(request).toMatchObject({ operation: 'CREATE', oldObject: undefined, namespace: 'shop' })
  expect(request?.resource).toEqual({ group: '', version: 'v1', resource: 'pods' })
  expect(request?.kind).toEqual({ group: '', version: 'v1', kind: 'Pod' })
  expect(request?.object).toEqual({ metadata: { namespace: 'shop', name: 'web', labels: { app: 'web' } }, spec: template.spec })
})

it.each([
  ['the same template', requestFor('apps/deployments', { template, replicas: 2 }, { template })],
  ['a deletion', requestFor('apps/deployments', undefined, { template })],
  ['a status', requestFor('apps/deployments/status', { template })],
  ['a custom resource', requestFor('example.com/deployments', { template })],
  ['a kind with a longer group', requestFor('apps.example.com/deployments', { template })],
  ['a kind with a similar name', requestFor('batch/myjobs', { template })],
])('%s leads to no pod', (_, request) => expect(podRequestAfter(request)).toBeUndefined())
