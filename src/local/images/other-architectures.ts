/**
 * Lets a node import images of other architectures, which its machine may emulate. containerd runs any image whose name leads directly to
 * a manifest, but takes only its own platform from an index.
 */
import { closeSync, openSync, writeSync } from 'node:fs'
import { allArchitectures } from '../linux/container-host/ctr.js'
import { type Blob, blobPath } from '../linux/container-host/image-archive.js'
import { listTar, readEntry, type TarEntry } from './tar-file.js'
import { tar } from './tar.js'

interface Descriptor extends Blob {
  readonly platform?: { readonly os?: string; readonly architecture?: string } | undefined
  readonly annotations?: Readonly<Record<string, string>> | undefined
}

/** An index or a manifest of the OCI image format. */
interface ImageDocument {
  readonly manifests?: readonly Descriptor[]
  readonly layers?: readonly Descriptor[]
}

interface Layout {
  readonly file: number
  readonly entries: ReadonlyMap<string, TarEntry>
}

const indexPath = 'index.json'
const documentBytesMax = 4 * 2 ** 20

/** Changes the archive in place if necessary, and returns the architecture to import from it. */
export async function admitOtherArchitectures(archive: string, nodeArchitecture: string): Promise<string> {
  const file = openSync(archive, 'r+')
  try {
    const listing = await listTar(archive)
    // The runtime reports what is wrong with the archive.
    if (!listing) return nodeArchitecture
    // Docker's older format has no indexes, so no platform can be incomplete.
    if (!listing.entries.has('oci-layout')) return allArchitectures
    const layout = { file, entries: listing.entries }
    const index = readDocument(layout, indexPath)
    const images = index.manifests ?? []
    const manifests = images.map((image) => foreignManifest(layout, image, nodeArchitecture) ?? image)
    if (manifests.some((manifest, at) => manifest !== images[at])) {
      const replacement = tar([{ path: indexPath, content: JSON.stringify({ ...index, manifests }) }])
      writeSync(file, replacement, 0, replacement.length, listing.end)
    }
    return nodeArchitecture
  } finally {
    closeSync(file)
  }
}

/** Returns a manifest with the image's name and no platform, if the archive has the image only for other architectures. */
function foreignManifest(layout: Layout, image: Descriptor, nodeArchitecture: string): Descriptor | undefined {
  const listed = readDocument(layout, blobPath(image)).manifests ?? [image]
  const complete = listed.filter((manifest) => hasLayers(layout, manifest))
  if (complete.some(({ platform }) => !platform || platform.architecture === nodeArchitecture)) return undefined
  // An index also lists attestations, whose system is "unknown".
  const chosen = complete.find(({ platform }) => platform?.os === 'linux')
  return chosen && { ...chosen, platform: undefined, annotations: image.annotations }
}

function hasLayers(layout: Layout, manifest: Descriptor): boolean {
  return readDocument(layout, blobPath(manifest)).layers?.every((layer) => layout.entries.has(blobPath(layer))) ?? false
}

/** Returns an empty document if the file is missing, as the manifests of platforms that were not pulled are. */
function readDocument({ file, entries }: Layout, path: string): ImageDocument {
  const entry = entries.get(path)
  if (!entry || entry.size > documentBytesMax) return {}
  try {
    const document = JSON.parse(readEntry(file, entry).toString()) as ImageDocument
    const descriptors = [...(document.manifests ?? []), ...(document.layers ?? [])]
    return descriptors.every(({ digest }) => typeof digest === 'string') ? document : {}
  } catch {
    // The runtime reports a malformed document if it needs it.
    return {}
  }
}
