/** Computes the checksum of a file of any size. */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'

const chunkBytes = 2 ** 21

/** Returns the digest in hexadecimal. */
export async function fileDigest(path: string, algorithm: string): Promise<string> {
  const hash = createHash(algorithm)
  for await (const chunk of createReadStream(path, { highWaterMark: chunkBytes })) hash.update(chunk as Buffer)
  return hash.digest('hex')
}
