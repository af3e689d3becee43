import { afterEach, expect, it } from 'vitest'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { KubeObject } from '../../api/object.js'
import type { ConfigMap, Pod, PodSpec } from '../../api/types/core-v1.js'
import { realClock } from '../../base/real-clock.js'
import type { ResourceClient } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import type { Store } from '../../storage/store.js'

/** Wraps a store so that a test can hold back its events and make the watch cache stale. */
function delayed(store: Store): { store: Store; hold(): void; release(): void } {
  let gate = Promise.resolve()
  let open: () => void = () => undefined
  const watch: Store['watch'] = async function* (prefix, options) {
    for await (const batch of store.watch(prefix, options)) {
      await gate
      yield batch
    }
  }
  return {
    store: new Proxy(store, {
      get: (target, name) => {
        if (name === 'watch') return watch
        const member = Reflect.get(target, name) as unknown
        return typeof member === 'function' ? (member.bind(target) as unknown) : member
      },
    }),
    hold: () => {
      gate = new Promise((resolve) => (open = resolve))
    },
    release: () => open(),
  }
}

let api: TestApiServer | undefined
afterEach(() => api?.stop())

it('commits a patch that is a no-op only against a stale cache', async () => {
  const clock = realClock()
  const held = delayed(openMemoryStore({ clock }))
  api = await testApiServer(clock, { store: held.store })
  const maps = api.client.resource<ConfigMap>(resources.configMaps)
  await maps.create({ metadata: { namespace: 'default', name: 'menu' }, data: { soup: 'tomato' } })
  await maps.get('default', 'menu')
  held.hold()
  const patch = (soup: string) => maps.patch('default', 'menu', { type: 'merge', body: { data: { soup } } })
  const changed = await patch('lentil')
  const back = await patch('tomato')
  held.release()
  expect(Number(back.metadata.resourceVersion)).toBeGreaterThan(Number(changed.metadata.resourceVersion))
  expect((await maps.get('default', 'menu')).data).toEqual({ soup: 'tomato' })
  // A real no-op is not written.
  expect((await patch('tomato')).metadata.resourceVersion).toBe(back.metadata.resourceVersion)
})

it('does not find a deleted object in a stale cache for a dry-run deletion', async () => {
  const clock = realClock()
  const held = delayed(openMemoryStore({ clock }))
  api = await testApiServer(clock, { store: held.store })
  const maps = api.client.resource<ConfigMap>(resources.configMaps)
  await maps.create({ metadata: { namespace: 'default', name: 'menu' } })
  await maps.get('default', 'menu')
  held.hold()
  await maps.delete('default', 'menu')
  await expect(maps.delete('default', 'menu', { dryRun: true })).rejects.toMatchObject({ code: 404 })
  held.release()
})

it('bases warnings on the stored object instead of a stale cache', async () => {
  const clock = realClock()
  const held = delayed(openMemoryStore({ clock }))
  api = await testApiServer(clock, { store: held.store })
  const body = { metadata: { name: 'a' }, spec: { ports: [{ port: 80 }], externalIPs: ['192.0.2.1'] } }
  const send = async (method: 'POST' | 'PATCH', path: string, content: object) => {
    const headers = { 'content-type': method === 'POST' ? 'application/json' : 'application/merge-patch+json' }
    const request = {
      method,
      path: `/api/v1/namespaces/default/services${path}`,
      body: new TextEncoder().encode(JSON.stringify(content)),
      headers,
    }
    return (await api?.transport.request(request))?.headers['warning']
  }
  expect(await send('POST', '', body)).toMatch(/externalIPs/)
  held.hold()
  expect(await send('PATCH', '/a', { spec: { externalIPs: null } })).toBeUndefined()
  expect(await send('PATCH', '/a', { metadata: { labels: { a: 'b' } } })).toBeUndefined()
  held.release()
})

it('treats resourceVersion "0" as an unconditional update', async () => {
  api = await testApiServer(realClock())
  const maps = api.client.resource<ConfigMap>(resources.configMaps)
  await maps.create({ metadata: { namespace: 'default', name: 'menu' } })
  const changed = await maps.update({ metadata: { namespace: 'default', name: 'menu', resourceVersion: '0' }, data: { soup: 'lentil' } })
  expect(changed.data).toEqual({ soup: 'lentil' })
})

it('creates a Lease on PUT with any resourceVersion, but not with a UID', async () => {
  api = await testApiServer(realClock())
  const leases = api.client.resource<Lease>(resources.leases)
  const lease = (metadata: object) => leases.update({ metadata: { namespace: 'default', name: 'captain', ...metadata } })
  await expect(lease({ uid: 'another' })).rejects.toMatchObject({ reason: 'Conflict' })
  expect((await lease({ resourceVersion: '5' })).metadata.resourceVersion).not.toBe('5')
})

it("drops an Event's field managers from the other API group on update", async () => {
  api = await testApiServer(realClock())
  const { client } = api
  const [old, recent] = [client.resource(resources.events), client.resource({ group: 'events.k8s.io', version: 'v1', resource: 'events' })]
  const regarding = { kind: 'Pod', namespace: 'default' }
  const about = { eventTime: '2026-01-01T00:00:00.000000Z', type: 'Normal', reason: 'R', action: 'A', regarding }
  const event = { metadata: { namespace: 'default', name: 'e' }, reportingController: 'c', reportingInstance: 'i', ...about }
  const versions = (object: KubeObject) => object.metadata.managedFields?.map(({ apiVersion }) => apiVersion)
  expect(versions(await recent.create(event))).toEqual(['events.k8s.io/v1'])
  expect(versions(await old.patch('default', 'e', { type: 'merge', body: { count: 2 } }))).toEqual(['v1'])
})

async function makePod({ client }: TestApiServer, spec: Partial<PodSpec> = {}): Promise<{ pods: ResourceClient<Pod>; made: Pod }> {
  await client
    .resource({ group: '', version: 'v1', resource: 'serviceaccounts' })
    .create({ metadata: { namespace: 'default', name: 'default' } })
  const pods = client.resource<Pod>(resources.pods)
  const made = await pods.create({
    metadata: { namespace: 'default', name: 'p' },
    spec: { containers: [{ name: 'c', image: 'i' }], ...spec },
  })
  return { pods, made }
}

it("sends a terminating MODIFIED event before a pod's immediate deletion", async () => {
  api = await testApiServer(realClock())
  const { pods, made } = await makePod(api)
  await pods.delete('default', 'p')
  const abort = new AbortController()
  const seen: unknown[] = []
  for await (const { type, object } of pods.watch({ resourceVersion: made.metadata.resourceVersion ?? '', signal: abort.signal })) {
    const { deletionTimestamp, deletionGracePeriodSeconds } = object.metadata
    seen.push([type, deletionTimestamp !== undefined, deletionGracePeriodSeconds])
    if (type === 'DELETED') abort.abort()
  }
  expect(seen).toEqual([
    ['MODIFIED', true, 0],
    ['DELETED', true, 0],
  ])
})

it('leaves a grace period of one second if the shortened period has already passed', async () => {
  const clock = realClock()
  let aheadMs = 0
  api = await testApiServer(Object.create(clock, { now: { value: () => clock.now() + aheadMs } }) as typeof clock)
  const { pods } = await makePod(api, { nodeName: 'n' })
  await pods.delete('default', 'p')
  aheadMs = 20_000
  await pods.delete('default', 'p', { gracePeriodSeconds: 10 })
  const { deletionTimestamp, deletionGracePeriodSeconds } = (await pods.get('default', 'p')).metadata
  expect(deletionGracePeriodSeconds).toBe(1)
  expect(Date.parse(deletionTimestamp ?? '')).toBeGreaterThan(clock.now() + 15_000)
})

it('ignores a repeated delete unless it shortens the grace period', async () => {
  api = await testApiServer(realClock())
  const { pods } = await makePod(api, { nodeName: 'n', terminationGracePeriodSeconds: 20 })
  const left = async () => {
    const { deletionGracePeriodSeconds, finalizers } = (await pods.get('default', 'p')).metadata
    return [deletionGracePeriodSeconds, finalizers]
  }
  await pods.delete('default', 'p')
  await pods.delete('default', 'p', { gracePeriodSeconds: 30, propagationPolicy: 'Foreground' })
  expect(await left()).toEqual([20, undefined])
  // A terminal phase does not shorten a running grace period.
  await pods.patch('default', 'p', { type: 'merge', body: { status: { phase: 'Succeeded' } } }, { subresource: 'status' })
  await pods.delete('default', 'p')
  expect(await left()).toEqual([20, undefined])
  await pods.delete('default', 'p', { gracePeriodSeconds: 10, propagationPolicy: 'Foreground' })
  expect(await left()).toEqual([10, ['foregroundDeletion']])
})

it('ignores foreground deletion for an Event', async () => {
  api = await testApiServer(realClock())
  const events = api.client.resource<KubeObject>(resources.events)
  const involvedObject = { kind: 'Pod', namespace: 'default' }
  await events.create({ metadata: { namespace: 'default', name: 'e' }, involvedObject } as KubeObject)
  await events.delete('default', 'e', { propagationPolicy: 'Foreground' })
  await expect(events.get('default', 'e')).rejects.toMatchObject({ reason: 'NotFound' })
})

it('names the kind in a failed delete precondition, but the resource for a Namespace', async () => {
  api = await testApiServer(realClock())
  await api.client.resource<ConfigMap>(resources.configMaps).create({ metadata: { namespace: 'default', name: 'm' } })
  const kindOf = async (path: string) => {
    const body = new TextEncoder().encode(JSON.stringify({ preconditions: { resourceVersion: '5' } }))
    const headers = { 'content-type': 'application/json' }
    const answer = await api?.transport.request({ method: 'DELETE', path: `/api/v1/namespaces/default${path}`, body, headers })
    return (JSON.parse(new TextDecoder().decode(answer?.body)) as { details: { kind: string } }).details.kind
  }
  expect([await kindOf('/configmaps/m'), await kindOf('')]).toEqual(['ConfigMap', 'namespaces'])
})

it('only marks a Namespace on its first delete, even without finalizers', async () => {
  api = await testApiServer(realClock())
  const namespaces = api.client.resource<KubeObject>(resources.namespaces)
  await namespaces.create({ metadata: { name: 'n' } })
  const body = new TextEncoder().encode(JSON.stringify({ metadata: { name: 'n' }, spec: {} }))
  const headers = { 'content-type': 'application/json' }
  await api.client.raw({ method: 'PUT', path: '/api/v1/namespaces/n/finalize', headers, body })
  await namespaces.delete('', 'n')
  expect(await namespaces.get('', 'n')).toMatchObject({ status: { phase: 'Terminating' } })
  await namespaces.delete('', 'n')
  await expect(namespaces.get('', 'n')).rejects.toMatchObject({ reason: 'NotFound' })
})

it('checks the UID in pods/binding, but not in the legacy bindings resource', async () => {
  api = await testApiServer(realClock())
  const { pods } = await makePod(api)
  const binding = { metadata: { name: 'p', uid: 'another' }, target: { kind: 'Node', name: 'n' } }
  await expect(pods.createSubresource('default', 'p', 'binding', binding)).rejects.toMatchObject({ status: { details: { kind: 'pods' } } })
  await api.client.resource({ group: '', version: 'v1', resource: 'bindings' }).create({
    ...binding,
    metadata: { ...binding.metadata, namespace: 'default' },
  } as KubeObject)
  expect((await pods.get('default', 'p')).spec?.nodeName).toBe('n')
})

it('applies defaults that depend on server-generated fields', async () => {
  api = await testApiServer(realClock())
  const { client } = api
  const metadata = { namespace: 'default', name: 'a' }
  const jobs = client.resource<KubeObject>({ group: 'batch', version: 'v1', resource: 'jobs' })
  const spec = { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'i' }] } } }
  const { labels } = (await jobs.create({ metadata, spec } as KubeObject)).metadata
  expect(labels).toMatchObject({ 'job-name': 'a' })
  expect((await jobs.updateStatus({ metadata } as KubeObject)).metadata.labels).toEqual(labels)
  const autoscalers = client.resource<KubeObject>({ group: 'autoscaling', version: 'v1', resource: 'horizontalpodautoscalers' })
  const annotation = 'autoscaling.alpha.kubernetes.io/behavior'
  const behavior = JSON.stringify({ ScaleDown: { Policies: [{ Type: 'Pods', Value: 1, PeriodSeconds: 15 }] } })
  const autoscaler = {
    metadata: { ...metadata, annotations: { [annotation]: behavior } },
    spec: { maxReplicas: 2, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' } },
  }
  const made = await autoscalers.create(autoscaler)
  expect(JSON.parse(made.metadata.annotations?.[annotation] ?? '')).toMatchObject({ ScaleUp: { SelectPolicy: 'Max' } })
})

it('protects the system PriorityClasses from deletion', async () => {
  api = await testApiServer(realClock())
  const classes = api.client.resource<KubeObject>({ group: 'scheduling.k8s.io', version: 'v1', resource: 'priorityclasses' })
  await classes.create({ metadata: { name: 'mine' }, value: 1 } as KubeObject)
  await classes.delete('', 'mine')
  await expect(classes.delete('', 'system-node-critical')).rejects.toMatchObject({ reason: 'Forbidden' })
})
