/**
 * One file of the write-ahead log as bytes.
 *
 *     0     envelope (envelope.ts) with the store's ID and the file's index
 *     512   mark: a sequence number that is known to be durable, and its CRC-32
 *     4096  entries: tag, sequence number, body length, inverted body length, CRC-32, body, tag
 *
 * The tag is derived from the store's ID. It lets the reader find the entries that follow a damaged one. Files are overwritten from
 * their start, so entries of earlier rounds remain after the newest.
 */
import { crc32 } from 'node:zlib'
import { decodeEnvelope, encodeEnvelope } from './envelope.js'
import { check } from './version.js'

export const logMagic = 'QUOR-WAL'
export const storeIdBytes = 16
export const markAt = 512
export const entriesAt = 4096
export const entryHeadBytes = 4 + 8 + 4 + 4 + 4
export const entryTailBytes = 4

export interface LogEntry {
  readonly sequence: number
  readonly body: Buffer
}

/** An entry whose head was found but which fails verification. */
export interface BrokenEntry {
  readonly sequence: number
  readonly offset: number
  /** True when its end was never written, as after an interrupted write. */
  readonly isCutOff: boolean
}

export interface LogContents {
  readonly entries: readonly LogEntry[]
  readonly broken: readonly BrokenEntry[]
}

export interface LogHeader {
  /** In hexadecimal. */
  readonly storeId: string
  readonly index: number
  readonly mark: number
}

/** Returns a log file without entries. */
export function encodeLogHeader({ storeId, index, mark }: LogHeader): Buffer {
  const bytes = Buffer.alloc(entriesAt)
  bytes.set(encodeEnvelope(logMagic, Buffer.concat([Buffer.from(storeId, 'hex'), Buffer.of(index)])))
  fillMark(bytes.subarray(markAt), mark)
  return bytes
}

/** Throws FormatError or NewerFormatError. */
export function decodeLogHeader(bytes: Buffer): LogHeader {
  check(bytes.length > 0, 'it is empty')
  const payload = decodeEnvelope(logMagic, bytes, storeIdBytes + 1)
  check(bytes.length >= entriesAt, `it is truncated to ${bytes.length} bytes`)
  check(
    crc32(bytes.subarray(markAt, markAt + 8)) === bytes.readUInt32BE(markAt + 8),
    'its last sequence number does not match its checksum',
  )
  return { storeId: payload.toString('hex', 0, storeIdBytes), index: payload.readUInt8(storeIdBytes), mark: bytes.readDoubleBE(markAt) }
}

export const markBytes = 12

/** Writes a mark into the first `markBytes` of `bytes`. */
export function fillMark(bytes: Buffer, sequence: number): void {
  bytes.writeDoubleBE(sequence, 0)
  bytes.writeUInt32BE(crc32(bytes.subarray(0, 8)), 8)
}

/** Returns the tag of a store's entries. No byte of it is zero, so it differs from unwritten space everywhere. */
export function tagOf(storeId: string): number {
  return (Number.parseInt(storeId.slice(0, 8), 16) | 0x80808080) >>> 0
}

/** Fills in the head and the tail around an entry's body. */
export function frameEntry(entry: Buffer, tag: number, sequence: number): void {
  const end = entry.length - entryTailBytes
  const length = end - entryHeadBytes
  entry.writeUInt32BE(tag, 0)
  entry.writeDoubleBE(sequence, 4)
  entry.writeUInt32BE(length, 12)
  entry.writeUInt32BE(~length >>> 0, 16)
  entry.writeUInt32BE(crc32(entry.subarray(entryHeadBytes, end), seedOf(entry, 0)), 20)
  entry.writeUInt32BE(tag, end)
}

/** Finds every entry with a sequence number above `after`, wherever it is in the file. Never throws. */
export function scanLog(bytes: Buffer, storeId: string, after: number): LogContents {
  const tag = Buffer.alloc(4)
  tag.writeUInt32BE(tagOf(storeId))
  const entries: LogEntry[] = []
  const broken: BrokenEntry[] = []
  for (let at = bytes.indexOf(tag, entriesAt); at >= 0 && at + 12 <= bytes.length; ) {
    const sequence = bytes.readDoubleBE(at + 4)
    const bodyAt = at + entryHeadBytes
    const hasLength = bodyAt <= bytes.length && bytes.readUInt32BE(at + 12) === ~bytes.readUInt32BE(at + 16) >>> 0
    const end = hasLength ? bodyAt + bytes.readUInt32BE(at + 12) : bodyAt
    if (Number.isSafeInteger(sequence) && sequence > after) {
      const body = bytes.subarray(bodyAt, end)
      if (hasLength && end <= bytes.length && crc32(body, seedOf(bytes, at)) === bytes.readUInt32BE(at + 20))
        entries.push({ sequence, body })
      else broken.push({ sequence, offset: at, isCutOff: bytes.subarray(end, end + entryTailBytes).every((byte) => byte === 0) })
    }
    at = bytes.indexOf(tag, hasLength ? end + entryTailBytes : at + 1)
  }
  return { entries, broken }
}

/** Makes an entry's checksum cover its sequence number. */
function seedOf(bytes: Buffer, at: number): number {
  return (bytes.readUInt32BE(at + 4) ^ bytes.readUInt32BE(at + 8)) >>> 0
}
