/** The SHA-256 that ends a snapshot file. */
import { createHash } from 'node:crypto'
import { closeSync, openSync, readSync, statSync } from 'node:fs'
import { QuorateError } from '../../../base/errors.js'

const digestBytes = 32
const sectorBytes = 512
const pieceBytes = 2 ** 20

/** Reports whether a file ends with the SHA-256 of the rest of it. */
export function hasDigest(path: string): boolean {
  return digestProblem(path) === undefined
}

/** Throws QuorateError SnapshotUnusable unless a file ends with the SHA-256 of the rest of it. */
export function assertDigest(path: string): void {
  const problem = digestProblem(path)
  if (problem)
    throw new QuorateError('SnapshotUnusable', `${path} ${problem}`, {
      remedy: 'The file was truncated or modified. Take another snapshot.',
    })
}

function digestProblem(path: string): string | undefined {
  const { size } = statSync(path)
  if (size % sectorBytes !== digestBytes) return 'does not end with a checksum'
  const file = openSync(path, 'r')
  try {
    const hash = createHash('sha256')
    const piece = Buffer.alloc(pieceBytes)
    let left = size - digestBytes
    while (left > 0) {
      const read = readSync(file, piece, 0, Math.min(left, pieceBytes), null)
      if (read === 0) return 'is truncated'
      hash.update(piece.subarray(0, read))
      left -= read
    }
    readSync(file, piece, 0, digestBytes, null)
    return hash.digest().equals(piece.subarray(0, digestBytes)) ? undefined : 'does not match its checksum'
  } finally {
    closeSync(file)
  }
}
