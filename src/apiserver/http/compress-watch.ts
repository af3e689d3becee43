/**
 * Compresses a watch that starts with a list (KEP-3157), like upstream's WatchListCompression. Its deflate blocks refer to no
 * earlier write, so an idle watch holds no compressor, and the client can decode every event as soon as it arrives.
 *
 * Only the initial events are compressed. Later ones are wrapped in stored blocks, because compressing them would cost CPU time for
 * every watcher of every write.
 */
import { constants, crc32, deflateRawSync } from 'node:zlib'
import type { ByteSink } from '../handler.js'

/** The header of RFC 1952, without a name or a time. */
const header = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff)
/** The annotation of the bookmark that follows the initial events. An object that contains this text only ends compression early. */
const endOfInitialEvents = Buffer.from('k8s.io/initial-events-end')
const storedBlockBytesMax = 0xffff
const blockHeaderBytes = 5
/** Initial events are compressed in batches of this size, because neighboring objects are alike and a compressor is costly to set up. */
const batchBytes = 64 * 1024

export function gzipWatch(sink: ByteSink): ByteSink {
  let checksum = 0
  let size = 0
  let isInitial = true
  let isEnded = false
  let batch: Uint8Array[] = []
  let batchedBytes = 0
  const flush = (): boolean => {
    if (batch.length === 0) return true
    const bytes = Buffer.concat(batch)
    batch = []
    batchedBytes = 0
    return sink.write(deflateRawSync(bytes, { level: 1, finishFlush: constants.Z_SYNC_FLUSH }))
  }
  sink.write(header)
  return {
    drained: () => sink.drained(),
    onClose: (fn) => sink.onClose(fn),
    write(chunk) {
      if (isEnded) return true
      checksum = crc32(chunk, checksum)
      size = (size + chunk.length) >>> 0
      if (!isInitial) return sink.write(storedBlocks(chunk))
      isInitial = !Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).includes(endOfInitialEvents)
      if (batch.push(chunk) === 1) queueMicrotask(flush)
      batchedBytes += chunk.length
      return (isInitial && batchedBytes < batchBytes) || flush()
    },
    end() {
      if (isEnded) return
      isEnded = true
      flush()
      const trailer = Buffer.alloc(blockHeaderBytes + 8)
      writeBlockHeader(trailer, 0, 0, true)
      trailer.writeUInt32LE(checksum, blockHeaderBytes)
      trailer.writeUInt32LE(size, blockHeaderBytes + 4)
      sink.write(trailer)
      sink.end()
    },
  }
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
