import { readFileSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import type { Archive } from '../../linux/container-host/ctr.js'

/** Returns the bytes that a node would import. */
export async function readArchive(archive: Archive): Promise<Buffer> {
  if (typeof archive === 'function') return buffer(archive())
  return 'file' in archive ? readFileSync(archive.file) : Buffer.from(archive)
}
