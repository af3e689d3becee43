/** Builds container images for tests. `busyboxImage(name)` contains the machine's static BusyBox with all applets, and runs `sh`. */
import { execFileSync, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { imageArchitecture, type ImageOptions, makeImage } from '../../../src/local/linux/container-host/image-archive.js'
import { tar } from '../../../src/local/images/tar.js'

export { pauseImage, pauseName } from '../../../src/local/linux/container-host/pause-image.js'

/** The users and groups of an image. */
export const passwd = 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n'
export const group = 'root:x:0:\nnogroup:x:65534:\n'

export function busyboxImage(name: string, options: Partial<ImageOptions> = {}): Uint8Array {
  const binary = ['/usr/bin/busybox', '/bin/busybox'].find((path) => existsSync(path)) ?? ''
  const applets = spawnSync(binary, ['--list'], { encoding: 'utf8' }).stdout.trim().split('\n')
  const links = applets.filter((applet) => applet !== 'busybox').map((applet) => ({ path: `bin/${applet}`, target: 'busybox' }))
  const files = [
    { path: 'bin/busybox', content: readFileSync(binary), mode: 0o755 },
    ...links,
    { path: 'etc/passwd', content: passwd },
    { path: 'etc/group', content: group },
    { path: 'tmp/', mode: 0o1777 },
    { path: 'root/', mode: 0o700 },
  ]
  return makeImage(name, { command: ['sh'], ...options, files: [...files, ...(options.files ?? [])] })
}

/** Returns an image as Docker's containerd image store saves it: with an index that also lists platforms whose blobs are missing. */
export function withMissingPlatforms(archive: Uint8Array): Uint8Array {
  const read = (...args: string[]): Buffer => execFileSync('tar', ['-f', '-', ...args], { input: archive, maxBuffer: archive.length })
  const hash = (text: string): string => createHash('sha256').update(text).digest('hex')
  const { annotations, ...manifest } = JSON.parse(read('-xO', 'index.json').toString()).manifests[0]
  const manifests = [imageArchitecture, '386', 'arm'].map((architecture, at) => ({
    ...manifest,
    digest: at === 0 ? manifest.digest : `sha256:${hash(architecture)}`,
    platform: { os: 'linux', architecture },
  }))
  const mediaType = 'application/vnd.oci.image.index.v1+json'
  const index = JSON.stringify({ schemaVersion: 2, mediaType, manifests })
  const top = { schemaVersion: 2, manifests: [{ mediaType, digest: `sha256:${hash(index)}`, size: index.length, annotations }] }
  const paths = read('-t', '--exclude=index.json').toString().trim().split('\n')
  return tar([
    ...paths.map((path) => ({ path, content: read('-xO', path) })),
    { path: `blobs/sha256/${hash(index)}`, content: index },
    { path: 'index.json', content: JSON.stringify(top) },
  ])
}
