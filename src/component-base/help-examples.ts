import type { Command } from 'commander'
import { wrapText } from '../base/wrap-text.js'

/** The number of columns that all help must fit. */
export const helpWidth = 80

/** Appends an "Examples:" section to a command's help. Each command line follows its comment, so the section can be pasted into a shell. */
export function withExamples(command: Command, examples: readonly (readonly [line: string, comment: string])[]): Command {
  return command.addHelpText('after', () => {
    const entries = examples.map(([line, comment]) => [...wrapText(comment, helpWidth, '  # '), exampleText(line)].join('\n'))
    return `\nExamples:\n${entries.join('\n\n')}`
  })
}

/** Returns an indented command line. If it is too wide, each flag gets a continuation line, so it must not have a flag inside quotes. */
export function exampleText(line: string): string {
  const indented = `  ${line}`
  return indented.length <= helpWidth ? indented : indented.replaceAll(' --', ' \\\n    --')
}
