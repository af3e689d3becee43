/** The view that `quorate load` has of a node. Each provider implements it. */
import type { Archive, Ctr } from '../linux/container-host/ctr.js'

export interface ImageNode {
  readonly name: string
  /** The node's architecture, as images name it. */
  readonly architecture: string
  /** It is undefined if the node's runtime is not containerd. Such a node imports every image again. */
  readonly ctr: Ctr | undefined
  /** Returns the names of the imported images. Rejects with the error of the runtime's client. */
  importArchive(archive: Archive, architecture: string): Promise<string[]>
}

export interface NamedImage {
  /** The name under which containerd stores the image, with its registry and tag. */
  readonly name: string
  /** The digest of the image's configuration, manifest or index. Each of them determines the image's content. */
  readonly id: string
}
