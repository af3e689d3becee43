/**
 * Finds the places where a text repeats a credential whose value is known.
 *
 * A password can equal a name, as "postgres" does, or a word that many messages have, as "password" does. Hiding all its occurrences would
 * destroy those messages, and the gaps would reveal the password. Such a word is hidden only where the text presents it as a value.
 */
import querystring from 'node:querystring'
import { groupBy } from '../../api/lists.js'
import { vocabulary } from './vocabulary.js'
import type { Span } from './spans.js'

/** The words that a cluster shows anyway. `Names` implements it. */
export interface PublicWords {
  /** Takes a word in lowercase. */
  has(word: string): boolean
  readonly ports: ReadonlySet<number>
}

/** Another program can write any word in the place of a value. The doctor's own sentences have only prose around the names. */
export type Author = 'program' | 'doctor'

const proseWord = /^(?:password|secret|token|key|user|default|system|error|failed|none)$/i
const switchValue = /^(?:true|false|)$/i
/** A shorter value occurs in unrelated text by chance. */
const lengthMin = 4
/** The start of a longer value identifies it, also where a log has cut it. */
const lengthMax = 256
/** A value of this length cannot be a part of another word by chance. */
const distinctiveLength = 8
const contextLength = 100

/** Matches the end of a text that announces a value: a label, the error of a parser, or a word such as "with". */
const announcement =
  /(?:(?:pass\w*|pwd?|\bpin|token|credentials?|\bauth|value|parsing|string|base 10|\b(?:with|using|got|tried|received))(?: is| was)?["']?(?: ?[:=] ?| )|(?:secret|key)["']?(?:=|: ?(?=\\?["'])))(?:\\?["'[(])?$/i
/** Matches the rest of an address, an image or a path after a name. */
const restOfName = /^(?:[./@-]\w|:[\w/])/

export class KnownCredentials {
  /** The values that are hidden wherever another program repeats them. */
  readonly distinct: ReadonlySet<string>
  readonly #values: ReadonlySet<string>
  readonly #names: PublicWords
  /** The values by their first two characters, longest first. One pattern for thousands of values is far slower. */
  readonly #byStart: ReadonlyMap<string, readonly string[]>

  /** Each of the `suspects` is hidden where a text presents it as a value, so the result does not show whether it is a credential. */
  constructor(values: readonly string[], names: PublicWords, suspects: readonly string[] = []) {
    this.#names = names
    this.#values = new Set(values.map((value) => value.trim().slice(0, lengthMax)).filter((value) => !switchValue.test(value)))
    this.distinct = new Set([...this.#values].flatMap((value) => (this.#isAmbiguous(value) ? [] : escapedForms(value))))
    const longestFirst = [...new Set([...this.distinct, ...this.#values, ...suspects])].sort((a, b) => b.length - a.length)
    this.#byStart = groupBy(longestFirst, (value) => value.slice(0, 2))
  }

  has(value: string): boolean {
    return this.#values.has(value.trim())
  }

  /** Returns the span of each word that is or contains a credential. */
  spansIn(text: string, author: Author): readonly Span[] {
    return this.#occurrencesIn(text).flatMap(({ value, index }): Span[] => {
      const end = index + value.length
      const before = text.slice(Math.max(0, index - contextLength), index)
      const after = text.slice(end, end + contextLength)
      const isProse = author === 'doctor' && vocabulary.has(value.toLowerCase())
      if (isProse || !this.distinct.has(value)) return isPresentedAsValue(value, before, after) ? [[index, end]] : []
      const start = /(?:\w[\w.-]*)?$/.exec(before.replace(/\\[nrt]$/, ' '))?.[0] ?? ''
      const rest = /^(?:[\w.-]*\w)?/.exec(after)?.[0] ?? ''
      return this.#isPartOfOtherWord(value, start, rest) ? [] : [[index - start.length, end + rest.length]]
    })
  }

  /** Returns the span of each word that has a credential in base64, in hexadecimal or with the escapes of a URL. */
  encodedSpansIn(text: string): readonly Span[] {
    return encodings.flatMap(([pattern, decode]) =>
      [...text.matchAll(pattern)]
        .filter(([word]) => decode(word).some((decoded) => this.#isIn(decoded)))
        .map(({ 0: word, index }): Span => [index, index + word.length]),
    )
  }

  #isIn(decoded: string): boolean {
    return this.has(decoded) || this.#occurrencesIn(decoded).some(({ value }) => value.length >= lengthMin)
  }

  #occurrencesIn(text: string): readonly { readonly value: string; readonly index: number }[] {
    const found = []
    for (let index = 0; index < text.length; index++) {
      const candidates = this.#byStart.get(text.slice(index, index + 2))
      const value = candidates?.find((each) => text.startsWith(each, index)) ?? this.#byStart.get(text.charAt(index))?.[0]
      if (value) found.push({ value, index })
    }
    return found
  }

  #isAmbiguous(value: string): boolean {
    return value.length < lengthMin || proseWord.test(value) || this.#names.has(value.toLowerCase()) || this.#names.ports.has(Number(value))
  }

  #isPartOfOtherWord(value: string, start: string, rest: string): boolean {
    if (start === '' && rest === '') return false
    const word = (start + value + rest).toLowerCase()
    const isPublic = vocabulary.has(word) || this.#names.has(word)
    return isPublic || (value.length < distinctiveLength && (/[a-z\d]$/i.test(start) || /^[a-z\d]/i.test(rest)))
  }
}

function isPresentedAsValue(value: string, before: string, after: string): boolean {
  // In "using password: YES" and "auth token expired", the word continues the sentence.
  if (/^\w/.test(after) || restOfName.test(after) || (proseWord.test(value) && /^[ :=]/.test(after))) return false
  return announcement.test(before) || before.endsWith(`${value}:`)
}

/** Returns a value as it is, in one line, and as JSON quotes it once or twice. Go, Python and PHP each escape more characters. */
function escapedForms(value: string): readonly string[] {
  const quoted = (text: string): string => JSON.stringify(text).slice(1, -1)
  const byCode = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  const json = quoted(value)
  const dialects = [json.replace(/[<>&]/g, byCode), json.replace(/[^ -~]/g, byCode), json.replaceAll('/', '\\/')]
  return [value, value.replace(/\s*\n\s*/g, ' '), json, quoted(json), ...dialects]
}

/** The encoded part of a word can start at any of its characters. */
const fromEachOffset = (encoding: BufferEncoding, offsets: readonly number[]) => (word: string) =>
  offsets.map((at) => Buffer.from(word.slice(at), encoding).toString())

const encodings: readonly (readonly [pattern: RegExp, decode: (word: string) => readonly string[]])[] = [
  [/[\w+/-]{4,}={0,2}/g, fromEachOffset('base64', [0, 1, 2, 3])],
  [/[\da-f]{8,}/gi, fromEachOffset('hex', [0, 1])],
  [/(?<![\w.~*!+%-])[\w.~*!-]*[%+][\w.~*!+%-]*/g, (word) => [querystring.unescape(word.replaceAll('+', ' ')), querystring.unescape(word)]],
]
