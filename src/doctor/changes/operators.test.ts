import { expect, test } from 'vitest'
import { operatorOf } from './operators.js'
import { ago, examined, objectOf, podOf } from '../testdata/old-objects.js'

const owner = (apiVersion) => ({ ownerReferences: [{ apiVersion, kind: 'Loom', name: 'main', uid: 'loom', controller: true }] })
const writtenBy = (...managers) => ({ managedFields: managers.map((manager) => ({ manager, time: ago(5), fieldsV1: { 'f:spec': {} } })) })

test.each([
  [owner('example.com/v1'), 'Loom main'],
  [owner('apps/v1'), undefined],
  [{ labels: { 'app.kubernetes.io/managed-by': 'loom-operator' } }, 'loom-operator'],
  [{ labels: { 'app.kubernetes.io/managed-by': 'Helm' } }, undefined],
  [writtenBy('loom-operator', 'kubectl-edit'), 'loom-operator'],
  [writtenBy('loom-operator', 'helm'), undefined],
  [{}, undefined],
])('the operator of an object with %j is %s', (metadata, operator) => {
  expect(operatorOf({ metadata })).toBe(operator)
})

async function causeFor(metadata) {
  const spec = { clusterIP: '10.96.0.9', selector: { app: 'till' }, ports: [{ port: 80, targetPort: 'web' }] }
  const pod = podOf('till', { container: { ports: [{ name: 'http', containerPort: 8080 }] } })
  return (await examined([pod, objectOf('Service', 'till', metadata, { spec })])).causes[0]
}

test('no command changes an object that an operator manages', async () => {
  const managed = await causeFor(writtenBy('loom-operator'))

  expect((await causeFor({})).commands).toEqual([expect.stringMatching(/^kubectl patch service till/)])
  expect(managed.commands).toEqual(['kubectl describe service till -n shop'])
  expect(managed.advice).toContain('An operator (loom-operator) manages Service shop/till')
})

test.each([
  ['a user', {}, ['kubectl rollout undo deployment.apps till -n shop --to-revision=1']],
  ['an operator', { labels: { 'app.kubernetes.io/managed-by': 'loom-operator' } }, []],
])('the rollback of a Deployment that %s manages', async (_, metadata, rollback) => {
  const ownedBy = (kind, name) => [{ apiVersion: 'apps/v1', kind, name, uid: `${kind}-${name}`, controller: true }]
  const template = (tag) => ({ metadata: { labels: { app: 'till' } }, spec: { containers: [{ name: 'main', image: `till:${tag}` }] } })
  const revision = (number, minutes) => {
    const annotations = { 'deployment.kubernetes.io/revision': `${number}` }
    const metadata = { annotations, creationTimestamp: ago(minutes), ownerReferences: ownedBy('Deployment', 'till') }
    return objectOf('ReplicaSet', `till-${number}`, metadata, { spec: { template: template(number) } })
  }
  const pod = podOf('till-2-a', { isCrashing: true, startedMs: Date.parse(ago(5)) }, { ownerReferences: ownedBy('ReplicaSet', 'till-2') })
  const deployment = objectOf('Deployment', 'till', metadata, {
    spec: { selector: { matchLabels: { app: 'till' } }, template: template(2) },
  })
  const logs = { 'till-2-a': [{ text: 'fatal: this image needs a license' }] }

  expect((await examined([deployment, revision(1, 900), revision(2, 5), pod], logs)).causes[0].rollback).toEqual(rollback)
})
