/** Finds the tokens of unknown vendors. The IDs of Kubernetes, container runtimes and etcd have only one case, and most tokens mix both. */
import { looksRandom } from './randomness.js'
import { groupSpans, type Span } from './spans.js'

/** A checksum and the ID of a request are public. */
const afterPublicLabel = String.raw`(?:id|sha\d{1,3}|checksum)\\?"?[:=] ?\\?"?`
const start = String.raw`(?:(?<![\w+/%\\-]|${afterPublicLabel})|(?<=\\[nrt]))(?!sha\d{1,3}-)`

const words: readonly RegExp[] = [
  // Base64, but not the path of a URL.
  String.raw`${start}(?<!\.)(?!(?<=:)/)([a-z\d+/]{32,}={0,2})`,
  // The variant of base64 for URLs, also as a segment of a path.
  String.raw`(?:${start}|(?<=/))([\w-]{24,}={0,2})`,
].map((word) => new RegExp(word, 'dgi'))

/** Each case has about two fifths of the characters of a token. */
const caseShareMin = 0.2
/** A name that joins short words, acronyms and numbers can look random, but has no part of this length. */
const longPart = /[A-Za-z\d]{12,}/g

function isToken(word: string): boolean {
  const isCommon = (letters: RegExp): boolean => (word.match(letters) ?? []).length >= caseShareMin * word.length
  return isCommon(/[A-Z]/g) && isCommon(/[a-z]/g) && (word.match(longPart) ?? []).some(looksRandom)
}

/** Returns the span of each long word that mixes both cases at random. */
export const inRandomWords = (text: string): readonly Span[] => groupSpans(text, words, isToken)
