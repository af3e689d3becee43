/**
 * Parses a Corefile into server blocks, and expands imports of snippets and files. Each plugin interprets its own directives. Every error
 * names the file and the line.
 */
import { type ServerKey, serverKeys } from './address.js'
import { CorefileError, type Place } from './error.js'
import { type Environment, type Token, tokensOf } from './lexer.js'

/** A directive has a name, arguments and an optional block of nested directives. */
export interface Directive extends Place {
  readonly name: string
  readonly args: readonly string[]
  /** Undefined if the directive has no braces. */
  readonly block: readonly Directive[] | undefined
}

export interface ServerBlock extends Place {
  readonly keys: readonly ServerKey[]
  readonly directives: readonly Directive[]
}

export interface CorefileOptions {
  readonly file: string
  readonly text: string
  readonly environment: Environment
  /** The value of -dns.port. */
  readonly port: number
  /** Returns the name and contents of each file that matches an import pattern. */
  readFiles(pattern: string, from: string): readonly { readonly file: string; readonly text: string }[]
}

/** Stops a snippet or file that imports itself. */
const importsMax = 500
const rowsPerImport = 1_000_000
/** Each import can add as many tokens as the file has. */
const tokensMax = 1_000_000
/** Blocks are parsed recursively. No plugin nests more than a few. */
const depthMax = 100

export function parseCorefile(options: CorefileOptions): ServerBlock[] {
  const tokens = tokensOf(options.text, options.file, options.environment)
  return new Parser(tokens, options).blocks()
}

class Parser {
  #tokens: Token[]
  #at = 0
  readonly #options: CorefileOptions
  readonly #snippets = new Map<string, Token[]>()
  #imported = 0
  #importedTokens = 0

  constructor(tokens: Token[], options: CorefileOptions) {
    this.#tokens = tokens
    this.#options = options
  }

  blocks(): ServerBlock[] {
    const blocks: ServerBlock[] = []
    while (this.#at < this.#tokens.length) {
      const block = this.#block()
      if (block) blocks.push(block)
    }
    return blocks
  }

  /** Returns undefined after a snippet definition or an import. */
  #block(): ServerBlock | undefined {
    const first = this.#tokens[this.#at] as Token
    if (isWord(first, 'import')) {
      this.#import()
      return undefined
    }
    const names: Token[] = []
    let row = first.row
    while (this.#at < this.#tokens.length) {
      const token = this.#tokens[this.#at] as Token
      if (isOpen(token)) break
      // Without braces the first line is the keys and the rest of the file is the block.
      if (token.row !== row && !names.at(-1)?.text.endsWith(',')) break
      if (isClose(token)) throw new CorefileError(token, "unexpected '}'")
      names.push(token)
      row = token.row
      this.#at++
    }
    if (names.length === 0) throw new CorefileError(first, "expected a server block address before '{'")
    const [name] = names
    const isSnippet = names.length === 1 && /^\(.+\)$/.test(name?.text ?? '')
    const braced = isOpen(this.#tokens[this.#at])
    if (isSnippet) {
      if (!braced) throw new CorefileError(first, `expected '{' after the snippet name ${first.text}`)
      this.#snippets.set(first.text.slice(1, -1), this.#skipBlock())
      return undefined
    }
    if (braced) this.#at++
    const directives = this.#directives(braced, first, 0)
    return { file: first.file, line: first.line, keys: this.#keys(names), directives }
  }

  #keys(names: readonly Token[]): ServerKey[] {
    return names.flatMap((token) => {
      try {
        return token.text
          .split(',')
          .filter((text) => text !== '')
          .flatMap((text) => serverKeys(text, this.#options.port))
      } catch (error) {
        throw new CorefileError(token, (error as Error).message)
      }
    })
  }

  /** Consumes the block at the current position, and returns the tokens between its braces. */
  #skipBlock(): Token[] {
    const open = this.#tokens[this.#at] as Token
    const from = ++this.#at
    for (let depth = 1; this.#at < this.#tokens.length; this.#at++) {
      const token = this.#tokens[this.#at] as Token
      if (isOpen(token)) depth++
      else if (isClose(token) && --depth === 0) return this.#tokens.slice(from, this.#at++)
    }
    throw new CorefileError(open, "Unexpected EOF: '{' has no matching '}'")
  }

  #directives(braced: boolean, open: Place, depth: number): Directive[] {
    if (depth > depthMax) throw new CorefileError(open, `blocks are nested more than ${depthMax} levels deep`)
    const directives: Directive[] = []
    while (this.#at < this.#tokens.length) {
      const token = this.#tokens[this.#at] as Token
      if (isClose(token)) {
        if (!braced) throw new CorefileError(token, "unexpected '}'")
        this.#at++
        return directives
      }
      if (isOpen(token)) throw new CorefileError(token, "unexpected '{' on a line of its own")
      if (isWord(token, 'import')) {
        this.#import()
        continue
      }
      directives.push(this.#directive(token, depth))
    }
    if (braced) throw new CorefileError(open, "Unexpected EOF: '{' has no matching '}'")
    return directives
  }

  #directive(name: Token, depth: number): Directive {
    const args: string[] = []
    this.#at++
    while (this.#at < this.#tokens.length) {
      const token = this.#tokens[this.#at] as Token
      if (token.row !== name.row || isClose(token)) break
      this.#at++
      if (isOpen(token)) return { name: name.text, file: name.file, line: name.line, args, block: this.#directives(true, token, depth + 1) }
      args.push(token.text)
    }
    return { name: name.text, file: name.file, line: name.line, args, block: undefined }
  }

  /** Replaces an import directive with the tokens of its snippet or files. */
  #import(): void {
    const word = this.#tokens[this.#at] as Token
    const line: Token[] = []
    while (this.#at + 1 + line.length < this.#tokens.length) {
      const token = this.#tokens[this.#at + 1 + line.length] as Token
      if (token.row !== word.row || isClose(token)) break
      line.push(token)
    }
    const [name] = line
    if (!name || line.length > 1) throw new CorefileError(word, "Wrong argument count or unexpected line ending after 'import'")
    if (this.#imported >= importsMax) throw new CorefileError(word, `too many imports; does ${name.text} import itself?`)
    const imported = this.#tokensOfImport(name)
    this.#importedTokens += imported.length
    if (this.#importedTokens > tokensMax)
      throw new CorefileError(word, `imports add more than ${tokensMax} words; does ${name.text} import itself?`)
    // An import of nothing does not count toward the limits, so it must not copy the tokens.
    if (imported.length === 0) this.#at += 2
    else [this.#tokens, this.#at] = [imported.concat(this.#tokens.slice(this.#at + 2)), 0]
  }

  #tokensOfImport(name: Token): Token[] {
    const snippet = this.#snippets.get(name.text)
    if (snippet) return this.#onRowsOfItsOwn(snippet)
    const files = this.#options.readFiles(name.text, name.file)
    if (files.length === 0 && !/[*?[]/.test(name.text)) throw new CorefileError(name, `File to import not found: ${name.text}`)
    return files.flatMap(({ file, text }) => this.#onRowsOfItsOwn(tokensOf(text, file, this.#options.environment)))
  }

  /** Two uses of one snippet must not run together into one line. */
  #onRowsOfItsOwn(tokens: readonly Token[]): Token[] {
    const base = ++this.#imported * rowsPerImport
    return tokens.map((token) => ({ ...token, row: base + (token.row % rowsPerImport) }))
  }
}

function isWord(token: Token, text: string): boolean {
  return !token.quoted && token.text === text
}

function isOpen(token: Token | undefined): boolean {
  return token !== undefined && isWord(token, '{')
}

function isClose(token: Token): boolean {
  return isWord(token, '}')
}
