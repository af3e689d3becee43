/** Runs a command in this process, and turns an error into a message on stderr and an exit code: 1 if it failed, 2 if it was misused. */
import { setMaxListeners } from 'node:events'
import { messageOf, QuorateError } from '../base/errors.js'
import { guardOutput } from '../base/node/command-output.js'
import { hostScaleFile, loadTimeoutScale } from '../base/node/timeout-scale-file.js'
import { logSettingsIn } from '../component-base/components/component-logging.js'
import { errorText, escapeConsole } from './safe-output.js'

/** The lowest verbosity at which errors include a stack trace, as in kubeadm. */
const stackVerbosity = 5

/** The error codes that mean incorrect usage. */
const usageCodes = new Set(['BadConfig', 'BadFlag', 'BadUsage', 'TargetAmbiguous', 'TargetUnknown'])

/** Calls `run` with the process's arguments. If `wantsJson` returns true after a failure, the error is also printed as JSON. */
export function runCommand(run: (argv: readonly string[]) => Promise<void>, wantsJson = (): boolean => false): void {
  // One abort signal can have a listener for every watch and controller, which Node would report as a leak.
  setMaxListeners(0)
  escapeConsole(console)
  let hasFailed = false
  const fail = (error: unknown): void => {
    // The command's own error must stay the last line, also if its output was lost.
    if (!hasFailed) report(error, wantsJson())
    hasFailed = true
  }
  guardOutput(fail)
  const start = async (): Promise<void> => {
    loadTimeoutScale(hostScaleFile.path)
    await run(process.argv.slice(2))
  }
  start().catch(fail)
}

function report(error: unknown, asJson: boolean): void {
  console.error(`quorate: ${errorText(error)}`)
  if (error instanceof QuorateError && error.remedy) console.error(error.remedy)
  if (error instanceof Error && (logSettingsIn(process.argv).verbosity ?? 0) >= stackVerbosity) console.error(error.stack)
  if (asJson) console.error(errorJson(error))
  process.exitCode ||= error instanceof QuorateError && usageCodes.has(error.code) ? 2 : 1
}

/** Returns the line from which a script reads the error code. It goes to stderr, so stdout holds only results. */
function errorJson(error: unknown): string {
  const { code, remedy } = error instanceof QuorateError ? error : { code: 'Failed', remedy: undefined }
  return JSON.stringify({ error: { code, message: messageOf(error), remedy } })
}
