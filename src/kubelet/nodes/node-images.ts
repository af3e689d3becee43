import type { ContainerImage } from '../../api/types/core-v1.js'
import type { RuntimeImage } from '../runtime.js'

/** Upstream's MaxNamesPerImageInNodeStatus. */
const namesMax = 5

/** Returns the `imagesMax` largest images for the Node status, or all of them for -1 (nodeStatusMaxImages). */
export function nodeImages(images: readonly RuntimeImage[], imagesMax: number): ContainerImage[] {
  const sorted = images.toSorted((one, other) => other.sizeBytes - one.sizeBytes)
  const shown = imagesMax < 0 ? sorted : sorted.slice(0, imagesMax)
  return shown.map(({ names, sizeBytes }) => ({ names: names.slice(0, namesMax), sizeBytes }))
}
