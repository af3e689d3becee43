/** Learns the words that a cluster vouches for. They are in the bundle anyway, so free text can keep them. */
import { lazily } from '../../base/lazily.js'
import { targetOf } from '../../dependencies/calls.js'
import type { Finding, Mention } from '../findings/check.js'
import { isNearVariable, isSlip } from '../objects/typos.js'
import { settingWords } from './settings.js'
import type { CommandOptions, Treatment } from './treatment.js'
import { vocabulary } from '../credentials/vocabulary.js'
import { wordsIn } from './words.js'

/** The ID of a bootstrap token is its first half, so it is the only part of a name that a bundle leaves out. */
export const bootstrapTokenId = /(?<=\b(?:bootstrap-token-|system:bootstrap:|jws-kubeconfig-))[a-z\d]{6}\b/g

/** The places of a host name in a script or file: in a URL, before a port, and as the argument of a network tool. */
const hostForms = [
  /:\/\/(?:\S{0,500}@)?([\w.-]+)/g,
  /(?<![^\s"'=,])([\w.-]+):\d{2,5}(?![^\s"',;/])/g,
  /(?:\b(?:nslookup|getent hosts|dig|ping|nc)(?: -\w+| \d+)* | -h |--host[= ])([\w.-]+)/g,
]
const variableReference = /\$\((\w+)\)/g
const longFlag = /(?<![\w-])--([\w.-]+)/g

const captured = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name = '']) => name)

/** A treatment that changes nothing, and collects what it sees. */
export class Names implements Treatment {
  readonly ports = new Set<number>()
  readonly selectorKeys = new Set<string>()
  /** The variables that take their value from each key of a ConfigMap. */
  readonly aliases = new Map<string, Set<string>>()
  /** The values of variables and arguments that have several words. A log can repeat one, and each of its words can be known. */
  readonly phrases = new Set<string>()
  /** The commands of several words, by their words in one line. The kubelet repeats those of probes and hooks. */
  readonly commands = new Map<string, { readonly words: readonly string[]; readonly options: CommandOptions }>()
  /** The programs that a container runtime could not start. */
  readonly programs = new Set<string>()
  /** The Secrets and ConfigMaps that both the diagnosis and an object name. */
  readonly reported = new Set<string>()
  /** The command lines, configuration files and values of variables, each with the variables and ConfigMap keys that have it. */
  readonly #settings = new Map<string, Set<string>>()
  readonly #words = new Set<string>()
  readonly #seen = new Set<string>()
  readonly #hostLabels = lazily(() => new Set(this.#hosts().flatMap((host) => host.split('.'))))

  /** Takes a word in lowercase. */
  readonly has = (word: string): boolean => this.#words.has(word)

  name(value: string): string {
    if (this.#seen.has(value)) return value
    this.#seen.add(value)
    for (const word of wordsIn(value.replace(bootstrapTokenId, '').toLowerCase()))
      for (const part of [word, ...word.split('/')]) this.#words.add(part)
    return value
  }

  port(value: number): void {
    this.ports.add(value)
  }

  hidden = (value: string): string => value
  annotation = (_: string, value: string): string => value
  /** A program can write anything to its log, so free text vouches for nothing. */
  text = (value: string): string => value

  startError(message: string): string {
    for (const [, program = ''] of message.matchAll(/exec: "([^"]+)"/g)) this.programs.add(program)
    return message
  }

  configuration(value: string): string {
    this.#noteSetting(value)
    for (const word of settingWords(value)) this.name(word)
    return value
  }

  selectorKey(key: string): string {
    this.selectorKeys.add(key)
    return this.name(key)
  }

  label(key: string, value: string): string {
    this.name(key)
    return value
  }

  variable(name: string, value: string): string {
    this.name(name)
    this.#noteSetting(value, name)
    this.#notePhrase(value)
    return value
  }

  alias(name: string, key: string): void {
    this.aliases.set(key, (this.aliases.get(key) ?? new Set<string>()).add(name))
  }

  command(words: readonly string[], options: CommandOptions): readonly string[] {
    const line = words.join(' ')
    if (options.program) this.name(options.program)
    if (/\s/.test(line)) this.commands.set(line, { words, options })
    this.#noteSetting(line)
    for (const word of words) this.#notePhrase(word.replace(/^--[\w-]+=/, ''))
    return words
  }

  #noteSetting(value: string, name = ''): void {
    this.#settings.set(value, (this.#settings.get(value) ?? new Set<string>()).add(name))
  }

  #notePhrase(value: string): void {
    if (/^\w+(?: \w+){2,}$/.test(value.trim())) this.phrases.add(value.trim())
  }

  /** Returns the hosts, variables and flags that settings refer to, whether or not they exist. */
  mentioned(): ReadonlySet<string> {
    const hosts = this.#hosts().flatMap((host) => [host, ...host.split('.')])
    return new Set([...hosts, ...this.#matches(variableReference), ...this.#matches(longFlag)])
  }

  /**
   * Learns the names that a diagnosis is about although no object has them. A name can come from a log or a spec, so this skips the
   * `privateParts` of specs.
   */
  learnMistakes(roots: readonly Finding[], privateParts: ReadonlySet<string>): void {
    const withheld = new Set([...privateParts].map((part) => part.toLowerCase()))
    const learn = (name: string): void => {
      if (!withheld.has(name.toLowerCase())) this.name(name)
    }
    const mentions = roots.flatMap(({ mentions = [] }) => mentions)
    for (const name of mentions.flatMap((mention) => this.#confirmed(mention))) learn(name)
    for (const { role, text = '' } of mentions) if (role === 'secret-or-config-map' && this.has(text)) this.reported.add(text)
  }

  /** Returns the parts of a mention that a setting uses in the same role, or that nearly equal a known word. */
  #confirmed({ role, text = '' }: Mention): readonly string[] {
    switch (role) {
      case 'service':
        return text.split('/').filter((label) => this.#hostLabels().has(label))
      case 'variable-reference':
        return this.#matches(variableReference).filter((name) => name === text)
      case 'flag':
        return this.#matches(longFlag).filter((name) => name === text)
      case 'variable':
        return [...this.#seen].some((each) => isNearVariable(each, text)) ? [text] : []
      case 'value':
        return this.#misspellings(text)
      default:
        return []
    }
  }

  /** Accepts only letters and separators, because people make passwords by adding a digit or a symbol to a word. */
  #misspellings(value: string): readonly string[] {
    // Skip the value of a header or a field.
    const words = wordsIn(value.replace(/: .*/s, '').toLowerCase()).flatMap((word) => word.split('/'))
    const unknown = words.filter((word) => /^[a-z][a-z._-]{3,}$/.test(word) && !this.has(word) && !vocabulary.has(word))
    return unknown.filter((word) => [...vocabulary, ...this.#words].some((each) => isSlip(each, word)))
  }

  #matches(pattern: RegExp): string[] {
    return [...this.#settings.keys()].flatMap((value) => captured(value, pattern))
  }

  #hosts(): string[] {
    const targets = [...this.#settings].flatMap(([value, keys]) =>
      [...keys].flatMap((key) => [key, ...(this.aliases.get(key) ?? [])]).flatMap((name) => targetOf(name, value) ?? []),
    )
    return [...targets.map(({ host }) => host), ...hostForms.flatMap((form) => this.#matches(form))]
  }
}
