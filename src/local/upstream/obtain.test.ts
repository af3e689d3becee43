import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import kubeadmPods from '../../adm/testdata/kubeadm/static-pods.json' with { type: 'json' }
import { kubernetesVersion } from '../../api/version.js'
import { realClock } from '../../base/real-clock.js'
import { serveHttp1, serveHttpProxy } from '../../client/https/testdata/front-ends.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { validAtAnyTime } from '../../pki/validity.js'
import type { LocalContext } from '../context.js'
import { thisPlatform } from '../home/platform.js'
import { binariesFor, binaryPath } from './binaries.js'
import { obtainRelease, type ReleaseRequest, resolveRelease } from './obtain.js'
import { releaseDirectory, type UpstreamBinary } from './release.js'
import { etcdFile, etcdVersionFor, kubernetesFile, sourcesOf } from './sources.js'
import { architecture, fakeBinary, macArchive, serveRelease, temporaryDirectory, writeFakeBinaries } from './testdata/release-server.js'

const apiServer = `/v1.34.3/bin/linux/${architecture}/kube-apiserver`
const contents = fakeBinary('v1.34.3')

async function setUp(onPath: Record<string, string> = {}) {
  const server = await serveRelease()
  const clock = realClock()
  const context: LocalContext = {
    home: temporaryDirectory(),
    platform: { ...thisPlatform(), findProgram: (name) => onPath[name] },
    clock: Object.assign(Object.create(clock), { sleep: (_: number, signal?: AbortSignal) => clock.sleep(1, signal) }),
    launcher: { node: 'node', entry: 'quorate.js' },
    kubeconfigVariable: undefined,
  }
  const [lines, interrupt] = [[] as string[], new AbortController()]
  const env: NodeJS.ProcessEnv = { QUORATE_KUBERNETES_MIRROR: `${server.url}/` }
  const options = { progress: { working: () => undefined, done: (line: string) => void lines.push(line) }, signal: interrupt.signal, env }
  const obtain = async (request: ReleaseRequest = { version: '1.34' }, binaries: readonly UpstreamBinary[] = binariesFor.envtest) => {
    const release = await resolveRelease(context, request, binaries, options)
    await obtainRelease(context, release, binaries, options)
    return release
  }
  const cache = releaseDirectory(context.home, { version: 'v1.34.3' })
  const leavePartial = (text: string) => {
    mkdirSync(cache, { recursive: true })
    writeFileSync(join(cache, '.kube-apiserver.partial'), text)
  }
  const requestsFor = (path: string) => server.requests.filter((request) => request.split(' ')[0] === path)
  const cached = () => readFileSync(join(cache, 'kube-apiserver'), 'utf8')
  return { server, context, env, lines, interrupt, obtain, cache, cached, leavePartial, requestsFor }
}

it('has the URLs of the official releases', () => {
  expect(kubernetesFile(sourcesOf({}), 'v1.34.3', 'arm64', 'kubelet')).toMatchObject({
    url: 'https://dl.k8s.io/release/v1.34.3/bin/linux/arm64/kubelet',
    checksumUrl: 'https://dl.k8s.io/release/v1.34.3/bin/linux/arm64/kubelet.sha256',
  })
  expect(etcdFile(sourcesOf({}), etcdVersionFor('v1.37.0'), { os: 'linux', architecture: 'amd64' })).toMatchObject({
    url: 'https://github.com/etcd-io/etcd/releases/download/v3.7.0/etcd-v3.7.0-linux-amd64.tar.gz',
    checksumUrl: 'https://github.com/etcd-io/etcd/releases/download/v3.7.0/SHA256SUMS',
  })
})

it('has the etcd that kubeadm installs with the served version', () => {
  const [container] = kubeadmPods['/etc/kubernetes/manifests/etcd.yaml'].spec.containers
  expect(container?.image).toBe(`registry.k8s.io/etcd:${etcdVersionFor(kubernetesVersion).slice(1)}-0`)
})

it('rejects a mirror with credentials without showing them', () => {
  expect(() => sourcesOf({ QUORATE_ETCD_MIRROR: 'https://me:secret@example.com' })).toThrow(/^QUORATE_ETCD_MIRROR is not(?!.*secret)/)
})

async function setUpOn(os: NodeJS.Platform, onPath?: Record<string, string>) {
  const made = await setUp(onPath)
  Object.assign(made.context.platform, { os })
  return made
}

it.each([
  ['darwin', binariesFor.processes],
  ['win32', binariesFor.envtest],
] as const)('on %s, needs Linux for %j', async (os, binaries) => {
  const { obtain } = await setUpOn(os)
  await expect(obtain({}, binaries)).rejects.toMatchObject({ code: 'NotSupported', remedy: expect.stringContaining('--driver docker') })
})

describe('envtest on macOS', () => {
  it('downloads the newest stable archive for macOS, once', async () => {
    const { obtain, context, server } = await setUpOn('darwin')
    const release = await obtain()
    expect(readdirSync(releaseDirectory(context.home, release))).toEqual(['etcd', 'kube-apiserver', 'kubectl'])
    server.files.clear()
    expect(await obtain()).toEqual({ version: 'v1.34.1' })
  })

  it('lists the versions that exist, and rejects a damaged archive or index', async () => {
    const { obtain, server } = await setUpOn('darwin')
    await expect(obtain({ version: '1.34.3' })).rejects.toMatchObject({ remedy: expect.stringContaining(': v1.34.1, v1.34.0.') })
    server.files.set(macArchive, Buffer.from('something else'))
    await expect(obtain()).rejects.toThrow('its SHA-512 checksum is')
    server.files.set('/envtest-releases.yaml', Buffer.from('<html>Log in</html>'))
    await expect(obtain()).rejects.toThrow('does not list it')
  })
})

describe('binaries for a target', () => {
  it("share this machine's cache only if they are for this machine", async () => {
    const request: ReleaseRequest = { version: '1.34', target: { os: 'linux', architecture } }
    expect(await (await setUpOn('linux')).obtain(request)).toEqual({ version: 'v1.34.3' })
    const { obtain, context, cache, server } = await setUpOn('darwin')
    writeFakeBinaries(cache, 'for macOS', binariesFor.envtest)
    const release = await obtain(request, binariesFor.lab)
    expect(readFileSync(binaryPath(context, release, 'kube-apiserver'), 'utf8')).toBe(contents)
    server.files.clear()
    expect(await obtain(request, binariesFor.lab)).toEqual(release)
  })

  it('are checked in a directory without running them, and never come from the PATH', async () => {
    const { obtain } = await setUpOn('darwin', { etcd: process.execPath })
    const request = { directory: temporaryDirectory(), target: { os: 'linux', architecture: 'arm64' } } as const
    // The version spans two chunks of a read stream.
    const write = (name: string, machine: string, version: string) =>
      writeFileSync(join(request.directory, name), `${('\x7fELF'.padEnd(18) + machine).padEnd(2 ** 16 - 3, '\0')}${version}\0`, 'latin1')
    write('kube-apiserver', '\xb7', 'v1.34.3')
    await expect(obtain(request)).rejects.toThrow('does not have etcd')
    write('etcd', '\x3e', '')
    await expect(obtain(request)).rejects.toThrow('not built for linux-arm64')
    write('etcd', '\xb7', '')
    expect(await obtain(request)).toEqual({ ...request, version: 'v1.34.3' })
    write('kubelet', '\xb7', 'v1.33.0')
    await expect(obtain(request, ['kubelet'])).rejects.toThrow('kubelet is v1.33.0')
  })
})

describe.skipIf(process.platform !== 'linux')('a download (skipped except on Linux)', () => {
  it('fetches only the needed binaries, and later adds the others', async () => {
    const { obtain, cache, requestsFor } = await setUp()
    expect(await obtain()).toEqual({ version: 'v1.34.3' })
    expect(readdirSync(cache)).toEqual(['etcd', 'etcdctl', 'etcdutl', 'kube-apiserver'])
    await obtain({ version: '1.34' }, binariesFor.lab)
    expect(await obtain({ directory: cache }, binariesFor.lab)).toEqual({ version: 'v1.34.3', directory: cache })
    expect(requestsFor(apiServer)).toHaveLength(1)
  })

  it('needs no network for the newest complete release of a minor version', async () => {
    const { obtain, context, server } = await setUp()
    const fill = (version: string, names: readonly string[]) =>
      writeFakeBinaries(releaseDirectory(context.home, { version }), version, names)
    for (const version of ['v1.34.9', 'v1.34.10', 'v1.35.0']) fill(version, binariesFor.envtest)
    fill('v1.34.11', ['etcd'])
    expect(await obtain()).toEqual({ version: 'v1.34.10' })
    expect(server.requests).toEqual([])
  })

  it('is repeated after the cache was removed', async () => {
    const { obtain, context, cache, cached } = await setUp()
    const release = await obtain()
    rmSync(cache, { recursive: true })
    expect(() => binaryPath(context, release, 'etcd')).toThrow('etcd is no longer in')
    await obtain(release)
    expect(cached()).toBe(contents)
  })

  it('keeps nothing of a file with the wrong checksum', async () => {
    const { obtain, server, cache } = await setUp()
    server.files.set(apiServer, Buffer.from('something else'))
    await expect(obtain()).rejects.toMatchObject({ code: 'DownloadFailed', message: expect.stringContaining('its SHA-256 checksum is') })
    expect(readdirSync(cache)).toEqual([])
  })

  it.each([
    ['/stable-1.34.txt', '../../v1.34.3', 'does not name a release of v1.34'],
    ['/stable-1.34.txt', 'v1.35.0', 'does not name a release of v1.34'],
    [`${apiServer}.sha256`, '<html>Log in</html>', 'has no SHA-256 checksum of kube-apiserver'],
    [`${apiServer}.sha256`, 'a'.repeat(100_000), 'the file is too large'],
  ])('rejects unusable contents of %s', async (path, body, message) => {
    const { obtain, server } = await setUp()
    server.files.set(path, Buffer.from(body))
    await expect(obtain()).rejects.toThrow(message)
  })

  it('reports a version that is not released without retrying', async () => {
    const { obtain, server } = await setUp()
    await expect(obtain({ version: 'v1.34.99' })).rejects.toThrow(/v1\.34\.99.*HTTP 404/)
    expect(server.requests).toHaveLength(1)
  })

  it('continues for as long as each broken connection brings data', async () => {
    const { obtain, server, cached } = await setUp()
    server.handlers.set(apiServer, (response, { headers }) => {
      const start = Number(/\d+/.exec(headers.range ?? '0')?.[0])
      response.writeHead(start > 0 ? 206 : 200, { 'content-length': contents.length - start })
      response.write(contents.slice(start, start + 5), () => response.socket?.end())
    })
    await obtain()
    expect(cached()).toBe(contents)
  })

  it.each([
    ['the first part', contents.slice(0, 10), ['bytes=10-']],
    ['the whole file', contents, [`bytes=${contents.length}-`]],
    ['a damaged part', 'damaged', ['bytes=7-', undefined]],
  ])('resumes after an earlier command left %s', async (_, text, ranges) => {
    const { obtain, leavePartial, requestsFor, cached } = await setUp()
    leavePartial(text)
    await obtain()
    expect(requestsFor(apiServer).map((request) => request.split(' ')[1])).toEqual(ranges)
    expect(cached()).toBe(contents)
  })

  it('starts over if the server ignores the range', async () => {
    const { obtain, server, leavePartial, requestsFor, cached } = await setUp()
    leavePartial(contents.slice(0, 10))
    server.handlers.set(apiServer, (response) => response.end(contents))
    await obtain()
    expect([cached(), requestsFor(apiServer).length]).toEqual([contents, 1])
  })

  it('keeps the first part while the server fails', async () => {
    const { obtain, server, leavePartial, requestsFor } = await setUp()
    leavePartial(contents.slice(0, 10))
    server.handlers.set(apiServer, (response) => response.writeHead(503).end('busy'))
    await expect(obtain()).rejects.toThrow('HTTP 503')
    expect(requestsFor(apiServer)).toEqual(Array(3).fill(`${apiServer} bytes=10-`))
  })

  it('can be interrupted, and releases its lock', async () => {
    const { obtain, server, interrupt, cache } = await setUp()
    server.handlers.set(apiServer, (response) => response.write('#!', () => interrupt.abort()))
    await expect(obtain()).rejects.toMatchObject({ code: 'Interrupted' })
    expect(readdirSync(cache).filter((name) => !name.endsWith('.partial'))).toEqual([])
  })

  it('happens once for two concurrent commands, also after a killed one', async () => {
    const { obtain, leavePartial, cache, requestsFor, lines } = await setUp()
    leavePartial('')
    writeFileSync(join(cache, '.lock'), JSON.stringify({ pid: process.pid, start: 'of an earlier process' }))
    await Promise.all([obtain({ version: 'v1.34.3' }), obtain({ version: 'v1.34.3' })])
    expect(requestsFor(apiServer)).toHaveLength(1)
    expect(lines).toContain('Waiting for another command that is downloading Kubernetes v1.34.3')
  })

  it('follows redirects, but not forever', async () => {
    const { obtain, server } = await setUp()
    server.handlers.set(apiServer, (response) => response.writeHead(302, { location: apiServer }).end())
    await expect(obtain()).rejects.toThrow('redirected more than 10 times')
    server.handlers.set(apiServer, (response) => response.writeHead(302, { location: 'kubelet' }).end())
    await obtain()
  })

  it('uses the proxy for plain HTTP', async () => {
    const [{ obtain, server, env }, proxy] = [await setUp(), await serveHttpProxy({ login: 'me:secret' })]
    onTestFinished(() => proxy.stop())
    const mirror = server.url.replace('127.0.0.1', 'mirror.test')
    Object.assign(env, { QUORATE_KUBERNETES_MIRROR: mirror, HTTP_PROXY: `http://me:secret@127.0.0.1:${proxy.port}` })
    await obtain()
    expect(proxy.targets).toContain(mirror + apiServer)
  })

  it('tunnels through HTTPS_PROXY, and verifies the certificate', async () => {
    const pair = await createLeaf(await createCa('untrusted', validAtAnyTime), {
      commonName: 'mirror',
      usages: ['server'],
      dnsNames: ['mirror.test'],
      ...validAtAnyTime,
    })
    const [{ obtain, env }, proxy, mirror] = [
      await setUp(),
      await serveHttpProxy(),
      await serveHttp1(pair, (_, response) => response.end()),
    ]
    for (const each of [proxy, mirror]) onTestFinished(() => each.stop())
    Object.assign(env, { QUORATE_KUBERNETES_MIRROR: `https://mirror.test:${mirror.port}`, HTTPS_PROXY: `127.0.0.1:${proxy.port}` })
    await expect(obtain()).rejects.toThrow('certificate')
    expect(proxy.targets[0]).toBe(`mirror.test:${mirror.port}`)
  })
})

describe.skipIf(process.platform !== 'linux')('a directory of binaries (skipped except on Linux)', () => {
  const directoryWith = (version: string, ...names: string[]) => writeFakeBinaries(temporaryDirectory(), version, names)

  it('may leave etcd to the PATH', async () => {
    const etcd = join(directoryWith('3.6.5', 'etcd'), 'etcd')
    const { obtain, context, server } = await setUp({ etcd })
    const release = await obtain({ version: '1.33', directory: directoryWith('v1.33.4', 'kube-apiserver') })
    expect([release.version, binaryPath(context, release, 'etcd'), server.requests]).toEqual(['v1.33.4', etcd, []])
  })

  it('must have every binary, in the requested version', async () => {
    const { obtain } = await setUp()
    const directory = directoryWith('v1.33.4', 'kube-apiserver', 'kube-scheduler')
    await expect(obtain({ directory }, binariesFor.processes)).rejects.toThrow('does not have kube-controller-manager, etcd')
    await expect(obtain({ directory, version: '1.34' })).rejects.toThrow(`v1.34 was requested, but ${directory} has v1.33.4`)
    writeFakeBinaries(directory, 'v1.34.3', ['kube-controller-manager', 'etcd'])
    await expect(obtain({ directory }, binariesFor.processes)).rejects.toThrow('but kube-controller-manager is v1.34.3')
    await expect(obtain({ directory: directoryWith('v1.23.0', 'kube-apiserver') })).rejects.toThrow('v1.23.0 is not supported')
    await expect(obtain({ directory: directoryWith('unknown', 'kube-apiserver') })).rejects.toThrow('it printed no version')
  })
})
