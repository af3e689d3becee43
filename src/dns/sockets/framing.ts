/** On a stream, each message has a two-byte length prefix (RFC 1035, 4.2.2). */

/** Returns a chunk handler that calls `message` for each complete message. It buffers at most one message. */
export function unframer(message: (bytes: Buffer) => void): (chunk: Buffer) => void {
  let rest: Buffer = Buffer.alloc(0)
  return (chunk) => {
    let bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
    while (bytes.length >= 2) {
      const length = bytes.readUInt16BE(0)
      if (bytes.length < length + 2) break
      message(bytes.subarray(2, length + 2))
      bytes = bytes.subarray(length + 2)
    }
    // Copy the remainder, so that a few bytes do not keep a large chunk alive.
    rest = Buffer.from(bytes)
  }
}

export function framed(bytes: Buffer): Buffer {
  const out = Buffer.allocUnsafe(bytes.length + 2)
  out.writeUInt16BE(bytes.length, 0)
  out.set(bytes, 2)
  return out
}
