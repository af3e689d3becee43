/**
 * Writes a gzip stream whose deflate blocks refer to no earlier write. An idle watch therefore holds no compressor, and its client can
 * decode every event as soon as it arrives.
 *
 * Only `writeBulk` compresses. `write` wraps its bytes in stored blocks, because compressing live events would cost CPU time for every
 * watcher of every write.
 */
import { constants, crc32, deflateRawSync } from 'node:zlib'
import { lazily } from '../../base/lazily.js'
import { type ByteSink, sizeOf } from '../handler.js'
import { piecesIn } from './coalesced.js'

/** The header of RFC 1952, without a name or a time. */
const header = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff)
const storedBlockBytesMax = 0xffff
const blockHeaderBytes = 5
/** Less than this is not worth setting up a compressor. */
const bulkBytesMin = 8 * 1024

/**
 * The input of each compression, which is synchronous. V8 runs a full garbage collection for every 64 MiB of new buffers, so joining the
 * parts in new ones would cost more than compressing them.
 */
const scratch = lazily(() => Buffer.allocUnsafeSlow(256 * 1024))

export function gzipSink(sink: ByteSink): Required<ByteSink> {
  let checksum = 0
  let size = 0
  let isEnded = false
  const send = (bytes: Uint8Array, encode: (bytes: Uint8Array) => Uint8Array): boolean => {
    if (isEnded) return true
    checksum = crc32(bytes, checksum)
    size = (size + bytes.length) >>> 0
    return sink.write(encode(bytes))
  }
  sink.write(header)
  return {
    drained: () => sink.drained(),
    onClose: (fn) => sink.onClose(fn),
    write: (chunk) => send(chunk, storedBlocks),
    writeBulk(parts) {
      const encode = sizeOf(parts) < bulkBytesMin ? storedBlocks : deflatedBlocks
      let hasRoom = true
      for (const piece of piecesIn(scratch(), parts)) hasRoom = send(piece, encode)
      return hasRoom
    },
    end() {
      if (isEnded) return
      isEnded = true
      const trailer = Buffer.alloc(blockHeaderBytes + 8)
      writeBlockHeader(trailer, 0, 0, true)
      trailer.writeUInt32LE(checksum, blockHeaderBytes)
      trailer.writeUInt32LE(size, blockHeaderBytes + 4)
      sink.write(trailer)
      sink.end()
    },
  }
}

function deflatedBlocks(bytes: Uint8Array): Buffer {
  return deflateRawSync(bytes, { level: 1, finishFlush: constants.Z_SYNC_FLUSH })
}

/** Returns the bytes as stored blocks (RFC 1951, section 3.2.4) and an empty one, without which Go's reader would hold them back. */
function storedBlocks(bytes: Uint8Array): Buffer {
  const blocks = Buffer.allocUnsafe(bytes.length + (Math.ceil(bytes.length / storedBlockBytesMax) + 1) * blockHeaderBytes)
  let at = 0
  for (let from = 0; from < bytes.length; from += storedBlockBytesMax) {
    const part = bytes.subarray(from, from + storedBlockBytesMax)
    writeBlockHeader(blocks, at, part.length, false)
    blocks.set(part, at + blockHeaderBytes)
    at += blockHeaderBytes + part.length
  }
  writeBlockHeader(blocks, at, 0, false)
  return blocks
}

function writeBlockHeader(target: Buffer, at: number, length: number, isLast: boolean): void {
  target[at] = isLast ? 1 : 0
  target.writeUInt16LE(length, at + 1)
  target.writeUInt16LE(length ^ 0xffff, at + 3)
}
