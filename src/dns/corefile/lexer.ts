/** Splits a Corefile into tokens at whitespace. It supports quotes, # comments and {$NAME} environment variables. */
import { CorefileError } from './error.js'

export interface Token {
  readonly text: string
  readonly file: string
  readonly line: number
  /** Tokens of one line share a row. Unlike `line`, it is distinct for each import. */
  readonly row: number
  /** A quoted brace does not open or close a block. */
  readonly quoted: boolean
}

export type Environment = (name: string) => string | undefined

/** Throws CorefileError for an unterminated quote. */
export function tokensOf(text: string, file: string, environment: Environment): Token[] {
  const tokens: Token[] = []
  let line = 1
  let at = 0
  const push = (raw: string, startLine: number, quoted: boolean) =>
    tokens.push({ text: substitute(raw, environment), file, line: startLine, row: startLine, quoted })
  while (at < text.length) {
    const char = text[at] as string
    if (char === '\n') line++
    if (/\s/.test(char) || char === '\uFEFF') at++
    else if (char === '#') at = endOfLine(text, at)
    else if (char === '"') {
      const startLine = line
      let word = ''
      at++
      while (at < text.length && text[at] !== '"') {
        if (text[at] === '\n') line++
        // Only a quote can be escaped. Other backslashes are literal, because regular expressions need them.
        if (text[at] === '\\' && text[at + 1] === '"') at++
        word += text[at] as string
        at++
      }
      if (at >= text.length)
        throw new CorefileError(
          { file, line: startLine },
          `missing closing quote for the string that starts with ${JSON.stringify(word.slice(0, 20))}`,
        )
      at++
      push(word, startLine, true)
    } else {
      const from = at
      while (at < text.length && !/\s/.test(text[at] as string)) at++
      push(text.slice(from, at), line, false)
    }
  }
  return tokens
}

function endOfLine(text: string, at: number): number {
  const end = text.indexOf('\n', at)
  return end < 0 ? text.length : end
}

/** Expands {$NAME} and {%NAME%}. An unset variable expands to an empty string. */
function substitute(text: string, environment: Environment): string {
  if (!text.includes('{')) return text
  return text.replace(/\{\$([^{}\s]+)\}|\{%([^{}%\s]+)%\}/g, (_, unix: string | undefined, windows: string | undefined) => {
    return environment((unix ?? windows) as string) ?? ''
  })
}
