import { connect } from 'node:tls'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { createCa } from '../../pki/certificates.js'
import { ApiserverHost, type StartedApiserver, type TestResponse } from '../testdata/apiserver-host.js'

const host = new ApiserverHost()
let server: StartedApiserver

async function writePair(commonName: string): Promise<void> {
  const { cert, key } = await createCa(commonName, { nowMs: host.clock.now() })
  host.write('tls/tls.crt', cert)
  host.write('keys/tls.key', key)
}

beforeAll(async () => {
  await host.start()
  await writePair('first')
  server = await host.apiserver('--authorization-mode=RBAC', '--tls-cert-file=/tls/tls.crt', '--tls-private-key-file=/keys/tls.key')
})
afterAll(async () => {
  await server.stop()
  await host.stop()
})

const get = (path: string, headers: Record<string, string> = {}): Promise<TestResponse> => server.ask(path, { client: host.admin, headers })

test('serves /flagz and /statusz to the monitoring group, but not to other users', async () => {
  for (const path of ['/flagz', '/statusz']) {
    expect((await server.ask(path, { client: await host.user('jane') })).status).toBe(403)
    expect((await server.ask(path, { client: await host.user('scraper', 'system:monitoring') })).status).toBe(200)
  }
})

test('renders /flagz and /statusz in the format that the client accepts', async () => {
  const structured = (kind: string, version = 'v1beta1') => ({ accept: `application/json;g=config.k8s.io;v=${version};as=${kind}` })
  expect((await get('/flagz')).text).toContain('\nauthorization-mode=[RBAC]\n')
  expect((await get('/flagz', structured('Flagz'))).json()).toMatchObject({
    kind: 'Flagz',
    apiVersion: 'config.k8s.io/v1beta1',
    flags: { 'request-timeout': '1m0s', 'allow-privileged': 'false', 'audit-log-compress': 'false' },
  })
  const status = await get('/statusz', structured('Statusz', 'v1alpha1'))
  expect(status.json()).toMatchObject({ metadata: { name: 'apiserver' }, paths: expect.arrayContaining(['/flagz', '/readyz']) })
  expect(status.headers.warning).toContain('deprecated')
  // This is the header of "kubectl get --raw".
  expect((await get('/statusz', { accept: 'application/json, */*' })).text).toMatch(/^Up: 0 hr \d\d min \d\d sec$/m)
  for (const headers of [{ accept: 'application/json' }, structured('Flagz')]) expect((await get('/statusz', headers)).status).toBe(406)
})

test('serves metrics as protobuf only to a scraper that prefers it', async () => {
  const protobuf = 'application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited'
  const typeFor = async (accept: string) => (await get('/metrics', { accept })).headers['content-type']?.split(';')[0]
  expect(await typeFor(`${protobuf};q=0.6,text/plain;q=0.2`)).toBe('application/vnd.google.protobuf')
  expect(await typeFor(`${protobuf};q=0.1,text/plain;q=0.2`)).toBe('text/plain')
  expect(await typeFor('*/*')).toBe('text/plain')
})

test('compresses only the watches that start with a list', async () => {
  const encodingOf = async (query: string) =>
    (await get(`/api/v1/namespaces?watch=true&timeoutSeconds=-1${query}`, { 'accept-encoding': 'gzip' })).headers['content-encoding']
  expect(await encodingOf('&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan')).toBe('gzip')
  expect(await encodingOf('')).toBeUndefined()
})

test('reloads the serving certificate when its files change', async () => {
  const servedName = (): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const socket = connect({ host: '127.0.0.1', port: server.port, rejectUnauthorized: false }, () => {
        resolve(socket.getPeerCertificate().subject.CN)
        socket.destroy()
      }).once('error', reject)
    })
  expect(await servedName()).toBe('first')
  await writePair('second')
  await vi.waitFor(async () => expect(await servedName()).toBe('second'), 20_000)
})
