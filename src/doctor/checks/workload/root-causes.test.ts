import { afterAll, beforeAll, expect, test } from 'vitest'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { claimPending } from '../storage/claim-pending.js'
import { mountFailed } from '../storage/mount-failed.js'
import { autoscaler } from './autoscaler.js'
import { createRefused } from './create-refused.js'
import { jobFailed } from './job-failed.js'
import { unavailable } from './unavailable.js'
import { unschedulable } from './unschedulable.js'

const checks = [unavailable, unschedulable, createRefused, claimPending, mountFailed, jobFailed, autoscaler]

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

function statefulSetOf(name: string, storageClassName?: string) {
  const { metadata, spec } = podOf(name)
  const labels = metadata.labels ?? {}
  const claim = {
    accessModes: ['ReadWriteOnce' as const],
    resources: { requests: { storage: '1Gi' } },
    ...(storageClassName && { storageClassName }),
  }
  return {
    metadata: { name, namespace: 'default' },
    spec: {
      replicas: 2,
      serviceName: name,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [], ...spec } },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    },
  }
}

test('a healthy cluster has no findings, while it starts, rolls out and scales', async () => {
  const { client, clock } = patient
  const web = await client
    .resource(resources.deployments)
    .create(deploymentOf('web', 4, { annotations: { 'sim.quorate.dev/ready-after': '20s' } }))
  await client.resource(resources.statefulSets).create(statefulSetOf('db'))
  const { spec: { selector, template } = {} } = deploymentOf('agent', 1)
  if (selector && template)
    await client.resource(resources.daemonSets).create({ metadata: { name: 'agent', namespace: 'default' }, spec: { selector, template } })
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }
  const scaler = { metadata: { name: 'web', namespace: 'default' }, spec: { maxReplicas: 3, scaleTargetRef } }
  for (const ms of [0, 1_000, 15_000, 20_000, 60_000, 240_000]) {
    await clock.advance(ms)
    expect((await patient.diagnosis(checks)).causes, `after ${ms} ms more`).toEqual([])
  }
  await client.resource(resources.horizontalPodAutoscalers).create(scaler)
  const next = deploymentOf('web', 8, { annotations: { 'sim.quorate.dev/ready-after': '30s' } }).spec
  await client.resource(resources.deployments).patch('default', 'web', { type: 'merge', body: { ...web, metadata: {}, spec: next } })
  for (const ms of [0, 5_000, 20_000, 20_000, 60_000]) {
    await clock.advance(ms)
    expect((await patient.diagnosis(checks)).causes, `after ${ms} ms more`).toEqual([])
  }
  await client.resource(resources.horizontalPodAutoscalers).delete('default', 'web')
})

test('a StorageClass that does not exist explains the claim, the pod and the StatefulSet', async () => {
  await patient.client.resource(resources.statefulSets).create(statefulSetOf('queue', 'fast'))
  await patient.clock.advance(240_000)
  expect((await patient.diagnosis(checks)).causes).toMatchObject([
    {
      cause: 'PersistentVolumeClaim default/data-queue-0 is not bound: StorageClass fast does not exist',
      leadsTo: [
        'StatefulSet default/queue cannot be scheduled: its PersistentVolumeClaim default/data-queue-0 is not bound',
        'StatefulSet default/queue has 0 of 2 replicas ready',
      ],
    },
  ])
})
