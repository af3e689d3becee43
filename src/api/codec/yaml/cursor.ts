/** A position in YAML text, with helpers that scan forward over spaces, comments, lines and indicators. */
import type { MemoryBudget } from '../../../base/input-budget.js'

export const sign = {
  tab: 0x09,
  newline: 0x0a,
  space: 0x20,
  exclamation: 0x21,
  quote: 0x22,
  hash: 0x23,
  percent: 0x25,
  ampersand: 0x26,
  apostrophe: 0x27,
  asterisk: 0x2a,
  comma: 0x2c,
  dash: 0x2d,
  colon: 0x3a,
  greater: 0x3e,
  question: 0x3f,
  openBracket: 0x5b,
  closeBracket: 0x5d,
  openBrace: 0x7b,
  bar: 0x7c,
  closeBrace: 0x7d,
} as const

export const isBlank = (code: number) => code === sign.space || code === sign.tab

/** Returns whether the character is a flow indicator. */
export function isFlowSign(code: number): boolean {
  return (
    code === sign.comma || code === sign.openBracket || code === sign.closeBracket || code === sign.openBrace || code === sign.closeBrace
  )
}

/** The memory for one small value, or for one line of a string. */
const entryBytes = 80

export class Cursor {
  at = 0
  /** The offset at which the current line starts. */
  lineStart = 0
  #counted = 0
  #line = 1

  constructor(
    readonly text: string,
    readonly memory?: MemoryBudget,
  ) {}

  /** Reserves memory for another entry of a collection that has `count`. V8 copies a collection to enlarge it, at `bytesEach`. */
  reserveEntry(count: number, bytesEach = 16): void {
    this.memory?.reserve(count % 1024 === 1023 ? count * bytesEach : entryBytes)
  }

  /** Reserves memory for splitting a string at every `separator` and joining it again. */
  reserveParts(raw: string, separator: string): void {
    if (!this.memory) return
    let parts = 0
    for (let at = raw.indexOf(separator); at >= 0; at = raw.indexOf(separator, at + 1)) parts++
    if (parts > 0) this.memory.reserve(raw.length + parts * entryBytes)
  }

  /** The current character code, or NaN at the end. */
  get code(): number {
    return this.text.charCodeAt(this.at)
  }

  get column(): number {
    return this.at - this.lineStart
  }

  /** Returns whether `at` is a blank, a line break or the end of the text. */
  isGap(at: number): boolean {
    const code = this.text.charCodeAt(at)
    return isBlank(code) || code === sign.newline || Number.isNaN(code)
  }

  /** Matches an indicator that must be followed by whitespace, such as "- ", "? " or ": ". */
  isSign(code: number): boolean {
    return this.code === code && this.isGap(this.at + 1)
  }

  /** Returns whether the cursor is at the end of the text or at a document marker. */
  isEnd(): boolean {
    if (this.at >= this.text.length) return true
    return this.at === this.lineStart && (this.isMarker('---') || this.isMarker('...'))
  }

  isMarker(marker: string): boolean {
    return this.text.startsWith(marker, this.at) && this.isGap(this.at + marker.length)
  }

  skipBlanks(): void {
    while (isBlank(this.code)) this.at++
  }

  /** Skips whitespace and comments. A line may start with a tab only inside a flow collection. */
  skip(isFlow = false): void {
    for (;;) {
      this.skipBlanks()
      if (this.code === sign.hash) this.at = this.lineEnd()
      if (this.code !== sign.newline) return
      this.newLine()
      if (isFlow) continue
      let first = this.code as number
      while (first === sign.space) first = this.text.charCodeAt(++this.at)
      if (first !== sign.tab) continue
      // A blank line or a comment has no indentation that a tab could make ambiguous.
      this.skipBlanks()
      if (this.text.charCodeAt(this.at) !== sign.hash && !this.isGap(this.at))
        throw this.syntaxError('found character that cannot start any token')
    }
  }

  newLine(): void {
    this.lineStart = ++this.at
  }

  /** Moves past the quoted string `raw`, which may span several lines. */
  moveTo(at: number, raw: string): void {
    const newline = raw.lastIndexOf('\n')
    // `at` includes the closing quote.
    if (newline >= 0) this.lineStart = at - raw.length + newline
    this.at = at
  }

  lineEnd(from = this.at): number {
    const end = this.text.indexOf('\n', from)
    return end < 0 ? this.text.length : end
  }

  /** The error does not quote the input, which may contain a private key. */
  syntaxError(problem: string): SyntaxError {
    return new SyntaxError(`yaml: line ${this.line()}: ${problem}`)
  }

  /** Returns the 1-based line number. It scans only the lines since the previous call. */
  line(): number {
    for (let at = this.lineEnd(this.#counted); at < this.at; at = this.lineEnd(this.#counted)) {
      this.#counted = at + 1
      this.#line++
    }
    return this.#line
  }
}
