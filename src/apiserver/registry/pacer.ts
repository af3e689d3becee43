/** A write is large if its body or the object that it changes has this many bytes. */
const largeBytes = 256 * 1024
/** A waiting request needs a few turns of the event loop to be read, admitted and answered. */
const pauseTurns = 4

/**
 * Lets other requests run between the steps of a large write. Each step (parse, decode, field tracking, admission, validation, encoding)
 * is synchronous and linear in the size of the object. For the largest objects the steps together take seconds.
 *
 * Size decides, not elapsed time, so the order of ordinary writes does not depend on the load of the machine. Use it as
 * `if (pacer.isLarge) await pacer.pause()`, so that an ordinary write does not pay for a promise.
 */
export class Pacer {
  readonly #defer: (fn: () => void) => void
  isLarge = false

  constructor(defer: (fn: () => void) => void) {
    this.#defer = defer
  }

  /** Takes note of data that the write works on, and returns it. */
  measure(bytes: Uint8Array): Uint8Array {
    this.isLarge ||= bytes.length >= largeBytes
    return bytes
  }

  async pause(): Promise<void> {
    for (let turn = 0; turn < pauseTurns; turn++) await new Promise<void>(this.#defer)
  }
}
