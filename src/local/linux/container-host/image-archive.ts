/** Builds container images as OCI image layout archives for `ctr images import`, without downloading anything. */
import { createHash } from 'node:crypto'

export interface ImageFile {
  readonly path: string
  readonly content?: Uint8Array | string
  readonly mode?: number
  /** If set, the file is a symbolic link to this path. */
  readonly target?: string
}

export interface ImageOptions {
  readonly files: readonly ImageFile[]
  readonly entrypoint?: readonly string[]
  readonly command?: readonly string[]
  readonly env?: readonly string[]
  readonly user?: string
  readonly workingDir?: string
}

const goArchitectures: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386', ppc64: 'ppc64le' }
/** This machine's architecture, as images name it. */
export const imageArchitecture: string = goArchitectures[process.arch] ?? process.arch

export function makeImage(name: string, options: ImageOptions): Uint8Array {
  const layer = tar(options.files)
  const config = JSON.stringify({
    architecture: imageArchitecture,
    os: 'linux',
    created: '2024-01-01T00:00:00Z',
    config: {
      Env: options.env ?? ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'],
      ...(options.entrypoint ? { Entrypoint: options.entrypoint } : {}),
      ...(options.command ? { Cmd: options.command } : {}),
      ...(options.user ? { User: options.user } : {}),
      ...(options.workingDir ? { WorkingDir: options.workingDir } : {}),
    },
    rootfs: { type: 'layers', diff_ids: [digest(layer)] },
  })
  const manifest = JSON.stringify({
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.manifest.v1+json',
    config: descriptor('application/vnd.oci.image.config.v1+json', config),
    layers: [descriptor('application/vnd.oci.image.layer.v1.tar', layer)],
  })
  const index = JSON.stringify({
    schemaVersion: 2,
    manifests: [
      { ...descriptor('application/vnd.oci.image.manifest.v1+json', manifest), annotations: { 'io.containerd.image.name': name } },
    ],
  })
  const blobs = [layer, config, manifest].map((content) => ({ path: `blobs/sha256/${digest(content).slice(7)}`, content }))
  return tar([{ path: 'oci-layout', content: '{"imageLayoutVersion":"1.0.0"}' }, { path: 'index.json', content: index }, ...blobs])
}

function digest(content: Uint8Array | string): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`
}

function descriptor(mediaType: string, content: Uint8Array | string) {
  return { mediaType, digest: digest(content), size: Buffer.byteLength(content) }
}

/** A ustar archive. A path that ends with a slash is a directory. */
export function tar(files: readonly ImageFile[]): Uint8Array {
  const parts: Uint8Array[] = []
  for (const { path, content = '', mode, target } of files) {
    const bytes = Buffer.from(content)
    const isDirectory = path.endsWith('/')
    const head = Buffer.alloc(512)
    const octal = (value: number, at: number, length: number) => head.write(`${value.toString(8).padStart(length - 1, '0')}\0`, at)
    head.write(path, 0)
    octal(mode ?? (isDirectory ? 0o755 : 0o644), 100, 8)
    octal(0, 108, 8)
    octal(0, 116, 8)
    octal(target === undefined ? bytes.length : 0, 124, 12)
    octal(0, 136, 12)
    head.write('        ', 148)
    head.write(isDirectory ? '5' : target === undefined ? '0' : '2', 156)
    if (target !== undefined) head.write(target, 157)
    head.write('ustar\u000000', 257)
    head.write(
      `${head
        .reduce((sum, byte) => sum + byte, 0)
        .toString(8)
        .padStart(6, '0')}\0 `,
      148,
    )
    parts.push(head)
    if (target === undefined && bytes.length > 0) parts.push(bytes, Buffer.alloc((512 - (bytes.length % 512)) % 512))
  }
  return Buffer.concat([...parts, Buffer.alloc(1024)])
}
