/** Compares images with those that a node's containerd has, so that an unchanged image is neither exported nor imported. */
import type { Ctr } from '../linux/container-host/ctr.js'
import type { ImageNode, NamedImage } from './image-node.js'

interface StoredImage {
  readonly name: string
  /** The digest of its manifest or index. */
  readonly target: string
}

export interface Comparison {
  /** The images that the node must import. */
  readonly missing: readonly NamedImage[]
  /** The images that the node had only under another name, and now also has under this one. */
  readonly tagged: readonly NamedImage[]
}

/** Adds the names that a node lacks for images that it has. An image counts as missing after any error, which its import then reports. */
export async function reuseStoredImages({ ctr }: Pick<ImageNode, 'ctr'>, images: readonly NamedImage[]): Promise<Comparison> {
  if (!ctr) return { missing: images, tagged: [] }
  const stored = await completeImages(ctr, images).catch((): StoredImage[] => [])
  const missing: NamedImage[] = []
  const tagged: NamedImage[] = []
  for (const image of images) {
    // containerd also lists each image under the digest of its configuration. The ID in Docker's containerd image store is the target.
    const target = stored.find((each) => each.name === image.id || each.target === image.id)?.target
    const copies = stored.filter((each) => each.target === target)
    if (copies.some(({ name }) => name === image.name)) continue
    // This load may already have moved one of its own names to another image.
    const source = copies.find((copy) => !images.some(({ name }) => name === copy.name))
    if (
      source &&
      (await ctr(['images', 'tag', '--force', source.name, image.name]).then(
        () => true,
        () => false,
      ))
    )
      tagged.push(image)
    else missing.push(image)
  }
  return { missing, tagged }
}

/** The CRI would also list an image that lacks layers, as those of a restored cluster or of an import on a full disk can. */
async function completeImages(ctr: Ctr, images: readonly NamedImage[]): Promise<StoredImage[]> {
  const filters = images.flatMap(({ name, id }) => [`name=="${name}"`, `name=="${id}"`, `target.digest=="${id}"`])
  const table = await ctr(['images', 'check', ...filters])
  // The columns are REF, TYPE, DIGEST, STATUS, SIZE and UNPACKED.
  const rows = table.matchAll(/^(\w\S*) +\S+ +(\S+) +complete .* true *$/gm)
  return [...rows].map(([, name = '', target = '']) => ({ name, target }))
}
