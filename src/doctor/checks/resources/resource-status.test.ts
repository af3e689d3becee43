import { expect, onTestFinished, test } from 'vitest'
import { collectBundle } from '../../bundle/record.js'
import { diagnoseBundle } from '../../bundle/replay.js'
import { clientOver, replyOf } from '../../bundle/replies.js'
import { examineCluster } from '../../run/doctor.js'
import { resources, startPatient } from '../../testdata/patient.js'
import { withScriptedLogs } from '../../testdata/scripted-logs.js'
import { resourceStatus } from './resource-status.js'

const group = 'example.com'
const widgets = { group, version: 'v1', resource: 'widgets' }
const failing = { conditions: [{ type: 'Ready', status: 'False', message: 'no disk' }] }

async function start() {
  const patient = await startPatient({ nodes: 1 })
  onTestFinished(() => patient.stop())
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  const versions = [{ name: 'v1', served: true, storage: true, subresources: { status: {} }, schema }]
  const spec = { group, scope: 'Namespaced', names: { plural: 'widgets', kind: 'Widget' }, versions }
  await patient.client.resource(resources.customResourceDefinitions).create({ metadata: { name: `widgets.${group}` }, spec })
  await patient.clock.advance(1_000)
  const objects = patient.client.resource(widgets)
  async function create(name: string, status: object, owner?: { metadata: { name?: string; uid?: string } }) {
    const type = { apiVersion: `${group}/v1`, kind: 'Widget' }
    const ownerReferences = owner ? [{ ...type, name: owner.metadata.name, uid: owner.metadata.uid }] : []
    await objects.create({ ...type, metadata: { name, namespace: 'default', ownerReferences } })
    return objects.patch('default', name, { type: 'merge', body: { status } }, { subresource: 'status' })
  }
  const causes = async () => (await patient.diagnosis([resourceStatus])).causes.map(({ cause }) => cause)
  return { ...patient, objects, create, causes }
}

test('a failing dependent explains its owner, but does not count if the owner is Ready', async () => {
  const { clock, create, causes } = await start()
  await create('part', failing, await create('whole', failing))
  const attempt = await create('old-attempt', failing, await create('working', { conditions: [{ type: 'Ready', status: 'True' }] }))
  await create('old-step', failing, attempt)
  await clock.advance(200_000)
  expect(await causes()).toEqual(['Widget default/part is failing: no disk'])
})

test('the warnings of dependents explain a failure, and those of an owner do if they name the object', async () => {
  const { client, clock, create, causes } = await start()
  const part = await create('part', failing, await create('whole', failing))
  const ownerReferences = [{ apiVersion: `${group}/v1`, kind: 'Widget', name: 'part', uid: part.metadata.uid }]
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, volumeName: 'away' }
  await client
    .resource(resources.persistentVolumeClaims)
    .create({ metadata: { name: 'data', namespace: 'default', ownerReferences }, spec })
  await clock.advance(200_000)
  async function causesAfter(kind: string, name: string, message: string) {
    const involvedObject = { kind, name, namespace: 'default' }
    await clock.advance(1_000)
    await client
      .resource(resources.events)
      .create({ metadata: { namespace: 'default', generateName: 'e-' }, involvedObject, type: 'Warning', message })
    return (await causes()).join()
  }
  expect(await causesAfter('Widget', 'whole', 'part-2 is full')).toMatch(/no disk$/)
  expect(await causesAfter('Widget', 'whole', 'part is full')).toMatch(/no disk: part is full$/)
  expect(await causesAfter('PersistentVolumeClaim', 'data', 'cannot reach smb://me:hunter2@nas')).toMatch(
    /no disk: cannot reach smb:..me:\(hidden\)@nas$/,
  )
  await clock.advance(21 * 60_000)
  expect(await causes()).toEqual(['Widget default/part is failing: no disk'])
})

test('an object whose controller is behind is reported', async () => {
  const { clock, objects, create, causes } = await start()
  await create('one', { observedGeneration: 1 })
  await objects.patch('default', 'one', { type: 'merge', body: { spec: { size: 2 } } })
  await clock.advance(660_000)
  expect(await causes()).toEqual(['no controller has processed Widget default/one'])
})

test('a new object is reported immediately if it has a broken reference, and the command repairs it', async () => {
  const { objects, create, diagnosis } = await start()
  await create('storage', {})
  await create('shop', failing)
  await objects.patch('default', 'shop', { type: 'merge', body: { spec: { dependsOn: [{ name: 'storgae' }] } } })
  expect((await diagnosis([resourceStatus])).causes).toMatchObject([
    {
      cause: 'Widget default/shop is failing: spec.dependsOn.0 refers to Widget default/storgae, which does not exist, but storage does',
      commands: [
        `kubectl patch widget.example.com shop -n default --type=json -p '[{"op":"test","path":"/spec/dependsOn/0/name","value":"storgae"},{"op":"add","path":"/spec/dependsOn/0/name","value":"storage"}]'`,
      ],
    },
  ])
})

test('a string that may name something outside the cluster does not count unless the error has it', async () => {
  const { clock, objects, create, causes } = await start()
  await create('shop', failing)
  const spec = { serviceAccountName: 'remote', tlsSecretRef: { name: 'generated' }, selector: { app: 'later' } }
  await objects.patch('default', 'shop', { type: 'merge', body: { spec } })
  await clock.advance(200_000)
  expect(await causes()).toEqual(['Widget default/shop is failing: no disk'])
})

test('a new object that fails is too young to tell', async () => {
  const { client, clock, create } = await start()
  await create('new', failing)
  const { causes, tooYoung } = await examineCluster(withScriptedLogs(client), { nowMs: clock.now() })
  expect({ causes, tooYoung }).toMatchObject({ causes: [], tooYoung: [{ kind: 'Widget', name: 'new', state: 'Ready is False' }] })
})

test('a run discovers and lists each kind once', async () => {
  const { client, clock } = await start()
  const paths: string[] = []
  const counting = clientOver(async (request) => {
    paths.push(request.path.replace(/\?.*/, ''))
    return replyOf(request, await client.raw(request))
  })
  await examineCluster(withScriptedLogs(counting), { nowMs: clock.now() })
  expect(paths.filter((path) => path === '/apis' || path.includes(group))).toEqual(['/apis', `/apis/${group}/v1/widgets`])
})

test('a bundle without discovery, as earlier releases wrote it, lists the gap and still shows a held custom resource', async () => {
  const { client, clock, objects, create } = await start()
  async function replayed() {
    const withoutDiscovery = clientOver(async (request) =>
      request.path === '/apis' ? { status: 404, text: '' } : replyOf(request, await client.raw(request)),
    )
    const { bundle } = await collectBundle('old', withScriptedLogs(withoutDiscovery), { nowMs: clock.now() })
    const { '["GET","/apis"]': _, ...calls } = bundle.calls
    return diagnoseBundle({ ...bundle, calls }, 'old')
  }
  await create('held', {})
  const { verdict, notChecked } = await replayed()
  expect(verdict).toBe('healthy')
  expect(notChecked).toContainEqual({ check: 'resource-status', why: 'the bundle does not contain this resource' })
  await objects.patch('default', 'held', { type: 'merge', body: { metadata: { finalizers: ['example.com/cleanup'] } } })
  await objects.delete('default', 'held')
  await clock.advance(200_000)
  expect((await replayed()).causes).toContainEqual(expect.objectContaining({ check: 'terminating-objects' }))
})

test('a degraded part that works is a risk, unless it stands alone or has another failure', async () => {
  const { clock, create, diagnosis } = await start()
  const degraded = { type: 'Degraded', status: 'True', message: 'slow disk' }
  const applied = { conditions: [{ type: 'Applied', status: 'True' }, degraded] }
  const whole = await create('whole', { nodes: 3 })
  await create('part', applied, whole)
  await create('broken', { conditions: [degraded] }, whole)
  await create('alone', applied)
  await clock.advance(200_000)
  const { causes } = await diagnosis([resourceStatus])
  expect(causes.map(({ about, isRisk }) => [about[0]?.name, isRisk])).toEqual([
    ['alone', undefined],
    ['broken', undefined],
    ['part', true],
  ])
})
