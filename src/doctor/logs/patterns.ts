/** The one matcher of known errors. A pattern matches whatever quotes, level and wrapping a logger has given the message. */
import { lazily } from '../../base/lazily.js'
import { levelOf } from './kinds.js'
import { withoutFraming } from './log-framing.js'

/** The named groups of a pattern. */
export type Values = Readonly<Record<string, string | undefined>>

export interface PatternMatch {
  /** The index of the first pattern that matches. */
  readonly at: number
  readonly values: Values
}

export interface Matcher {
  /** The line as the patterns see it first. */
  readonly line: string
  readonly match: (patterns: readonly RegExp[]) => PatternMatch | undefined
}

/** An apostrophe within a word opens no quotation. */
const quotation = /(?<!\w)["'`‘“]([^"'`‘’“”]{0,300})["'`’”](?!\w)/g

/** The other forms of a line. Each is tried only for the patterns that can tell it from the line itself. */
const forms = [
  { isNeededBy: /"/, of: (text: string) => unescaped(text).replace(/[“”]/g, '"').replace(quotation, '"$1"') },
  { isNeededBy: /(?<![a-z])'|'(?![a-z])/, of: (text: string) => unescaped(text).replace(quotation, "'$1'") },
  // A pattern for the start or end of a line has few words, such as "Usage:", which a routine message can also have.
  { isNeededBy: /(?<!\[)\^|(?<!\\)\$/, of: (text: string) => unescaped(levelOf(text) === 'info' ? text : withoutFraming(text)) },
] as const

const formsByPattern = new WeakMap<RegExp, readonly number[]>()

function formsNeededBy(pattern: RegExp): readonly number[] {
  const needed = formsByPattern.get(pattern) ?? forms.flatMap(({ isNeededBy }, at) => (isNeededBy.test(pattern.source) ? at : []))
  formsByPattern.set(pattern, needed)
  return needed
}

/** Restores the quotes that structured loggers escape, so that patterns need not allow for that. */
export const unescaped = (line: string): string => line.replace(/\\+(?=["'])/g, '').replace(/\\+u0022|&quot;|&#34;/g, '"')

/** `clean` removes the parts of a line that must not match, or must not end up in the values. */
export function matcherOf(text: string, clean = (form: string): string => form): Matcher {
  const original = unescaped(text)
  const line = clean(original)
  const cleaned = (form: string): string => (form === original ? line : clean(form))
  const others = forms.map(({ of }) => lazily(() => cleaned(of(text))))
  const execOthers = (pattern: RegExp): RegExpExecArray | undefined => {
    for (const form of formsNeededBy(pattern)) {
      const other = others[form]?.() ?? line
      const found = other !== line && pattern.exec(other)
      if (found) return found
    }
    return undefined
  }
  const match = (patterns: readonly RegExp[]): PatternMatch | undefined => {
    for (const [at, pattern] of patterns.entries()) {
      const found = pattern.exec(line) ?? execOthers(pattern)
      if (found) return { at, values: found.groups ?? {} }
    }
    return undefined
  }
  return { line, match }
}
