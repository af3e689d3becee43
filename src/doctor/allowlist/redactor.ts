/** Removes every value that nothing vouches for. It keeps variables and commands only in the forms that checks read. */
import { createPublicKey, X509Certificate } from 'node:crypto'
import { targetOf } from '../../dependencies/calls.js'
import { denialsIn } from '../logs/access-denial.js'
import { encodedPem, redact } from '../credentials/redact.js'
import { unlessInvalid } from '../objects/parsing.js'
import { KnownCredentials } from '../credentials/known-credentials.js'
import { canBeCredential, credentialsInSetting, namesCredential } from '../credentials/named-credentials.js'
import { replaceSpans } from '../credentials/spans.js'
import { bootstrapTokenId, type Names } from './names.js'
import type { Placeholders } from './placeholders.js'
import type { CommandOptions, Treatment } from './treatment.js'
import { defaultPasswords, shellWords, vocabulary } from '../credentials/vocabulary.js'
import { isKnownHost, knownSchemeOf, redactWords, type WordPolicy, wordsIn } from './words.js'

const javaHeap = /(-Xmx\d{1,6}[mMgG]\b)/
/** A host has already replaced this key with its size and a salted fingerprint, by which checks compare encryption keys. */
const encryptionKey = /((?<=\bsecret"?: *["']?)redacted-\d+-[\da-f]{12}(?:-\d+bytes)?)/
const publicPem = /-----BEGIN (?:CERTIFICATE|PUBLIC KEY|RSA PUBLIC KEY)-----[A-Za-z\d+/=\s]+-----END [A-Z ]+-----/
const pemBlock = new RegExp(`(${publicPem.source}|${encodedPem.source})`)
/** The places where the kubelet's messages repeat the command of a probe or hook. */
const quotedCommand = /(?<=(?:command|timed out:) ["']).+?(?=["'] (?:timed out|exited))|(?<=hook \(\[).+?(?=\]\) for )/g
const wellKnownLabel =
  /(?:^|\.)(?:kubernetes|k8s)\.io\/|^(?:component|tier|k8s-app|app|job-name|controller-revision-hash|pod-template-hash)$/
const helmStatus = /^(?:deployed|failed|superseded|unknown|uninstall(?:ed|ing)|pending-(?:install|upgrade|rollback))$/

export class Redactor implements Treatment {
  readonly #names: Names
  readonly #policy: WordPolicy
  readonly #phrases: readonly string[]
  readonly #privateParts: ReadonlySet<string>
  readonly #credentials: KnownCredentials
  readonly #placeholders: Pick<Placeholders, 'hide'>
  /** Caches the redacted texts, because most messages of a large cluster repeat. */
  readonly #texts = new Map<string, string>()

  /** `privateParts` are the strings from specs that no message can vouch for. */
  constructor(
    names: Names,
    placeholders: Pick<Placeholders, 'hide'>,
    privateParts: ReadonlySet<string> = new Set(),
    credentials = new KnownCredentials([], names),
  ) {
    this.#credentials = credentials
    this.#placeholders = placeholders
    this.#privateParts = new Set([...privateParts].map((part) => part.toLowerCase()))
    this.#names = names
    const isName = names.has
    this.#policy = {
      isName,
      isKnown: (word) => vocabulary.has(word) || isName(word) || this.#isPort(word),
      keepsNumbers: true,
      hide: (value) => placeholders.hide(value),
    }
    this.#phrases = [...names.phrases].filter((phrase) => !names.programs.has(phrase) && redactWords(phrase, this.#policy) === phrase)
  }

  name = (value: string): string => value.replace(bootstrapTokenId, this.hidden)
  hidden = (value: string): string => this.#policy.hide(value)
  selectorKey = (key: string): string => key
  annotation = (_: string, value: string): string => this.hidden(value)
  startError = (message: string): string => this.text(message)
  port(): void {}
  alias(): void {}

  text(value: string): string {
    const known = this.#texts.get(value)
    if (known !== undefined) return known
    // A password that is a known word would stay, so the patterns of the live report run first.
    const rest = this.#phrases.reduce(
      (text, phrase) => (text.includes(phrase) ? text.replaceAll(phrase, this.hidden(phrase)) : text),
      redact(value.replace(quotedCommand, (line) => this.#commandLine(line))),
    )
    const withoutCredentials = replaceSpans(rest, this.#credentials.spansIn(rest, 'program'), this.hidden)
    const result = withoutCredentials.replace(/.+/g, (line) => this.#words(line, this.#policyFor(line)))
    this.#texts.set(value, result)
    return result
  }

  /** Returns whether every word of a text is on the allowlist. */
  keeps = (value: string): boolean => this.#words(value) === value

  /** Redacts a server's URL, so that `Placeholders.restore` gives the same URL again. */
  url = (value: string): string => this.#words(value)

  configuration(value: string): string {
    return exceptPublicKeys(redact(value), (text) => except(text, encryptionKey, (rest) => this.#words(rest)))
  }

  label(key: string, value: string): string {
    if (namesCredential(key) && canBeCredential(value) && !this.#names.selectorKeys.has(key)) return this.#credential(value)
    const isKept = this.#names.selectorKeys.has(key) || wellKnownLabel.test(key) || this.#policy.isName(value.toLowerCase())
    return isKept || (key === 'status' && helmStatus.test(value)) ? value : this.hidden(value)
  }

  variable(name: string, value: string): string {
    const names = [name, ...(this.#names.aliases.get(name) ?? [])]
    const [target] = names.flatMap((each) => targetOf(each, value) ?? [])
    // Skip a URL with a slash in its password, which makes the user and the password look like a host and a port.
    if (target && !/:\/\/[^/]*\/.*@/.test(value)) {
      if (!isKnownHost(target.host, this.#policy)) return this.hidden(target.host)
      return `${knownSchemeOf(value)}${target.host}${value.includes(`:${target.port}`) ? `:${target.port}` : ''}`
    }
    if (names.some((each) => /(?:^|_|^PG)PORT$/i.test(each)) && /^\d{1,5}$/.test(value) && Number(value) <= 65_535) return value
    if (/secret|config.?map/i.test(name) && this.#names.reported.has(value)) return value
    if (names.some(namesCredential) && canBeCredential(value)) return this.#credential(value)
    const ports = /ADDR|LISTEN|BIND|OPTS|OPTIONS|ARGS/i.test(name) ? value.match(/(?<=[:=])\d{2,5}\b/g) : undefined
    const forms = [
      ...this.#referencesIn(value),
      ...(javaHeap.exec(value)?.slice(1) ?? []),
      ...this.#peersIn(value),
      ...(ports ?? []).filter((port) => this.#isPort(port)),
    ]
    return forms.join(' ') === value ? value : [this.hidden(value), ...forms].join(' ')
  }

  command(words: readonly string[], { isInit, program }: CommandOptions): readonly string[] {
    const line = words.join(' ')
    // Keep the name of a Service that an init container waits for, and that of a Secret that a Job creates.
    const isWaiting = isInit && /wait|until|while/i.test(line)
    const reported = /secret|config.?map/i.test(line) ? wordsIn(line).filter((word) => this.#names.reported.has(word)) : []
    const named = [...this.#peersIn(line), ...this.#referencesIn(line).map((each) => each.slice(2, -1).toLowerCase())]
    const policy: WordPolicy = {
      hide: this.hidden,
      keepsNumbers: false,
      isName: (word) => isWaiting && this.#policy.isName(word),
      isKnown: (word) =>
        shellWords.has(word) ||
        /^-[a-z]$/.test(word) ||
        this.#isPort(word) ||
        named.includes(word) ||
        reported.includes(word) ||
        (reported.length > 0 && /^(?:secret|configmap)$/.test(word)),
    }
    return words.map((word, at) => {
      if (at === 0 && program) return program
      // Redact the program as in the runtime's error that quotes it, because checks compare the two.
      if (at === 0 && this.#names.programs.has(word)) return this.text(word)
      if (word === '--leader-elect=false') return word
      return except(this.#withoutNamedCredentials(word, words[at - 1], reported), javaHeap, (rest) => this.#words(rest, policy))
    })
  }

  /** Takes a word of a command line and the word before it. `reported` are the names of Secrets, which a flag such as --secret can take. */
  #withoutNamedCredentials(word: string, before = '', reported: readonly string[]): string {
    const hide = (value: string): string => (reported.includes(value) ? value : this.#credential(value))
    const isValueOfFlag = /^--[\w-]+$/.test(before) && namesCredential(before) && !word.startsWith('-')
    return isValueOfFlag && canBeCredential(word) ? hide(word) : replaceSpans(word, credentialsInSetting(word), hide)
  }

  /** A reader can guess a public word from its other places, such as the user "postgres", so a credential must not share its placeholder. */
  #credential(value: string): string {
    const isPublic = this.#policy.isKnown(value.toLowerCase()) || defaultPasswords.includes(value)
    return this.#placeholders.hide(value, isPublic ? 'credential' : 'any')
  }

  #commandLine(line: string): string {
    const known = this.#names.commands.get(line)
    return known ? this.command(known.words, known.options).join(' ') : this.hidden(line)
  }

  /** The request that the API server denied stays in the line that reports it, and nowhere else. */
  #policyFor(line: string): WordPolicy {
    const [denial] = denialsIn([line])
    if (!denial) return this.#policy
    const { verb, resource, group, namespace, objectName } = denial
    const words = wordsIn(`${verb} ${resource} ${group} ${namespace} ${objectName}`.replace(bootstrapTokenId, '').toLowerCase())
    const kept = words.flatMap((word) => word.split('/')).filter((word) => !this.#privateParts.has(word))
    return { ...this.#policy, isKnown: (word) => kept.includes(word) || this.#policy.isKnown(word) }
  }

  #words(text: string, policy: WordPolicy = this.#policy): string {
    return except(text, /(\bredacted-[a-z]+\b)/, (rest) => redactWords(rest, policy))
  }

  /** Returns the references to known variables, such as "$(DB_HOST)". */
  #referencesIn(value: string): readonly string[] {
    return (value.match(/\$\(\w+\)/g) ?? []).filter((each) => this.#policy.isName(each.slice(2, -1).toLowerCase()))
  }

  /** Returns the host names of the pods of a StatefulSet, such as "db-0.peers". */
  #peersIn(value: string): readonly string[] {
    return (value.match(/(?<![\w.-])[a-z\d-]+-\d{1,3}(?:\.[a-z\d-]+)+/g) ?? []).filter((host) => isKnownHost(host, this.#policy))
  }

  #isPort(word: string): boolean {
    return /^[1-9]\d*$/.test(word) && this.#names.ports.has(Number(word))
  }
}

type Edit = (text: string) => string

/** Applies `edit` to the text between the matches. `kept` must have one group, which covers the whole match. */
function except(text: string, kept: RegExp, edit: Edit, editMatch: Edit = (match) => match): string {
  return text
    .split(kept)
    .map((part, at) => (at % 2 === 1 ? editMatch(part) : edit(part)))
    .join('')
}

/** Keeps the certificates and public keys that parse, in PEM or in base64 of PEM, because the checks verify them. */
function exceptPublicKeys(text: string, edit: Edit): string {
  return except(text, pemBlock, edit, (block) => {
    if (block.startsWith('-')) return isPublic(block) ? block : edit(block)
    const decoded = Buffer.from(block, 'base64').toString()
    const kept = exceptPublicKeys(decoded, edit)
    return kept === decoded ? block : Buffer.from(kept).toString('base64')
  })
}

function isPublic(text: string): boolean {
  const unindented = text.replace(/^[ \t]+/gm, '')
  return Boolean(unlessInvalid(() => (text.includes('CERTIFICATE') ? new X509Certificate(unindented) : createPublicKey(unindented))))
}
