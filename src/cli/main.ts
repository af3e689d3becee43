import { setMaxListeners } from 'node:events'
import { CommanderError } from 'commander'
import { QuorateError } from '../base/errors.js'
import { plainBooleans } from './boolean-flags.js'
import { verbosityOf } from './component-command.js'
import { createProgram } from './program.js'
import { errorText, escapeConsole } from './safe-output.js'

// A signal here has as many listeners as there are watches and controllers; node's warning is meant for emitters that leak.
setMaxListeners(0)

escapeConsole(console)

// Whoever reads what is printed may have seen enough (`| head`): that is no failure.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(0)
  throw error
})

/** From here on kubeadm and its like show where an error comes from. */
const stackVerbosity = 5

/** 0: done; 1: it failed; 2: it was asked for wrongly. */
const usageCodes = new Set(['BadConfig', 'BadFlag', 'BadUsage', 'TargetAmbiguous', 'TargetUnknown'])

const program = createProgram()
program.parseAsync(plainBooleans(program, process.argv.slice(2)), { from: 'user' }).catch((error: unknown) => {
  if (error instanceof CommanderError) {
    // Commander has said what is wrong, or printed the help that was asked for.
    process.exitCode = error.exitCode === 0 ? 0 : 2
    return
  }
  console.error(`quorate: ${errorText(error)}`)
  if (error instanceof QuorateError && error.remedy) console.error(error.remedy)
  if (error instanceof Error && verbosityOf(process.argv) >= stackVerbosity) console.error(error.stack)
  process.exitCode ||= error instanceof QuorateError && usageCodes.has(error.code) ? 2 : 1
})
