/** A place in a YAML text, and what the reader asks of it everywhere: spaces, comments, lines, signs. Each step goes forward only. */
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

/** Signs that mean something within brackets wherever they stand. */
export function isFlowSign(code: number): boolean {
  return (
    code === sign.comma || code === sign.openBracket || code === sign.closeBracket || code === sign.openBrace || code === sign.closeBrace
  )
}

export class Cursor {
  at = 0
  /** Where the line of `at` begins: a column is the way from there. */
  lineStart = 0
  #counted = 0
  #line = 1

  constructor(readonly text: string) {}

  /** NaN at the end. */
  get code(): number {
    return this.text.charCodeAt(this.at)
  }

  get column(): number {
    return this.at - this.lineStart
  }

  /** Whether a blank, a line's end or the text's end is there. */
  isGap(at: number): boolean {
    const code = this.text.charCodeAt(at)
    return isBlank(code) || code === sign.newline || Number.isNaN(code)
  }

  /** A sign that means something only before a gap: "- ", "? ", ": ". */
  isSign(code: number): boolean {
    return this.code === code && this.isGap(this.at + 1)
  }

  /** The end of the text, or a line that ends its document. */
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

  /** To the next word or sign, over lines and comments. Tabs are no indentation: only within brackets may they begin a line. */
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
        throw this.fault('found character that cannot start any token')
    }
  }

  newLine(): void {
    this.lineStart = ++this.at
  }

  /** Behind the text `raw`, which may have several lines. */
  moveTo(at: number, raw: string): void {
    const newline = raw.lastIndexOf('\n')
    // One closing quote stands behind it.
    if (newline >= 0) this.lineStart = at - raw.length + newline
    this.at = at
  }

  lineEnd(from = this.at): number {
    const end = this.text.indexOf('\n', from)
    return end < 0 ? this.text.length : end
  }

  /** Never with a word of the text: it may be a key. */
  fault(problem: string): SyntaxError {
    return new SyntaxError(`yaml: line ${this.line()}: ${problem}`)
  }

  /** Counted from one. Only lines since the last call are looked at. */
  line(): number {
    for (let at = this.lineEnd(this.#counted); at < this.at; at = this.lineEnd(this.#counted)) {
      this.#counted = at + 1
      this.#line++
    }
    return this.#line
  }
}
