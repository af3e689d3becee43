/** Distinguishes the strings that a generator has made from the words and identifiers that people write. */
import { lazily } from '../../base/lazily.js'
import { vocabulary } from './vocabulary.js'

/** Matches a word, an acronym or a number within an identifier. */
const run = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g
/** Random letters and digits have runs of about two characters, and identifiers have about five. */
const runLengthMax = 2.7
/** Terms such as "utf8mb4" have four runs, but only one case. */
const runsMin = { oneCase: 5, bothCases: 4 }
const hexadecimal = /^(?=.*\d)[\da-f]{8,}$/i
/** A shorter word has too few groups of three letters to evaluate. */
const lettersMin = 10
/** English has most of its groups of three letters in common with the vocabulary, and random letters less than a fifth. */
const familiarShareMin = 0.36

const trigramsOf = (word: string): readonly string[] => Array.from({ length: word.length - 2 }, (_, at) => word.slice(at, at + 3))
const familiarTrigrams = lazily(() => new Set([...vocabulary].flatMap(trigramsOf)))

function isUnreadable(word: string): boolean {
  const letters = word.replace(/\d/g, '').toLowerCase()
  if (letters.length < lettersMin) return false
  const trigrams = trigramsOf(letters)
  return trigrams.filter((each) => familiarTrigrams().has(each)).length < familiarShareMin * trigrams.length
}

/** Returns whether letters and digits alternate as often as they do in a token. */
function isJumbled(word: string): boolean {
  const runs = word.match(run) ?? []
  const hasBothCases = /[a-z]/.test(word) && /[A-Z]/.test(word)
  return runs.length >= runsMin[hasBothCases ? 'bothCases' : 'oneCase'] && word.length < runLengthMax * runs.length
}

/** Returns whether any part of a value looks generated. That includes hashes, UUIDs and long numbers. */
export function looksRandom(value: string): boolean {
  return value.split(/[^A-Za-z\d]+/).some((word) => isJumbled(word) || hexadecimal.test(word) || isUnreadable(word))
}
