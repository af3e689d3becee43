import type { Command } from 'commander'

/** Appends an "Examples:" section to a command's help. Each command line follows its comment, so the section can be pasted into a shell. */
export function withExamples(command: Command, examples: readonly (readonly [line: string, comment: string])[]): Command {
  return command.addHelpText('after', `\nExamples:\n${examples.map(([line, comment]) => `  # ${comment}\n  ${line}`).join('\n\n')}`)
}
