/** Writes log lines to a destination that can fail, such as a full disk. */
import { writeSync } from 'node:fs'

const newline = 10

/** Appends lines to files. After a write that stopped in the middle of a line, the next text starts on a line of its own. */
export class LineAppender {
  #isTorn = false

  /** Returns the number of bytes written. Throws if the file did not take all of them. */
  append(file: number, text: string): number {
    const bytes = Buffer.from(this.#isTorn ? `\n${text}` : text)
    let written = 0
    try {
      while (written < bytes.length) written += writeSync(file, bytes, written)
    } catch (error) {
      if (written > 0) this.#isTorn = bytes[written - 1] !== newline
      throw error
    }
    this.#isTorn = false
    return written
  }
}

/** Writes text to a log and returns false if the text was dropped. Never throws. */
export type LossyWrite = (text: string) => boolean

/** Drops the lines that `append` throws on. Before the next line that it can write, it writes the `notice` of how many were dropped. */
export function lossyWriter(append: (text: string) => void, notice: (dropped: number) => string): LossyWrite {
  let dropped = 0
  return (text) => {
    try {
      if (dropped > 0) append(notice(dropped))
      dropped = 0
      append(text)
      return true
    } catch {
      dropped += text.split('\n').length - 1
      return false
    }
  }
}

/** Returns the sentence that reports dropped lines in a log. */
export function droppedLinesMessage(dropped: number): string {
  return `Dropped ${dropped} log ${dropped === 1 ? 'line' : 'lines'} because the log could not be written`
}
