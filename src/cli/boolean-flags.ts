import type { Command, Option } from 'commander'
import { parseBool } from '../base/parse-bool.js'

/** Matches a boolean flag that defaults to true. It accepts a value only after "=". */
const truth = /<bool>$/

/** Rewrites boolean flags in pflag's syntax (--dry-run=true, --dry-run=false) for Commander, which accepts only the bare flag. */
export function normalizeBooleanFlags(program: Command, argv: readonly string[]): string[] {
  const words: string[] = []
  let command = program
  let isValue = false
  for (const [at, word] of argv.entries()) {
    if (word === '--') return [...words, ...argv.slice(at)]
    const [, name = word, text] = /^(--[^=]+)=(.*)$/s.exec(word) ?? []
    const option: Option | undefined = isValue ? undefined : command.options.find(({ long, short }) => name === long || name === short)
    if (!option && !isValue) command = command.commands.find((each) => each.name() === word) ?? command
    isValue = option !== undefined && option.required && !truth.test(option.flags) && text === undefined
    words.push(...(option ? plain(option, word, text) : [word]))
  }
  return words
}

function plain(option: Option, word: string, text: string | undefined): string[] {
  if (truth.test(option.flags)) return text === undefined ? [`${word}=true`] : [word]
  const value = option.required || option.optional || text === undefined ? undefined : parseBool(text)
  if (value === undefined) return [word]
  return value ? [option.long ?? word] : []
}
