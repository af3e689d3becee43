/** Image layers and archives as streams, because the binaries of a release take hundreds of megabytes. */
import { createHash } from 'node:crypto'
import { createReadStream, statSync } from 'node:fs'
import { Readable } from 'node:stream'
import { type Blob, blobPath, type Image, layoutFiles } from '../../../linux/container-host/image-archive.js'
import { type ImageFile, tar, tarHeader, tarPadding } from '../../../images/tar.js'

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>

export interface Layer extends Blob {
  /** Returns the same tar archive on every call. */
  read(): Chunks
}

export interface LayeredImage extends Image {
  readonly layers: readonly Layer[]
}

/** An executable of this machine, and its relative path in an archive. */
export interface Executable {
  readonly source: string
  readonly path: string
}

const chunkSize = 2 ** 20

export async function layerOf(read: () => Chunks): Promise<Layer> {
  const hash = createHash('sha256')
  let size = 0
  for await (const chunk of read()) {
    hash.update(chunk)
    size += chunk.length
  }
  return { digest: `sha256:${hash.digest('hex')}`, size, read }
}

export async function* tarOf(executables: readonly Executable[], files: readonly ImageFile[] = []): AsyncIterable<Uint8Array> {
  for (const { source, path } of executables) {
    const { size } = statSync(source)
    yield tarHeader({ path, mode: 0o755 }, size)
    yield* createReadStream(source, { highWaterMark: chunkSize })
    yield tarPadding(size)
  }
  yield tar(files)
}

/** Returns an archive for `ctr images import`. It has one copy of a layer that several images share. */
export function archiveOf(images: readonly LayeredImage[], architecture: string): Readable {
  const layers = new Map(images.flatMap(({ layers }) => layers).map((layer) => [layer.digest, layer]))
  async function* chunks(): AsyncIterable<Uint8Array> {
    for (const layer of layers.values()) {
      yield tarHeader({ path: blobPath(layer) }, layer.size)
      yield* layer.read()
      yield tarPadding(layer.size)
    }
    yield tar(layoutFiles(images, architecture))
  }
  return Readable.from(chunks(), { objectMode: false })
}
