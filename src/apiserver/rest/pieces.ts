/** Holds the text of a few hundred Table rows. */
const textBytes = 32 * 1024

/**
 * Builds a response body from bytes and text. Added bytes are only referenced, so a client that reads a long list slowly holds no copy of
 * the cached objects. They must never change.
 */
export class Pieces {
  readonly #chunks: Uint8Array[] = []
  #buffer: Buffer | undefined
  #at = 0

  add(bytes: Uint8Array): void {
    this.#chunks.push(bytes)
  }

  text(text: string): void {
    // A UTF-16 code unit takes at most three bytes in UTF-8.
    const bytesMax = text.length * 3
    if (!this.#buffer || this.#at + bytesMax > this.#buffer.length) {
      // Many responses have only a head and a tail.
      this.#buffer = Buffer.allocUnsafe(this.#buffer ? Math.max(bytesMax, textBytes) : bytesMax + 16)
      this.#at = 0
    }
    const from = this.#at
    this.#at += this.#buffer.write(text, from)
    this.#chunks.push(this.#buffer.subarray(from, this.#at))
  }

  finish(): Uint8Array[] {
    return this.#chunks
  }
}
