import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { KubeObject } from '../api/object.js'
import type { ConfigMap, Namespace, Pod, Service } from '../api/types/core-v1.js'
import type { StatusError } from '../api/status.js'
import { realClock } from '../base/real-clock.js'
import { VirtualClock } from '../base/virtual-clock.js'
import type { Client, WatchEvent } from '../client/client.js'
import { resources } from '../client/resources.js'
import { restClient } from '../client/rest-client.js'
import { makeApiServer } from '../client/testdata/api-server.js'
import { openMemoryStore } from '../storage/memory/memory.js'
import { type Store, StoreUnavailableError } from '../storage/store.js'
import type { ApiServer } from './server.js'

const admin = { name: 'admin', groups: ['system:masters'] }

const serverOn = (store: Store) =>
  makeApiServer({ store, authentication: { clientCertificates: false, bootstrapTokens: true, anonymous: true } })

it('starts despite a brief store outage', async () => {
  const store = openMemoryStore({ clock: realClock() })
  let left = 20
  const commit = store.commit.bind(store)
  store.commit = (write) => (left-- > 0 ? Promise.reject(new StoreUnavailableError('gone')) : commit(write))
  const server = serverOn(store)
  await server.start()
  const { items } = await restClient(server.transport(admin)).resource(resources.clusterRoles).list()
  expect(items.length).toBeGreaterThan(60)
  await server.stop()
})

it.each([
  ['etcdserver: mvcc: database space exceeded', 'the store is full and rejects writes: etcdserver: mvcc: database space exceeded'],
  ['connect ECONNREFUSED', 'the store cannot be reached: etcd is unavailable: connect ECONNREFUSED'],
])('describes a write that fails with "%s"', async (reason, message) => {
  const store = openMemoryStore({ clock: realClock() })
  const server = serverOn(store)
  await server.start()
  store.commit = () => Promise.reject(new StoreUnavailableError(`etcd is unavailable: ${reason}`))
  const configMaps = restClient(server.transport(admin)).resource(resources.configMaps)
  await expect(configMaps.create({ metadata: { name: 'apple', namespace: 'default' } })).rejects.toMatchObject({ code: 503, message })
  await server.stop()
})

it('leaves no timer that would keep the process alive', async () => {
  const clock = new VirtualClock()
  const store = openMemoryStore({ clock })
  const server = makeApiServer({ clock, store })
  await server.start()
  await server.stop()
  await store.close()
  expect(clock.nextDue()).toBeUndefined()
})

it('recreates deleted default objects', async () => {
  const clock = new VirtualClock()
  const server = makeApiServer({ clock })
  await server.start()
  const client = restClient(server.transport(admin))
  const own = [
    ['', 'kube-node-lease', client.resource(resources.namespaces)],
    ['default', 'kubernetes', client.resource(resources.services)],
  ] as const
  for (const [namespace, name, objects] of own) await objects.delete(namespace, name)
  const lease = await client.resource<Namespace>(resources.namespaces).get('', 'kube-node-lease')
  await client.raw({
    method: 'PUT',
    path: '/api/v1/namespaces/kube-node-lease/finalize',
    headers: { 'content-type': 'application/json' },
    body: new TextEncoder().encode(JSON.stringify({ ...lease, spec: {} })),
  })
  for (const [namespace, name, objects] of own) await expect(objects.get(namespace, name)).rejects.toMatchObject({ reason: 'NotFound' })
  await clock.advance(60_000)
  for (const [namespace, name, objects] of own) await vi.waitFor(async () => expect(await objects.get(namespace, name)).toBeDefined())
  await server.stop()
})

it('responds with 503 instead of 404 until it has loaded the CRDs', async () => {
  const server = serverOn(openMemoryStore({ clock: realClock() }))
  const things = restClient(server.transport(admin)).resource({ group: 'example.com', version: 'v1', resource: 'things' })
  const rejection = () => things.list().catch((error: StatusError) => error.status)
  expect(await rejection()).toMatchObject({ code: 503, reason: 'ServiceUnavailable', details: { retryAfterSeconds: 5 } })
  await server.start()
  expect(await rejection()).toMatchObject({ code: 404 })
  await server.stop()
})

describe('API server', () => {
  let server: ApiServer
  let client: Client
  beforeEach(async () => {
    server = serverOn(openMemoryStore({ clock: realClock() }))
    client = restClient(server.transport(admin))
    await server.start()
  })
  afterEach(() => server.stop())

  const configMap = (name: string, data: Record<string, string> = {}): ConfigMap => ({ metadata: { name, namespace: 'default' }, data })
  const maps = () => client.resource<ConfigMap>(resources.configMaps)

  it('has made the bootstrap objects', async () => {
    const namespaces = await client.resource<Namespace>(resources.namespaces).list()
    expect(namespaces.items.map(({ metadata }) => metadata.name).sort()).toEqual([
      'default',
      'kube-node-lease',
      'kube-public',
      'kube-system',
    ])
    const service = await client.resource<Service>(resources.services).get('default', 'kubernetes')
    expect(service.spec?.clusterIP).toBe('10.96.0.1')
    expect((await client.resource(resources.clusterRoles).list()).items.length).toBeGreaterThan(60)
  })

  it('creates, reads, replaces and deletes, and rejects stale updates', async () => {
    const made = await maps().create(configMap('a', { x: '1' }))
    expect(made).toMatchObject({ kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: 'a', namespace: 'default' }, data: { x: '1' } })
    expect(made.metadata.uid).toMatch(/^[0-9a-f-]{36}$/)
    expect(await maps().get('default', 'a')).toEqual(made)
    await expect(maps().create(configMap('a'))).rejects.toMatchObject({ reason: 'AlreadyExists', code: 409 })
    const updated = await maps().update({ ...made, data: { x: '2' } })
    expect(Number(updated.metadata.resourceVersion)).toBeGreaterThan(Number(made.metadata.resourceVersion))
    await expect(maps().update({ ...made, data: { x: '3' } })).rejects.toMatchObject({ reason: 'Conflict', code: 409 })
    expect((await maps().update(updated)).metadata.resourceVersion).toBe(updated.metadata.resourceVersion)
    await maps().delete('default', 'a')
    await expect(maps().get('default', 'a')).rejects.toMatchObject({ reason: 'NotFound', code: 404 })
  })

  it('patches in three ways', async () => {
    await maps().create(configMap('p', { x: '1' }))
    expect((await maps().patch('default', 'p', { type: 'merge', body: { data: { y: '2' } } })).data).toEqual({ x: '1', y: '2' })
    expect((await maps().patch('default', 'p', { type: 'json', body: [{ op: 'remove', path: '/data/x' }] })).data).toEqual({ y: '2' })
    expect((await maps().patch('default', 'p', { type: 'strategic', body: { metadata: { labels: { a: 'b' } } } })).metadata.labels).toEqual(
      { a: 'b' },
    )
  })

  it('lists by label and in pages', async () => {
    for (let i = 0; i < 5; i++)
      await maps().create({ metadata: { name: `m${i}`, namespace: 'default', labels: { even: String(i % 2 === 0) } } })
    const even = await maps().list({ namespace: 'default', labelSelector: 'even=true' })
    expect(even.items.map(({ metadata }) => metadata.name)).toEqual(['m0', 'm2', 'm4'])
    const names: (string | undefined)[] = []
    let next: string | undefined
    do {
      const page = await maps().list({ namespace: 'default', limit: 2, continue: next })
      names.push(...page.items.map(({ metadata }) => metadata.name))
      next = page.continue
    } while (next)
    expect(names.filter((name) => name?.startsWith('m'))).toEqual(['m0', 'm1', 'm2', 'm3', 'm4'])
  })

  it('continues a compacted list at the latest state with the token from the error', async () => {
    for (let i = 0; i < 4; i++) await maps().create(configMap(`m${i}`))
    const first = await maps().list({ namespace: 'default', limit: 2 })
    await maps().delete('default', 'm3')
    const { metadata } = await maps().create(configMap('m4'))
    await server.cacherDeps.store.compact(Number(metadata.resourceVersion))
    const rejection: unknown = await maps()
      .list({ namespace: 'default', limit: 2, continue: first.continue })
      .catch((error: unknown) => error)
    expect(rejection).toMatchObject({ reason: 'Expired', code: 410 })
    const { continue: next } = (rejection as StatusError).status.metadata as { continue: string }
    const rest = await maps().list({ namespace: 'default', continue: next })
    expect([...first.items, ...rest.items].map((object) => object.metadata.name).filter((name) => name?.startsWith('m'))).toEqual([
      'm0',
      'm1',
      'm2',
      'm4',
    ])
  })

  it('watches from a revision, with selector transitions', async () => {
    const { resourceVersion } = await maps().list({ namespace: 'default' })
    const abort = new AbortController()
    const seen: string[] = []
    const reading = (async () => {
      for await (const event of client
        .resource<KubeObject>(resources.configMaps)
        .watch({ namespace: 'default', resourceVersion, labelSelector: 'a=b', signal: abort.signal }) as AsyncIterable<
        WatchEvent<KubeObject>
      >) {
        seen.push(`${event.type} ${event.object.metadata.name}`)
        if (seen.length === 3) return
      }
    })()
    await maps().create(configMap('w'))
    await maps().patch('default', 'w', { type: 'merge', body: { metadata: { labels: { a: 'b' } } } })
    await maps().patch('default', 'w', { type: 'merge', body: { data: { k: 'v' } } })
    await maps().patch('default', 'w', { type: 'merge', body: { metadata: { labels: null } } })
    await reading
    expect(seen).toEqual(['ADDED w', 'MODIFIED w', 'DELETED w'])
  })

  it('keeps objects with finalizers until the last one goes', async () => {
    await maps().create({ metadata: { name: 'f', namespace: 'default', finalizers: ['example.com/hold'] } })
    await maps().delete('default', 'f')
    const going = await maps().get('default', 'f')
    expect(going.metadata.deletionTimestamp).toBeDefined()
    await maps().patch('default', 'f', { type: 'merge', body: { metadata: { finalizers: null } } })
    await expect(maps().get('default', 'f')).rejects.toMatchObject({ reason: 'NotFound' })
  })

  it('defaults and binds a pod, and deletes it gracefully once it runs somewhere', async () => {
    await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
    const pods = client.resource<Pod>(resources.pods)
    const pod = await pods.create({
      metadata: { generateName: 'p-', namespace: 'default' },
      spec: { containers: [{ name: 'c', image: 'nginx' }] },
    })
    const { name = '' } = pod.metadata
    expect(name).toMatch(/^p-[a-z0-9]{5}$/)
    expect(pod).toMatchObject({ spec: { restartPolicy: 'Always' }, status: { phase: 'Pending', qosClass: 'BestEffort' } })
    await pods.createSubresource('default', name, 'binding', { metadata: { name }, target: { kind: 'Node', name: 'n1' } })
    expect((await pods.get('default', name)).spec?.nodeName).toBe('n1')
    expect((await pods.list({ fieldSelector: 'spec.nodeName=n1' })).items).toHaveLength(1)
    await pods.delete('default', name)
    expect((await pods.get('default', name)).metadata.deletionGracePeriodSeconds).toBe(30)
    await pods.delete('default', name, { gracePeriodSeconds: 0 })
    await expect(pods.get('default', name)).rejects.toMatchObject({ reason: 'NotFound' })
  })

  it('authorizes by RBAC', async () => {
    const nobody = restClient(server.transport({ name: 'nobody', groups: ['system:authenticated'] }))
    await expect(nobody.resource(resources.pods).list()).rejects.toMatchObject({ code: 403, reason: 'Forbidden' })
    const info = await nobody.raw({ method: 'GET', path: '/version' })
    expect(info.status).toBe(200)
    // Documents that are not API objects are always indented.
    expect(new TextDecoder().decode(info.body)).toMatch(/^\{\n {2}"major": "1",\n/)
  })

  it('rejects invalid bodies with the right status code', async () => {
    const post = (body: string, query = '') =>
      client.raw({
        method: 'POST',
        path: `/api/v1/namespaces/default/configmaps${query}`,
        body: new TextEncoder().encode(body),
        headers: { 'content-type': 'application/json' },
      })
    expect((await post('{')).status).toBe(400)
    expect((await post('{"metadata":{"name":5}}')).status).toBe(400)
    expect((await post('{"kind":"Pod"}')).status).toBe(400)
    expect((await post('{"metadata":{"name":"Not Valid"}}')).status).toBe(422)
    expect((await post('{"metadata":{"name":"u"},"dta":{}}', '?fieldValidation=Strict')).status).toBe(400)
    expect((await post(JSON.stringify({ data: { x: 'y'.repeat(4 * 2 ** 20) } }))).status).toBe(413)
  })

  it('serves no subpaths of non-proxy subresources and no items of create-only resources', async () => {
    const statusOf = async (path: string) => (await client.raw({ method: 'GET', path: `/api/v1/namespaces/default/${path}` })).status
    expect(await Promise.all(['pods/a/status/b', 'pods/a/log/b', 'bindings/a'].map(statusOf))).toEqual([404, 404, 404])
  })

  it('warns if a Job is deleted without a propagation policy', async () => {
    const warned = async (query: string) =>
      (await client.raw({ method: 'DELETE', path: `/apis/batch/v1/namespaces/default/jobs/none${query}` })).headers['warning']
    expect(await warned('')).toMatch(/propagationPolicy/)
    expect(await warned('?propagationPolicy=Background')).toBeUndefined()
  })

  it('rejects writes to a namespaced resource without a namespace', async () => {
    const send = (method: 'POST' | 'DELETE', path: string) => client.raw({ method, path: `/api/v1/configmaps${path}` })
    expect([(await send('POST', '')).status, (await send('DELETE', '/a')).status]).toEqual([405, 404])
  })

  it('is ready', async () => {
    const ready = await client.raw({ method: 'GET', path: '/readyz?verbose' })
    expect(new TextDecoder().decode(ready.body)).toContain('[+]poststarthook/rbac/bootstrap-roles ok')
    expect(ready.status).toBe(200)
  })

  it.each(['informer-sync', 'autoregister-completion', 'poststarthook/storage-readiness'])("has Kubernetes' check %s", async (name) => {
    expect((await client.raw({ method: 'GET', path: `/readyz/${name}` })).status).toBe(200)
  })
})
