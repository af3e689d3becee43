/** Recognizes a full disk by its free space, because a short write reports no error code, and a log on that disk cannot record one. */
import { statfsSync } from 'node:fs'

/** File systems reject writes shortly before their last block is used. */
const reserveBytes = 4 * 2 ** 20

/** Returns whether the disk of a path lacks room for that many more bytes, or false if it cannot be measured. */
export function isDiskFull(path: string, neededBytes = 0): boolean {
  try {
    const { bsize, blocks, bavail } = statfsSync(path)
    return blocks > 0 && bavail * bsize < neededBytes + reserveBytes
  } catch {
    return false
  }
}
