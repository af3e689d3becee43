/** Lets a mutation of a tar header reach the code behind the header's checksum. */
import { isTar } from '../../../src/copy/read/trees/archive-formats.js'
import { blockSize } from '../../../src/local/images/tar.js'

const checksumAt = 148

/** Returns a copy in which every block that looks like a header has the right checksum. */
export function withTarChecksums(bytes: Buffer): Buffer {
  const copy = Buffer.from(bytes)
  for (let at = 0; at + blockSize <= copy.length; at += blockSize) {
    const block = copy.subarray(at, at + blockSize)
    if (!isTar(block)) continue
    block.write(' '.repeat(8), checksumAt)
    const sum = block.reduce((total, byte) => total + byte, 0)
    block.write(`${sum.toString(8).padStart(6, '0')}\0`, checksumAt)
  }
  return copy
}
