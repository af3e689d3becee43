/** Finds a setting that contradicts the others. Healthy applications have such settings too, so each is only a guess for the advice. */
import { contentsOf, type Settings } from '../../dependencies/settings.js'
import { subjectText } from '../subject.js'
import { isSlip } from '../typos.js'
import { clauseText } from './clause.js'
import { emptySubPath, unmountedVolume } from './error-paths.js'
import { unsetReference } from './error-settings.js'

/** Returns a clause about a setting that can hardly be meant. */
export function brokenSetting(settings: Settings): string | undefined {
  const { all, imports, variables, pod, stores } = settings
  const mounted = (pod.spec?.volumes ?? []).flatMap((volume) => contentsOf(volume, stores)).map(({ store }) => store)
  const empty = [...imports, ...mounted].find(({ hasUnknownKeys, data }) => !hasUnknownKeys && Object.keys(data).length === 0)
  const notNumber = variables.find(
    ({ name, value }) => /(?:^|_)(?:PORT|TTL|SECONDS|MS)$/.test(name) && value && !/^[-:$\d]|:\d|^redacted-/.test(value),
  )
  const notHost = variables.find(({ name, value = '' }) => name.endsWith('_HOST') && /^\d{2,}$|\w \w/.test(value))
  return (
    all.map((each) => clauseText(unsetReference(settings, each))).find(Boolean) ??
    emptySubPath(settings) ??
    (empty && `its ${subjectText(empty)} has no data`) ??
    (notNumber && `${notNumber.source} is not a number`) ??
    (notHost && `${notHost.source} is not a host name`) ??
    misspelledVariable(settings)
  )
}

/** Returns a clause about something that the container seems to have lost. */
export function missingSetting(settings: Settings): string | undefined {
  const { stores, imports, variables, pod } = settings
  const isForEnv = (keys: readonly string[]) => keys.length > 0 && keys.every((key) => /^[A-Z][A-Z\d_]*$/.test(key))
  const names = [settings.container.name, ...Object.values(pod.metadata.labels ?? {})]
  const unused = stores.find(
    ({ isUsed, data, name }) => !isUsed && isForEnv(Object.keys(data)) && names.some((own) => own && name.includes(own)),
  )
  const [other] = imports
  if (unused) return `its envFrom ${other ? `has ${subjectText(other)} instead of` : 'lacks'} ${subjectText(unused)}, which no pod uses`
  const empty = variables.find(({ value }) => value === '')
  return unmountedVolume(settings) ?? (empty && `${empty.source} is empty`)
}

const commonWords = 'HOST PORT ADDR ADDRESS FILE PATH NAME USER USERNAME PASSWORD TOKEN AUTH SERVICE NAMESPACE TIMEOUT'.split(' ')

const wordsOf = (text: string): readonly string[] => text.toUpperCase().match(/[A-Z]{3,}/g) ?? []
const stemOf = (word: string): string => word.replace(/[SD]$/, '')
/** Returns whether a word is one slip away from another. A plural is no mistake, and USE is not meant to be USER. */
const isTypo = (word: string, meant: string): boolean => isSlip(word, meant) && word !== `${meant}S` && stemOf(word) !== 'USE'

function misspelledVariable(settings: Settings): string | undefined {
  const candidatesFor = knownWords(settings)
  const odd = settings.variables.find(({ name }) => wordsOf(name).some((word) => candidatesFor(word).some((meant) => isTypo(word, meant))))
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
