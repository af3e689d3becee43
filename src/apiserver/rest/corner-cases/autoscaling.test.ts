/** Tests corner cases of autoscalers and the scale subresource, as kube-apiserver handles them (`make suite NAME=differential`). */
import { expect, it } from 'vitest'
import { apply, deployments, labels, merge, spec, useApiServer } from './testdata/requests.js'

const send = useApiServer()

it('validates an incomplete metric in an apply to an autoscaler that has a manager in another version', async () => {
  const path = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }
  await send('POST', path('v1'), { metadata: { name: 'a' }, spec: { scaleTargetRef, maxReplicas: 2 } })
  const applied = { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', spec: { metrics: [{ type: 'Pods', pods: {} }] } }
  expect((await send('PATCH', `${path('v2')}/a?fieldManager=a&force=true`, applied, apply)).code).toBe(422)
})

it('rejects a patch of a Scale with another UID, and keeps the replicas of a manager that applies an empty spec', async () => {
  await send('POST', deployments, {
    metadata: { name: 'a' },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  })
  expect((await send('PATCH', `${deployments}/a/scale`, { metadata: { uid: 'other' } }, merge)).code).toBe(409)
  for (const applied of [{ replicas: 2 }, {}]) {
    const scale = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'a' }, spec: applied }
    await send('PATCH', `${deployments}/a/scale?fieldManager=bob&force=true`, scale, apply)
  }
  expect((await send('GET', `${deployments}/a`)).text).toContain('"manager":"bob"')
})

it('lets a patch of a Scale read its managedFields, but not change them', async () => {
  const metadata = { name: 'b' }
  await send('POST', deployments, { metadata, spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } } })
  const patch = [{ op: 'replace', path: '/metadata/managedFields/0/manager', value: 'mallory' }]
  expect((await send('PATCH', `${deployments}/b/scale`, patch, { 'content-type': 'application/json-patch+json' })).code).toBe(200)
  expect((await send('GET', `${deployments}/b`)).text).not.toContain('mallory')
})

it('keeps the order of metrics if an apply in autoscaling/v1 changes nothing', async () => {
  const autoscalers = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`
  const metrics = ['cpu', 'memory'].map((name) => ({
    type: 'Resource',
    resource: { name, target: { type: 'Utilization', averageUtilization: 50 } },
  }))
  const target = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }, maxReplicas: 5 }
  await send('POST', autoscalers('v2'), { metadata: { name: 'ordered' }, spec: { ...target, metrics } })
  const configuration = { apiVersion: 'autoscaling/v1', kind: 'HorizontalPodAutoscaler', metadata: { name: 'ordered' }, spec: target }
  expect((await send('PATCH', `${autoscalers('v1')}/ordered?fieldManager=bob`, configuration, apply)).text).toContain('"manager":"bob"')
  expect(JSON.parse((await send('GET', `${autoscalers('v2')}/ordered`)).text).spec.metrics).toEqual(metrics)
})

it('drops an applied null when it prunes an object that has managers in another version', async () => {
  const autoscalers = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`
  const target = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }, maxReplicas: 5 }
  await send('POST', autoscalers('v2'), { metadata: { name: 'pruned' }, spec: target })
  const inV2 = { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', spec: target }
  await send('PATCH', `${autoscalers('v2')}/pruned?fieldManager=alice`, inV2, apply)
  const metadata = { name: 'pruned', deletionTimestamp: null }
  const configuration = { apiVersion: 'autoscaling/v1', kind: 'HorizontalPodAutoscaler', metadata, spec: target }
  for (const manager of ['bob', 'alice', 'bob'])
    expect((await send('PATCH', `${autoscalers('v1')}/pruned?fieldManager=${manager}`, configuration, apply)).code).toBe(200)
})
