const encoder = new TextEncoder()
const firstBytes = 16 * 1024
const pieceBytes = 128 * 1024

/**
 * Builds a response body from bytes and text. The start is copied, so that a short response is one write. After that, added bytes are
 * only referenced: a client that reads a long list slowly holds no copy of the cached objects. Added bytes must never change.
 */
export class Pieces {
  readonly #chunks: Uint8Array[] = []
  #piece = new Uint8Array(firstBytes)
  /** The part of the piece that is not in the chunks yet. */
  #from = 0
  #at = 0
  #copiedBytes = 0

  add(bytes: Uint8Array): void {
    if (this.#copiedBytes + bytes.length > pieceBytes) {
      this.#copiedBytes = pieceBytes
      this.#cut()
      this.#chunks.push(bytes)
      return
    }
    this.#reserve(bytes.length)
    this.#piece.set(bytes, this.#at)
    this.#at += bytes.length
    this.#copiedBytes += bytes.length
  }

  text(text: string): void {
    // A UTF-16 code unit takes at most three bytes in UTF-8.
    this.#reserve(text.length * 3)
    this.#at += encoder.encodeInto(text, this.#piece.subarray(this.#at)).written
  }

  finish(): Uint8Array[] {
    this.#cut()
    return this.#chunks
  }

  #cut(): void {
    if (this.#at > this.#from) this.#chunks.push(this.#piece.subarray(this.#from, this.#at))
    this.#from = this.#at
  }

  #reserve(more: number): void {
    if (this.#at + more <= this.#piece.length) return
    this.#cut()
    this.#piece = new Uint8Array(Math.max(more, pieceBytes))
    this.#from = 0
    this.#at = 0
  }
}
