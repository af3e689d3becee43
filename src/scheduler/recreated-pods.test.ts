/** Replaces a pod with another one of the same name while the scheduler still works on the first. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../base/logger.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { PodStatusWriter } from './pod-status-writer.js'
import { createNode, createPod, node, pod, testScheduler } from './testdata/scheduler.js'

const until = (check) => vi.waitUntil(check, { interval: 5, timeout: 10_000 })
const hasEvent = ({ events }, start) => events.some((event) => event.startsWith(start))

async function setUp() {
  const scheduler = await testScheduler({}, async (client) => {
    await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
    await createNode(client, node('a', { allocatable: { cpu: '1' } }))
  })
  onTestFinished(() => scheduler.stop())
  const { client } = scheduler
  const pods = client.resource(resources.pods)
  /** The bindings that wait for the test to end them. */
  const bindings = []
  const { request } = scheduler.api.transport
  return {
    ...scheduler,
    bindings,
    nodeOf: async (name) => (await pods.get('default', name)).spec.nodeName,
    holdBindings(count) {
      vi.spyOn(scheduler.api.transport, 'request').mockImplementation((each) =>
        each.path.includes('/binding') && bindings.length < count
          ? new Promise((resolve) => bindings.push((status) => resolve({ status, headers: {}, body: new TextEncoder().encode('{}') })))
          : request(each),
      )
    },
    async recreate(object) {
      await pods.delete('default', object.metadata.name, { gracePeriodSeconds: 0 })
      await createPod(client, object)
    },
  }
}

it.each([201, 409])('keeps the new pod in the queue when the binding of the old one ends with %i', async (status) => {
  const t = await setUp()
  t.holdBindings(1)
  await createPod(t.client, pod('p'))
  await until(() => t.bindings.length === 1)
  await t.recreate(pod('p', { requests: { cpu: '2' } }))
  await until(() => hasEvent(t, 'FailedScheduling p'))
  // The event of the pod's new status would put it back into the queue.
  await new VirtualClock().advance(0)
  t.bindings[0](status)
  await createNode(t.client, node('b'))
  expect(await until(() => t.nodeOf('p'))).toBe('b')
})

it('keeps the resources of the new pod reserved when the binding of the old one fails', async () => {
  const t = await setUp()
  const requests = { cpu: '1' }
  t.holdBindings(2)
  await createPod(t.client, pod('p'))
  await until(() => t.bindings.length === 1)
  await t.recreate(pod('p', { requests }))
  await until(() => t.bindings.length === 2)
  t.bindings[0](409)
  await createPod(t.client, pod('other', { requests }))
  expect(await until(() => t.events.find((event) => event.includes(' other: ')))).toContain('Insufficient cpu')
})

it('releases the PV that the old pod had chosen', async () => {
  const t = await setUp()
  const [claims, volumes] = [t.client.resource(resources.persistentVolumeClaims), t.client.resource(resources.persistentVolumes)]
  const common = { storageClassName: 'local', accessModes: ['ReadWriteOnce'] }
  const makeAvailable = async (name) => {
    await volumes.patch('', name, { type: 'merge', body: { spec: { claimRef: null } } })
    await volumes.patch('', name, { type: 'merge', body: { status: { phase: 'Available' } } }, { subresource: 'status' })
  }
  const claimOf = async (name) => (await volumes.get('', name)).spec.claimRef?.name
  const podWith = async (name, claimName, storage) => {
    await claims.create({ metadata: { name: claimName, namespace: 'default' }, spec: { ...common, resources: { requests: { storage } } } })
    return pod(name, { volumes: [{ name: 'v', persistentVolumeClaim: { claimName } }] })
  }
  await t.client
    .resource(resources.storageClasses)
    .create({ metadata: { name: 'local' }, provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'WaitForFirstConsumer' })
  for (const name of ['1', '2']) {
    await volumes.create({ metadata: { name }, spec: { ...common, capacity: { storage: name }, hostPath: { path: '/data' } } })
    await makeAvailable(name)
  }
  await createPod(t.client, await podWith('p', 'old', '1'))
  await until(() => claimOf('1'))
  await t.recreate(await podWith('p', 'new', '2'))
  await until(() => claimOf('2'))
  await claims.patch('default', 'old', { type: 'merge', body: { metadata: { finalizers: null } } })
  await claims.delete('default', 'old')
  await makeAvailable('1')
  // Lets the watch events end the old pod's binding.
  await new VirtualClock().advance(0)
  await createPod(t.client, await podWith('other', 'third', '1'))
  expect(await until(() => claimOf('1'))).toBe('third')
})

it('does not give the new pod a nomination that was queued for the old one', async () => {
  const clock = new VirtualClock()
  const patch = vi.fn(async () => undefined)
  const writer = new PodStatusWriter({
    client: { resource: () => ({ patch }) },
    clock,
    logger: silentLogger,
    signal: new AbortController().signal,
  })
  writer.write(pod('p'), 'Unschedulable', 'first', undefined)
  writer.write(pod('p'), 'Unschedulable', 'second', 'a')
  writer.write(pod('p', {}, { uid: 'new' }), 'Unschedulable', 'third', undefined)
  await clock.advance(0)
  const { body } = patch.mock.calls.map((call) => call[2]).find(({ body }) => body.metadata.uid === 'new')
  expect(body.status).not.toHaveProperty('nominatedNodeName')
})
