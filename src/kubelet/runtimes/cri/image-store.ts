import { demoImage } from '../../../manifests/images.js'
import type { ImageStore } from '../../garbage/image-gc.js'
import type { CriClient } from './api/client.js'

/** Adapts a CRI runtime for image garbage collection. */
export interface CriImageStoreOptions {
  readonly client: Pick<CriClient, 'listImages' | 'listContainers' | 'removeImage' | 'sandboxImage'>
  fileSystem: ImageStore['fileSystem']
}

/** `ctr images import --digests`, which kind's clients run, invents such a name. */
const importDigest = /(?:^|\/)import-\d{4}-\d\d-\d\d@/

export function criImageStore({ client, fileSystem }: CriImageStoreOptions): ImageStore {
  return {
    fileSystem,
    async images() {
      const images = await client.listImages()
      return images.map(({ id, size = 0, pinned = false, repoDigests = [] }) => ({
        id,
        sizeBytes: size,
        pinned,
        isLoaded: repoDigests.every((name) => importDigest.test(name)),
      }))
    },
    inUse: () => imagesInUse(client),
    remove: (id) => client.removeImage(id),
  }
}

/** Returns the IDs of the images that the node needs, including those of exited containers. */
export async function imagesInUse(client: CriImageStoreOptions['client']): Promise<ReadonlySet<string>> {
  const [containers, images, sandboxImage] = await Promise.all([client.listContainers(), client.listImages(), client.sandboxImage()])
  // A container can refer to its image by ID, digest or tag.
  const ids = new Map(
    images.flatMap(({ id, repoTags = [], repoDigests = [] }) => [id, ...repoTags, ...repoDigests].map((name) => [name, id])),
  )
  // Older runtimes cannot pin images, so keep the sandbox image, and the demo image, which no registry serves.
  const used = [sandboxImage, demoImage, ...containers.flatMap(({ image, imageRef }) => [image?.image, imageRef])]
  return new Set(used.flatMap((name) => (name === undefined ? [] : (ids.get(name) ?? name))))
}
