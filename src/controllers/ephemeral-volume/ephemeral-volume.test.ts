import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Event, PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { defaultServiceAccount } from '../testdata/pods.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { ephemeralVolumeController } from './ephemeral-volume.js'

describe('ephemeral-volume-controller (KEP-1698)', () => {
  let run: TestControllers
  afterEach(() => run.stop())

  const spec = { accessModes: ['ReadWriteOnce' as const], resources: { requests: { storage: '1Gi' } } }
  const volumeClaimTemplate = { metadata: { labels: { l: 'x' } }, spec }
  beforeEach(async () => {
    run = await runTestControllers({ controllers: [ephemeralVolumeController()], prepare: defaultServiceAccount })
  })
  const makePod = () =>
    run.client.resource<Pod>(resources.pods).create({
      metadata: { name: 'p', namespace: 'default' },
      spec: { containers: [{ name: 'c', image: 'i' }], volumes: [{ name: 'v', ephemeral: { volumeClaimTemplate } }] },
    })

  it('records an event if the PVC exists but the pod does not own it', async () => {
    await run.client
      .resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
      .create({ metadata: { name: 'p-v', namespace: 'default' }, spec })
    await makePod()
    const said = async () => (await run.list<Event>(resources.events, 'default')).map(({ reason, message }) => `${reason}: ${message}`)
    await run.eventually(async () => expect((await said())[0]).toMatch(/^FailedBinding: ephemeral volume v: .*not created for pod/))
  })

  it('creates a PVC owned by the pod, and recreates it after deletion', async () => {
    await makePod()
    const claim = () => run.get<PersistentVolumeClaim>(resources.persistentVolumeClaims, 'default', 'p-v')
    const first = await run.eventually(claim)
    expect(first.metadata).toMatchObject({ labels: { l: 'x' }, ownerReferences: [{ kind: 'Pod', name: 'p', controller: true }] })
    const claims = run.client.resource(resources.persistentVolumeClaims)
    await claims.delete('default', 'p-v')
    await claims.patch('default', 'p-v', { type: 'merge', body: { metadata: { finalizers: null } } }).catch(() => undefined)
    await run.eventually(async () => expect((await claim()).metadata.uid).not.toBe(first.metadata.uid))
  })
})
