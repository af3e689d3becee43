import { createReadStream, createWriteStream } from 'node:fs'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { messageOf, QuorateError } from '../../base/errors.js'
import { remove } from '../../base/node/files.js'

/** Imports a copy of the archive, which it may change or read several times, and returns the names of the images. */
type Import = (copy: string) => Promise<string[]>

/** Runs an import on a copy in `directory`, and throws QuorateError if it fails or finds no named image. "-" is standard input. */
export async function checkedImport(archive: string, directory: string, runImport: Import): Promise<string[]> {
  const images = await importCopy(archive, directory, runImport).catch((error: unknown) => {
    throw new QuorateError('LoadFailed', `cannot load images from ${archive}: ${messageOf(error)}`, {
      remedy: 'Specify an archive created by `docker save`, with images for Linux.',
    })
  })
  if (images.length === 0)
    throw new QuorateError('LoadFailed', `cannot load images from ${archive}: the archive contains no named image`, {
      remedy: 'Save the image by name instead of by ID, as in `docker save app:dev`.',
    })
  return images
}

async function importCopy(archive: string, directory: string, runImport: Import): Promise<string[]> {
  const copy = join(directory, `load-${process.pid}.tar`)
  try {
    await pipeline(archive === '-' ? process.stdin : createReadStream(archive), createWriteStream(copy, { mode: 0o600 }))
    return await runImport(copy)
  } finally {
    remove(copy)
  }
}
