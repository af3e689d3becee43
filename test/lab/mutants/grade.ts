/** Decides whether a cause names a mutation. */
import type { Cause } from '../../../src/doctor/verdict/diagnose.js'
import type { Mutation } from '../../../src/drills/random/mutation.js'

export interface Grade {
  /** The lenient rule: the cause, its evidence, its changes or its advice names the object and the field. */
  readonly isRight: boolean
  /** The strict rule: the `cause` sentence alone names both. */
  readonly isStrictlyRight: boolean
  readonly namesObject: boolean
  /** The words that count as naming the field. */
  readonly fieldWords: readonly string[]
}

/** These keys occur in too many sentences to identify a field, so the key above them counts instead. */
const commonKeys = ['name', 'key', 'value', 'kind', 'type', 'spec', 'data', 'from', 'to']

export function gradeOf(mutation: Mutation, first: Pick<Cause, 'cause' | 'evidence' | 'changes' | 'remedy'> | undefined): Grade {
  const fieldWords = fieldWordsOf(mutation)
  const headline = first?.cause ?? ''
  const all = first ? [headline, first.remedy, ...first.evidence, ...first.changes].join('\n') : ''
  const namesObject = (text: string): boolean => hasObject(text, mutation)
  const isRight = (text: string): boolean =>
    namesObject(text) && (mutation.type === 'delete' || fieldWords.some((word) => hasWord(text, word)))
  return { isRight: isRight(all), isStrictlyRight: isRight(headline), namesObject: namesObject(all), fieldWords }
}

/** Returns the field's key, the name of its variable or entry, and the wrong value. */
function fieldWordsOf({ path, field, name, to }: Mutation): string[] {
  const keys = path.filter((step) => typeof step === 'string')
  const key = keys.findLast((step) => !commonKeys.includes(step)) ?? keys.at(-1)
  // An entry's name identifies a variable or the entry itself, but not one of the fields of a container or a volume.
  const [, variable, item] = /env\[([^\]]+)\]|\[(?!\d+\])([^\]]+)\](?:\.name)?$/.exec(field) ?? []
  const isTelling = (word: string): boolean => word.length > 1 && ![name, 'true', 'false'].includes(word)
  return [key === 'env' && variable ? undefined : key, variable ?? item, to].filter((word) => word !== undefined).filter(isTelling)
}

const escaped = (word: string): string => word.replace(/[^\w\s]/g, '\\$&')
const hasPattern = (text: string, pattern: string): boolean => new RegExp(`(?<![\\w-])${pattern}(?![\\w-])`, 'i').test(text)
const hasWord = (text: string, word: string): boolean => hasPattern(text, escaped(word))

/** Objects of several kinds share a name, so the name must follow the kind: "Service shop/web", "service/web", or in a list. */
function hasObject(text: string, { kind, name }: Mutation): boolean {
  return hasPattern(text, `${kind.replace(/y$/, '(?:y|ies)')}[ /](?:\\S+, )*(?:[\\w-]+/)?${escaped(name)}`)
}
