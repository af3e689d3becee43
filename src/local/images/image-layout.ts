/** Reads the small files that describe the images of an archive. */
import type { Blob } from '../linux/container-host/image-archive.js'
import { readEntry, type TarEntry } from './tar-file.js'

export interface Descriptor extends Blob {
  readonly platform?: { readonly os?: string; readonly architecture?: string } | undefined
  readonly annotations?: Readonly<Record<string, string>> | undefined
}

/** An index or a manifest of the OCI image format. */
interface ImageDocument {
  readonly manifests?: readonly Descriptor[]
  readonly layers?: readonly Descriptor[]
}

export interface Layout {
  readonly file: number
  readonly entries: ReadonlyMap<string, TarEntry>
}

const metadataBytesMax = 4 * 2 ** 20

/** Returns undefined if the file is missing or too large. */
export function readMetadata({ file, entries }: Layout, path: string): Buffer | undefined {
  const entry = entries.get(path)
  return entry && entry.size <= metadataBytesMax ? readEntry(file, entry) : undefined
}

/** Returns an empty document if the file is missing, as the manifests of platforms that were not pulled are. */
export function readDocument(layout: Layout, path: string): ImageDocument {
  try {
    const document = JSON.parse(readMetadata(layout, path)?.toString() ?? '{}') as ImageDocument
    const descriptors = [...(document.manifests ?? []), ...(document.layers ?? [])]
    return descriptors.every(({ digest }) => typeof digest === 'string') ? document : {}
  } catch {
    // The runtime reports a malformed document if it needs it.
    return {}
  }
}
