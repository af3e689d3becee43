/** Reads the metadata of an image archive, and decides how nodes import it. It never changes the archive or reads its layers. */
import { closeSync, createReadStream, openSync } from 'node:fs'
import { Readable } from 'node:stream'
import { allArchitectures, type Archive } from '../linux/container-host/ctr.js'
import { blobOf } from '../linux/container-host/image-archive.js'
import { type Descriptor, type Layout, readDocument, readMetadata } from './image-layout.js'
import { importedName } from './image-names.js'
import type { NamedImage } from './image-node.js'
import { foreignManifest } from './other-architectures.js'
import { listTar } from './tar-file.js'
import { tar } from './tar.js'

export interface ArchivePlan {
  /** The architecture to import from the archive. */
  readonly architecture: string
  /** It is undefined if only an import can tell which images the archive has. */
  readonly images: readonly NamedImage[] | undefined
  readonly archive: Archive
}

/** An entry of manifest.json in Docker's older format. */
interface DockerImage {
  readonly Config: string
  readonly RepoTags?: readonly string[] | null
}

const indexPath = 'index.json'

export function planArchive(path: string, nodeArchitecture: string): ArchivePlan {
  const file = openSync(path, 'r')
  const archive = { file: path }
  try {
    const listing = listTar(file)
    // The runtime reports what is wrong with the archive.
    if (!listing) return { architecture: nodeArchitecture, images: undefined, archive }
    const layout = { file, entries: listing.entries }
    // Docker's older format has no indexes, so no platform can be incomplete.
    if (!layout.entries.has('oci-layout')) return { architecture: allArchitectures, images: dockerImages(layout), archive }
    const index = readDocument(layout, indexPath)
    const listed = index.manifests ?? []
    const manifests = listed.map((image) => foreignManifest(layout, image, nodeArchitecture) ?? image)
    const plan = { architecture: nodeArchitecture, images: layoutImages(manifests) }
    if (manifests.every((manifest, at) => manifest === listed[at])) return { ...plan, archive }
    const replacement = tar([{ path: indexPath, content: JSON.stringify({ ...index, manifests }) }])
    return { ...plan, archive: () => Readable.from(followedBy(createReadStream(path, { end: listing.end - 1 }), replacement)) }
  } finally {
    closeSync(file)
  }
}

async function* followedBy(start: Readable, end: Uint8Array): AsyncGenerator<Uint8Array> {
  yield* start
  yield end
}

function layoutImages(manifests: readonly Descriptor[]): NamedImage[] | undefined {
  return ifCertain(
    manifests.map(({ digest, annotations }) => {
      // containerd takes this name as it is, and derives one by other rules if it is missing.
      const name = String(annotations?.['io.containerd.image.name'] ?? '')
      return { name: importedName(name) === name ? name : undefined, id: digest }
    }),
  )
}

function dockerImages(layout: Layout): NamedImage[] | undefined {
  try {
    const images = JSON.parse(String(readMetadata(layout, 'manifest.json'))) as readonly DockerImage[]
    return ifCertain(
      images.flatMap(({ Config, RepoTags }) => {
        const config = readMetadata(layout, Config)
        return (RepoTags ?? []).map((tag) => ({ name: importedName(tag), id: config && blobOf(config).digest }))
      }),
    )
  } catch {
    // The runtime reports a missing or malformed list.
    return undefined
  }
}

/** Returns the images if there are any, and each has a valid ID and a name of its own. */
function ifCertain(found: readonly { name: string | undefined; id: string | undefined }[]): NamedImage[] | undefined {
  const images = found.flatMap(({ name, id = '' }) => (name && /^sha256:\w+$/.test(id) ? [{ name, id }] : []))
  return images.length > 0 && new Set(images.map(({ name }) => name)).size === found.length ? images : undefined
}
