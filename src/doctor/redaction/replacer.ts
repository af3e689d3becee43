/** Replaces known strings in a text, also where a program has escaped them or the doctor has shortened them. */
import querystring from 'node:querystring'
import { groupBy } from '../../api/lists.js'
import { isPlain, partLengthMin } from '../allowlist/private-parts.js'

/** Stands for a hidden value until the text is complete. It is one character, so that shortening cannot split it. */
export const hiddenMark = '\uE000'

type Replacement = readonly [original: string, shown: string]
type IsNear = (original: string) => boolean
/** Decides whether to replace the text that was found, which is all or a part of `form`. */
type Counts = (found: string, form: string) => boolean

const ellipsis = ' ...'
const distinctiveLength = 8
/** Matches the last name or the tag of an image, and the algorithm of its digest. */
const beforeDigest = /(?:(?<![\w.-])[\w.-]+@)?\b(sha(?:256|512))(?=:[\da-f]{64})/g

export class Replacer {
  /** The replacements by their first characters, longest first. */
  readonly #byStart: ReadonlyMap<string, readonly Replacement[]>
  readonly #all: readonly Replacement[]
  /** The strings that each escaped form stands for. */
  readonly #originals = new Map<string, readonly string[]>()
  readonly #isPublic: (word: string) => boolean

  /** A string stays if it is only a part of a public word, such as the name of an object. */
  constructor(replacements: readonly Replacement[], isPublic: (word: string) => boolean) {
    this.#isPublic = isPublic
    const forms = new Map<string, string>()
    for (const [original, shown] of replacements)
      for (const form of new Set(formsOf(original.trim()))) {
        forms.set(form, shown)
        this.#originals.set(form, [...(this.#originals.get(form) ?? []), original])
      }
    this.#all = [...forms].sort(([a], [b]) => b.length - a.length)
    this.#byStart = groupBy(this.#all, ([original]) => original.slice(0, partLengthMin))
  }

  /** Plain words are replaced only if `isNear` accepts their string, because unrelated texts share such words by chance. */
  replace(text: string, isNear: IsNear = () => true): string {
    const counts: Counts = (found, form) => {
      if (!isPlain(found)) return true
      const isCut = found.length < form.length && !form.includes(' ')
      return !(isCut && this.#isPublic(found)) && (this.#originals.get(form) ?? []).some(isNear)
    }
    let result = ''
    for (let at = 0; at < text.length; ) {
      const [original, shown] = this.#endAt(text, at, counts) ?? this.#startAt(text, at, counts) ?? [text.charAt(at), text.charAt(at)]
      result += shown
      at += original.length
    }
    return result
  }

  /** Finds a string that starts here, and is whole or ends in an ellipsis. */
  #startAt(text: string, at: number, counts: Counts): Replacement | undefined {
    for (const [original, shown] of this.#byStart.get(text.slice(at, at + partLengthMin)) ?? []) {
      const length = commonLength(text, at, original)
      const isWhole = length === original.length
      // The string itself can continue with the space with which the ellipsis starts.
      const cut = isWhole ? length : [length, length - 1].find((each) => text.startsWith(ellipsis, at + each))
      if (cut && counts(original.slice(0, cut), original) && this.#standsAlone(text, at, at + cut))
        return [original.slice(0, cut), shown.slice(0, shareOf([original, shown], cut))]
    }
    return undefined
  }

  /** Finds the longest end of a string that follows an ellipsis. */
  #endAt(text: string, at: number, counts: Counts): Replacement | undefined {
    if (!text.endsWith(`${ellipsis} `, at)) return undefined
    const start = text.slice(at, at + partLengthMin)
    let longest: Replacement | undefined
    for (const [original, shown] of this.#all)
      for (let from = original.indexOf(start, original.length - (text.length - at)); from >= 0; from = original.indexOf(start, from + 1)) {
        const end = original.slice(from)
        if (
          end.length > (longest?.[0].length ?? 0) &&
          text.startsWith(end, at) &&
          counts(end, original) &&
          this.#standsAlone(text, at, at + end.length)
        )
          longest = [end, shown.slice(-shareOf([original, shown], end.length))]
      }
    return longest
  }

  #standsAlone(text: string, from: number, to: number): boolean {
    const found = text.slice(from, to)
    const before = /[\w.-]*$/.exec(text.slice(0, from).replace(/\\[nrt]$|%[\dA-F]{2}$/, ' '))?.[0] ?? ''
    const after = /^[\w.-]*\w/.exec(text.slice(to))?.[0] ?? ''
    if ((before || after) && !found.includes(' ') && this.#isPublic(before + found + after)) return false
    if (this.#introducesDigest(text, from, to)) return false
    if (found.length >= distinctiveLength && !isPlain(found)) return true
    const isJoined = (left: string, right: string): boolean => /[a-z\d][._-]?$/i.test(left) && /^[._-]?[a-z\d]/i.test(right)
    return !isJoined(before, found) && !isJoined(found, after)
  }

  /** The allowlist knows "web@sha256" as one word, so a value can make either half look private. */
  #introducesDigest(text: string, from: number, to: number): boolean {
    return [...text.matchAll(beforeDigest)].some(({ 0: word, 1: algorithm, index }) => {
      const isInside = from >= index && to <= index + word.length
      return isInside && (text.slice(from, to) === algorithm || this.#isPublic(word))
    })
  }
}

/** Returns how much of the replacement stands for `length` characters of the original. */
const shareOf = ([original, shown]: Replacement, length: number): number => Math.ceil((shown.length * length) / original.length)

function commonLength(text: string, at: number, original: string): number {
  let length = 0
  while (length < original.length && text[at + length] === original[length]) length++
  return length
}

/** Returns a string as it is, in one line, in the quotes of JSON and Go, and with and without the escapes of a URL. */
function formsOf(value: string): readonly string[] {
  const quoted = JSON.stringify(value).slice(1, -1)
  const encoded = new URLSearchParams({ '': value }).toString().slice(1)
  const oneLine = value.replace(/\s*\n\s*/g, ' ')
  return [value, oneLine, quoted, encoded, encoded.replaceAll('+', '%20'), querystring.unescape(value)]
}
