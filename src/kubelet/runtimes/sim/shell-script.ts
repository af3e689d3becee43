/** Splits a shell script into simple commands. It gives up at a pipe, a subshell, a command substitution, an escape or redirected input. */

/** The values of environment variables. A variable that is missing or undefined has an unknown value. */
export type Variables = ReadonlyMap<string, string | undefined>
/** A word without its quotes, or undefined if it depends on an unknown value. */
export type Word = string | undefined

export interface Statement {
  readonly words: readonly Word[]
  /** The operator between this command and the one before it. */
  readonly after: string
  readonly isBackground: boolean
  /** True if the command sends some of its output elsewhere. */
  readonly isRedirected: boolean
}

/** Matches a comment, an output redirection, an operator, a word, or a single character that is not supported. */
const tokens =
  /#.*|(?<redirection>[\d&]?>>?&? *[\w/.-]+)|(?<operator>&&|\|\||[;&\n])|(?<word>(?:'[^']*'|"[^"\\`]*"|[^\s;&|()<>'"\\`])+)|(?<other>\S)/g

/** Yields the commands in order. It ends with undefined if it cannot read the rest of the script. */
export function* statementsOf(script: string, variables: Variables): Iterable<Statement | undefined> {
  let words: Word[] = []
  let after = ';'
  let isRedirected = false
  for (const { groups: { redirection, operator, word, other } = {} } of `${script}\n`.matchAll(tokens)) {
    if (other !== undefined) return yield undefined
    if (word !== undefined) words.push(expanded(word, variables))
    if (redirection !== undefined) isRedirected = true
    if (operator === undefined || words.length === 0) continue
    yield { words, after, isBackground: operator === '&', isRedirected }
    words = []
    after = operator
    isRedirected = false
  }
}

function expanded(word: string, variables: Variables): Word {
  const parts = (word.match(/'[^']*'|"[^"]*"|[^'"]+/g) ?? []).map((part) => {
    if (part.startsWith("'")) return part.slice(1, -1)
    const text = part.replaceAll('"', '').replace(/\$\{(\w+)\}|\$(\w+)/g, (all, braced, bare) => variables.get(braced ?? bare) ?? all)
    return text.includes('$') ? undefined : text
  })
  return parts.includes(undefined) ? undefined : parts.join('')
}
