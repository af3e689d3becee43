/** gRPC message framing. Each message follows a compression flag and a four-byte length. */
const headBytes = 5

export function frameMessage(bytes: Uint8Array): Buffer {
  const framed = Buffer.allocUnsafe(headBytes + bytes.length)
  framed[0] = 0
  framed.writeUInt32BE(bytes.length, 1)
  framed.set(bytes, headBytes)
  return framed
}

export type Decompress = (message: Buffer) => Buffer

/** Reassembles messages from chunks. */
export class MessageReader {
  readonly #bytesMax: number
  readonly #decompress: Decompress | undefined
  #held: Buffer[] = []
  #heldBytes = 0
  #wanted = headBytes

  constructor(bytesMax = 2 ** 31, decompress?: Decompress) {
    this.#bytesMax = bytesMax
    this.#decompress = decompress
  }

  /** Whether the last chunk ended inside a message. */
  get hasPartialMessage(): boolean {
    return this.#heldBytes > 0
  }

  /** Returns the messages that this chunk completes. Throws for a message that is oversized or cannot be decompressed. */
  push(chunk: Buffer): Buffer[] {
    this.#held.push(chunk)
    this.#heldBytes += chunk.length
    if (this.#heldBytes < this.#wanted) return []
    let bytes = this.#held.length === 1 ? (this.#held[0] as Buffer) : Buffer.concat(this.#held, this.#heldBytes)
    const messages: Buffer[] = []
    this.#wanted = headBytes
    while (bytes.length >= headBytes) {
      const decompress = bytes[0] === 1 ? this.#decompress : undefined
      if (bytes[0] !== 0 && !decompress) throw new MessageError('the compression of the message is not supported')
      const size = bytes.readUInt32BE(1)
      if (size > this.#bytesMax) throw new MessageError(`received message larger than max (${size} vs. ${this.#bytesMax})`)
      if (bytes.length < headBytes + size) {
        this.#wanted = headBytes + size
        break
      }
      const message = bytes.subarray(headBytes, headBytes + size)
      messages.push(decompress ? decompress(message) : message)
      bytes = bytes.subarray(headBytes + size)
    }
    this.#held = bytes.length > 0 ? [bytes] : []
    this.#heldBytes = bytes.length
    return messages
  }
}

export class MessageError extends Error {
  override readonly name = 'MessageError'
}
