import { demoImage } from '../../../manifests/images.js'
import type { ImageStore } from '../../garbage/image-gc.js'
import type { CriClient } from './api/client.js'

/** Adapts a CRI runtime for image garbage collection. */
export interface CriImageStoreOptions {
  readonly client: Pick<CriClient, 'listImages' | 'listContainers' | 'removeImage' | 'sandboxImage'>
  fileSystem: ImageStore['fileSystem']
}

export function criImageStore({ client, fileSystem }: CriImageStoreOptions): ImageStore {
  return {
    fileSystem,
    images: async () => (await client.listImages()).map(({ id, size = 0, pinned = false }) => ({ id, sizeBytes: size, pinned })),
    async inUse() {
      const [containers, images, sandboxImage] = await Promise.all([client.listContainers(), client.listImages(), client.sandboxImage()])
      // A container can refer to its image by ID, digest or tag.
      const ids = new Map(
        images.flatMap(({ id, repoTags = [], repoDigests = [] }) => [id, ...repoTags, ...repoDigests].map((name) => [name, id])),
      )
      // Older runtimes cannot pin images, so keep the sandbox image, and the demo image, which no registry serves.
      const used = [sandboxImage, demoImage, ...containers.flatMap(({ image, imageRef }) => [image?.image, imageRef])]
      return new Set(used.flatMap((name) => (name === undefined ? [] : (ids.get(name) ?? name))))
    },
    remove: (id) => client.removeImage(id),
  }
}
