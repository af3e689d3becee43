import { closeSync, fstatSync, openSync, readFileSync, readSync, statSync } from 'node:fs'
import { rotatedLogPath } from '../../base/node/process-log.js'

/** The first bytes of a log contain a timestamp, so they identify its contents even after it has been truncated and has grown again. */
const headBytes = 256

/** Reads the whole lines that a log file has gained since the last read, also across a rotation that copies and truncates it. */
export class LogReader {
  readonly #path: string
  readonly #file: number
  readonly #plain: (line: string) => string
  #at = 0
  /** Text is held as Latin-1 until a line is complete, because two reads can split a character. */
  #head = ''
  #rest = ''

  constructor(path: string, plain: (line: string) => string) {
    this.#path = path
    this.#file = openSync(path, 'r')
    this.#plain = plain
  }

  /** Returns whether `path` names the file that this reader has open. */
  isFile(path: string): boolean {
    const stats = statSync(path, { throwIfNoEntry: false })
    return stats === undefined || (path === this.#path && stats.ino === fstatSync(this.#file).ino)
  }

  read(): string[] {
    let text = this.#rest
    if (this.#readAt(0, this.#head.length) !== this.#head) {
      text += this.#rotatedRest()
      this.#at = 0
      this.#head = ''
    }
    const added = this.#readAt(this.#at, fstatSync(this.#file).size - this.#at)
    this.#at += added.length
    this.#head += added.slice(0, headBytes - this.#head.length)
    const lines = (text + added).split('\n')
    this.#rest = lines.pop() as string
    return lines.map((line) => `${this.#plain(Buffer.from(line, 'latin1').toString('utf8'))}\n`)
  }

  close(): void {
    closeSync(this.#file)
  }

  #readAt(position: number, length: number): string {
    const bytes = Buffer.alloc(Math.max(0, length))
    return bytes.toString('latin1', 0, readSync(this.#file, bytes, 0, bytes.length, position))
  }

  /** Returns the text that was written between the last read and the rotation. */
  #rotatedRest(): string {
    try {
      const rotated = readFileSync(rotatedLogPath(this.#path), 'latin1')
      return rotated.startsWith(this.#head) ? rotated.slice(this.#at) : ''
    } catch {
      // The log was truncated without a copy.
      return ''
    }
  }
}
