/** Reproduces the syntax errors of Go's encoding/json, which API clients expect. Use it only after JSON.parse has failed. */

const invalidCharacter = (text: string, at: number, where: string) => {
  const char = text.codePointAt(at)
  if (char === undefined) return 'unexpected end of JSON input'
  const shown = char === 0x27 ? "'\\''" : char === 0x22 ? `'"'` : `'${JSON.stringify(String.fromCodePoint(char)).slice(1, -1)}'`
  return `invalid character ${shown} ${where}`
}

const escapes = '"\\/bfnrtu'
const words: Readonly<Record<string, string>> = { t: 'true', f: 'false', n: 'null' }

class Scanner {
  readonly #text: string
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  /** Returns the first syntax error, if any. */
  run(): string | undefined {
    // A stack of open brackets avoids recursion on deeply nested input.
    const open: string[] = []
    for (;;) {
      const wrong = this.#value(open)
      if (wrong !== undefined) return wrong
      const after = this.#afterValue(open)
      if (after !== 'more') return after === 'end' ? undefined : after
    }
  }

  #skip(): string {
    while (' \t\r\n'.includes(this.#text.charAt(this.#at)) && this.#at < this.#text.length) this.#at++
    return this.#text.charAt(this.#at)
  }

  #error(where: string): string {
    return invalidCharacter(this.#text, this.#at, where)
  }

  /** Reads a scalar or an empty object or list, or enters one that holds something. */
  #value(open: string[]): string | undefined {
    for (;;) {
      const char = this.#skip()
      if (char === '[' || char === '{') {
        this.#at++
        const isEmpty = this.#skip() === (char === '[' ? ']' : '}')
        if (isEmpty) {
          this.#at++
          return undefined
        }
        open.push(char)
        const wrong = char === '{' ? this.#name('looking for beginning of object key string') : undefined
        if (wrong !== undefined) return wrong
        continue
      }
      if (char === '"') return this.#string()
      const word = words[char]
      if (word) return this.#word(word)
      return /[-0-9]/.test(char) ? this.#number() : this.#error('looking for beginning of value')
    }
  }

  #afterValue(open: string[]): string {
    for (;;) {
      const char = this.#skip()
      const within = open.at(-1)
      if (within === undefined) return char === '' ? 'end' : this.#error('after top-level value')
      if (char !== ',' && char !== (within === '{' ? '}' : ']'))
        return this.#error(within === '{' ? 'after object key:value pair' : 'after array element')
      this.#at++
      if (char === ',') return (within === '{' ? this.#name('looking for beginning of object key string') : undefined) ?? 'more'
      open.pop()
    }
  }

  #name(where: string): string | undefined {
    if (this.#skip() !== '"') return this.#error(where)
    const wrong = this.#string()
    if (wrong !== undefined) return wrong
    if (this.#skip() !== ':') return this.#error('after object key')
    this.#at++
    return undefined
  }

  #string(): string | undefined {
    for (this.#at++; ; this.#at++) {
      const char = this.#text.charAt(this.#at)
      if (char === '"') {
        this.#at++
        return undefined
      }
      if (char < ' ') return this.#error('in string literal')
      if (char !== '\\') continue
      const escape = this.#text.charAt(++this.#at)
      if (escape === '' || !escapes.includes(escape)) return this.#error('in string escape code')
      if (escape !== 'u') continue
      for (let i = 0; i < 4; i++)
        if (!/[0-9a-fA-F]/.test(this.#text.charAt(++this.#at))) return this.#error('in \\u hexadecimal character escape')
    }
  }

  #word(word: string): string | undefined {
    for (const wanted of word) {
      if (this.#text.charAt(this.#at) !== wanted) return this.#error(`in literal ${word} (expecting '${wanted}')`)
      this.#at++
    }
    return undefined
  }

  #number(): string | undefined {
    const digits = (where: string) => {
      if (!/\d/.test(this.#text.charAt(this.#at))) return this.#error(where)
      while (/\d/.test(this.#text.charAt(this.#at))) this.#at++
      return undefined
    }
    if (this.#text.charAt(this.#at) === '-') this.#at++
    let wrong: string | undefined
    if (this.#text.charAt(this.#at) === '0') this.#at++
    else wrong = digits('in numeric literal')
    if (wrong === undefined && this.#text.charAt(this.#at) === '.') {
      this.#at++
      wrong = digits('after decimal point in numeric literal')
    }
    if (wrong === undefined && /[eE]/.test(this.#text.charAt(this.#at))) {
      this.#at++
      if (/[-+]/.test(this.#text.charAt(this.#at))) this.#at++
      wrong = digits('in exponent of numeric literal')
    }
    return wrong
  }
}

/** Returns Go's syntax error message, or undefined if the text is valid JSON. */
export function jsonSyntaxError(text: string): string | undefined {
  return new Scanner(text).run()
}

/** Returns the type name for an unmarshal error, such as "array" or "string". */
export function jsonTypeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array'
  if (value === null) return 'null'
  return typeof value === 'boolean' ? 'bool' : typeof value === 'bigint' ? 'number' : typeof value
}
