/**
 * The entry point of the `quorate` command. It runs the command tree from program.ts on the process's arguments, and turns an error into
 * a message on stderr and an exit code: 1 if the command failed, 2 if it was used incorrectly.
 */
import { setMaxListeners } from 'node:events'
import { CommanderError } from 'commander'
import { messageOf, QuorateError } from '../base/errors.js'
import { hostScaleFile, loadTimeoutScale } from '../base/node/timeout-scale-file.js'
import { logSettingsIn } from '../component-base/components/component-logging.js'
import { normalizeBooleanFlags } from './boolean-flags.js'
import { rejectForeignCommand } from './foreign-commands.js'
import { createProgram } from './program.js'
import { errorText, escapeConsole } from './safe-output.js'

// One abort signal can have a listener for every watch and controller, which Node would report as a leak.
setMaxListeners(0)

escapeConsole(console)

// A reader that closes the pipe early, such as `head`, is not an error.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(0)
  throw error
})

/** The lowest verbosity at which errors include a stack trace, as in kubeadm. */
const stackVerbosity = 5

/** The error codes that mean incorrect usage. */
const usageCodes = new Set(['BadConfig', 'BadFlag', 'BadUsage', 'TargetAmbiguous', 'TargetUnknown'])

const program = createProgram()
let wantsJson = false
program.hook('preAction', (_, command) => {
  wantsJson = command.opts().output === 'json'
})
run(process.argv.slice(2)).catch((error: unknown) => {
  if (error instanceof CommanderError) {
    // Commander has already printed the usage error or the requested help.
    process.exitCode = error.exitCode === 0 ? 0 : 2
    return
  }
  console.error(`quorate: ${errorText(error)}`)
  if (error instanceof QuorateError && error.remedy) console.error(error.remedy)
  if (error instanceof Error && (logSettingsIn(process.argv).verbosity ?? 0) >= stackVerbosity) console.error(error.stack)
  if (wantsJson) console.error(errorJson(error))
  process.exitCode ||= error instanceof QuorateError && usageCodes.has(error.code) ? 2 : 1
})

async function run(argv: readonly string[]): Promise<void> {
  rejectForeignCommand(argv)
  loadTimeoutScale(hostScaleFile.path)
  await program.parseAsync(normalizeBooleanFlags(program, argv), { from: 'user' })
}

/** Returns the line from which a script reads the error code. It goes to stderr, so stdout holds only results. */
function errorJson(error: unknown): string {
  const { code, remedy } = error instanceof QuorateError ? error : { code: 'Failed', remedy: undefined }
  return JSON.stringify({ error: { code, message: messageOf(error), remedy } })
}
