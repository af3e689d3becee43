/**
 * Lets a node import images of other architectures, which its machine may emulate. containerd runs any image whose name leads directly to
 * a manifest, but takes only its own platform from an index.
 */
import { blobPath } from '../linux/container-host/image-archive.js'
import { type Descriptor, type Layout, readDocument } from './image-layout.js'

/** Returns a manifest with the image's name and no platform, if the archive has the image only for other architectures. */
export function foreignManifest(layout: Layout, image: Descriptor, nodeArchitecture: string): Descriptor | undefined {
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
