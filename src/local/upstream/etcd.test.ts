import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { zipOf } from '../../copy/read/testdata/archives.js'
import { etcdCacheDirectory, obtainEtcd } from './etcd.js'
import { etcdFile, sourcesOf } from './sources.js'
import { etcdMirror, release } from './testdata/etcd-mirror.js'

async function setUp(os: 'linux' | 'darwin' | 'win32') {
  const mirror = await etcdMirror(os, (binary) => binary)
  const cache = etcdCacheDirectory(mirror.context.home, release)
  return { ...mirror, cache, obtain: () => obtainEtcd(mirror.context, release, mirror.options) }
}

it.each([
  ['linux', 'arm64', 'etcd-v3.7.0-linux-arm64.tar.gz'],
  ['darwin', 'arm64', 'etcd-v3.7.0-darwin-arm64.zip'],
  ['win32', 'arm64', 'etcd-v3.7.0-windows-amd64.zip'],
] as const)('names the archive for %s on %s', (os, architecture, name) => {
  expect(etcdFile(sourcesOf({}), 'v3.7.0', { os, architecture }).name).toBe(name)
})

describe.each([
  { os: 'linux', names: ['etcd', 'etcdctl', 'etcdutl'] },
  { os: 'darwin', names: ['etcd', 'etcdctl', 'etcdutl'] },
  { os: 'win32', names: ['etcd.exe', 'etcdctl.exe', 'etcdutl.exe'] },
] as const)('downloading etcd on $os', ({ os, names }) => {
  it('gets the three binaries once, also for concurrent commands', async () => {
    const { obtain, cache, server, path } = await setUp(os)
    await Promise.all([obtain(), obtain()])
    await obtain()
    expect(readdirSync(cache)).toEqual(names)
    expect(names.map((name) => readFileSync(join(cache, name), 'utf8'))).toEqual(['etcd', 'etcdctl', 'etcdutl'])
    expect(server.requests).toEqual([`/${release}/SHA256SUMS`, path])
  })

  it('replaces a tool that was removed', async () => {
    const { obtain, cache } = await setUp(os)
    await obtain()
    rmSync(join(cache, names[2]))
    await obtain()
    expect(readdirSync(cache)).toEqual(names)
  })

  it.each([
    { sums: `${'0'.repeat(64)}  NAME`, message: 'but should be 000' },
    { sums: `${'0'.repeat(64)}  other.zip`, message: 'has no SHA-256 checksum' },
  ])('keeps nothing that it cannot verify: $message', async ({ sums, message }) => {
    const { obtain, cache, server, path } = await setUp(os)
    server.files.set(`/${release}/SHA256SUMS`, Buffer.from(sums.replace('NAME', path.split('/')[2])))
    await expect(obtain()).rejects.toMatchObject({ code: 'EtcdMissing', message: expect.stringContaining(message) })
    expect(readdirSync(cache)).toEqual([])
  })

  it('installs nothing from a cut download, and resumes it', async () => {
    const { obtain, cache, server, path, archive } = await setUp(os)
    server.handlers.set(path, (response) =>
      response.writeHead(200, { 'content-length': archive.length }).write(archive.subarray(0, 50), () => response.socket?.end()),
    )
    await expect(obtain()).rejects.toMatchObject({ code: 'EtcdMissing' })
    expect(readdirSync(cache)).toEqual([expect.stringMatching(/\.partial$/)])
    server.handlers.clear()
    await obtain()
    expect(server.requests.at(-1)).toBe(`${path} bytes=50-`)
    expect(readdirSync(cache)).toEqual(names)
  })
})

const inflatedTo2GiB = (header: Buffer) => {
  header.writeUInt16LE(8, 10)
  header.writeUInt32LE(2 ** 31, 24)
}

it.each([
  ['lacks a tool', (files) => zipOf(Object.fromEntries(Object.entries(files).slice(0, 2))), 'does not have etcdutl'],
  ['has links', (files) => zipOf(files, (header) => header.writeUInt16LE(0o120777, 40)), 'does not have etcd,'],
  ['expands too far', (files) => zipOf(files, inflatedTo2GiB), 'etcd is too large'],
  ['is not a zip file', () => Buffer.from('<html>'), 'cannot unpack'],
])('installs nothing from an archive that %s', async (_, archiveOf, message) => {
  const { obtain, cache, publish, files } = await setUp('darwin')
  publish(archiveOf(files))
  await expect(obtain()).rejects.toThrow(message)
  expect(readdirSync(cache).filter((name) => !name.endsWith('.partial'))).toEqual([])
})
