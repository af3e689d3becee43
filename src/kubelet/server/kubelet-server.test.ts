import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { isWindows } from '../../base/testdata/windows.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { ConfigMap, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { type Fleet, startFleet } from '../fleet/fleet.js'
import { nodeAttributes } from './access.js'
import { KubeletServer } from './kubelet-server.js'
import type { ServerReply, ServerRequest } from './request.js'

let api: TestApiServer
let fleet: Fleet
let server: KubeletServer
let http: Server
let clock: VirtualClock

const turns = async (advanceMs = 0) => {
  await clock.advance(advanceMs)
  for (let i = 0; i < 30; i++) await clock.advance(0)
}

beforeEach(async () => {
  clock = new VirtualClock()
  api = await testApiServer(clock)
  await api.client
    .resource({ group: '', version: 'v1', resource: 'serviceaccounts' })
    .create({ metadata: { name: 'default', namespace: 'default' } })
  // Every pod mounts this ConfigMap, which a controller normally publishes.
  await api.client
    .resource(resources.configMaps)
    .create({ metadata: { name: 'kube-root-ca.crt', namespace: 'default' }, data: { 'ca.crt': '' } } as ConfigMap)
  const identity = { kubeletVersion: 'v1.36.0', architecture: 'amd64', port: 10250 }
  fleet = startFleet({
    client: api.client,
    clock,
    random: seededRandom(2),
    logger: silentLogger,
    identity,
    version: '0.0.0',
    nodes: [{ name: 'worker-1', ip: '172.18.0.5' }],
  })
  await fleet.ready
  await api.client.resource<Pod>(resources.pods).create({
    metadata: { name: 'web', namespace: 'default', annotations: { 'sim.quorate.dev/exec-reply': 'hello' } },
    spec: {
      nodeName: 'worker-1',
      tolerations: [{ operator: 'Exists' }],
      containers: [
        { name: 'main', image: 'nginx' },
        { name: 'bad', image: 'nope' },
      ],
    },
  })
  await turns(1_000)
  server = new KubeletServer({ clock, runtime: fleet.runtime, workers: fleet.workers, nodes: () => fleet.keeper.records() })
  http = createServer()
  http.on('upgrade', (message, socket, head) => {
    const url = new URL(message.url ?? '/', 'http://node')
    const reply = { respond: () => socket.destroy(), stream: () => assertNever(), takeOver: () => ({ socket, head, message }) }
    void server.handle(request(url.pathname, url.searchParams), reply)
  })
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve))
})

afterEach(async () => {
  http.closeAllConnections()
  http.close()
  await fleet.stop()
  await api.stop()
})

function assertNever(): never {
  throw new Error('no stream was expected')
}

const request = (path: string, query = new URLSearchParams(), headers: Readonly<Record<string, string>> = {}): ServerRequest => ({
  method: 'GET',
  path,
  query,
  signal: new AbortController().signal,
  headerValues: (name) => (headers[name] === undefined ? [] : [headers[name]]),
})

async function get(path: string, query = '', headers: Readonly<Record<string, string>> = {}): Promise<{ status: number; text: string }> {
  let status = 0
  let text = ''
  const add = (chunk: Uint8Array) => {
    text += Buffer.from(chunk).toString()
    return true
  }
  const reply: ServerReply = {
    respond(code, _headers, chunks) {
      status = code
      for (const chunk of chunks) add(chunk)
    },
    stream(code) {
      status = code
      return { write: add, drained: () => Promise.resolve(), end: () => undefined, onClose: () => undefined }
    },
  }
  await server.handle(request(path, new URLSearchParams(query), headers), reply)
  return { status, text }
}

test('logs support tailLines and timestamps, and distinguish unknown pods from unknown containers', async () => {
  const all = await get('/containerLogs/default/web/main')
  expect(all.status).toBe(200)
  expect(all.text.split('\n').length).toBeGreaterThan(1)
  const last = await get('/containerLogs/default/web/main', 'tailLines=1&timestamps=true')
  expect(last.text).toMatch(/^2026-01-01T00:00:0\d\.\d+Z main: .*\n$/)
  expect(await get('/containerLogs/default/none/main')).toEqual({ status: 404, text: 'pod "none" does not exist\n' })
  expect(await get('/containerLogs/default/web/none')).toEqual({ status: 404, text: 'container "none" not found in pod "web"\n' })
  expect((await get('/containerLogs/default/web/main', 'previous=true')).status).toBe(400)
})

test.each(['kubectl/v1.36.0 (linux/amd64)', 'kubectl.exe/v1.36.0'])('logs: a simulated log ends for %s', async (agent) => {
  expect((await get('/containerLogs/default/web/main', 'follow=true', { 'user-agent': agent })).text).toContain('--runtime cri')
})

async function exec(path: string): Promise<{ out: string; status: { status: string; details?: unknown } }> {
  const socket = new WebSocket(`ws://127.0.0.1:${(http.address() as AddressInfo).port}${path}`, 'v5.channel.k8s.io')
  let out = ''
  let status = { status: 'none' }
  socket.on('message', (data: Buffer) => {
    if (data[0] === 3) status = JSON.parse(data.subarray(1).toString()) as { status: string }
    else out += data.subarray(1).toString()
  })
  await new Promise((resolve, reject) => socket.once('close', resolve).once('error', reject))
  return { out, status }
}

test('exec over WebSocket returns the scripted reply and a Status (remotecommand v5)', async () => {
  expect(await exec('/exec/default/web/main?command=cat&output=1')).toEqual({ out: 'hello\n', status: { metadata: {}, status: 'Success' } })
})

test('exec over WebSocket supports the binary, base64 and legacy subprotocols', async () => {
  const messages = async (protocol: string[], container: string) => {
    const path = `/exec/default/web/${container}?command=cat&output=1`
    const socket = new WebSocket(`ws://127.0.0.1:${(http.address() as AddressInfo).port}${path}`, protocol)
    const heard: string[] = []
    socket.on('message', (data: Buffer, isBinary) => heard.push(isBinary ? `${data[0]} ${data.toString('utf8', 1)}` : data.toString()))
    await new Promise((resolve, reject) => socket.once('close', resolve).once('error', reject))
    return heard
  }
  const success = '{"metadata":{},"status":"Success"}'
  expect(await messages(['v4.channel.k8s.io'], 'main')).toEqual(['1 hello\n', `3 ${success}`])
  expect(await messages(['v4.base64.channel.k8s.io'], 'main')).toEqual([`1${btoa('hello\n')}`, `3${btoa(success)}`])
  expect(await messages(['unknown', 'base64.channel.k8s.io'], 'main')).toEqual([`1${btoa('hello\n')}`])
  expect(await messages(['channel.k8s.io'], 'main')).toEqual(['1 hello\n'])
  expect(await messages([], 'main')).toEqual(['1 hello\n'])
  expect(await messages(['channel.k8s.io'], 'none')).toEqual([expect.stringMatching(/^3 [^{]/)])
  await expect(messages(['unknown'], 'main')).rejects.toThrow('400')
})

test('port-forward to a simulated pod reports that nothing listens', async () => {
  const asked = { upgrade: 'websocket', 'sec-websocket-protocol': 'SPDY/3.1+portforward.k8s.io' }
  expect(await get('/portForward/default/web', '', asked)).toEqual({
    status: 400,
    text: 'the pod is simulated, and nothing listens on its ports\n',
  })
})

test.skipIf(isWindows)('/logs serves files and directory listings, and blocks path traversal (needs POSIX file names)', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'logs-'))
  mkdirSync(join(directory, 'pods'))
  writeFileSync(join(directory, 'kubelet.log'), 'line\n')
  writeFileSync(join(directory, 'pods', 'a<b'), '')
  expect(await get('/logs/')).toEqual({ status: 0, text: '' })
  server = new KubeletServer({
    clock,
    runtime: fleet.runtime,
    workers: fleet.workers,
    nodes: () => fleet.keeper.records(),
    systemLogs: directory,
  })
  const list = (links: string) => ({ status: 200, text: `<!doctype html>\n<pre>\n${links}\n</pre>\n` })
  expect(await get('/logs/')).toEqual(list('<a href="./kubelet.log">kubelet.log</a>\n<a href="./pods/">pods/</a>'))
  expect(await get('/logs/pods/')).toEqual(list('<a href="./a%3Cb">a&lt;b</a>'))
  expect(await get('/logs/kubelet.log')).toEqual({ status: 200, text: 'line\n' })
  expect((await get('/logs/pods')).status).toBe(301)
  for (const path of ['/logs/none', '/logs/../../etc/hostname', `/logs/../${basename(directory)}/kubelet.log`])
    expect((await get(path)).status).toBe(404)
  rmSync(directory, { recursive: true })
})

test('stats: usage of each container, of its pod and of its node', async () => {
  const { text } = await get('/stats/summary')
  const summary = JSON.parse(text) as { node: { nodeName: string }; pods: { podRef: { name: string }; containers: unknown[] }[] }
  expect(summary.node.nodeName).toBe('worker-1')
  expect(summary.pods[0]).toMatchObject({ podRef: { name: 'web' }, containers: [{ name: 'main' }, { name: 'bad' }] })
  expect((await get('/metrics/resource')).text).toContain(
    'container_memory_working_set_bytes{container="main",namespace="default",pod="web"}',
  )
})

test('/metrics/resource yields exactly the CPU rate that a simulated pod declares', async () => {
  await api.client.resource<Pod>(resources.pods).create({
    metadata: { name: 'busy', namespace: 'default', annotations: { 'sim.quorate.dev/cpu': '200m' } },
    spec: { nodeName: 'worker-1', tolerations: [{ operator: 'Exists' }], containers: [{ name: 'main', image: 'nginx' }] },
  })
  const nextSample = async () => {
    await turns(1_000)
    const { text } = await get('/metrics/resource')
    const [, seconds, atMs] = /^container_cpu_usage_seconds_total\{.*pod="busy"\} (\S+) (\d+)$/m.exec(text) ?? []
    return { cpuMs: Number(seconds) * 1000, atMs: Number(atMs) }
  }
  const first = await nextSample()
  const second = await nextSample()
  expect((second.cpuMs - first.cpuMs) / (second.atMs - first.atMs)).toBeCloseTo(0.2, 6)
})

test('/metrics/cadvisor reports simulated containers with the usual labels', async () => {
  const { status, text } = await get('/metrics/cadvisor')
  expect(status).toBe(200)
  const labels = /container="main",id="",image="[^"]*nginx[^"]*",name="[^"]+",namespace="default",pod="web"/
  expect(
    text
      .split('\n')
      .filter((line) => labels.test(line))
      .map((line) => line.split('{')[0]),
  ).toEqual([
    'container_last_seen',
    'container_start_time_seconds',
    'container_memory_working_set_bytes',
    'container_cpu_usage_seconds_total',
  ])
  expect(text).toContain('machine_memory_bytes{')
  expect(await get('/metrics/probes')).toEqual({ status: 200, text: '' })
})

test('requests are authorized as subresources of the node (KEP-2862)', () => {
  const of = (method: string, path: string) => {
    const { verb, resource } = nodeAttributes(method, path, 'n')
    return `${verb} ${resource.subresource}`
  }
  expect(of('GET', '/stats/summary')).toBe('get stats')
  for (const page of ['/metrics', '/metrics/resource', '/metrics/cadvisor', '/metrics/probes']) expect(of('GET', page)).toBe('get metrics')
  expect(of('GET', '/pods')).toBe('get pods')
  expect(of('GET', '/flagz')).toBe('get configz')
  const paths = ['/healthz', '/configz', '/pods', '/runningpods/', '/flagz', '/statusz', '/metrics', '/logs/']
  expect(paths.filter((path) => nodeAttributes('GET', path, 'n').fallbackSubresource === 'proxy')).toEqual(paths.slice(0, 4))
  expect(of('POST', '/exec/a/b/c')).toBe('create proxy')
  expect(of('GET', '/containerLogs/a/b/c')).toBe('get proxy')
})
