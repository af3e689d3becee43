/**
 * Finds the parts of spec values that must not appear in any text. The allowlist decides which parts are public. This file decides which
 * of the others can be recognized outside their value: the plain words of a script or a file cannot, because any sentence may have them.
 */
import { lastAppliedAnnotation } from '../../api/structured-merge/last-applied.js'
import { simulationPrefix } from '../../api/well-known.js'
import { isCustomGroup } from '../resources/custom-objects.js'
import { type Fields, fieldsOf } from '../objects/fields.js'
import type { ReadObjects } from '../reads/cluster-view.js'
import { redact } from '../credentials/redact.js'
import { isSlip } from '../objects/typos.js'
import { isDescriptive } from './descriptive-values.js'
import type { Names } from './names.js'
import { treatObject } from './objects.js'
import { Placeholders } from './placeholders.js'
import { Redactor } from './redactor.js'
import type { Treatment } from './treatment.js'

/** The length of the shortest part to search for. A shorter string occurs in unrelated text by chance. */
export const partLengthMin = 4

const plainWord = /^(?:k8s|[A-Z]*|[A-Z]?[a-z]+(?:[A-Z][a-z]{2,})*)$/
const separators = /[,;=:()[\]{}<>|\\&?@/]+/
const filePath = /^\.{0,2}\/[a-z\d_./*-]*;?$/
const flag = /^--?[a-zA-Z][a-z.-]*$/
const assignedName = /^[\w.-]+=(?=[^=])/
const portOrSize = /^(?:\d{1,5}|-Xm[sx]\d{1,6}[mMgG])$/
const probePaths = ['health', 'healthz', 'healthcheck', 'ready', 'readyz', 'readiness', 'livez', 'liveness', 'status', 'metrics']

/** Returns whether a text has only words as they are in prose and identifiers, without digits and symbols. */
export const isPlain = (text: string): boolean => text.split(/[\s_.,;:!?$/=(){}[\]-]/).every((word) => plainWord.test(word))

type IsPrivate = (part: string) => boolean

/** Returns a function that finds the private parts of some objects. `names` must have learned from all objects. */
export function privatePartsFinder(names: Names): (values: SpecValues) => ReadonlySet<string> {
  const redactor = new Redactor(names, new Placeholders())
  const mentioned = names.mentioned()
  // Cache the results, because most words of scripts and files repeat.
  const answers = new Map<string, boolean>()
  const isPrivate: IsPrivate = (part) => {
    const answer = answers.get(part) ?? (!portOrSize.test(part) && !mentioned.has(part) && !redactor.keeps(part))
    answers.set(part, answer)
    return answer
  }
  return (values) => partsOf(values, isPrivate)
}

export const privateParts = (lists: readonly ReadObjects[], names: Names): ReadonlySet<string> =>
  privatePartsFinder(names)(new SpecValues(lists))

function partsOf({ settings, addresses, configurations }: SpecValues, isPrivate: IsPrivate): ReadonlySet<string> {
  const parts = [
    ...[...settings].flatMap((value) => partsOfSetting(value, isPrivate)),
    ...[...addresses].flatMap((value) => partsOfAddress(value, isPrivate)),
    ...[...settings, ...configurations].flatMap(labeledCredentials).filter(isPrivate),
  ]
  return new Set(parts.filter((part) => part.length >= partLengthMin))
}

const termsOf = (value: string): readonly string[] => value.match(/[^\s"'`]+/g) ?? []

/** Takes a word of a command line, and the word before it. */
function isDescriptiveWord(word: string, before = ''): boolean {
  const name = assignedName.exec(word)?.[0]
  return name ? isDescriptive(name.slice(0, -1), word.slice(name.length)) : before.startsWith('--') && isDescriptive(before, word)
}

function partsOfSetting(value: string, isPrivate: IsPrivate): readonly string[] {
  const terms = termsOf(value)
  const parts = terms.flatMap((term, at) => {
    if (isDescriptiveWord(term, terms[at - 1])) return []
    const isValue = terms.length === 1 || flag.test(terms[at - 1] ?? '') || assignedName.test(term)
    return partsOfTerm(term.replace(assignedName, ''), isValue, isPrivate)
  })
  const phrase = value.trim().replace(assignedName, '')
  const isPassphrase = terms.length > 1 && !phrase.includes('\n') && terms.some(isPrivate)
  return isPassphrase ? [phrase, ...parts] : parts
}

/** `isValue` is true if the term is all of a value, so that even a plain word can be a password. */
function partsOfTerm(term: string, isValue: boolean, isPrivate: IsPrivate): readonly string[] {
  if (term.includes('://')) return partsOfAddress(term, isPrivate)
  if (filePath.test(term) || (term.startsWith('--') && flag.test(term)) || !isPrivate(term)) return []
  const words = term.split(separators).filter((word) => (isValue || !isPlain(word)) && isPrivate(word))
  // The value of a short flag can follow it directly, as in "mysql -pPASSWORD".
  const attached = /^-[a-z]/i.test(term) ? [term.slice(2)].filter(isPrivate) : []
  if (words.length === 0) return attached
  // A password with separators in it is also searched for whole, as in "user:PASSWORD" or "Uid=sa;Pwd=PASSWORD".
  const fields = [term.slice(term.indexOf(':') + 1), ...term.split(';').map((field) => field.replace(assignedName, ''))]
  return [term, ...fields.filter(isPrivate), ...words, ...attached]
}

/** The host stays, because errors about it are of no use without it. */
function partsOfAddress(address: string, isPrivate: IsPrivate): readonly string[] {
  const [, user = '', path = '', query = ''] = /^(?:.*?:\/\/)?(?:(.*)@)?[^/?#;]*([^?#;]*).?(.*)$/s.exec(address) ?? []
  const password = user.slice(user.indexOf(':') + 1)
  const parameters = query.split(/[&;]/).map((parameter) => parameter.replace(assignedName, ''))
  // Keep a misspelled path public, because it is a common reason for a probe to fail.
  const segments = path.split(separators).filter((segment) => isPrivate(segment) && !probePaths.some((each) => isSlip(each, segment)))
  // A parser that fails on a delimiter in the password reports the fragment before or after it.
  const fragments = password.split(/[#/@:?\s]+/)
  return [
    ...[user, password, ...fragments, ...parameters].filter(isPrivate),
    ...segments.map((segment) => (isPlain(segment) ? `/${segment}` : segment)),
  ]
}

/** Returns the words that follow a label such as "password:". */
function labeledCredentials(value: string): readonly string[] {
  const rest = redact(value)
  if (rest === value) return []
  const wordsOf = (text: string): readonly string[] =>
    termsOf(text).flatMap((term) => [term.replace(assignedName, ''), ...term.split(separators)])
  const kept = new Set(wordsOf(rest))
  return wordsOf(value).filter((word) => !kept.has(word))
}

/** A variable, an argument, an annotation, an entry of a ConfigMap or a string of a custom resource. */
export interface Setting {
  /** An argument has the word before it as its name, if that is a flag. */
  readonly name: string
  readonly value: string
  /** The name of the ConfigMap that has the entry, or the fields above a string of a custom resource. */
  readonly owner?: string
}

/** Returns the text of a setting that is private. A bundle takes all of it, and a report leaves out the harmless values. */
export type Screen = (setting: Setting) => string

/** Returns the setting that a word of a command line is. */
export const argumentAt = (words: readonly string[], at: number): Setting => ({
  name: flag.test(words[at - 1] ?? '') ? (words[at - 1] ?? '') : '',
  value: words[at] ?? '',
})

/** Bounds the work for a deeply nested custom resource. */
const ownerLengthMax = 200

/** Collects the free-form values that people write into objects. Names, labels, statuses and events are not among them. */
export class SpecValues implements Treatment {
  /** Variables, arguments, annotations, ConfigMap entries and the strings of custom resources. */
  readonly settings = new Set<string>()
  /** URLs and the paths of requests. */
  readonly addresses = new Set<string>()
  /** The flags and files of Kubernetes' components. */
  readonly configurations = new Set<string>()
  /** The words with which command lines start, before any flag. */
  readonly subcommands = new Set<string>()
  readonly #screen: Screen
  /** The owner of the entries that are being added. */
  #owner = ''

  constructor(lists: readonly ReadObjects[], screen: Screen = ({ value }) => value) {
    this.#screen = screen
    for (const { items, group } of lists) {
      const isCustom = isCustomGroup(group)
      for (const item of items) this.#add(fieldsOf(item), isCustom)
    }
  }

  #add({ metadata, status: _, ...content }: Fields, isCustom: boolean): void {
    if (!isCustom && 'involvedObject' in content) return
    const { name, namespace, annotations } = fieldsOf(metadata)
    // The items of a list have no kind. Of the objects with data, only a Secret has a type.
    this.#owner = 'data' in content ? String('type' in content ? 'Secret' : name) : ''
    // The versions of a CRD have only names of fields, such as those of its columns.
    const spec = { ...fieldsOf(content.spec), versions: undefined }
    treatObject({ metadata: { name, namespace, annotations }, ...(isCustom ? {} : { ...content, spec }) }, this)
    if (isCustom) this.#addStrings(content)
  }

  /** Uses a queue, because a custom resource can be nested too deeply for recursion. */
  #addStrings(content: Fields): void {
    const pending: [name: string, value: unknown, owner: string][] = [['', content, this.#owner]]
    for (const [name, value, owner] of pending) {
      if (typeof value === 'string') this.#addSetting({ name, value, owner })
      else if (Array.isArray(value)) for (const item of value) pending.push([name, item, owner])
      else
        for (const [field, item] of Object.entries(value ?? {}))
          if (field !== 'kind' && field !== 'apiVersion') pending.push([field, item, `${owner}.${name}`.slice(-ownerLengthMax)])
    }
  }

  #addSetting(setting: Setting): void {
    if (!isDescriptive(setting.name, setting.value)) this.settings.add(this.#screen(setting))
  }

  name = (value: string): string => value
  selectorKey = (key: string): string => key
  label = (_: string, value: string): string => value
  startError = (message: string): string => message
  port(): void {}
  alias(): void {}

  variable(name: string, value: string): string {
    this.#addSetting({ name, value, owner: this.#owner })
    return value
  }

  hidden(value: string): string {
    this.settings.add(value)
    return value
  }

  /** Skips the last applied manifest, which repeats the object, and the script of a simulated pod, which is its log and status. */
  annotation(key: string, value: string): string {
    return key === lastAppliedAnnotation || key.startsWith(simulationPrefix) ? value : this.variable(key, value)
  }

  text(value: string): string {
    this.addresses.add(value)
    return value
  }

  configuration(value: string): string {
    this.configurations.add(value)
    return value
  }

  command(words: readonly string[]): readonly string[] {
    for (const word of words) {
      if (word.startsWith('-')) break
      this.subcommands.add(word)
    }
    for (const [at, word] of words.entries())
      if (!isDescriptiveWord(word, words[at - 1])) this.settings.add(this.#screen(argumentAt(words, at)))
    return words
  }
}
