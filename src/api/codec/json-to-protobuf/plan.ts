/**
 * An encoding plan consists of fixed bytes with variable values between them. Objects with the same fields and booleans, such as the pods
 * of one template, share a plan.
 */
import { ProtoWriter } from '../../../base/protowire.js'
import type { JsonOffsets } from './json-offsets.js'

/** Writes the value recorded in `slot`. */
export type Write = (writer: ProtoWriter, offsets: JsonOffsets, slot: number) => void

/** Markers for the start and end of a message. Real slots are positive. */
const [opens, closes] = [0, -1]

/** Each step stores its offset in the fixed bytes, its slot, and the previous size of the message's length prefix. */
const stepNumbers = 3

export class Plan {
  /** The bytes that are the same for every object. */
  readonly fixed = new ProtoWriter()
  #bytes: Uint8Array = new Uint8Array(0)
  #steps = new Int32Array(stepNumbers * 256)
  #writes: (Write | undefined)[] = []
  #count = 0

  /** Discards the previous plan, even an unfinished one. */
  begin(): void {
    this.fixed.take()
    this.#count = 0
  }

  /** Starts a nested message, which `close` ends. */
  open(): void {
    this.#step(opens)
  }

  close(): void {
    this.#step(closes)
  }

  value(slot: number, write: Write): void {
    this.#step(slot, write)
  }

  #step(slot: number, write?: Write): void {
    const at = this.#count * stepNumbers
    if (at === this.#steps.length) {
      const grown = new Int32Array(at * 2)
      grown.set(this.#steps)
      this.#steps = grown
    }
    this.#steps[at] = this.fixed.length
    this.#steps[at + 1] = slot
    this.#steps[at + 2] = 1
    this.#writes[this.#count++] = write
  }

  finish(): void {
    this.#bytes = this.fixed.take()
  }

  write(writer: ProtoWriter, offsets: JsonOffsets): void {
    const bytes = this.#bytes
    const steps = this.#steps
    const open: number[] = []
    let from = 0
    for (let i = 0, at = 0; i < this.#count; i++, at += stepNumbers) {
      const end = steps[at] as number
      if (end > from) writer.part(bytes, from, end)
      from = end
      const slot = steps[at + 1] as number
      if (slot > 0) (this.#writes[i] as Write)(writer, offsets, slot)
      else if (slot === opens) open.push(at + 2, writer.begin(steps[at + 2] as number))
      else {
        const start = open.pop() as number
        const room = open.pop() as number
        steps[room] = writer.end(start, steps[room] as number)
      }
    }
    writer.part(bytes, from, bytes.length)
  }
}
