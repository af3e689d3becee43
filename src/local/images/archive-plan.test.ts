import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { platformFlags } from '../linux/container-host/ctr.js'
import { blobOf } from '../linux/container-host/image-archive.js'
import { type ArchivePlan, planArchive } from './archive-plan.js'
import { tar } from './tar.js'
import { readArchive } from './testdata/read-archive.js'

const annotations = { 'io.containerd.image.name': 'localhost/app:1' }
const json = (path: string, value: unknown) => ({ path, content: JSON.stringify(value) })
const descriptor = (architecture: string, os = 'linux') => ({ digest: `sha256:${architecture}`, platform: { os, architecture } })

/** Returns an image layout that has the layers of the pulled architectures only. */
function layout(pulled: readonly string[], image: object = { digest: 'sha256:index' }): Uint8Array {
  return tar([
    json('./oci-layout', {}),
    json('index.json', { manifests: [{ ...image, annotations }] }),
    json('blobs/sha256/index', {
      manifests: [descriptor('unknown', 'unknown'), descriptor('386'), descriptor('amd64'), descriptor('arm64')],
    }),
    ...['unknown', 'amd64', 'arm64'].map((name) => json(`blobs/sha256/${name}`, { layers: [{ digest: `sha256:${name}-layer` }] })),
    ...['unknown', ...pulled].map((name) => json(`blobs/sha256/${name}-layer`, '')),
  ])
}

function planOnArm64(archive: Uint8Array): ArchivePlan {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-architectures-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'image.tar')
  writeFileSync(path, archive)
  return planArchive(path, 'arm64')
}

async function onArm64(archive: Uint8Array) {
  const plan = planOnArm64(archive)
  return { flags: platformFlags(plan.architecture), content: await readArchive(plan.archive) }
}

it("imports all platforms from Docker's older format", async () => {
  expect((await onArm64(tar([json('manifest.json', [])]))).flags).toEqual(['--all-platforms'])
})

it.each([
  ['an index', layout(['amd64'])],
  ['a manifest with a platform', layout(['amd64'], descriptor('amd64'))],
])('names the manifest of another architecture in place of %s', async (_, archive) => {
  const index = tar([json('index.json', { manifests: [{ digest: 'sha256:amd64', annotations }] })])
  expect((await onArm64(archive)).content).toEqual(Buffer.concat([archive.subarray(0, -1024), index]))
})

it.each([
  ["has the node's architecture", layout(['amd64', 'arm64'])],
  ['has only an attestation', layout([])],
  ['is truncated', layout(['amd64']).subarray(0, 3000)],
  ['ends within a file', layout(['amd64']).subarray(0, 1540)],
  ['ends after a file', layout(['amd64']).subarray(0, -1024)],
  ['has a malformed index', tar([json('oci-layout', {}), json('index.json', { manifests: [null] })])],
  ['is text', Buffer.from('text'.repeat(500))],
])('does not change an archive that %s', async (_, archive) => {
  expect(await onArm64(archive)).toEqual({ flags: ['--platform', 'linux/arm64'], content: archive })
})

const inDockerFormat = (...RepoTags: unknown[]) => tar([json('config', {}), json('manifest.json', [{ Config: 'config', RepoTags }])])
const inLayout = (...manifests: object[]) => tar([json('oci-layout', {}), json('index.json', { manifests })])

it('identifies an image by the manifest or index that the node gets', () => {
  expect(planOnArm64(layout(['arm64'])).images).toEqual([{ name: 'localhost/app:1', id: 'sha256:index' }])
  expect(planOnArm64(layout(['amd64'])).images).toEqual([{ name: 'localhost/app:1', id: 'sha256:amd64' }])
})

it.each([
  ['app', 'docker.io/library/app:latest'],
  ['docker.io/app:1', 'docker.io/library/app:1'],
  ['index.docker.io/team/app:1', 'docker.io/team/app:1'],
  ['localhost:5000/app', 'localhost:5000/app:latest'],
])("identifies the image %s in Docker's older format by its configuration, as %s", (tag, name) => {
  expect(planOnArm64(inDockerFormat(tag)).images).toEqual([{ name, id: blobOf('{}').digest }])
})

it.each([
  ['an invalid name', inDockerFormat('app:1', '--force')],
  ['a name that is no string', inDockerFormat(1)],
  ['no name', inDockerFormat()],
  ['a name that the runtime derives', inLayout({ digest: 'sha256:a', annotations: { 'org.opencontainers.image.ref.name': 'v1' } })],
  ['one name for two images', inLayout({ digest: 'sha256:a', annotations }, { digest: 'sha256:b', annotations })],
  ['an invalid digest', inLayout({ digest: 'sha256:a",name~="', annotations })],
])('identifies no image in an archive with %s', (_, archive) => {
  expect(planOnArm64(archive).images).toBeUndefined()
})
