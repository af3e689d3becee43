import { afterEach, describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import type { Job } from '../../api/types/batch-v1.js'
import type { ConfigMap, Event } from '../../api/types/core-v1.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { ObjectMonitors } from '../common/object-monitors.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { garbageCollector } from './garbage-collector.js'

const ownedBy = ({ metadata }: KubeObject, more: Partial<OwnerReference> = {}): OwnerReference => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  name: metadata.name ?? '',
  uid: metadata.uid ?? '',
  ...more,
})

describe('garbage-collector-controller', () => {
  let running: TestControllers | undefined
  afterEach(() => running?.stop())

  const start = async () => {
    const clock = new VirtualClock()
    running = await runTestControllers({ controllers: [garbageCollector(new ObjectMonitors())], clock })
    const { client, settled } = running
    const maps = client.resource<ConfigMap>(resources.configMaps)
    await settled()
    return {
      ...running,
      clock,
      maps,
      map: (name: string, owners: OwnerReference[] = [], finalizers: string[] = []) =>
        maps.create({ metadata: { namespace: 'default', name, ownerReferences: owners, finalizers } }),
      names: async () => (await maps.list({ namespace: 'default' })).items.map((item) => item.metadata.name),
    }
  }

  it('deletes a chain of dependents of different kinds in the background', async () => {
    const { client, maps, map, names, list, settled } = await start()
    const a = await map('a')
    const b = await map('b', [ownedBy(a)])
    await client.resource(resources.secrets).create({ metadata: { namespace: 'default', name: 'c', ownerReferences: [ownedBy(b)] } })
    await settled()
    await maps.delete('default', 'a', { propagationPolicy: 'Background' })
    await settled()
    expect(await names()).toEqual([])
    expect(await list(resources.secrets, 'default')).toEqual([])
  })

  it('only removes the reference while another owner exists', async () => {
    const { maps, map, settled } = await start()
    const [a, b] = [await map('a'), await map('b')]
    await map('c', [ownedBy(a), ownedBy(b)])
    await settled()
    await maps.delete('default', 'a')
    await settled()
    expect((await maps.get('default', 'c')).metadata.ownerReferences?.map(({ name }) => name)).toEqual(['b'])
    await maps.delete('default', 'b')
    await settled()
    await expect(maps.get('default', 'c')).rejects.toMatchObject({ reason: 'NotFound' })
  })

  it('does not mistake an object with the same name for the owner', async () => {
    const { map, names, settled } = await start()
    await map('a')
    await map('c', [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'a', uid: '11111111-2222-3333-4444-555555555555' }])
    await settled()
    expect(await names()).toEqual(['a'])
  })

  it('orphans dependents with propagationPolicy Orphan', async () => {
    const { maps, map, names, settled } = await start()
    const a = await map('a')
    await map('b', [ownedBy(a)])
    await settled()
    await maps.delete('default', 'a', { propagationPolicy: 'Orphan' })
    await settled()
    expect(await names()).toEqual(['b'])
    expect((await maps.get('default', 'b')).metadata.ownerReferences).toBeUndefined()
  })

  it('orphans the dependents of a Job that is deleted without a propagationPolicy', async () => {
    const { client, map, names, list, settled } = await start()
    const jobs = client.resource<Job>(resources.jobs)
    const template = { spec: { restartPolicy: 'Never' as const, containers: [{ name: 'c', image: 'i' }] } }
    const job = await jobs.create({ metadata: { namespace: 'default', name: 'j' }, spec: { template } })
    await map('m', [ownedBy(job, { apiVersion: 'batch/v1', kind: 'Job' })])
    await settled()
    await jobs.delete('default', 'j')
    await settled()
    expect(await list(resources.jobs, 'default')).toEqual([])
    expect(await names()).toEqual(['m'])
  })

  it('waits only for blocking dependents in a foreground deletion', async () => {
    const { maps, map, names, settled } = await start()
    const a = await map('a')
    await map('blocking', [ownedBy(a, { blockOwnerDeletion: true })], ['example.com/hold'])
    await map('other', [ownedBy(a)], ['example.com/hold'])
    await settled()
    await maps.delete('default', 'a', { propagationPolicy: 'Foreground' })
    await settled()
    expect((await maps.get('default', 'a')).metadata.finalizers).toEqual(['foregroundDeletion'])
    expect((await maps.get('default', 'blocking')).metadata.deletionTimestamp).toBeDefined()
    await maps.patch('default', 'blocking', { type: 'merge', body: { metadata: { finalizers: null } } })
    await settled()
    expect(await names()).toEqual(['other'])
  })

  it('breaks an ownership cycle in a foreground deletion', async () => {
    const { maps, map, names, settled } = await start()
    const a = await map('a')
    const b = await map('b', [ownedBy(a, { blockOwnerDeletion: true })])
    const ownerReferences = [ownedBy(b, { blockOwnerDeletion: true })]
    await maps.patch('default', 'a', { type: 'merge', body: { metadata: { ownerReferences } } })
    await settled()
    await maps.delete('default', 'a', { propagationPolicy: 'Foreground' })
    await settled()
    expect(await names()).toEqual([])
  })

  it('treats an owner in another namespace as absent, and records an event', async () => {
    const { client, maps, map, names, list, settled } = await start()
    await client.resource(resources.namespaces).create({ metadata: { name: 'other' } })
    const far = await maps.create({ metadata: { namespace: 'other', name: 'far' } })
    await settled()
    await map('c', [ownedBy(far)])
    await settled()
    expect(await names()).toEqual([])
    expect((await list<Event>(resources.events, 'default')).map(({ reason, type }) => [type, reason])).toEqual([
      ['Warning', 'OwnerRefInvalidNamespace'],
    ])
    expect((await maps.get('other', 'far')).metadata.name).toBe('far')
  })

  it('leaves a cluster-scoped object that names a namespaced owner, with an event', async () => {
    const { client, map, list, settled } = await start()
    const owner = await map('a')
    await settled()
    await client.resource(resources.namespaces).create({ metadata: { name: 'other', ownerReferences: [ownedBy(owner)] } })
    await settled()
    const about = (await list<Event>(resources.events, 'default')).map(({ reason, involvedObject }) => [reason, involvedObject.kind])
    expect(about).toEqual([['OwnerRefInvalidNamespace', 'Namespace']])
    expect((await client.resource(resources.namespaces).get('', 'other')).metadata.deletionTimestamp).toBeUndefined()
  })

  it('keeps objects whose owner has a kind that is not served', async () => {
    const { clock, map, names, settled } = await start()
    await map('c', [{ apiVersion: 'example.com/v1', kind: 'Thing', name: 'x', uid: '11111111-2222-3333-4444-555555555555' }])
    await clock.advance(60_000)
    await settled()
    expect(await names()).toEqual(['c'])
  })

  it('collects dependents whose owner was deleted before the controller started', async () => {
    const clock = new VirtualClock()
    running = await runTestControllers({
      controllers: [garbageCollector(new ObjectMonitors())],
      clock,
      prepare: async (client) => {
        const maps = client.resource<ConfigMap>(resources.configMaps)
        const owner = await maps.create({ metadata: { namespace: 'default', name: 'a' } })
        await maps.create({ metadata: { namespace: 'default', name: 'b', ownerReferences: [ownedBy(owner)] } })
        await maps.delete('default', 'a')
      },
    })
    await running.settled()
    expect(await running.list(resources.configMaps, 'default')).toEqual([])
  })
})
