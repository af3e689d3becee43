/** Computes shell completions from the command tree. */
import type { Command, Option } from 'commander'
import { isPlainWord } from '../../base/shell-word.js'

/** Returns the completions for the last of `words`, the arguments after `quorate`. It calls `clusters` only to complete a cluster name. */
export function candidates(program: Command, words: readonly string[], clusters: () => readonly string[]): readonly string[] {
  const written = words.at(-1) ?? ''
  const [command, option] = placeOf(program, words.slice(0, -1))
  // Bash puts a candidate on the command line unquoted, and cluster names come from directory names.
  return offered(command, { option, isFlag: written.startsWith('-'), clusters }).filter(
    (each) => each.startsWith(written) && isPlainWord(each),
  )
}

/** The command that the words lead to, and the option whose value comes next. */
function placeOf(program: Command, words: readonly string[]): [command: Command, option: Option | undefined] {
  let command = program
  let option: Option | undefined
  for (const word of words) {
    if (option) option = undefined
    else if (word.startsWith('-')) option = command.options.find((each) => each.required && (each.long === word || each.short === word))
    else command = command.commands.find((each) => each.name() === word) ?? command
  }
  return [command, option]
}

interface CompletionTarget {
  readonly option: Option | undefined
  readonly isFlag: boolean
  clusters(): readonly string[]
}

function offered(command: Command, { option, isFlag, clusters }: CompletionTarget): readonly string[] {
  if (option) return option.attributeName() === 'cluster' ? clusters() : (option.argChoices ?? [])
  const help = command.createHelp()
  if (isFlag) return help.visibleOptions(command).flatMap(({ long }) => long ?? [])
  const [argument] = command.registeredArguments
  const values = argument?.name() === 'cluster' ? clusters() : (argument?.argChoices ?? [])
  return [...help.visibleCommands(command).map((each) => each.name()), ...values]
}
