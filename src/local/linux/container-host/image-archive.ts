/** Builds container images as OCI image layout archives for `ctr images import` and `docker load`, without downloading anything. */
import { createHash } from 'node:crypto'
import { type ImageFile, tar } from '../../images/tar.js'

export interface ImageConfig {
  readonly entrypoint?: readonly string[]
  readonly command?: readonly string[]
  readonly env?: readonly string[]
  readonly user?: string
  readonly workingDir?: string
}

export interface ImageOptions extends ImageConfig {
  readonly files: readonly ImageFile[]
  /** Defaults to this machine's. */
  readonly architecture?: string
}

/** Identifies a part of an image by its content. */
export interface Blob {
  readonly digest: string
  readonly size: number
}

export interface Image extends ImageConfig {
  readonly name: string
  /** Uncompressed tar archives, from the bottom up. */
  readonly layers: readonly Blob[]
}

const goArchitectures: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386', ppc64: 'ppc64le' }
/** This machine's architecture, as images name it. */
export const imageArchitecture: string = goArchitectures[process.arch] ?? process.arch

export const imagePath = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
const manifestType = 'application/vnd.oci.image.manifest.v1+json'

export function makeImage(name: string, { files, architecture = imageArchitecture, ...config }: ImageOptions): Uint8Array {
  const layer = tar(files)
  const blob = blobOf(layer)
  return tar([...layoutFiles([{ name, ...config, layers: [blob] }], architecture), { path: blobPath(blob), content: layer }])
}

/** Returns all files of an image layout except the layers. */
export function layoutFiles(images: readonly Image[], architecture: string): ImageFile[] {
  const described = images.map((image) => {
    const config = configOf(image, architecture)
    const manifest = JSON.stringify({
      schemaVersion: 2,
      mediaType: manifestType,
      config: { mediaType: 'application/vnd.oci.image.config.v1+json', ...blobOf(config) },
      layers: image.layers.map(({ digest, size }) => ({ mediaType: 'application/vnd.oci.image.layer.v1.tar', digest, size })),
    })
    return { name: image.name, layers: image.layers, config, manifest }
  })
  const manifests = described.map(({ name, manifest }) => ({
    mediaType: manifestType,
    ...blobOf(manifest),
    annotations: { 'io.containerd.image.name': name },
  }))
  // Without the containerd image store, Docker reads only this list.
  const forDocker = described.map(({ name, layers, config }) => ({
    Config: blobPath(blobOf(config)),
    RepoTags: [name],
    Layers: layers.map(blobPath),
  }))
  const documents = new Set(described.flatMap(({ config, manifest }) => [config, manifest]))
  return [
    { path: 'oci-layout', content: '{"imageLayoutVersion":"1.0.0"}' },
    { path: 'index.json', content: JSON.stringify({ schemaVersion: 2, manifests }) },
    { path: 'manifest.json', content: JSON.stringify(forDocker) },
    ...[...documents].map((content) => ({ path: blobPath(blobOf(content)), content })),
  ]
}

function configOf({ env = [imagePath], entrypoint, command, user, workingDir, layers }: Image, architecture: string): string {
  return JSON.stringify({
    architecture,
    os: 'linux',
    created: '2024-01-01T00:00:00Z',
    config: { Env: env, Entrypoint: entrypoint, Cmd: command, User: user, WorkingDir: workingDir },
    rootfs: { type: 'layers', diff_ids: layers.map(({ digest }) => digest) },
  })
}

export function blobOf(content: Uint8Array | string): Blob {
  return { digest: `sha256:${createHash('sha256').update(content).digest('hex')}`, size: Buffer.byteLength(content) }
}

export function blobPath({ digest }: Blob): string {
  return `blobs/${digest.replace(':', '/')}`
}
