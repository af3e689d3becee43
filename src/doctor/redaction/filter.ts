/** Hides the values of specs, and the credentials that their format or position gives away, in the texts of a report. */
import { groupBy } from '../../api/lists.js'
import { Names } from '../allowlist/names.js'
import { treatList } from '../allowlist/objects.js'
import { argumentAt, isPlain, privatePartsFinder, type Screen, SpecValues } from '../allowlist/private-parts.js'
import { Redactor } from '../allowlist/redactor.js'
import { isCustomGroup } from '../resources/custom-objects.js'
import { fieldsOf } from '../objects/fields.js'
import type { ReadObjects } from '../reads/cluster-view.js'
import { valuesOfSecrets, valuesOfSettings } from '../allowlist/credential-values.js'
import { hideCredentials } from '../credentials/credentials.js'
import { isHarmless, suggestsCredential, withoutHarmless } from './harmless-values.js'
import { type Author, KnownCredentials } from '../credentials/known-credentials.js'
import { hiddenMark, Replacer } from './replacer.js'
import { unknownValueFilters } from './unknown-values.js'
import { hiddenText, replaceSpans } from '../credentials/spans.js'
import { inTokenFormats } from '../credentials/token-formats.js'

export interface Filter {
  text(text: string, author: Author): string
  isSafeCommand(command: string): boolean
}

/** These parts of a URL need no spec, because a URL can also come from a Secret. */
const urlUser = /(?<=:\/\/)[^\s"/]+(?=@)/g
const urlQuery = /(\/[^\s"?/]*\?)([^\s"\\]*[^\s"'\\.,:;)\]])/g
/** Matches the word that a program took for its subcommand. */
const unknownCommand = /((?<=(?:[Uu]nknown (?:sub)?command|No such command|invalid choice):? \\?["']?)[a-z]+(?:-[a-z]+)*(?![^\s"'\\]))/

/** A command of the doctor has flags such as `--token` with harmless values, so only a format shows that it has a credential. */
const hasToken = (command: string): boolean => inTokenFormats(command).length > 0

/** The filter for a report on hosts or logs, which has no objects. */
export const textFilter: Filter = {
  text: (text) => hideCredentials(text, () => hiddenText),
  isSafeCommand: (command) => !hasToken(command),
}

/** Returns the filter for a report with --show-values, which hides only the values of Secrets. */
export function secretsFilter(lists: readonly ReadObjects[], secrets: readonly unknown[]): Filter {
  const { text, isSafeCommand } = credentialsFilter(valuesOfSecrets(secrets), namesIn(lists))
  return { text: (...given) => text(...given).replaceAll(hiddenMark, hiddenText), isSafeCommand }
}

function namesIn(lists: readonly ReadObjects[]): Names {
  const names = new Names()
  for (const { items, group } of lists) treatList({ items }, isCustomGroup(group), names)
  return names
}

/** Returns a filter that puts `hiddenMark` in the place of these values. */
function credentialsFilter(values: readonly string[], names: Names): Filter {
  const credentials = new KnownCredentials(values, names)
  const unusual = [...credentials.distinct].filter((value) => !isPlain(value))
  // It also finds a value that the report has shortened.
  const inText = new Replacer(
    unusual.map((value) => [value, hiddenMark]),
    names.has,
  )
  return {
    text(text, author) {
      const spans = [...credentials.spansIn(text, author), ...credentials.encodedSpansIn(text)]
      return inText.replace(replaceSpans(text, spans, () => hiddenMark))
    },
    // A command can set a name that equals a password, as in '"value":"postgres"'.
    isSafeCommand: (command) => !credentials.spansIn(command, 'doctor').some((span) => credentials.distinct.has(command.slice(...span))),
  }
}

/** Returns a function that builds the filter for one entry of a report, such as a cause. */
export function filtersOf(lists: readonly ReadObjects[], secrets: readonly unknown[]): (entry: object) => Filter {
  const names = namesIn(lists)
  const redactor = new Redactor(names, { hide: (value) => value && hiddenMark })
  const partsOf = privatePartsFinder(names)
  const screen = screenOf(names)
  const scopes = [...byNamespace(lists)].map(([namespace, own]) => {
    const values = new SpecValues(own, screen)
    return { namespace, subcommands: values.subcommands, parts: partsOf(values) }
  })
  const all = new Set(scopes.flatMap(({ parts }) => [...parts]))
  const parts = [...all].map((part) => [part, part.startsWith('/') ? `/${hiddenMark}` : hiddenMark] as const)
  // Keep the names that settings mention, such as the host that an init container waits for, although they may not exist.
  for (const name of names.mentioned()) names.name(name)
  const credentials = credentialsFilter([...valuesOfSecrets(secrets), ...valuesOfSettings(lists, names.aliases)], names)
  // In a whole command line, even a known word such as "root" can be hidden.
  const lines = [...names.commands].map(([line, { options }]) => {
    const words = line.trim().split(/\s+/)
    const isShown = (word: string, at: number): boolean => !all.has(word) && isHarmlessArgument(words, at)
    return [
      line,
      redactor
        .command(words, options)
        .map((redacted, at) => (isShown(words[at] ?? '', at) ? words[at] : redacted))
        .join(' '),
    ] as const
  })
  const inText = new Replacer([...parts, ...lines], redactor.keeps)
  // Ignore phrases and plain words, which a script in the cluster can share with a command of the doctor.
  const inCommands = new Replacer(
    parts.filter(([part]) => !part.includes(' ') && !isPlain(part)),
    redactor.keeps,
  )
  const unknownValuesOf = unknownValueFilters(lists, names)
  return (entry) => {
    const words = new Set(JSON.stringify(entry).split(/\\[nrt]|[^a-z\d-]+/))
    const near = scopesOf(words, scopes)
    const { withoutParsed, withoutPasswords } = unknownValuesOf(words)
    const isNear = (original: string): boolean => names.commands.has(original) || near.some(({ parts }) => parts.has(original))
    const isSubcommand = (piece: string, at: number): boolean => at % 2 === 1 && near.some(({ subcommands }) => subcommands.has(piece))
    const withoutValues = (text: string): string => {
      const pieces = text.split(unknownCommand)
      if (!pieces.some(isSubcommand)) return inText.replace(text, isNear)
      return pieces.map((piece, at) => (isSubcommand(piece, at) ? piece : inText.replace(piece, isNear))).join('')
    }
    return {
      text(text, author) {
        const rest = withoutValues(author === 'program' ? withoutParsed(text) : text)
        return withoutPasswords(withoutLogins(credentials.text(rest, author))).replaceAll(hiddenMark, hiddenText)
      },
      isSafeCommand: (command) => inCommands.replace(command) === command && !hasToken(command) && credentials.isSafeCommand(command),
    }
  }
}

/** Caches the results, because the pods of a workload have the same settings. */
function screenOf({ aliases }: Names): Screen {
  const results = new Map<string, string>()
  return (setting) => {
    // The key of a ConfigMap can have a harmless name, and still fill a variable such as DB_PASSWORD.
    if ([...(aliases.get(setting.name) ?? [])].some(suggestsCredential)) return setting.value
    const key = [setting.owner, setting.name, setting.value].join('\n')
    const result = results.get(key) ?? withoutHarmless(setting)
    results.set(key, result)
    return result
  }
}

function isHarmlessAssignment(text: string): boolean {
  const [, name, value = ''] = /^([\w.-]+)=(.*)$/.exec(text) ?? []
  return name !== undefined && isHarmless(name, value)
}

function isHarmlessArgument(words: readonly string[], at: number): boolean {
  const { name, value } = argumentAt(words, at)
  return isHarmless(name, value) || (!suggestsCredential(name) && isHarmlessAssignment(value))
}

function withoutLogins(text: string): string {
  const shownQuery = (query: string): string =>
    query
      .split('&')
      .map((parameter) => (isHarmlessAssignment(parameter) ? parameter : hiddenMark))
      .join('&')
  return hideCredentials(text, () => hiddenMark)
    .replace(urlUser, hiddenMark)
    .replace(urlQuery, (_, path: string, query: string) => path + shownQuery(query))
}

/** Groups the objects by their namespace, which is "" for those of the whole cluster. */
function byNamespace(lists: readonly ReadObjects[]): ReadonlyMap<string, readonly ReadObjects[]> {
  const split = lists.flatMap(({ group, items }) =>
    [...groupBy(items, (item) => String(fieldsOf(fieldsOf(item).metadata).namespace ?? ''))].map(([namespace, own]) => ({
      namespace,
      group,
      items: own,
    })),
  )
  return groupBy(split, ({ namespace }) => namespace)
}

/** Returns the namespaces that an entry names anywhere, and the scope of the cluster. If it names none, its text can come from any. */
function scopesOf<T extends { readonly namespace: string }>(words: ReadonlySet<string>, scopes: readonly T[]): readonly T[] {
  const named = scopes.filter(({ namespace }) => namespace !== '' && words.has(namespace))
  return named.length > 0 ? [...named, ...scopes.filter(({ namespace }) => namespace === '')] : scopes
}
