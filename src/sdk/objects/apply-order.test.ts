import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { configMap, deployment, testCluster } from '../testdata/objects.js'

const start = (options = {}) => testCluster({ clock: new VirtualClock(), ...options })
const object = (apiVersion, kind, fields) => ({ apiVersion, kind, metadata: { name: 'web' }, ...fields })
const exported = (given, metadata = {}) => ({ ...given, metadata: { ...given.metadata, uid: given.kind, ...metadata } })

const web = deployment('web')
const pod = object('v1', 'Pod', { spec: web.spec.template.spec })
const limits = object('v1', 'LimitRange', { spec: { limits: [{ type: 'Container', default: { cpu: '1' } }] } })
const quota = object('v1', 'ResourceQuota', { spec: { hard: { pods: '0' } } })
const admission = 'admissionregistration.k8s.io/v1'
const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['pods'] }]
const clientConfig = { service: { namespace: 'default', name: 'absent' } }
const webhooks = [{ name: 'pods.example.test', rules, clientConfig, sideEffects: 'None', admissionReviewVersions: ['v1'] }]
const validating = object(admission, 'ValidatingWebhookConfiguration', { webhooks })
const policy = [
  object(admission, 'ValidatingAdmissionPolicy', {
    spec: { matchConstraints: { resourceRules: rules }, validations: [{ expression: 'false' }] },
  }),
  object(admission, 'ValidatingAdmissionPolicyBinding', { spec: { policyName: 'web', validationActions: ['Deny'] } }),
].map((each) => exported(each))

it.each([
  ['gives a pod the defaults of an earlier exported LimitRange', [exported(limits), pod], ['1']],
  ['keeps a later exported LimitRange from a pod', [pod, exported(limits)], ['none']],
  ['keeps a later LimitRange from a pod next to an export', [pod, limits, exported(configMap('a'))], ['none']],
  ['keeps a later LimitRange from an exported pod', [exported(pod), limits], ['none']],
  ['gives an exported pod the defaults of an earlier LimitRange', [limits, exported(pod)], ['1']],
  ['keeps a later exported policy from an exported pod', [exported(pod), ...policy], ['none']],
  ['keeps an exported quota from an exported pod', [exported(quota), exported(pod)], ['none']],
  ['applies an exported quota to the pods of a Deployment', [exported(quota), web], []],
  ['applies an exported quota to the new pods of an exported Deployment', [exported(quota), exported(web)], []],
])('%s', async (_, objects, cpus) => {
  const cluster = await start()

  await cluster.apply(objects)
  await cluster.advance('1s')

  const { items } = await cluster.client.resource(resources.pods).list({ namespace: 'default' })
  expect(items.map(({ spec }) => spec.containers[0].resources.limits?.cpu ?? 'none')).toEqual(cpus)
})

it.each([
  { name: 'quota', before: [exported(quota)], error: 'exceeded quota' },
  { name: 'validating webhook', before: [exported(validating)], error: 'failed calling webhook' },
  {
    name: 'mutating webhook',
    before: [exported({ ...validating, kind: 'MutatingWebhookConfiguration' })],
    error: 'failed calling webhook',
  },
  { name: 'policy', before: policy, error: 'denied request' },
])('lets an exported $name reject the pod that follows it', async ({ before, error }) => {
  const cluster = await start()

  await expect(cluster.apply([...before, pod])).rejects.toThrow(error)
})

it('links an exported pod to its owner before an exported webhook can reject the update', async () => {
  const cluster = await start()
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid: 'ConfigMap' }]

  const [, owner, owned] = await cluster.apply([exported(validating), exported(configMap('owner')), exported(pod, { ownerReferences })])

  expect(owned.metadata.ownerReferences).toMatchObject([{ uid: owner.metadata.uid }])
})

it('does not take a rule of this cluster for an export', async () => {
  const cluster = await start()
  const [stored] = await cluster.apply({ ...limits, spec: { limits: [] } })

  const [, applied] = await cluster.apply([{ ...stored, spec: limits.spec }, exported(pod)])

  expect(applied.spec.containers[0].resources.limits).toEqual({ cpu: '1' })
})

it('applies an exported quota without the quota controller', async () => {
  const cluster = await start({ controllers: ['*', '-resourcequota'] })

  expect(await cluster.apply([exported(quota), pod])).toHaveLength(2)
})
