import { randomBytes } from 'node:crypto'
import { expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { makeApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { aesGcm, keyed } from '../../storage/encryption/ciphers.js'
import { encryptedStore } from '../../storage/encryption/encrypted-store.js'
import { firstOf } from '../../storage/encryption/transformer.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import type { Store } from '../../storage/store.js'
import type { UserInfo } from '../authn/authenticator.js'

const option = 'ignoreStoreReadErrorWithClusterBreakingPotential'
const admin = { name: 'admin', groups: ['system:masters'] }
const secrets = '/api/v1/namespaces/default/secrets'

function withKey(store: Store, name: string): Store {
  const transformer = firstOf([keyed('k8s:enc:aesgcm:v1:', [{ name, secret: randomBytes(32) }], aesGcm)])
  return encryptedStore(store, { transformerOf: (key) => (key.includes('/secrets/') ? transformer : undefined), pathOf: (key) => key })
}

/** The Secret "lost" was encrypted with a key that the server does not have. */
async function setUp() {
  const clock = realClock()
  const plain = openMemoryStore({ clock })
  const value = new TextEncoder().encode('{"kind":"Secret","apiVersion":"v1","metadata":{"name":"lost","namespace":"default"}}')
  await withKey(plain, 'old').commit({ key: '/registry/secrets/default/lost', expect: 'absent', value })
  const store = withKey(plain, 'new')
  const { server, client, stop } = await testApiServer(clock, { store })
  onTestFinished(stop)
  const send = async (method: string, path: string, json?: object, user: UserInfo = admin) => {
    const body = json && new TextEncoder().encode(JSON.stringify(json))
    const response = await server.transport(user).request({ method, path, body, headers: { 'content-type': 'application/json' } })
    return `${response.status} ${JSON.parse(new TextDecoder().decode(response.body)).message ?? ''}`.trim()
  }
  return { server, client, store, send }
}

it('deletes an object that cannot be decrypted, after which its resource can be listed again', async () => {
  const { send } = await setUp()
  expect(await send('DELETE', `${secrets}/lost`)).toMatch(/^500/)
  expect(await send('DELETE', `${secrets}/lost`, { [option]: true, dryRun: ['All'] })).toBe('200')
  expect(await send('GET', secrets)).toMatch(/^500/)
  expect(await send('DELETE', `${secrets}/lost?${option}=true`)).toBe('200')
  expect(await send('GET', secrets)).toBe('200')
  expect(await send('DELETE', `${secrets}/lost`, { [option]: true })).toMatch(/^404/)
})

it('lets a server that needs the Secrets wait at startup until the unreadable one is deleted', async () => {
  const { store } = await setUp()
  const warn = vi.fn()
  const authentication = { clientCertificates: true, bootstrapTokens: true, anonymous: true }
  const server = makeApiServer({ store, authentication, logger: { ...silentLogger, warn } })
  onTestFinished(() => server.stop())
  const started = server.start()
  await vi.waitFor(() => expect(warn).toHaveBeenCalledWith(expect.any(String), { error: expect.stringContaining('secrets/default/lost') }))
  expect((await server.health.answer('/readyz'))?.status).toBe(500)
  expect((await server.transport(admin).request({ method: 'DELETE', path: `${secrets}/lost?${option}=true` })).status).toBe(200)
  await started
})

it('deletes an object that cannot be decoded, but none that is readable', async () => {
  const { client, store, send } = await setUp()
  await store.commit({ key: '/registry/secrets/default/damaged', expect: 'absent', value: new TextEncoder().encode('{"ki') })
  expect(await send('DELETE', `${secrets}/damaged`, { [option]: true })).toBe('200')
  await client.resource(resources.secrets).create({ metadata: { namespace: 'default', name: 'good' } })
  expect(await send('DELETE', `${secrets}/good`, { [option]: true })).toMatch(/^409 .*the object is decodable from storage/)
})

it('needs a verb of its own', async () => {
  const { server, client, send } = await setUp()
  await client.resource(resources.clusterRoleBindings).create({
    metadata: { name: 'alice' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'system:aggregate-to-edit' },
    subjects: [{ kind: 'User', name: 'alice' }],
  })
  await server.catchUp()
  expect(await send('DELETE', `${secrets}/lost`, { [option]: true }, { name: 'alice', groups: [] })).toMatch(
    /^403 .*not permitted to do "unsafe-delete-ignore-read-errors"/,
  )
})

it('is rejected with other options, for a collection and in an eviction', async () => {
  const { send } = await setUp()
  expect(await send('DELETE', `${secrets}/lost`, { [option]: true, gracePeriodSeconds: 0 })).toMatch(/^422 .*with .gracePeriodSeconds/)
  expect(await send('DELETE', '/api/v1/namespaces/default/configmaps', { [option]: true })).toMatch(/^422 .*with DELETECOLLECTION/)
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'p' }, deleteOptions: { [option]: true } }
  expect(await send('POST', '/api/v1/namespaces/default/pods/p/eviction', eviction)).toMatch(/^422 .*for pod eviction/)
})
