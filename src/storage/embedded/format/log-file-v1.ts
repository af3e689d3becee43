/**
 * Reads a write-ahead log file of format 1, for migration. It has no header. An entry is `body length, CRC-32 of all that follows,
 * sequence number, body`.
 */
import { crc32 } from 'node:zlib'
import type { BrokenEntry, LogContents, LogEntry } from './log-file.js'

const headBytes = 16
/** Every body starts with this, which lets the reader find the entries that follow a damaged one. */
const bodyStart = Buffer.from('{"records":[')
/** A valid entry of a store is never this far from the store's last applied one. */
const distanceMax = 2 ** 32

/** Finds every entry with a sequence number above `after`, wherever it is in the file. Never throws. */
export function scanLogV1(bytes: Buffer, after: number): LogContents {
  const entries: LogEntry[] = []
  const broken: BrokenEntry[] = []
  for (let at = 0; at >= 0 && at + headBytes <= bytes.length; ) {
    const sequence = bytes.readDoubleBE(at + 8)
    const end = at + headBytes + bytes.readUInt32BE(at)
    const difference = end <= bytes.length ? crc32(bytes.subarray(at + 8, end)) ^ bytes.readUInt32BE(at + 4) : undefined
    if (difference === 0) {
      if (sequence > after) entries.push({ sequence, body: bytes.subarray(at + headBytes, end) })
      at = end
      continue
    }
    const isFlipped = (difference !== undefined && isOneBitError(difference, end - at - 8)) || hasFlippedLength(bytes, at)
    // The flipped bit may be in the sequence number itself.
    broken.push({ sequence: (isFlipped && repairedSequence(bytes, at, end)) || sequence, offset: at, isCutOff: !isFlipped })
    at = bytes.indexOf(bodyStart, at + headBytes + 1) - headBytes
  }
  return {
    entries,
    broken: broken.filter(({ sequence }) => Number.isInteger(sequence) && sequence > after && sequence - after < distanceMax),
  }
}

/**
 * Format 1 does not record which entries were complete. An interrupted write changes many bytes, so a checksum that is off by exactly
 * the effect of one bit indicates damage.
 */
function isOneBitError(difference: number, length: number): boolean {
  if ((difference & (difference - 1)) === 0 || difference === 1 << 31) return true
  for (let bit = 0, effect = 1; bit < 8 * length; bit++) {
    effect = (effect >>> 1) ^ (effect & 1 ? 0xedb88320 : 0)
    if (effect === difference) return true
  }
  return false
}

function hasFlippedLength(bytes: Buffer, at: number): boolean {
  for (let bit = 0; bit < 32; bit++) {
    const end = at + headBytes + ((bytes.readUInt32BE(at) ^ (1 << bit)) >>> 0)
    if (end <= bytes.length && crc32(bytes.subarray(at + 8, end)) === bytes.readUInt32BE(at + 4)) return true
  }
  return false
}

function repairedSequence(bytes: Buffer, at: number, end: number): number | undefined {
  for (let bit = 0; bit < 64; bit++) {
    const sequence = Buffer.from(bytes.subarray(at + 8, at + headBytes))
    sequence.writeUInt8(sequence.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3)
    if (crc32(bytes.subarray(at + headBytes, end), crc32(sequence)) === bytes.readUInt32BE(at + 4)) return sequence.readDoubleBE()
  }
  return undefined
}
