import { expect, test } from 'vitest'
import { app, budget, disk, exportOf, mounting, node, play, servedWebhook } from '../testdata/clusters.js'

test('a webhook without a server that keeps a node from being uncordoned is named as the cause', async () => {
  const [service, configuration] = servedWebhook('guard', 'nodes')
  configuration.webhooks[0].rules[0].operations = ['UPDATE']
  const { of } = await play([node('a1'), app('web'), app('guard'), service, configuration], { drain: ['all'] })
  expect(of.web.reason).toMatch(/cannot be uncordoned.*check\.example\.com/)
  expect(of.web).toMatchObject({ outcome: 'down', fix: expect.stringContaining("webhook's server") })
})

test('a workload whose only node is lost is advised to widen its node selector', async () => {
  const { of } = await play([node('a1', { pool: 'web' }), node('b1'), app('web', { nodeSelector: { pool: 'web' } })], { lose: ['zone=a'] })
  expect(of.web.fix).toMatch(/^Widen its node selector/)
})

test('a claim that is being deleted is named as the cause', async () => {
  const copy = await exportOf([node('a1'), node('b1'), ...disk('data'), app('web', mounting('data'))])
  const { metadata } = copy.objects.find(({ kind }) => kind === 'PersistentVolumeClaim')
  Object.assign(metadata, { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: ['kubernetes.io/pvc-protection'] })
  const { of } = await play(copy, { drain: ['all'] })
  expect(of.web.reason).toContain('PersistentVolumeClaim default/data is being deleted')
  expect(of.web.fix).toMatch(/^Back up its data/)
})

test('a drain that waits for a pod whose claim is being deleted is not advised to add a node', async () => {
  const copy = await exportOf([
    node('a1'),
    node('b1'),
    ...disk('data'),
    app('web', { replicas: 2, ...mounting('data') }),
    budget('web', { maxUnavailable: 1 }),
  ])
  const { metadata } = copy.objects.find(({ kind }) => kind === 'PersistentVolumeClaim')
  Object.assign(metadata, { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: ['kubernetes.io/pvc-protection'] })
  expect((await play(copy, { drain: ['all'] })).blockers[0].fix).toMatch(/^No node can help/)
})
