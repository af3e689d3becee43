/** Objects that earlier releases stored must stay updatable, even if the server would reject or change them as new objects. */
import { expect, it, onTestFinished } from 'vitest'
import type { KubeObject } from '../api/object.js'
import { realClock } from '../base/real-clock.js'
import { resources } from '../client/resources.js'
import { testApiServer } from '../client/testdata/api-server.js'
import { openMemoryStore } from '../storage/memory/memory.js'

const metadata = { namespace: 'default', name: 'a' }
const label = { type: 'merge', body: { metadata: { labels: { a: 'b' } } } } as const

/** Returns a server, and a function that restarts it after replacing a string in the stored objects. */
async function setUp() {
  const clock = realClock()
  const store = openMemoryStore({ clock })
  const first = await testApiServer(clock, { store })
  onTestFinished(first.stop)
  const restartWith = async (from: string, to: string) => {
    await first.stop()
    for (const { key, value } of (await store.range('/registry/')).entries) {
      const text = new TextDecoder().decode(value)
      if (text.includes(from)) await store.commit({ key, expect: 'any', value: new TextEncoder().encode(text.replaceAll(from, to)) })
    }
    const second = await testApiServer(clock, { store })
    onTestFinished(second.stop)
    return second.client
  }
  return { client: first.client, restartWith }
}

it('caps a quantity in an immutable field of a stored object as it does in a new one', async () => {
  const { client, restartWith } = await setUp()
  const spec = { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '10Ei' } } }
  const created = await client.resource(resources.persistentVolumeClaims).create({ metadata, spec })
  expect(created.spec?.resources?.requests).toEqual({ storage: '9223372036854775807' })
  const claims = (await restartWith('9223372036854775807', '10Ei')).resource(resources.persistentVolumeClaims)
  expect((await claims.patch('default', 'a', label)).spec).toEqual(created.spec)
  expect((await claims.list()).items[0]?.spec).toEqual(created.spec)
})

it('requires the reference of an image volume only in new templates', async () => {
  const { client, restartWith } = await setUp()
  const labels = { app: 'a' }
  const specWith = (image: object) => ({
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'c' }], volumes: [{ name: 'v', image }] } },
  })
  const deployments = client.resource(resources.deployments)
  await expect(deployments.create({ metadata, spec: specWith({}) })).rejects.toThrow('volumes[0].image.reference: Required value')
  await deployments.create({ metadata, spec: specWith({ reference: 'data' }) })
  const restarted = await restartWith('"reference":"data",', '')
  const stored = await restarted.resource(resources.deployments).patch('default', 'a', label)
  expect(stored.spec?.template.spec?.volumes?.[0]?.image).not.toHaveProperty('reference')
  // The Deployment's next rollout creates a ReplicaSet with the same template, so that must be accepted too.
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'a', uid: stored.metadata.uid ?? '', controller: true }]
  await restarted.resource(resources.replicaSets).create({ metadata: { ...metadata, ownerReferences }, spec: specWith({}) })
})

it('estimates the cost of a device selector only in new objects', async () => {
  const { client, restartWith } = await setUp()
  const costly = 'device.attributes.all(a, device.attributes.all(b, device.attributes.all(c, device.attributes.all(d, a == d))))'
  const templateWith = (expression: string) => {
    const requests = [{ name: 'gpu', exactly: { deviceClassName: 'gpu', selectors: [{ cel: { expression } }] } }]
    return { metadata, spec: { spec: { devices: { requests } } } }
  }
  const templates = client.resource<KubeObject>(resources.resourceClaimTemplates)
  await expect(templates.create(templateWith(costly))).rejects.toThrow('cel.expression: Forbidden: too complex, exceeds cost limit')
  await templates.create(templateWith('device.driver == device.driver'))
  await (await restartWith('device.driver == device.driver', costly))
    .resource(resources.resourceClaimTemplates)
    .patch('default', 'a', label)
})
