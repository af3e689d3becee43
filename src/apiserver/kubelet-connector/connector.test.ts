import { createServer, type Server } from 'node:https'
import { request } from 'node:https'
import type { IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { WebSocket, WebSocketServer } from 'ws'
import type { KubeObject } from '../../api/object.js'
import { seededRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { restClient } from '../../client/rest-client.js'
import { makeApiServer } from '../../client/testdata/api-server.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { listen, type Listening } from '../http/listen.js'
import type { ApiServer } from '../server.js'
import { endpointOfNode } from './kubelet-endpoint.js'
import { logQuery } from './log-options.js'
import { kubeletConnector } from './connector.js'
import { parseProxyName } from './proxy-targets.js'

const clock = realClock()
const nodeIp = '172.18.0.9'

const set = (path: string, value: unknown) => ({ op: 'add', path, value })
/** The responses of the mutating webhook, by the kind of the options. */
const patches: Record<string, object[]> = {
  PodExecOptions: [set('/command/0', 'audited'), set('/container', 'gone'), { op: 'remove', path: '/stdin' }],
  PodAttachOptions: [set('/stdin', false), set('/stderr', true)],
  PodPortForwardOptions: [set('/ports/-', 8080)],
  NodeProxyOptions: [set('/path', '/other page')],
}

describe('kubelet connector', () => {
  let kubelet: Server
  let server: ApiServer
  let listening: Listening
  const seen: { url: string; user: string | undefined; headers: IncomingHttpHeaders }[] = []
  beforeEach(async () => {
    seen.length = 0
    const nowMs = clock.now()
    const ca = await createCa('kubernetes', { nowMs })
    const serving = await createLeaf(ca, { commonName: 'node', usages: ['server'], ipAddresses: [nodeIp], nowMs })
    const own = await createLeaf(ca, { commonName: 'apiserver-kubelet-client', usages: ['client'], nowMs })
    kubelet = createServer({ cert: serving.cert, key: serving.key, ca: ca.cert, requestCert: true }, (message, response) => {
      const peer = (message.socket as unknown as { getPeerCertificate(): { subject?: { CN: string } } }).getPeerCertificate()
      seen.push({ url: message.url ?? '', user: peer.subject?.CN, headers: message.headers })
      if (message.url?.endsWith('/gone')) return response.writeHead(404).end('no such container')
      if (message.url?.endsWith('/page')) return response.writeHead(200, { 'content-type': 'text/html' }).end('<a href="/next">')
      if (message.url?.endsWith('/moved')) return response.writeHead(302, { location: '/next' }).end()
      response.writeHead(200, { 'content-type': 'text/plain' })
      response.write('line 1\n')
      response.end('line 2\n')
      return undefined
    })
    const sockets = new WebSocketServer({
      server: kubelet,
      handleProtocols: (offered) => [...offered].find((one) => one.startsWith('v5')) ?? false,
    })
    sockets.on('connection', (socket, message) => {
      seen.push({ url: message.url ?? '', user: undefined, headers: message.headers })
      socket.on('message', (data: Buffer) => socket.send(Buffer.concat([Buffer.from([1]), data.subarray(1)])))
    })
    await new Promise<void>((resolve) => kubelet.listen(0, '127.0.0.1', resolve))
    server = makeApiServer({
      authentication: {
        clientCertificates: false,
        bootstrapTokens: false,
        anonymous: true,
        tokenFile: 'admin,admin,1,system:masters\nviewer,viewer,2',
      },
      authorizationModes: ['RBAC'],
      webhooks: async ({ body }) => {
        const { apiVersion, kind, request: review } = JSON.parse(body)
        const response = { uid: review.uid, allowed: true, patchType: 'JSONPatch', patch: btoa(JSON.stringify(patches[review.kind.kind])) }
        return JSON.stringify({ apiVersion, kind, response })
      },
      connect: (access) =>
        kubeletConnector(access, {
          random: seededRandom(1),
          certificateAuthority: ca.cert,
          clientPair: () => own,
          preferredAddressTypes: ['InternalIP'],
          route: (host) => (host === nodeIp ? '127.0.0.1' : host),
        }),
    })
    await server.start()
    listening = await listen({
      host: '127.0.0.1',
      port: 0,
      cert: serving.cert,
      key: serving.key,
      maxRequestBytes: 3 * 2 ** 20,
      handle: (apiRequest, responder) => server.handle(apiRequest, responder),
    })
    const client = restClient(server.transport({ name: 'admin', groups: ['system:masters'] }))
    const port = (kubelet.address() as AddressInfo).port
    const status = { addresses: [{ type: 'InternalIP', address: nodeIp }], daemonEndpoints: { kubeletEndpoint: { Port: port } } }
    await client.resource<KubeObject>(resources.nodes).create({ metadata: { name: 'n1' }, status } as KubeObject)
    const serviceAccounts = client.resource<KubeObject>(resources.serviceAccounts)
    await serviceAccounts.create({ metadata: { name: 'default', namespace: 'default' } })
    const pod = (name: string, names: string[], nodeName?: string): KubeObject =>
      ({
        metadata: { name, namespace: 'default' },
        spec: { containers: names.map((container) => ({ name: container, image: 'x' })), ...(nodeName ? { nodeName } : {}) },
      }) as KubeObject
    const pods = client.resource<KubeObject>(resources.pods)
    await pods.create(pod('web', ['app'], 'n1'))
    await pods.create(pod('two', ['app', 'gone'], 'n1'))
    await pods.create(pod('nowhere', ['app']))
    await pods.create(pod('lost', ['app'], 'n2'))
  })
  afterEach(async () => {
    await listening.close(0)
    await server.stop()
    kubelet.closeAllConnections()
    kubelet.close()
  })

  const headers = { authorization: 'Bearer admin', 'user-agent': 'kubectl/v1.36.0' }
  const get = (path: string, method = 'GET') =>
    new Promise<{ status: number; text: string; location?: string }>((resolve, reject) => {
      const sent = request({ host: '127.0.0.1', port: listening.port, path, method, headers, rejectUnauthorized: false }, (answer) => {
        const chunks: Buffer[] = []
        const { location } = answer.headers
        answer.on('data', (chunk: Buffer) => chunks.push(chunk))
        answer.on('end', () =>
          resolve({ status: answer.statusCode ?? 0, text: Buffer.concat(chunks).toString(), ...(location ? { location } : {}) }),
        )
      })
      sent.once('error', reject).end()
    })
  const api = (path: string) => `/api/v1/namespaces/default/pods/${path}`

  it("proxies a container's log with all options, using the API server's credentials", async () => {
    const answer = await get(api('web/log?tailLines=2&follow=true&timestamps=true'))
    expect(answer).toEqual({ status: 200, text: 'line 1\nline 2\n' })
    expect(seen[0]).toMatchObject({
      url: '/containerLogs/default/web/app?follow=true&timestamps=true&tailLines=2',
      user: 'apiserver-kubelet-client',
      headers: { 'user-agent': 'kubectl/v1.36.0' },
    })
    expect(seen[0]?.headers.authorization).toBeUndefined()
  })

  it('rejects an invalid log request without calling the kubelet', async () => {
    expect(await get(api('two/log'))).toMatchObject({ status: 400, text: expect.stringContaining('choose one of: [app gone]') as string })
    expect(await get(api('web/log?container=ghost'))).toMatchObject({ status: 400 })
    expect(await get(api('nowhere/log'))).toEqual({ status: 204, text: '' })
    // This also applies to a request without an upgrade.
    for (const what of ['log', 'portforward'])
      expect(await get(api(`lost/${what}`))).toMatchObject({
        status: 404,
        text: expect.stringContaining('pods \\"n2\\" not found') as string,
      })
    expect(seen).toEqual([])
    expect(await get(api('two/log?container=gone'))).toMatchObject({
      status: 404,
      text: expect.stringContaining('no such container') as string,
    })
  })

  it('runs admission with the connect options first', async () => {
    const client = restClient(server.transport({ name: 'admin', groups: ['system:masters'] }))
    const rule = { operations: ['CONNECT'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods/exec', 'pods/proxy'] }
    const expression = "has(object.command) ? object.command != ['sh', '-i'] || !object.tty : object.path != '/secret'"
    await client.resource<KubeObject>(resources.validatingAdmissionPolicies).create({
      metadata: { name: 'no-shell' },
      spec: { matchConstraints: { resourceRules: [rule] }, validations: [{ expression, message: 'not here' }] },
    } as unknown as KubeObject)
    const bindings = { group: 'admissionregistration.k8s.io', version: 'v1', resource: 'validatingadmissionpolicybindings' }
    await client.resource<KubeObject>(bindings).create({
      metadata: { name: 'no-shell' },
      spec: { policyName: 'no-shell', validationActions: ['Deny'] },
    } as unknown as KubeObject)
    const refused = { status: 422, text: expect.stringContaining('not here') as string }
    await vi.waitFor(async () => expect(await get(api('web/exec?command=sh&command=-i&tty=1'))).toMatchObject(refused))
    expect(await get(api('none/proxy/secret'))).toMatchObject(refused)
    expect(await get(api('none/proxy/other'))).toMatchObject({ status: 404 })
  })

  it('connects with the options as a mutating webhook has changed them', async () => {
    const client = restClient(server.transport({ name: 'admin', groups: ['system:masters'] }))
    const rule = { operations: ['CONNECT'], apiGroups: [''], apiVersions: ['v1'], resources: ['*/*'] }
    const webhook = { name: 'options.example.com', sideEffects: 'None', admissionReviewVersions: ['v1'], rules: [rule] }
    await client
      .resource(resources.mutatingWebhookConfigurations)
      .create({ metadata: { name: 'options' }, webhooks: [{ ...webhook, clientConfig: { url: 'https://127.0.0.1/' } }] })
    await server.catchUp()
    for (const path of [
      'two/exec?command=sh&command=-i&stdin=1&stdout=1&container=app',
      'web/attach?stdin=1',
      'web/portforward?ports=80',
    ]) {
      const socket = new WebSocket(`wss://127.0.0.1:${listening.port}${api(path)}`, { headers, rejectUnauthorized: false })
      await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject))
      socket.terminate()
    }
    await get('/api/v1/nodes/n1/proxy/secret?a=b')
    expect(seen.map(({ url }) => url)).toEqual([
      '/exec/default/two/gone?output=1&command=audited&command=sh&command=-i',
      '/attach/default/web/app?error=1',
      '/portForward/default/web?port=80%2C8080',
      '/other%20page?a=b',
    ])
  })

  it('rejects a dry run, because a connection cannot be one', async () => {
    const rejected = { status: 400, text: expect.stringContaining('dryRun is not supported') as string }
    expect(await get('/api/v1/nodes/n1/proxy/run?dryRun=All', 'POST')).toMatchObject(rejected)
    expect(await get(api('web/exec?command=ls&dryRun=All'))).toMatchObject(rejected)
    expect(seen).toEqual([])
  })

  it('splices a WebSocket through to the kubelet, subprotocol and all', async () => {
    const path = api('web/exec?command=echo&command=a%20b&stdin=true&stdout=true&tty=false')
    const socket = new WebSocket(`wss://127.0.0.1:${listening.port}${path}`, ['v5.channel.k8s.io', 'v4.channel.k8s.io'], {
      headers,
      rejectUnauthorized: false,
    })
    await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject))
    expect(socket.protocol).toBe('v5.channel.k8s.io')
    const echoed = new Promise<Buffer>((resolve) => socket.once('message', (data: Buffer) => resolve(data)))
    socket.send(Buffer.from([0, 104, 105]))
    expect(await echoed).toEqual(Buffer.from([1, 104, 105]))
    expect(seen[0]).toMatchObject({ url: '/exec/default/web/app?input=1&output=1&command=echo&command=a+b' })
    expect(seen[0]?.headers.authorization).toBeUndefined()
    const closed = new Promise((resolve) => socket.once('close', resolve))
    socket.close()
    await closed
  })

  it('sends logs and watches as WebSocket messages on request', async () => {
    const open = (path: string, protocols: string[]) => {
      const socket = new WebSocket(`wss://127.0.0.1:${listening.port}${path}`, protocols, { headers, rejectUnauthorized: false })
      const heard: (string | Buffer)[] = []
      socket.on('message', (data: Buffer, isBinary) => heard.push(isBinary ? data : data.toString()))
      return { heard, closed: new Promise((resolve, reject) => socket.once('close', resolve).once('error', reject)) }
    }
    const log = open(api('web/log'), ['binary.k8s.io'])
    await log.closed
    expect(Buffer.concat(log.heard as Buffer[]).toString()).toBe('line 1\nline 2\n')
    const text = open(api('web/log'), ['other', 'base64.binary.k8s.io'])
    await text.closed
    expect(text.heard.map((each) => atob(String(each))).join('')).toBe('line 1\nline 2\n')
    await expect(open(api('web/log'), ['other']).closed).rejects.toThrow('200')
    const watch = open('/api/v1/namespaces/default/pods?watch=true&timeoutSeconds=1', [])
    await watch.closed
    expect(watch.heard.map((each) => JSON.parse(String(each)).object.metadata.name)).toEqual(['lost', 'nowhere', 'two', 'web'])
  })

  it('rejects an invalid exec with a Status on the same connection', async () => {
    const open = (token: string, path: string) =>
      new Promise<number | undefined>((resolve) => {
        const socket = new WebSocket(`wss://127.0.0.1:${listening.port}${path}`, {
          headers: { authorization: `Bearer ${token}` },
          rejectUnauthorized: false,
        })
        socket.once('unexpected-response', (_, answer) => resolve(answer.statusCode))
        socket.on('error', () => undefined)
      })
    expect(await open('viewer', api('web/exec?command=ls'))).toBe(403)
    expect(await open('admin', api('nowhere/exec?command=ls'))).toBe(400)
    expect(await open('admin', api('ghost/exec?command=ls'))).toBe(404)
    expect(await get(api('web/exec?command=ls&stdout=true'))).toMatchObject({
      status: 400,
      text: expect.stringContaining('Upgrade request required') as string,
    })
  })

  it('proxies to a kubelet, path and query kept', async () => {
    expect(await get('/api/v1/nodes/n1/proxy/stats/summary?only_cpu_and_memory=true')).toMatchObject({ status: 200 })
    expect(seen[0]).toMatchObject({ url: '/stats/summary?only_cpu_and_memory=true', user: 'apiserver-kubelet-client' })
  })

  it('rewrites links and redirects, and adds a missing trailing slash', async () => {
    const proxy = '/api/v1/nodes/n1/proxy'
    expect(await get(`${proxy}/page`)).toEqual({ status: 200, text: `<a href="${proxy}/next">` })
    expect(await get(`${proxy}/moved`)).toMatchObject({ status: 302, location: `${proxy}/next` })
    expect(await get(`${proxy}?a=b`)).toMatchObject({ status: 301, location: `${proxy}/?a=b` })
    expect(await get(proxy, 'OPTIONS')).toMatchObject({ status: 200, text: 'line 1\nline 2\n' })
    expect(seen.map(({ url }) => url)).toEqual(['/page', '/moved', '/'])
  })
})

describe("the kubelet's address", () => {
  const node = (annotations: Record<string, string>) => ({
    metadata: { name: 'n1', annotations },
    status: {
      addresses: [
        { type: 'Hostname', address: 'n1' },
        { type: 'InternalIP', address: '192.0.2.7' },
      ],
    },
  })
  it('is the first of the preferred addresses that the node has', () => {
    expect(endpointOfNode(node({}), ['ExternalIP', 'InternalIP', 'Hostname'])).toMatchObject({ host: '192.0.2.7', port: 10250 })
    expect(() => endpointOfNode(node({}), ['ExternalIP'])).toThrow(/no preferred addresses/)
  })
  it('comes from the annotation only if that is a loopback address', () => {
    const at = (value: string) => endpointOfNode(node({ 'quorate.dev/kubelet-endpoint': value }), ['InternalIP']).host
    expect(at('127.0.0.1:4000')).toBe('127.0.0.1')
    expect(at('198.51.100.1:4000')).toBe('192.0.2.7')
    expect(at('127.0.0.1.example.com:4000')).toBe('192.0.2.7')
  })
})

describe('options and names', () => {
  it('reports all invalid log options together', () => {
    const query = new URLSearchParams('tailLines=-1&limitBytes=0&sinceSeconds=1&sinceTime=2026-01-01T00:00:00Z&stream=All')
    expect(() => logQuery('web', query)).toThrow(/tailLines[\s\S]*limitBytes[\s\S]*at most one of[\s\S]*stream/)
    expect(logQuery('web', new URLSearchParams('container=a&pretty=true'))).toBe('')
    for (const unreadable of ['tailLines=x', 'sinceTime=yesterday'])
      expect(() => logQuery('web', new URLSearchParams(unreadable))).toThrow(expect.objectContaining({ code: 400 }))
  })
  it('reads [scheme:]name[:port]', () => {
    expect(parseProxyName('a')).toEqual({ scheme: '', name: 'a', port: '' })
    expect(parseProxyName('a:http')).toEqual({ scheme: '', name: 'a', port: 'http' })
    expect(parseProxyName('https:a:8443')).toEqual({ scheme: 'https', name: 'a', port: '8443' })
    expect(parseProxyName('https:a:')).toEqual({ scheme: 'https', name: 'a', port: '' })
    expect(() => parseProxyName('ftp:a:1')).toThrow(/invalid proxy request/)
  })
})
