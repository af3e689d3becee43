import type { Node } from '../../api/types/core-v1.js'

interface Known {
  readonly sizeBytes: number
  nodes: number
}

/** Indexes the images on each node. As upstream, an image's size comes from the first node that reports it. */
export class ImageIndex {
  readonly #bySlot: (ReadonlySet<string> | undefined)[] = []
  readonly #known = new Map<string, Known>()

  /** Returns the number of nodes that have the image. */
  nodesWith(image: string): number {
    return this.#known.get(image)?.nodes ?? 0
  }

  /** Returns the image's size in bytes, or 0 if the node does not have it. */
  sizeOn(slot: number, image: string): number {
    return this.#bySlot[slot]?.has(image) ? (this.#known.get(image)?.sizeBytes ?? 0) : 0
  }

  set(slot: number, node: Node | undefined): void {
    const before = this.#bySlot[slot]
    const now = imagesOf(node)
    if (!before && !now) return
    this.#bySlot[slot] = now && new Set(now.keys())
    for (const image of before ?? []) this.#drop(image)
    for (const [image, sizeBytes] of now ?? []) this.#add(image, sizeBytes)
  }

  #add(image: string, sizeBytes: number): void {
    const known = this.#known.get(image)
    if (known) known.nodes++
    else this.#known.set(image, { sizeBytes, nodes: 1 })
  }

  #drop(image: string): void {
    const known = this.#known.get(image)
    if (known && --known.nodes === 0) this.#known.delete(image)
  }
}

function imagesOf(node: Node | undefined): ReadonlyMap<string, number> | undefined {
  const images = node?.status?.images
  if (!images?.length) return undefined
  return new Map(images.flatMap(({ names, sizeBytes = 0 }) => (names ?? []).map((name) => [name, sizeBytes] as const)))
}
