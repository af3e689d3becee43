/** The entry point of the `quorate` command. It runs the command tree from program.ts on the process's arguments. */
import { CommanderError } from 'commander'
import { normalizeBooleanFlags } from './boolean-flags.js'
import { rejectForeignCommand } from './foreign-commands.js'
import { programFor } from './program.js'
import { runCommand } from './run-command.js'

let wantsJson = false
runCommand(run, () => wantsJson)

async function run(argv: readonly string[]): Promise<void> {
  rejectForeignCommand(argv)
  const program = await programFor(argv)
  program.hook('preAction', (_, command) => {
    wantsJson = command.opts().output === 'json'
  })
  try {
    await program.parseAsync(normalizeBooleanFlags(program, argv), { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    // Commander has already printed the usage error or the requested help.
    process.exitCode = error.exitCode === 0 ? 0 : 2
  }
}
