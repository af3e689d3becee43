import { messageOf, QuorateError } from '../../base/errors.js'

/** Runs an import, and throws QuorateError if it fails or finds no named image. */
export async function checkedImport(archive: string, runImport: () => Promise<string[]>): Promise<string[]> {
  const images = await runImport().catch((error: unknown) => {
    throw new QuorateError('LoadFailed', `cannot load images from ${archive}: ${messageOf(error)}`, {
      remedy: "Specify an archive created by `docker save`, with images for this machine's architecture.",
    })
  })
  if (images.length === 0)
    throw new QuorateError('LoadFailed', `cannot load images from ${archive}: the archive contains no named image`, {
      remedy: 'Save the image by name instead of by ID, as in `docker save app:dev`.',
    })
  return images
}
