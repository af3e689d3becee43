/**
 * The limits on one input, which all of its files and documents share. V8 aborts the process when its heap is full, so a reader reserves
 * memory before it allocates. The budget measures the heap instead of adding up the reservations, so garbage never counts against an input.
 */
import { QuorateError } from './errors.js'

export interface Heap {
  readonly limitBytes: number
  /** Returns the bytes in use, including garbage. */
  usedBytes(): number
  collectGarbage(): void
}

/** The input as a whole is too large, so a reader must not skip the current file and continue. */
export class InputTooLargeError extends QuorateError {
  constructor(message: string, remedy: string) {
    super('FileTooLarge', message, { remedy })
  }
}

const mebibyte = 2 ** 20
/** Smaller reservations are only added up, because measuring takes time. */
const measureEveryBytes = mebibyte
/** No reservation may fill more of the heap than this. */
const peakShare = 0.9
/** V8 gives up when several collections in a row leave the heap fuller than this. */
const liveShare = 0.8

export class MemoryBudget {
  readonly #source: string
  readonly #heap: Heap
  #unmeasuredBytes = 0

  /** `source` names the input in errors. */
  constructor(source: string, heap: Heap) {
    this.#source = source
    this.#heap = heap
  }

  /** Returns whether the heap has that much room even without a garbage collection. */
  hasRoom(bytes: number): boolean {
    return this.#heap.usedBytes() + bytes <= this.#heap.limitBytes * peakShare
  }

  /** Throws InputTooLargeError unless the heap has room for that many more bytes. */
  reserve(bytes: number): void {
    this.#unmeasuredBytes += bytes
    if (this.#unmeasuredBytes < measureEveryBytes) return
    this.#unmeasuredBytes = 0
    if (this.hasRoom(bytes)) return
    const heap = this.#heap
    heap.collectGarbage()
    if (!this.hasRoom(bytes) || heap.usedBytes() > heap.limitBytes * liveShare) throw outOfMemory(this.#source, heap.limitBytes)
  }
}

/** Returns the error for an input that needs more than the heap's limit. */
export function outOfMemory(source: string, limitBytes: number): InputTooLargeError {
  const limit = Math.round(limitBytes / mebibyte)
  return new InputTooLargeError(
    `not enough memory for ${source}: Node.js limits its heap to ${limit} MiB`,
    `Pass less input, or raise the limit if the machine has the memory, for example with NODE_OPTIONS=--max-old-space-size=${limit * 2}.`,
  )
}

/** The number of characters that the aliases of one text can expand to. It equals the request body limit. */
export const expandedMax = 3 * mebibyte

export class AliasBudget {
  readonly #perCharacter: number
  #left: number

  /** Aliases can expand to `characters`, and to `perCharacter` more for each character that is read. */
  constructor(characters: number, perCharacter: number) {
    this.#left = characters
    this.#perCharacter = perCharacter
  }

  /** Counts a text of `length` characters whose aliases expand to `expanded` more. Throws InputTooLargeError. */
  spend(source: string, length: number, expanded: number): void {
    this.#left += length * this.#perCharacter - expanded
    if (this.#left < 0)
      throw new InputTooLargeError(
        `${source}: the documents read so far contain excessive aliasing`,
        'Use fewer YAML aliases, or replace them with their values.',
      )
  }
}

export interface InputBudget {
  readonly memory: MemoryBudget
  readonly aliases: AliasBudget
}
