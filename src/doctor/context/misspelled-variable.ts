/** Finds a variable whose name is one slip of the hand away from a known word. */
import { isSlip } from '../typos.js'
import type { Settings } from './container-settings.js'

const commonWords = 'HOST PORT ADDR ADDRESS FILE PATH NAME USER USERNAME PASSWORD TOKEN AUTH SERVICE NAMESPACE TIMEOUT'.split(' ')

const wordsOf = (text: string): readonly string[] => text.toUpperCase().match(/[A-Z]{3,}/g) ?? []
const stemOf = (word: string): string => word.replace(/[SD]$/, '')
/** A plural is no mistake, and USE is not meant to be USER. */
const isTypo = (word: string, meant: string): boolean => isSlip(word, meant) && word !== `${meant}S` && stemOf(word) !== 'USE'

/** Returns a clause about a misspelled name. If an error shows which setting is at fault, `endings` has the words that can end its name. */
export function misspelledVariable(settings: Settings, endings?: readonly string[]): string | undefined {
  const candidatesFor = endings ? () => endings : knownWords(settings)
  const odd = settings.variables.find(({ name }) =>
    (endings ? name.split('_').slice(-1) : wordsOf(name)).some((word) => candidatesFor(word).some((meant) => isTypo(word, meant))),
  )
  return odd && `the name in ${odd.source} looks misspelled`
}

/** Returns a function that lists the words that a word may stand for. A word that occurs elsewhere in the configuration is correct. */
function knownWords({ variables, all, stores }: Settings): (word: string) => readonly string[] {
  const elsewhere = new Set([
    ...commonWords,
    ...all.flatMap(({ value = '' }) => wordsOf(value)),
    ...stores.flatMap(({ name }) => wordsOf(name)),
  ])
  const inNames = variables.flatMap(({ name }) => wordsOf(name))
  const isUnique = (word: string) => !elsewhere.has(word) && inNames.indexOf(word) === inNames.lastIndexOf(word)
  const known = [...elsewhere, ...inNames.filter((word) => !isUnique(word))].filter(({ length }) => length > 3)
  // Many short words differ in one letter, as POST and PORT do.
  const isPlausible = (word: string, meant: string) =>
    stemOf(word) !== stemOf(meant) && (meant.length > 4 || word.split('').every((letter) => meant.includes(letter)))
  return (word) => (isUnique(word) ? known.filter((meant) => isPlausible(word, meant)) : [])
}
