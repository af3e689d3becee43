/**
 * Identifies a file: `magic (8 bytes), format version (4), payload length (4), payload, CRC-32 of all of that (4)`. Every future format
 * keeps this layout, so that an older release can tell a newer file from a damaged one.
 */
import { crc32 } from 'node:zlib'
import { check, formatVersion, NewerFormatError } from './version.js'

const headBytes = 16

/** Wraps a payload. `magic` has eight ASCII characters. */
export function encodeEnvelope(magic: string, payload: Buffer, version = formatVersion): Buffer {
  const end = headBytes + payload.length
  const bytes = Buffer.alloc(end + 4)
  bytes.write(magic, 'latin1')
  bytes.writeUInt32BE(version, 8)
  bytes.writeUInt32BE(payload.length, 12)
  bytes.set(payload, headBytes)
  bytes.writeUInt32BE(crc32(bytes.subarray(0, end)), end)
  return bytes
}

/** Returns the payload of the envelope at the start of `bytes`. Throws FormatError or NewerFormatError. */
export function decodeEnvelope(magic: string, bytes: Buffer, payloadBytes: number): Buffer {
  check(bytes.length >= headBytes && bytes.toString('latin1', 0, 8) === magic, `its header does not start with ${magic}`)
  const version = bytes.readUInt32BE(8)
  const end = headBytes + bytes.readUInt32BE(12)
  const isIntact = end + 4 <= bytes.length && crc32(bytes.subarray(0, end)) === bytes.readUInt32BE(end)
  const newer = version > formatVersion ? ` (it declares format version ${version}: if a newer release wrote it, upgrade Quorate)` : ''
  check(isIntact, `its header does not match its checksum${newer}`)
  if (version > formatVersion) throw new NewerFormatError(version)
  check(version === formatVersion && end === headBytes + payloadBytes, `its header is not valid for format version ${version}`)
  return bytes.subarray(headBytes, end)
}
