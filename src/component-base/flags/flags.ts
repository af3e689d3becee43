/**
 * Parses component flags with the syntax of Go's pflag: --name=value, --name value, a bare boolean, and lists that are repeated or
 * comma-separated. The tables in data/ hold every flag of the Kubernetes components. A flag that Quorate does not implement is accepted
 * only at its default value, unless it changes no result.
 */
import { goDuration, parseDurationMs } from '../../base/duration.js'
import { QuorateError } from '../../base/errors.js'
import { useUpstream } from '../../base/use-upstream.js'
import { flagsWithoutEffect } from '../ignored/flags-without-effect.js'

/** One flag of a component. */
export interface FlagDefinition {
  readonly name: string
  /** The type as pflag prints it, such as "bool", "duration" or "strings". */
  readonly type: string
  readonly default?: string
  /** The heading under which --help lists the flag. */
  readonly section?: string
  readonly short?: string
  readonly deprecated?: boolean
  /** The description in --help. Kubernetes flags have none, because kubernetes.io documents them. */
  readonly help?: string
}

/** The flags that a component recognizes. */
export interface FlagTable {
  readonly component: string
  readonly definitions: readonly FlagDefinition[]
  /** The names of the flags that the component acts on. */
  readonly implemented: ReadonlySet<string>
  /** The flags that change no result, in addition to `flagsWithoutEffect`. All remaining flags must have their default. */
  readonly withoutEffect?: ReadonlySet<string>
  /** Whether -name means the same as --name, as in programs that use Go's flag package. */
  readonly allowsSingleDash?: boolean
}

/** The --v flag of Quorate's own components. The code that starts a component reads it to create the logger. */
export const verbosityFlag: FlagDefinition = {
  name: 'v',
  type: 'int',
  default: '0',
  section: 'logging',
  help: 'Log verbosity. 4 or more adds debug messages.',
}

/** The --logging-format flag of Quorate's own components, which is read in the same way. */
export const loggingFormatFlag: FlagDefinition = {
  name: 'logging-format',
  type: 'string',
  default: 'text',
  section: 'logging',
  help: 'Log format: text or json.',
}

/** An error in a command line. Its code is BadFlag, so the command exits with status 2. */
export class FlagError extends QuorateError {
  constructor(message: string, remedy?: string) {
    super('BadFlag', message, remedy ? { remedy } : {})
  }
}

const listTypes = new Set([
  'strings',
  'stringArray',
  'int32Slice',
  'colonSeparatedMultimapStringString',
  'mapStringString',
  'mapStringBool',
  'stringToString',
  'namedCertKey',
  'pattern=N,...',
  '[]v1.Taint',
])

const bracketedTypes = new Set(['strings', 'stringArray', 'int32Slice', 'stringToString', 'namedCertKey'])

/** The list types whose values can contain commas. Such a flag is repeated instead of split. */
const wholeValues = new Set(['stringArray', 'namedCertKey'])

/** Parses a command line. Throws FlagError for an unknown or unimplemented flag, a missing or invalid value, or a positional argument. */
export function parseFlags(table: FlagTable, argv: readonly string[]): Flags {
  const known = new Map(table.definitions.map((definition) => [definition.name, definition]))
  const short = new Map(table.definitions.flatMap((definition) => (definition.short ? [[definition.short, definition] as const] : [])))
  const given = new Map<string, string[]>()
  for (let at = 0; at < argv.length; at++) {
    const argument = argv[at] as string
    const match = /^(--?)([^=]+)(?:=(.*))?$/s.exec(argument)
    if (!match)
      throw new FlagError(
        `${table.component}: invalid argument ${JSON.stringify(argument)}: expected a flag`,
        'Write each flag as --name=value.',
      )
    const [, dashes, name = '', inline] = match
    const definition = dashes === '--' || table.allowsSingleDash ? known.get(name) : short.get(name)
    if (!definition) throw new FlagError(`unknown flag: ${dashes}${name}`, `Run "quorate ${table.component} --help" to list the flags.`)
    let value = inline
    if (value === undefined) {
      const next = argv[at + 1]
      const bare = valueWhenBare(definition.type)
      if (bare !== undefined) value = bare
      else if (next === undefined) throw new FlagError(`flag needs an argument: --${definition.name}`)
      else {
        value = next
        at++
      }
    }
    checkValue(definition, value)
    if (!table.implemented.has(definition.name) && !hasNoEffect(table, definition.name) && !isNoChange(definition, value)) {
      throw new FlagError(
        `cannot use --${definition.name}: the flag is not implemented in Quorate's ${table.component}`,
        `Remove the flag, or set it to its default value.${table.component.startsWith('kube') ? ` ${useUpstream(table.component)}.` : ''}`,
      )
    }
    const values = given.get(definition.name) ?? []
    given.set(definition.name, listTypes.has(definition.type) ? [...values, value] : [value])
  }
  return new Flags(known, given)
}

/** Returns whether a flag is accepted with any value although the component does not act on it. */
export function hasNoEffect({ withoutEffect }: FlagTable, name: string): boolean {
  return Object.hasOwn(flagsWithoutEffect, name) || withoutEffect?.has(name) === true
}

/** Returns the implied value of a flag without a value, as in the type "version[=true]". Returns undefined if the flag needs a value. */
function valueWhenBare(type: string): string | undefined {
  return type === 'bool' ? 'true' : /\[=(.*)\]$/.exec(type)?.[1]
}

const mediaTypes = ['', 'application/json', 'application/vnd.kubernetes.protobuf']
/** Unimplemented flags that accept these values too, because the choice of encoding is invisible to clients. */
export const equivalentValues: Readonly<Record<string, readonly string[]>> = {
  'storage-media-type': [...mediaTypes, 'application/yaml'],
  'kube-api-content-type': mediaTypes,
}

function isNoChange({ name, type, default: standard = '' }: FlagDefinition, value: string): boolean {
  return (
    value === standard ||
    (type === 'bool' && standard === '' && value === 'false') ||
    (Object.hasOwn(equivalentValues, name) && equivalentValues[name]?.includes(value) === true)
  )
}

function checkValue({ name, type }: FlagDefinition, value: string): void {
  const invalidArgument = (why: string) => new FlagError(`invalid argument ${JSON.stringify(value)} for "--${name}" flag: ${why}`)
  if (type === 'bool' && !/^(true|false|1|0|t|f)$/i.test(value))
    throw invalidArgument(`strconv.ParseBool: parsing ${JSON.stringify(value)}: invalid syntax`)
  if ((type === 'int' || type === 'int32') && !/^[+-]?\d+$/.test(value))
    throw invalidArgument(`strconv.ParseInt: parsing ${JSON.stringify(value)}: invalid syntax`)
  if ((type === 'float' || type === 'float32') && !Number.isFinite(Number(value))) throw invalidArgument('not a number')
  if (name === loggingFormatFlag.name && value !== 'text' && value !== 'json') throw invalidArgument('the log formats are text and json')
  if (type === 'duration') durationMs(value, () => invalidArgument(`time: invalid duration ${JSON.stringify(value)}`))
}

/** Converts a Go duration such as "1h30m" or "250ms" to milliseconds. Throws the result of `failure` if the text is invalid. */
export function durationMs(
  text: string,
  failure: () => Error = () => new FlagError(`time: invalid duration ${JSON.stringify(text)}`),
): number {
  const ms = parseDurationMs(text)
  if (ms === undefined) throw failure()
  return ms
}

/** The parsed values of a command line. A flag that was not passed has its default value. */
export class Flags {
  readonly #known: ReadonlyMap<string, FlagDefinition>
  readonly #given: ReadonlyMap<string, readonly string[]>

  constructor(known: ReadonlyMap<string, FlagDefinition>, given: ReadonlyMap<string, readonly string[]>) {
    this.#known = known
    this.#given = given
  }

  /** Returns whether the flag was passed on the command line. */
  has(name: string): boolean {
    return this.#given.has(name)
  }

  /** Returns whether the flag's value is spelled like its default. */
  isDefault(name: string): boolean {
    return this.string(name) === (this.#definition(name).default ?? '')
  }

  /** Returns the flag's last value, or its default, or '' if it has neither. */
  string(name: string): string {
    return this.#given.get(name)?.at(-1) ?? this.#definition(name).default ?? ''
  }

  bool(name: string): boolean {
    return /^(true|1|t)$/i.test(this.string(name))
  }

  int(name: string): number {
    return Number(this.string(name) || 0)
  }

  durationMs(name: string): number {
    return durationMs(this.string(name) || '0')
  }

  /** Returns the repeated and comma-separated values of a flag as one list. */
  list(name: string): string[] {
    const given = this.#given.get(name)
    if (!given) return listOf(this.#definition(name).default ?? '')
    return wholeValues.has(this.#definition(name).type) ? [...given] : given.flatMap(listOf)
  }

  /** Returns the value of every flag as pflag prints it, for /flagz. */
  printed(): Record<string, string> {
    return Object.fromEntries([...this.#known.keys()].sort().map((name) => [name, this.#print(name)]))
  }

  #print(name: string): string {
    const { type } = this.#definition(name)
    if (type === 'bool') return String(this.bool(name))
    if (type === 'duration') return goDuration(this.durationMs(name))
    if (/^(int|float)(32)?$|^Level$/.test(type)) return this.string(name) || '0'
    if (!listTypes.has(type)) return this.string(name)
    const items = this.list(name).join(',')
    return bracketedTypes.has(type) ? `[${items}]` : items
  }

  #definition(name: string): FlagDefinition {
    const definition = this.#known.get(name)
    if (!definition) throw new Error(`assertion failed: no flag --${name} in the table`)
    return definition
  }
}

function listOf(text: string): string[] {
  const inner = text.startsWith('[') && text.endsWith(']') ? text.slice(1, -1) : text
  return inner === '' ? [] : inner.split(',').map((item) => item.trim())
}
