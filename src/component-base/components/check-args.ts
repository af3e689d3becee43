/** Checks additional flags of a component before it exists, with the component's own flag table and validators. */
import { QuorateError } from '../../base/errors.js'
import { type FlagDefinition, type Flags, parseFlags } from '../flags/flags.js'
import { readFlagPath } from '../flags/flag-files.js'
import type { IgnoredSetting } from '../ignored/ignored-settings.js'
import type { FlagFile } from './component.js'
import { componentMain } from './mains.js'

export interface CheckedArgs {
  /** One line for each flag or combination of flags that the component would reject. */
  readonly errors: readonly string[]
  /** The flags that it would accept without acting on them. */
  readonly ignored: readonly IgnoredSetting[]
  /** The flags that its parser accepts. */
  readonly flags: Flags
  readonly definitions: readonly FlagDefinition[]
}

export function checkArgs(component: string, args: readonly { readonly name: string; readonly value: string }[]): Promise<CheckedArgs> {
  return checkCommandLine(
    component,
    args.map(({ name, value }) => `--${name}=${value}`),
  )
}

/** Like `checkArgs`, for the arguments of a command. */
export async function checkCommandLine(component: string, argv: readonly string[]): Promise<CheckedArgs> {
  const { flags: table, flagChecks = [], ignoredFlags } = (await componentMain(component)) ?? {}
  if (!table) throw new Error(`assertion failed: ${component} has no flag table`)
  const errors: string[] = []
  const accepted: string[] = []
  for (const words of wordsByFlag(argv)) {
    const found = rejections(() => parseFlags(table, words))
    if (found.length === 0) accepted.push(...words)
    errors.push(...found)
  }
  const flags = parseFlags(table, accepted)
  const invalid = flagChecks.flatMap((check) => rejections(() => check(flags)))
  const ignored = invalid.length === 0 && ignoredFlags ? ignoredFlags(flags) : []
  return { errors: [...errors, ...invalid], ignored, flags, definitions: table.definitions }
}

/** Keeps a value that is a word of its own together with its flag, so that each flag can be parsed separately. */
function wordsByFlag(argv: readonly string[]): string[][] {
  const groups: string[][] = []
  for (const word of argv) {
    const last = groups.at(-1)
    if (last?.length === 1 && !last[0]?.includes('=') && !/^--?[a-z]/i.test(word)) last.push(word)
    else groups.push([word])
  }
  return groups
}

export interface CheckedFile {
  readonly errors: readonly string[]
  readonly ignored: readonly IgnoredSetting[]
}

/** Validates the file that a flag names. Returns undefined if the component has no validator for that file. */
export async function checkFlagFile(
  component: string,
  flag: string,
  { flags, resolvePath }: Pick<FlagFile, 'flags' | 'resolvePath'>,
): Promise<CheckedFile | undefined> {
  const check = (await componentMain(component))?.fileChecks?.[flag]
  if (!check) return undefined
  const path = flags.string(flag)
  const ignored: IgnoredSetting[] = []
  const errors = rejections(() => {
    const file = { text: readFlagPath(flag, resolvePath(path)), source: `--${flag} ${path}`, flags, resolvePath }
    check(file, (fields) => ignored.push(...fields.map((field) => ({ ...field, setting: `${field.setting} in ${path}` }))))
  })
  return { errors, ignored }
}

export function rejections(check: () => unknown): string[] {
  try {
    check()
    return []
  } catch (error) {
    return [rejectionText(error)]
  }
}

/** Returns a component's error with its next step. Any other error is a bug, and is thrown again. */
export function rejectionText(error: unknown): string {
  if (!(error instanceof QuorateError)) throw error
  return error.remedy ? `${error.message}. ${error.remedy}` : error.message
}
