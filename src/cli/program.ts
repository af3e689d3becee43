/** Assembles the command tree from commands.ts. Shell completion and docs/reference/cli.md are derived from this tree. */
import { Command } from 'commander'
import { packageVersion } from '../api/version.js'
import { withExamples } from '../component-base/help-examples.js'
import { type Commands, commandGroups } from './commands.js'
import { writeUsageError } from './safe-output.js'

/** The commands that read the whole tree. */
const aboutCommands = ['help', 'completion', 'complete']

/** Returns a root command that has at least the command which `argv` names. */
export function programFor([name = '']: readonly string[]): Promise<Command> {
  const named = Object.values(commandGroups)
    .flat()
    .find(({ names }) => names.includes(name))
  return named && !aboutCommands.includes(name) ? createProgram({ '': [named] }) : createProgram()
}

/** Returns the root command. Parsing throws a CommanderError instead of exiting, so the caller chooses the exit code. */
export async function createProgram(groups: Readonly<Record<string, readonly Commands[]>> = commandGroups): Promise<Command> {
  const program = new Command('quorate')
    .description('Create and manage highly available, Kubernetes-compatible clusters')
    .version(packageVersion, '--version', 'Print the Quorate version')
    .helpOption('-h, --help', 'Show help for this command')
    // Without this, a command would consume a subcommand's flag that has the same name as one of its own.
    .enablePositionalOptions()
    .showSuggestionAfterError()
    .configureOutput({ outputError: writeUsageError })
    .exitOverride()
  for (const [heading, group] of Object.entries(groups)) {
    program.commandsGroup(heading)
    for (const { load } of group) (await load())(program)
  }
  addHelpHints(program, 'quorate')
  return withExamples(program, [
    ['quorate up', 'Create a local cluster and point kubectl at it'],
    ['quorate status', 'Show its nodes and control plane components'],
    ['quorate up --help', 'Show the flags and examples of a command'],
  ])
}

/** Ends each usage error with a pointer to the command's help, and removes the `help` subcommand that Commander adds to every group. */
function addHelpHints(command: Command, path: string): void {
  command.helpCommand(false).showHelpAfterError(`See \`${path} --help\`.`)
  for (const each of command.commands) addHelpHints(each, `${path} ${each.name()}`)
}
