/** Assembles the command tree from commands.ts. Shell completion and docs/reference/cli.md are derived from this tree. */
import { Command } from 'commander'
import { packageVersion } from '../api/version.js'
import { type Commands, commandGroups } from './commands.js'
import { commandLayout, overview } from './help-layout.js'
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
    .description('Create highly available, Kubernetes-compatible clusters, simulated by default:')
    .version(packageVersion, '--version', 'Print the Quorate version')
    .helpOption('-h, --help', 'Show help for this command')
    // Without this, a command would consume a subcommand's flag that has the same name as one of its own.
    .enablePositionalOptions()
    .showSuggestionAfterError()
    .configureOutput({ outputError: writeUsageError })
    .configureHelp(commandLayout)
    .exitOverride()
  for (const [heading, group] of Object.entries(groups)) {
    program.commandsGroup(heading)
    for (const { load } of group) (await load())(program)
  }
  addHelpHints(program, 'quorate')
  // A command copies its parent's layout when it is added, so this changes only the root.
  return program.configureHelp({ formatHelp: overview })
}

/** Ends each usage error with a pointer to the command's help, and removes the `help` subcommand that Commander adds to every group. */
function addHelpHints(command: Command, path: string): void {
  command.helpCommand(false).showHelpAfterError(`See \`${path} --help\`.`)
  for (const each of command.commands) addHelpHints(each, `${path} ${each.name()}`)
}
