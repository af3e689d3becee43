/** Finds the words that have the form of a password or a key. Names have such forms too, so the caller must know which names exist. */
import { looksRandom } from './randomness.js'
import { groupSpans, type Span } from './spans.js'
import { defaultPasswords, shellWords, vocabulary } from './vocabulary.js'

/** Go writes "&", "<" and ">" in JSON by their codes. */
const escapedSymbol = /\\u00(?:26|3c|3e)/g
const wordCharacter = String.raw`(?:${escapedSymbol.source}|[^\s"'\x60‘’“”()[\]{}<>,;=:/\\|])`
/** Matches a word of at least 8 characters, without a final period or the host after "@". */
const word = new RegExp(String.raw`(?<!${wordCharacter})(${wordCharacter}{8,256}?)(?:@[\w-]+\.[\w.-]+|\.*)(?!${wordCharacter})`, 'dg')
/** Matches a hexadecimal key or a UUID that no label or path marks as an ID. */
const key =
  /(?<![\w.-]|\/(?![\w-]+@)|(?:id|sha\d+|sum|commit|digest|revision|sandbox|container|task)\W{1,5})([\da-f]{24,}|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})(?![\w-])/dgi

/** Matches a host, a file or a class, a version, a generated name, an image before its digest, and a part of a URL. */
const publicWord = /\.[A-Za-z]|[a-z]Exception|^v?\d+\.\d|^[a-z\d]+(?:-[a-z\d]+){2,}$|@sha\d+$|%[\dA-F]{2}/
/** Matches a hexadecimal number, a time, a quantity, an error code, an API version and the suffix of a pod's name. */
const publicPart =
  /^(?:(?:0x)?[\da-f]+|[\dTZ.]+|(?:[\d.]+(?:[mnµu]?s|[dhm]))+|[\d.]+[A-Za-z]+|[A-Z]+\d+|v\d+(?:alpha|beta)\d+|[b-df-hj-np-tv-z\d]{5})$/
/** People add digits and symbols to a word to make it a password. */
const decorated = /[a-z]\d|\d[a-z]|[a-z\d][!#$%*+^~]+[a-z\d]/i
const letterRun = /[A-Z]?[a-z]{3,}|[A-Z]{3,}(?![a-z])/g

const isKnown = (run: string): boolean => vocabulary.has(run) || shellWords.has(run) || defaultPasswords.includes(run)
const unknownWordsIn = (text: string): number => (text.match(letterRun) ?? []).filter((run) => !isKnown(run.toLowerCase())).length

function isDecoratedWord(part: string): boolean {
  if (!decorated.test(part) || publicPart.test(part) || isKnown(part.toLowerCase())) return false
  const [, stem = ''] = /^([a-z]+)\W?\d{3}/i.exec(part) ?? []
  return looksRandom(part.replace(/\W/g, '')) || unknownWordsIn(part) > 0 || defaultPasswords.includes(stem.toLowerCase())
}

const isPassword = (found: string): boolean =>
  !publicWord.test(found) && found.replace(escapedSymbol, '#').split(/[-_]/).some(isDecoratedWord)

export function inPasswordForms(text: string): readonly Span[] {
  return [...groupSpans(text, [word], isPassword), ...groupSpans(text, [key], (found) => /[a-f]/i.test(found))]
}

const unusualWordsMin = 3
/** Matches a long number that is a whole argument, or is in quotes. */
const pin = /(?: -[\w-]+ |["'])(\d{8,})(?![^\s"'\\])/dg

/** Matches an argument in the trace of a shell, which has the values of all variables. */
const tracedArgument = /(?<=(?:^|: )\+{1,8} \S{1,100} (?:.{0,1000}[\s"'=])?)([^\s"'=]+)/dgm

function isPassphrase(found: string): boolean {
  return /^[a-z]+(?:-[a-z]+)+(?:-\d+)?$/i.test(found) && unknownWordsIn(found) >= unusualWordsMin
}

/** Returns the spans of PINs, of several unusual words that hyphens join, and of unusual words in a trace. These forms are more often harmless. */
export function inWeakForms(text: string): readonly Span[] {
  const traced = text.includes('+ ') ? groupSpans(text, [tracedArgument], (found) => unknownWordsIn(found) > 0) : []
  return [...groupSpans(text, [word], isPassphrase), ...groupSpans(text, [pin]), ...traced]
}
