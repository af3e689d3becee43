import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { thisPlatform } from '../home/platform.js'
import { blobOf } from '../linux/container-host/image-archive.js'
import type { ImageNode } from './image-node.js'
import { isArchive, type LoadOptions, loadSources } from './load-sources.js'
import { tar } from './tar.js'
import { readArchive } from './testdata/read-archive.js'

const app = 'docker.io/library/app:dev'
const db = 'docker.io/library/db:1'

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'quorate-load-'))
  mkdirSync(join(directory, 'cluster'))
})
afterEach(() => rmSync(directory, { recursive: true }))

/** Returns a line of `ctr images check`. */
function row(name: string, target: string, { status = 'complete (2/2)', isUnpacked = true } = {}): string {
  return `${name}   application/vnd.oci.image.manifest.v1+json ${target} ${status} 1.2 MiB/1.2 MiB ${isUnpacked}     \n`
}

/** Returns the lines of an image that containerd lists under a name and under the digest of its configuration. */
function stored(name: string, id: string, state?: Parameters<typeof row>[2]): string {
  return row(name, `${id}00`, state) + row(id, `${id}00`, state)
}

function nodeWith(table: string, names = [app]) {
  const received: string[] = []
  const ctr = vi.fn(async (args: readonly string[]) => (args[1] === 'check' ? `REF TYPE DIGEST STATUS SIZE UNPACKED\n${table}` : ''))
  const importArchive: ImageNode['importArchive'] = async (archive) => {
    received.push(String(await readArchive(archive)))
    return names
  }
  return { name: 'worker-1', architecture: 'amd64', ctr, importArchive, received }
}

/** Installs an engine that knows images by their ID and tags. Its archives contain the arguments of `save`. */
function install(engine: string, images: Record<string, string>, { save = 'echo "$@"', list = '' } = {}): void {
  const cases = Object.entries(images).map(([reference, details]) => `"image inspect "*" ${reference}") echo ${details} ;;`)
  const script = `case "$*" in
${cases.join('\n')}
"image ls "*) printf '${list}' ;;
save*) echo saved >> "$0.saves"; ${save} ;;
*) echo No such image >&2; exit 1 ;;
esac`
  writeFileSync(join(directory, engine), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
}

function saves(engine = 'docker'): number {
  const file = join(directory, `${engine}.saves`)
  return existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').length : 0
}

function load(sources: string[], nodes: ImageNode[], engine?: LoadOptions['engine']) {
  const findProgram = (name: string) => (existsSync(join(directory, name)) ? join(directory, name) : undefined)
  const platform = { ...thisPlatform(), findProgram }
  return loadSources(sources, { platform, nodes, engine, directory: join(directory, 'cluster'), isArchive, working: () => undefined })
}

describe.skipIf(process.platform === 'win32')('an image in an engine (skipped without a POSIX shell)', () => {
  beforeEach(() => install('docker', { 'app:dev': 'sha256:a1 app:dev app:old', 'db:1': 'sha256:d1 db:1', a1: 'sha256:a1 app:dev' }))

  it.each([
    ['the digest of its configuration', stored(app, 'sha256:a1')],
    ["the digest of its index, as in Docker's containerd image store", row(app, 'sha256:a1')],
  ])('is not exported if the nodes have it, and its ID is %s', async (_, table) => {
    const node = nodeWith(table)
    expect(await load(['app:dev'], [node])).toEqual({ images: [app], unchanged: [app] })
    expect([saves(), node.received, node.ctr.mock.calls.length]).toEqual([0, [], 1])
  })

  it.each([
    ['has another image under its tag', stored(app, 'sha256:a0')],
    ['lacks a layer', stored(app, 'sha256:a1', { status: 'incomplete (1/2)' })],
    ['could not unpack it', stored(app, 'sha256:a1', { isUnpacked: false })],
    ['has no image', ''],
  ])('is imported only on the node that %s', async (_, table) => {
    const [current, outdated] = [nodeWith(stored(app, 'sha256:a1')), nodeWith(table)]
    expect(await load(['app:dev'], [current, outdated])).toEqual({ images: [app], unchanged: [] })
    expect([current.received, outdated.received]).toEqual([[], ['save -- app:dev\n']])
    expect(readdirSync(join(directory, 'cluster'))).toEqual([])
  })

  it('gets its tag on a node that has it under another name', async () => {
    const node = nodeWith(stored(app, 'sha256:a0') + row('sha256:a1', 'sha256:a100'))
    expect(await load(['app:dev'], [node])).toEqual({ images: [app], unchanged: [] })
    expect(node.ctr).toHaveBeenLastCalledWith(['images', 'tag', '--force', 'sha256:a1', app])
    expect(saves()).toBe(0)
  })

  it('is not tagged from a name that the same load moves', async () => {
    const node = nodeWith(row(app, 'sha256:d1') + row(db, 'sha256:a1'), [app, db])
    await load(['app:dev', 'db:1'], [node])
    expect([node.ctr.mock.calls.length, node.received]).toEqual([1, ['save -- app:dev db:1\n']])
  })

  it('is imported if a node cannot list or tag its images', async () => {
    const [unlisted, untagged, other] = [nodeWith(''), nodeWith(''), nodeWith('')]
    unlisted.ctr.mockRejectedValue(new Error('failed'))
    untagged.ctr.mockResolvedValueOnce(row('sha256:a1', 'sha256:a100')).mockRejectedValueOnce(new Error('failed'))
    await load(['app:dev'], [unlisted, untagged, { ...other, ctr: undefined }])
    expect([unlisted, untagged, other].map(({ received }) => received.length)).toEqual([1, 1, 1])
  })

  it('shares one export with the other missing images, which all nodes import concurrently', async () => {
    const started: (() => void)[] = []
    const importArchive = () =>
      new Promise<string[]>((resolve) => {
        if (started.push(() => resolve([app, db])) === 2) for (const finish of started) finish()
      })
    const nodes = [nodeWith(''), nodeWith('')].map((node) => ({ ...node, importArchive }))
    expect((await load(['app:dev', 'db:1', 'app:dev'], nodes)).images).toEqual([app, db])
    expect(saves()).toBe(1)
  })

  it('is left out of the export of other images if the nodes have it', async () => {
    const node = nodeWith(stored(app, 'sha256:a1'), [db])
    expect(await load(['app:dev', 'db:1'], [node])).toEqual({ images: [db, app], unchanged: [app] })
    expect(node.received).toEqual(['save -- db:1\n'])
  })

  it('stands for all tags of its repository if it has no tag', async () => {
    install(
      'docker',
      { 'app:latest': 'sha256:a1 app:latest', 'app:dev': 'sha256:a2 app:dev' },
      { list: 'app:latest\\napp:dev\\napp:<none>\\n' },
    )
    const node = nodeWith(stored('docker.io/library/app:latest', 'sha256:a1'))
    await load(['app'], [node])
    expect(node.received).toEqual(['save -- app:dev\n'])
  })

  it('cannot be loaded by its ID, even together with a named one', async () => {
    const node = nodeWith(stored(db, 'sha256:d1'), [])
    await expect(load(['db:1', 'a1'], [node])).rejects.toThrow('cannot load images from a1: the archive contains no named image')
  })

  it("comes from Podman if Docker lacks it, under Podman's name", async () => {
    install('podman', { 'web:1': 'e1 localhost/web:1', 'web:2': 'e2 localhost/web:2', 'web:3': 'e3 localhost/web:3' })
    const node = nodeWith(stored('localhost/web:1', 'sha256:e1'))
    expect((await load(['web:1', 'web:2', 'web:3'], [node])).unchanged).toEqual(['localhost/web:1'])
    expect(node.received).toEqual(['save --multi-image-archive -- web:2 web:3\n'])
  })

  it("comes from the cluster's own engine if both have it", async () => {
    install('podman', { 'app:dev': 'a2 localhost/app:dev' })
    await load(['app:dev'], [nodeWith('')], 'podman')
    expect([saves('podman'), saves('docker')]).toEqual([1, 0])
  })

  it('fails before any export if no engine has one, with the error of each', async () => {
    await expect(load(['app:dev', 'web:1'], [nodeWith('')])).rejects.toThrow('docker: No such image\n  podman: it is not installed')
    expect(saves()).toBe(0)
  })

  it.each([
    ['write /dev/stdout: no space left on device', /^cannot export app:dev from docker: the disk is full/, /^Free up space.*cluster/],
    ['unexpected EOF', /^cannot export app:dev from docker: unexpected EOF/, /docker save/],
  ])('reports the failed export "%s", and leaves no archive', async (error, message, remedy) => {
    install('docker', { 'app:dev': 'sha256:a1 app:dev' }, { save: `echo partial; echo ${error} >&2; exit 1` })
    await expect(load(['app:dev'], [nodeWith('')])).rejects.toMatchObject({
      message: expect.stringMatching(message),
      remedy: expect.stringMatching(remedy),
    })
    expect(readdirSync(join(directory, 'cluster'))).toEqual([])
  })
})

describe('an archive', () => {
  const config = '{"os":"linux"}'
  const content = tar([
    { path: 'config.json', content: config },
    { path: 'manifest.json', content: JSON.stringify([{ Config: 'config.json', RepoTags: ['app:dev'] }]) },
  ])

  function archiveWith(bytes: Uint8Array): string {
    writeFileSync(join(directory, 'image.tar'), bytes)
    return join(directory, 'image.tar')
  }

  it('is imported only on the nodes that lack its images', async () => {
    const [current, outdated] = [nodeWith(stored(app, blobOf(config).digest)), nodeWith(stored(app, 'sha256:a0'))]
    await load([archiveWith(content)], [current, outdated])
    expect([current.received, outdated.received]).toEqual([[], [Buffer.from(content).toString()]])
  })

  it('can be compressed with gzip', async () => {
    const node = nodeWith('')
    await load([archiveWith(gzipSync(content))], [node])
    expect(node.received).toEqual([Buffer.from(content).toString()])
    await expect(load([archiveWith(gzipSync(content).subarray(0, -4))], [node])).rejects.toMatchObject({ code: 'LoadFailed' })
    expect(readdirSync(join(directory, 'cluster'))).toEqual([])
  })

  it('is left to the runtime if it is damaged, even if the node has its images', async () => {
    const node = { ...nodeWith(stored(app, blobOf(config).digest)), importArchive: () => Promise.reject(new Error('unexpected EOF')) }
    await expect(load([archiveWith(content.subarray(0, -1024))], [node])).rejects.toThrow('unexpected EOF')
  })

  it('names the node whose disk is full', async () => {
    const node = { ...nodeWith(''), importArchive: () => Promise.reject(new Error('ctr: failed to copy: no space left on device')) }
    await expect(load([archiveWith(content)], [node])).rejects.toMatchObject({
      message: expect.stringContaining('into node worker-1: the disk is full'),
      remedy: expect.stringMatching(/^Free up space on the disk of node worker-1/),
    })
  })

  it('must exist', async () => {
    await expect(load([join(directory, 'missing.tar')], [nodeWith('')])).rejects.toMatchObject({ code: 'LoadFailed' })
  })
})

it('distinguishes archives from image names', () => {
  expect(['-', 'missing.tar', './app', '/dev/fd/63', 'images.tar.gz', 'package.json'].filter((source) => !isArchive(source))).toEqual([])
  expect(['app', 'app:1.0', 'example.com/team/app@sha256:00', 'src'].filter(isArchive)).toEqual([])
})
