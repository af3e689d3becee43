/** Hides the credentials that their format or position gives away. Most come from Secrets, whose values the doctor does not know. */
import querystring from 'node:querystring'
import { escapeRegExp } from '../../base/reg-exp.js'
import { placeholder } from './redact.js'
import { inConnectionStrings } from './connection-strings.js'
import { inPositions } from './positions.js'
import { inRandomWords } from './random-words.js'
import { hiddenText, groupSpans, replaceSpans, type Span } from './spans.js'
import { inTokenFormats } from './token-formats.js'

/** Matches a Secret's namespace and name after its label, and the type of Go. Both look like a field with a credential. */
export const secretReference =
  /(\bv1\.Secret: |(?<![\w-])[Ss]ecret(?:=|"?: ?)\\?"?[a-z][a-z\d-]{0,62}\/[a-z][a-z\d.-]{0,252}(?![^\s"\\,]))/dg

/** Returns the span of each credential, by its format or its position. The spans can overlap. */
export function credentialSpans(text: string): readonly Span[] {
  const referenceEnds = new Set(groupSpans(text, [secretReference]).map(([, to]) => to))
  return [inConnectionStrings, inPositions, inTokenFormats, inRandomWords]
    .flatMap((find) => find(text))
    .filter(([from, to]) => !referenceEnds.has(to) && isCredential(text.slice(from, to)))
    .map((span) => withClosingBracket(text, span))
}

/** A switch, a reference to a variable and a path have no placeholder. */
const isCredential = (word: string): boolean => placeholder(word) !== word

/** A text can be redacted twice, and a pattern can take the end of "(hidden)" for punctuation. */
function withClosingBracket(text: string, [from, to]: Span): Span {
  return [from, text.startsWith(hiddenText, from) ? Math.max(to, from + hiddenText.length) : to]
}

/** A parser splits a password at these characters. */
const delimiters = /[#/@:?&;=\s]+/
const fragmentMin = 4
/** A longer fragment is a key or a document, which is recognized wherever it is. A pattern for it could be too large to compile. */
const fragmentMax = 512

/** Returns the other places of a password and of its fragments. A plain word counts only in quotes, because any sentence may have it. */
function repetitions(text: string, password: string): readonly Span[] {
  const wholes = [password, querystring.unescape(password)]
  const fragments = new Set([...wholes, ...wholes.flatMap((each) => each.split(delimiters))])
  return [...fragments].flatMap((fragment) => {
    if (fragment.length < fragmentMin || fragment.length > fragmentMax) return []
    const escaped = escapeRegExp(fragment)
    const pattern = /^[a-z]+$/i.test(fragment) ? `(?<=["':@])${escaped}(?=\\\\*["'@])` : `(?<![a-z\\d])${escaped}(?![a-z\\d])`
    return [...text.matchAll(new RegExp(pattern, 'g'))].map(({ index }): Span => [index, index + fragment.length])
  })
}

/** Limits the search for repetitions in a line that holds a whole document. */
const passwordsMax = 20

/** Replaces each credential, and each fragment of it that the same text repeats. */
export function hideCredentials(text: string, hide: (credential: string) => string): string {
  const found = credentialSpans(text)
  const passwords = [...new Set(found.map((span) => text.slice(...span)))].slice(0, passwordsMax)
  return replaceSpans(text, [...found, ...passwords.flatMap((password) => repetitions(text, password))], hide)
}
