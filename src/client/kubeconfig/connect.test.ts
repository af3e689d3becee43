import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { parse } from 'yaml'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import type { Client } from '../client.js'
import { type ServedApi, serveTestApi } from '../https/testdata/served.js'
import { createKubeconfig, kubeconfigText } from '../../pki/kubeconfig.js'
import type { HostedApiServer, HostedDeps } from '../hosted.js'
import { connectKubeconfig } from './connect.js'
import { readKubeconfig } from './read-kubeconfig.js'

const version = { method: 'GET', path: '/version' } as const

describe('connectKubeconfig', () => {
  let served: ServedApi
  let folder: string
  const clients: Client[] = []
  beforeAll(async () => {
    served = await serveTestApi()
    folder = mkdtempSync(join(tmpdir(), 'quorate-kubeconfig-'))
  })
  afterAll(async () => {
    for (const client of clients) await client.close()
    await served.stop()
    rmSync(folder, { recursive: true })
  })

  const deps = (more: Partial<HostedDeps> = {}): HostedDeps => ({
    clock: realClock(),
    random: seededRandom(1),
    logger: silentLogger,
    resolvePath: (path) => (path.startsWith('/') && !path.startsWith(folder) ? join(folder, path) : path),
    route: (host) => (host.startsWith('172.18.') ? '127.0.0.1' : host),
    ...more,
  })
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text)
    return `/${name}`
  }
  const adminFile = async (host = '172.18.0.2') => {
    const server = `https://${host}:${served.port}`
    const config = await createKubeconfig({ ca: served.ca, server, user: 'admin', groups: ['system:masters'], nowMs: Date.now() })
    return write('admin.conf', kubeconfigText(config))
  }
  const connect = (file: string, more?: Partial<HostedDeps>) => {
    const client = connectKubeconfig(file, deps(more), { userAgent: 'test' })
    clients.push(client)
    return client
  }

  it("connects to the routed address as the kubeconfig's user", async () => {
    const client = connect(await adminFile())
    const answer = await client.raw({ method: 'GET', path: '/api/v1/nodes' })
    expect(answer.status).toBe(200)
  })

  it('sends impersonation headers, including groups with commas and repeated extra values', async () => {
    const config = parse(readFileSync(join(folder, await adminFile()), 'utf8')) as { users: { user: object }[] }
    const extra = { 'acme.com/teams': ['a', 'b,c'] }
    Object.assign(config.users[0]?.user ?? {}, { as: 'jane', 'as-groups': ['devs', ',,ops'], 'as-user-extra': extra })
    const client = connect(write('as.conf', JSON.stringify(config)))
    const body = new TextEncoder().encode('{}')
    const path = '/apis/authentication.k8s.io/v1/selfsubjectreviews'
    const answer = await client.raw({ method: 'POST', path, body, headers: { 'content-type': 'application/json' } })
    expect(JSON.parse(new TextDecoder().decode(answer.body))).toMatchObject({
      status: { userInfo: { username: 'jane', groups: ['devs', ',,ops', 'system:authenticated'], extra } },
    })
  })

  it('takes certificates from files beside the kubeconfig, and a token from a file', async () => {
    write('ca.crt', served.ca.cert)
    write('token', 'not-a-token\n')
    const file = write(
      'token.conf',
      JSON.stringify({
        'current-context': 'c',
        contexts: [{ name: 'c', context: { cluster: 'k', user: 'u' } }],
        clusters: [{ name: 'k', cluster: { server: `https://127.0.0.1:${served.port}`, 'certificate-authority': 'ca.crt' } }],
        users: [{ name: 'u', user: { tokenFile: 'token' } }],
      }),
    )
    expect((await connect(file).raw({ method: 'GET', path: '/api/v1/nodes' })).status).toBe(401)
  })

  it('prefers an in-process API server, and uses HTTPS after it stops', async () => {
    const file = await adminFile()
    const ending = new AbortController()
    let hosted: HostedApiServer | undefined = { transport: () => served.api.transport, gone: ending.signal }
    const asked: string[] = []
    const find = (address: string) => {
      asked.push(address)
      return hosted
    }
    const before = served.connections()
    const client = connect(file, { hostedApiServers: { add: () => () => undefined, find } })
    expect((await client.raw(version)).status).toBe(200)
    expect(served.connections()).toBe(before)
    expect(asked).toEqual([`172.18.0.2:${served.port}`])
    const watch = client.resource({ group: '', version: 'v1', resource: 'namespaces' }).watch({})[Symbol.asyncIterator]()
    await watch.next()
    hosted = undefined
    ending.abort()
    const rest = async () => {
      while (!(await watch.next()).done);
    }
    await expect(rest()).rejects.toMatchObject({ name: 'ConnectionError' })
    expect((await client.raw(version)).status).toBe(200)
    expect(served.connections()).toBe(before + 1)
  })

  it('sends a token to an in-process API server', async () => {
    const config = parse(readFileSync(join(folder, await adminFile()), 'utf8')) as { users: { user: object }[] }
    config.users[0].user = { token: 'secret' }
    const transport = { request: vi.fn().mockResolvedValue({ status: 200 }), stream: vi.fn().mockRejectedValue(new Error('no watch')) }
    const find = () => ({ transport: () => transport })
    const client = connect(write('with-token.conf', JSON.stringify(config)), { hostedApiServers: { add: () => () => undefined, find } })
    await client.raw(version)
    const watch = client.resource({ group: '', version: 'v1', resource: 'namespaces' }).watch({})
    await expect(watch[Symbol.asyncIterator]().next()).rejects.toThrow('no watch')
    for (const call of [transport.request, transport.stream]) expect(call.mock.lastCall[0].headers.authorization).toBe('Bearer secret')
  })

  it('uses HTTPS if the in-process server rejects the certificate', async () => {
    const file = await adminFile()
    const before = served.connections()
    const client = connect(file, { hostedApiServers: { add: () => () => undefined, find: () => ({ transport: () => undefined }) } })
    expect((await client.raw(version)).status).toBe(200)
    expect(served.connections()).toBe(before + 1)
  })

  it('names the file and the entry that cannot be used', () => {
    const bad = (config: unknown) => () => readKubeconfig(join(folder, write('bad.conf', JSON.stringify(config))), (path) => path)
    expect(bad({})).toThrow(/bad\.conf: current-context is not set/)
    expect(bad({ 'current-context': 'c' })).toThrow(/context "c" does not exist/)
    const contexts = [{ name: 'c', context: { cluster: 'k', user: 'u' } }]
    expect(
      bad({ 'current-context': 'c', contexts, clusters: [{ name: 'k', cluster: { server: 'ftp://x' } }], users: [{ name: 'u' }] }),
    ).toThrow(/server must be an https/)
    const clusters = [{ name: 'k', cluster: { server: 'https://x' } }]
    expect(bad({ 'current-context': 'c', contexts, clusters, users: [{ name: 'u', user: { exec: {} } }] })).toThrow(
      /"exec" needs a command/,
    )
    expect(() => connectKubeconfig('/none.conf', deps(), { userAgent: 'test' })).toThrow(/stat \S+none.conf: no such file or directory/)
  })
})
